import { LABEL } from "../model/labels";
import type { ClusterSpec } from "../model/spec/spec";
import { inspectContainers, listContainers } from "../engine/docker-queries";
import { renewalRemedy } from "../update/keep/notes";
import { engineSocket, proxyFolder } from "../model/node-paths";
import { wantsDockerProxy } from "../model/spec/nodes";

/**
 * Whether the running agents should keep mounting the engine's socket directly. This applies to agents that were
 * created before mesos-matrix introduced Docker proxies. Adding a proxy would recreate those agents and end their
 * tasks, so a proxy is added only if the user asks for one.
 */
export async function keepsEngineSocket(
  spec: ClusterSpec,
  onProgress: (line: string) => void,
): Promise<boolean> {
  if (!spec.agents.some((group) => wantsDockerProxy(spec, group))) return false;
  const agents = await listContainers({ label: [`${LABEL.cluster}=${spec.name}`, `${LABEL.role}=agent`] });
  const inspected = await inspectContainers(agents.map(({ id }) => id));
  const mounts = inspected.map(({ Mounts }) => Mounts.map(({ Destination }) => Destination));
  const keeps =
    mounts.some((paths) => paths.includes(engineSocket)) &&
    !mounts.some((paths) => paths.includes(proxyFolder));
  if (keeps) {
    onProgress(
      `${spec.name} was created by an earlier release, so its Docker tasks listen on this machine's address rather than their agents'\n` +
        renewalRemedy(),
    );
  }
  return keeps;
}
