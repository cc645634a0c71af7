import { advise } from "../../../core/base/advice";
import { DockerTimeoutError, NoEngineError } from "../../../core/engine/docker";
import { inspectContainers, inspectNetworks } from "../../../core/engine/docker-queries";
import type { ClusterPlan, SshHostPlan } from "../../../core/model/plan";
import { onHosts } from "../../../core/inventory/all-engines";
import { located } from "../../../core/records/host-record";
import type { EngineStop } from "../../observation/evidence/facts";

/** Checks whether an engine stopped under a cell's cluster, which explains any other failure. Never rejects. */
export async function findEngineStop(plan: ClusterPlan): Promise<EngineStop | undefined> {
  const { hosts, containers } = located(plan);
  const names = containers.map(({ name }) => name);
  // Skip machines that were never created.
  const remote = hosts.filter(
    (host): host is SshHostPlan => host.kind === "ssh" && host.login.address !== "",
  );
  const isLocal = hosts.some(({ kind }) => kind === "local");
  try {
    const { found, unreachable } = await onHosts(
      remote,
      ({ engine }) => hasRestarted(engine, names),
      isLocal,
    );
    if (unreachable.length > 0) return { kind: "host", why: unreachable.map(({ why }) => why).join("\n") };
    return found.includes(true) ? { kind: "restarted" } : undefined;
  } catch (error) {
    // Any other error says nothing about the engine, and must not hide the cell's own failure.
    return error instanceof NoEngineError || error instanceof DockerTimeoutError
      ? { kind: "stopped" }
      : undefined;
  }
}

/** Describes a cluster that could not be removed because its engine stopped. */
export function leftOnStoppedEngine(cluster: string): string {
  return `all of ${cluster}\n  when Docker is back, run: ${advise("down", { name: cluster, kind: "temporary" })}`;
}

/**
 * Whether an engine has restarted since it created any of these containers. The engine does not report when it
 * started, but it then creates its default network anew, unless live restore has kept its containers running.
 */
async function hasRestarted(engine: string | undefined, names: readonly string[]): Promise<boolean> {
  const [bridge] = await inspectNetworks(["bridge"], { engine });
  if (bridge === undefined) return false;
  const containers = await inspectContainers(names, { engine });
  return containers.some(({ Created }) => Date.parse(Created) < Date.parse(bridge.Created));
}
