import { docker, DockerError } from "../../core/engine/docker";
import { inspectContainers, listVolumes } from "../../core/engine/docker-queries";
import { cleanAfterAgents } from "../../core/engine/host-cleanup";
import { linkOf } from "../../core/connection/host-links";
import { removeTaskContainers } from "../../core/engine/task-containers";
import type { NodeFault } from "../../core/drills/faults";
import { LABEL } from "../../core/model/labels";
import { resumeProgram, signalProgram, stopProgram } from "../../core/readiness/rollout/keeper";
import { applyRules, setSocketsBlocked, type FaultSite, runHelperContainer } from "./network-tools";
import { allowAll, dropRules } from "./packet-rules";

export async function cause(fault: NodeFault, site: FaultSite): Promise<unknown> {
  const { node } = fault;
  const { engine } = linkOf(site.links, node.host);
  switch (fault.kind) {
    case "kill":
      return docker(["kill", node.container], { engine });
    case "freeze":
      return docker(["pause", node.container], { engine });
    case "stop-process":
      return stopProgram(node, engine);
    case "suspend-process":
      return signalProgram(node, "STOP", engine);
    case "erase":
      return erase(fault, site);
    case "drop-packets":
      return applyRules(node, dropRules(fault.flows), site);
    case "deafen-sockets":
      return setSocketsBlocked(node, fault.flows, "on", site);
  }
}

/**
 * Undoes a fault. This is safe even if the fault was only partly applied, was never applied, or is already
 * undone.
 */
export async function undo(fault: NodeFault, site: FaultSite): Promise<unknown> {
  const { node } = fault;
  const { engine } = linkOf(site.links, node.host);
  const status = (await inspectContainers([node.container], { engine }))[0]?.State.Status;
  if (status === undefined) return undefined;
  if (fault.kind === "kill" || fault.kind === "erase")
    return status === "exited" ? docker(["start", node.container], { engine }) : undefined;
  if (fault.kind === "freeze")
    return status === "paused" ? docker(["unpause", node.container], { engine }) : undefined;
  // If the container has stopped, there is nothing to undo, because the remaining fault types only affect a running
  // container's processes and network.
  if (status !== "running") return undefined;
  switch (fault.kind) {
    case "stop-process":
      return resumeProgram(node, engine);
    case "suspend-process":
      return signalProgram(node, "CONT", engine);
    case "drop-packets":
      return applyRules(node, allowAll, site);
    case "deafen-sockets":
      return setSocketsBlocked(node, fault.flows, "off", site);
  }
}

/**
 * Simulates the loss of the agent's machine. Docker tasks and tasks in separate cgroups are killed too, because
 * they would otherwise outlive the agent's container. Sandboxes are kept to help diagnose failures.
 */
async function erase(
  { node, volume, disks = [] }: Extract<NodeFault, { kind: "erase" }>,
  site: FaultSite,
): Promise<void> {
  const { engine } = linkOf(site.links, node.host);
  await docker(["kill", node.container], { engine });
  const [container] = await inspectContainers([node.container], { engine });
  const volumes = await listVolumes({ label: [`${LABEL.cluster}=${site.cluster}`] }, { engine });
  const own = { ids: [node.container], volumes: volumes.filter(({ Name }) => Name === volume) };
  const [left] = await cleanAfterAgents(site.cluster, own, engine);
  if (left !== undefined) throw new DockerError(`could not remove ${left}`);
  await removeTaskContainers(volume, engine);
  const asRoot = ["--network", "none", "--user", "0"];
  const remove = ["--entrypoint", "rm", container?.Image ?? "", "-rf", "/work_dir/meta", "/work_dir/volumes"];
  await runHelperContainer(node, [...asRoot, "--volume", `${volume}:/work_dir`, ...remove], site);
  for (const disk of disks) {
    const empty = ["--entrypoint", "find", container?.Image ?? "", "/disk", "-mindepth", "1", "-delete"];
    await runHelperContainer(node, [...asRoot, "--volume", `${disk}:/disk`, ...empty], site);
  }
}
