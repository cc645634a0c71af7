import type { ClusterSpec } from "../../model/spec/spec";
import { nodeKey, type NodePlace } from "../../placement/addresses-and-ports";
import { imageOf, type PlanInputs } from "../../model/inputs";
import { Addresses } from "../../model/subnet";
import { common, type Planned, published, volumePlan } from "./container";
import { engineSocketMount, proxyFolderOnHost } from "./docker-tasks";
import type { Labels } from "../../model/labels";
import { proxyFolder } from "../../model/node-paths";

const settingsFile = "/etc/mesos-matrix/docker-proxy.json";

/**
 * Plans the proxy between an agent and the Docker engine that runs its tasks. The agent's container and its HOST-mode
 * tasks share the proxy's network namespace, so the network survives an agent restart.
 * @param agent the agent's key
 */
export function planDockerProxy(
  spec: ClusterSpec,
  agent: string,
  place: NodePlace,
  inputs: PlanInputs & { readonly subnet: string },
  labels: Labels,
): Planned {
  const key = nodeKey.dockerProxy(agent);
  const volume = volumePlan(key, `${spec.name}-${key}`, "docker-proxy", place);
  const engine = engineSocketMount(inputs);
  // The proxy reads these settings in `images/docker-tasks/docker-proxy/settings.ts`.
  const settings = {
    agent: `${spec.name}-${agent}`,
    proxy: `${spec.name}-${key}`,
    address: place.address,
    gateway: new Addresses(inputs.subnet).gateway(),
    engine: engine.path,
    folder: proxyFolder,
    folderOnHost: proxyFolderOnHost(spec, agent, place.host, inputs),
  };
  return {
    volume,
    version: undefined,
    container: {
      ...common(spec, key, "docker-proxy", imageOf(inputs.images, "dockerProxy"), place, labels),
      hostname: agent,
      listen: [],
      entrypoint: [],
      argv: [settingsFile],
      env: {},
      publish: published(place),
      mounts: [{ volume: volume.key, path: proxyFolder }],
      hostMounts: [engine],
      uploads: [{ path: settingsFile, content: `${JSON.stringify(settings, null, 2)}\n` }],
    },
  };
}
