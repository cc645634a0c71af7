import { linkOf, withHosts } from "../connection/host-links";
import { docker } from "../engine/docker";
import { listContainers, liveStates } from "../engine/docker-queries";
import type { ClusterChange } from "../model/cluster-change";
import { LABEL } from "../model/labels";
import type { ClusterPlan, HostPlan } from "../model/plan";
import { membersProgram } from "../plan/containers/zookeeper-members";
import { located } from "../records/host-record";
import { hostsWithSurplus, isSurplus } from "./relocation";
import type { StepOptions } from "./step";

/** The grace period before a container is killed, and the timeout for the `docker stop` command, in seconds. */
const graceSeconds = 10;
const stopTimeout = 60;

/** How long a ZooKeeper server may take to leave its ensemble, in seconds. */
const leaveTimeout = 120;

/** Stops the containers that the update deletes on the hosts that stay. */
export async function stopSurplusNodes(change: ClusterChange, { onProgress }: StepOptions): Promise<void> {
  const plan = located(change.after.plan);
  for (const host of hostsWithSurplus(plan, change.diff))
    for (const name of await retire(plan, host))
      onProgress(`stopped ${name}, which the update removes or replaces`);
}

/** Removes a ZooKeeper server from its ensemble before stopping it, so that the remaining servers keep their quorum. */
async function leaveEnsemble(container: string, engine: string | undefined): Promise<void> {
  // A server that lacks the membership script uses static membership, so there is nothing to do.
  const script = `[ ! -e "$0" ] || exec sh "$0" leave`;
  await docker(["exec", container, "sh", "-c", script, membersProgram], { engine, timeout: leaveTimeout });
}

/** Whether a server leads the ensemble. Only the leader listens on the quorum port. */
async function leads(container: string, engine: string | undefined): Promise<boolean> {
  const script = `[ -e "$0" ] || exit 0
port=$(sh "$0" list | sed -n "s/^server[.]$(cat /data/myid)=[^:]*:\\([0-9]*\\):.*/\\1/p")
! grep -q ":$(printf %04X "$port") [0-9A-F]*:0000 0A " /proc/net/tcp /proc/net/tcp6 || echo leads`;
  const output = await docker(["exec", container, "sh", "-c", script, membersProgram], { engine });
  return output !== "";
}

/**
 * Stops a host's containers that are no longer in the plan. Pulumi deletes them only at the end of the update. Until
 * then, a surplus master would vote with the wrong quorum size, and a surplus agent would still be counted.
 * @returns the names of the stopped containers
 * @throws HostError, DockerError
 */
export function retire(plan: ClusterPlan, host: HostPlan): Promise<string[]> {
  return withHosts([host], async (links) => {
    const { engine } = linkOf(links, host.key);
    // Select only cluster nodes. Task containers may carry the cluster label too, but are removed with their agents.
    const label = [`${LABEL.cluster}=${plan.cluster}`, LABEL.node];
    const running = await listContainers({ label, status: liveStates }, { engine });
    const rows = running.filter((container) => isSurplus(container, host, plan));
    const leaving = rows.map(({ name }) => name);
    // Remove the ZooKeeper leader last, so that there is only one election and no departing server can win it.
    const servers = await Promise.all(
      rows
        .filter(({ labels }) => labels[LABEL.role] === "zookeeper")
        .map(async ({ name }) => ({ name, last: await leads(name, engine) })),
    );
    for (const { name } of servers.toSorted((a, b) => Number(a.last) - Number(b.last)))
      await leaveEnsemble(name, engine);
    if (leaving.length > 0) {
      await docker(["stop", "-t", String(graceSeconds), ...leaving], { engine, timeout: stopTimeout });
    }
    return leaving.sort();
  });
}
