import { DockerTimeoutError, NoEngineError } from "../../engine/docker";
import { engineVersion, inspectNetworks } from "../../engine/docker-queries";
import type { ClusterPlan, SshHostPlan } from "../../plan/types";
import { onHosts } from "../inventory/all-engines";
import { located } from "../inventory/host-addresses";
import type { EngineStop } from "../worker/protocol";

/**
 * Returns a value that changes when the local engine restarts: the id of its default network, which the engine
 * creates anew at each start, unless live restore has kept its containers running. Undefined if the cluster is
 * not local, or if the engine has no such network or does not respond.
 */
export async function engineStartOf({ hosts }: ClusterPlan): Promise<string | undefined> {
  if (hosts.every(({ kind }) => kind !== "local")) return undefined;
  return defaultNetworkId().catch(() => undefined);
}

/**
 * Checks whether an engine stopped under a cluster, which explains any other failure of the cell.
 * @param start the result of `engineStartOf` from before the cell began
 */
export async function findEngineStop(
  plan: ClusterPlan,
  start: string | undefined,
): Promise<EngineStop | undefined> {
  const { hosts } = located(plan);
  try {
    if (hosts.some(({ kind }) => kind === "local")) {
      const now = await defaultNetworkId();
      return start === undefined || now === start ? undefined : { kind: "restarted" };
    }
    // Skip machines that were never created.
    const remote = hosts.filter(
      (host): host is SshHostPlan => host.kind === "ssh" && host.login.address !== "",
    );
    const { unreachable } = await onHosts(remote, ({ engine }) => engineVersion({ engine }), false);
    return unreachable.length === 0
      ? undefined
      : { kind: "host", why: unreachable.map(({ why }) => why).join("\n") };
  } catch (error) {
    // Any other error says nothing about the engine, and must not hide the cell's own failure.
    return error instanceof NoEngineError || error instanceof DockerTimeoutError
      ? { kind: "stopped" }
      : undefined;
  }
}

/** Describes a cluster that could not be removed because its engine stopped. */
export function leftOnStoppedEngine(cluster: string): string {
  return `all of ${cluster}\n  when Docker is back, run: mesos-matrix down ${cluster}`;
}

async function defaultNetworkId(): Promise<string | undefined> {
  return (await inspectNetworks(["bridge"]))[0]?.Id;
}
