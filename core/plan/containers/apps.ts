import { type AppToken } from "../../model/spec/container-variables";
import type { AppSpec, ClusterSpec, JsonObject, JsonValue } from "../../model/spec/spec";
import { isMapping, valueAt } from "../../base/json";
import { withPlaceholders } from "./app-secrets";
import { authorityFile } from "../../model/tls-settings";
import type { AppPlan, ClusterPlan, ContainerPlan } from "../../model/plan";
import { absoluteId, isGroup, TASK_IMAGE } from "../../model/spec/app-definition";

const caToken = "MESOS_MATRIX_CA_FILE";

/** The CA certificate in a task's sandbox, which is mounted at the default of the agents' `sandbox_directory`. */
const fetchedAuthority = "/mnt/mesos/sandbox/ca.pem";

/** Plans the apps, substituting their `${MESOS_MATRIX_...}` tokens. */
export function appPlans(
  spec: Pick<ClusterSpec, "apps" | "appsTimeout">,
  tokens: Readonly<Record<string, string>>,
  taskImage = "",
): AppPlan[] {
  const plans = spec.apps.map((app): AppPlan => {
    const written =
      tokens[caToken] === authorityFile ? fetchingAuthority(definitionOf(app)) : definitionOf(app);
    const definition = resolved(written, { ...tokens, [TASK_IMAGE]: taskImage }) as JsonObject;
    const id = absoluteId(typeof definition.id === "string" ? definition.id : "/");
    return {
      key: `app${id.replaceAll("/", "-")}`,
      id,
      kind: isGroup(definition) ? "group" : "app",
      ...withPlaceholders({ ...definition, id }),
      timeoutSeconds: spec.appsTimeout,
    };
  });
  return plans.map((plan) => {
    const nested = plans.map(({ id }) => id).filter((id) => id.startsWith(`${plan.id}/`));
    return plan.kind === "group" && nested.length > 0 ? { ...plan, nested } : plan;
  });
}

/**
 * Computes the values of the `${MESOS_MATRIX_...}` placeholders in app definitions. All addresses are as seen from
 * inside the cluster's network.
 */
export function appTokens(
  plan: Pick<ClusterPlan, "cluster" | "containers">,
  known: { readonly zk: string; readonly version: string; readonly hostIp: string },
): Record<AppToken, string> {
  const of = (role: ContainerPlan["role"]): ContainerPlan[] =>
    plan.containers.filter((container) => container.role === role);
  const at = ({ address, listen }: ContainerPlan, i = 0): string => `${address}:${listen[i] ?? 0}`;
  const url = (container: ContainerPlan | undefined): string =>
    container === undefined ? "" : `http://${at(container)}`;
  const [dns] = of("mesos-dns");
  const [balancer] = of("load-balancer");
  const [leader] = of("leader-proxy");
  return {
    MESOS_MATRIX_ZK: known.zk,
    MESOS_MATRIX_ZK_SERVERS: known.zk.split("/")[2] ?? "",
    MESOS_MATRIX_MASTERS: of("master")
      .map((master) => at(master))
      .join(),
    MESOS_MATRIX_LEADER: leader === undefined ? "" : at(leader),
    MESOS_MATRIX_MESOS_VERSION: known.version,
    MESOS_MATRIX_MARATHON: url(of("marathon")[0]),
    MESOS_MATRIX_DNS: dns === undefined ? "" : at(dns, 1),
    MESOS_MATRIX_LB: balancer === undefined ? "" : at(balancer, 1),
    MESOS_MATRIX_HOST_IP: known.hostIp,
    MESOS_MATRIX_CLUSTER: plan.cluster,
  };
}

/** Returns an app's definition. App files have already been inlined by the config loader. */
function definitionOf(app: AppSpec): JsonObject {
  if ("definition" in app) return app.definition;
  throw new Error(`the app in ${app.file} was not loaded`);
}

/** A task in an image of its own cannot see the agent's CA certificate, so the file is fetched into its sandbox. */
function fetchingAuthority(app: JsonObject): JsonObject {
  const listAt = (key: string): readonly JsonValue[] =>
    Array.isArray(app[key]) ? (app[key] as JsonValue[]) : [];
  if (isGroup(app)) {
    const lists = ["apps", "groups"].filter((key) => listAt(key).length > 0);
    const changed = lists.map(
      (key) =>
        [key, listAt(key).map((child) => (isMapping(child) ? fetchingAuthority(child) : child))] as const,
    );
    return { ...app, ...Object.fromEntries(changed) };
  }
  const hasImage = valueAt(app, ["container", "docker", "image"]) !== undefined;
  if (!hasImage || !JSON.stringify(app).includes(`\${${caToken}}`)) return app;
  const uri = `file://${authorityFile}`;
  // Marathon refuses an app that has both lists.
  const fetched =
    listAt("uris").length > 0 ? { uris: [...listAt("uris"), uri] } : { fetch: [...listAt("fetch"), { uri }] };
  return { ...(resolved(app, { [caToken]: fetchedAuthority }) as JsonObject), ...fetched };
}

function resolved(value: JsonValue, tokens: Readonly<Record<string, string>>): JsonValue {
  if (typeof value === "string") {
    return value.replaceAll(/\$\{(MESOS_MATRIX_\w+)\}/g, (text, name: string) => tokens[name] ?? text);
  }
  if (Array.isArray(value)) return (value as readonly JsonValue[]).map((item) => resolved(item, tokens));
  if (typeof value !== "object" || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, resolved(item, tokens)]));
}
