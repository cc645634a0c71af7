import { httpHas } from "../../releases/http-wording";
import { badRequest, plain, type HttpReply } from "../../http/message";
import { done, invalid } from "../../operator-api";
import type { JsonObject } from "../../wire/json";

/** The only kind of provider that Mesos has. Source: src/resource_provider/local.cpp. */
const STORAGE = "org.apache.mesos.rp.local.storage";

/** ADD_, UPDATE_ and REMOVE_RESOURCE_PROVIDER_CONFIG, as by an agent without `--resource_provider_config_dir`: it keeps none. */
export function configureProvider(
  tag: string,
  flags: Readonly<Record<string, string>>,
  call: JsonObject,
): HttpReply {
  const member = (call.type as string).toLowerCase();
  const { info } = call[member] as { info?: { id?: unknown; type: string; name: string } };
  if (info?.id !== undefined) return invalid("agent", `Expecting '${member}.info.id' to be unset`);
  if (info !== undefined && info.type !== STORAGE && httpHas("checksProviders", tag)) {
    const what = `resource provider config with type '${info.type}' and name '${info.name}'`;
    return badRequest(`Failed to validate ${what}: Unknown local resource provider type '${info.type}'`);
  }
  if (flags.resource_provider_config_dir !== undefined)
    return plain(501, "The simulator has no resource providers");
  return plain(
    500,
    httpHas("namesProviderFlag", tag)
      ? "Missing required flag --resource_provider_config_dir"
      : "`--resource_provider_config_dir` must be specified",
  );
}

/** MARK_RESOURCE_PROVIDER_GONE: one that was never there is gone. Source: Slave::markResourceProviderGone in src/slave/slave.cpp. */
export function dropProvider(agentId: string | undefined, call: JsonObject): HttpReply {
  if (agentId !== undefined) return done();
  const { resource_provider_id: id } = call.mark_resource_provider_gone as {
    resource_provider_id: { value: string };
  };
  return plain(500, `Could not mark resource provider '${id.value}' as gone: Agent has not registered yet`);
}
