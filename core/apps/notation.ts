import type { JsonObject, JsonValue } from "../config/spec";
import { isList, objects } from "../config/services/app-json";
import { isMapping } from "../base/json";

/** Maps the old network names in `container.docker.network` to the current network modes. */
const MODES: Readonly<Record<string, string>> = {
  HOST: "host",
  BRIDGE: "container/bridge",
  USER: "container",
};

/**
 * Converts an app to the notation of Marathon 1.5 and later. Those releases accept the old notation too, but their API
 * returns only the new one. Source: mesosphere/marathon
 * src/main/scala/mesosphere/marathon/api/v2/AppNormalization.scala.
 */
export function inNewNotation(app: JsonObject): JsonObject {
  const { uris, ports, portDefinitions, requirePorts = false, ipAddress, ...rest } = app;
  const { docker, portMappings, ...container } = isMapping(app.container) ? app.container : {};
  const { network, portMappings: oldMappings, ...image } = isMapping(docker) ? docker : {};
  const declared = objects(app.networks);
  const networks = declared.length > 0 ? declared : [oldNetwork(network, ipAddress)];
  const fetch = objects(app.fetch);
  const common = {
    ...rest,
    networks,
    fetch: fetch.length === 0 && isList(uris) ? uris.map((uri) => ({ uri })) : fetch,
    container: { ...container, docker: image },
  };
  // Marathon stores an app's ports as portDefinitions if it uses the host network, and as portMappings otherwise.
  if (networks.every(({ mode }) => mode === "host")) {
    const definitions = portDefinitions ?? (isList(ports) ? ports : [0]).map((port) => ({ port }));
    return { ...common, requirePorts, portDefinitions: definitions };
  }
  return { ...common, container: { ...common.container, portMappings: portMappings ?? oldMappings ?? [] } };
}

function oldNetwork(network: JsonValue | undefined, ipAddress: JsonValue | undefined): JsonObject {
  const name = isMapping(ipAddress) ? { name: ipAddress.networkName ?? null } : undefined;
  if (typeof network === "string") return { mode: MODES[network] ?? network, ...name };
  return name ?? { mode: "host" };
}
