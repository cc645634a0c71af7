// Ends a Marathon before Pulumi removes or replaces its containers. Mesos would otherwise keep its tasks for a week, and
// the next Marathon would find state that it cannot use. Each step can be repeated after an interruption.
// If the user instead undoes the edit once the state is erased, the old framework's tasks stay until its failover timeout.
// These steps have been tested only with the simulated Marathon.
import { advise } from "../base/advice";
import { postAsUser } from "../connection/authorized-get";
import { docker } from "../engine/docker";
import { errorMessage, PreconditionError } from "../base/errors";
import { type HostLinks, linkOf, withHosts } from "../connection/host-links";
import { inZookeeper, removeTree } from "../connection/zookeeper-session";
import { marathonFlag, marathonFrameworkName, marathonPath } from "../model/node-settings";
import type { Deployed } from "../model/cluster-change";
import type { ClusterPlan, ContainerPlan } from "../model/plan";
import { askNode, findLeader, queryTarget } from "../observation/ask";
import type { NodeObservation } from "../observation/observation";
import { observeContainers } from "../observation/observe";
import { waitUntil } from "../base/wait";
import { electionWait, type StepOptions } from "./step";

interface ListedFramework {
  readonly id: string;
  readonly name: string;
  readonly hostname?: string;
}

/**
 * @param reachable the part of the cluster that can be reached
 * @throws PreconditionError if the cluster has no leading master, or ZooKeeper does not answer
 */
export async function endMarathon(
  { plan, applied }: Deployed,
  reachable: ClusterPlan,
  work: StepOptions,
): Promise<void> {
  const { cluster, readiness } = reachable;
  // After an unfinished update, the framework may be that of either plan's Marathon.
  const marathons = [plan, applied].flatMap(
    (one) => one?.containers.filter(({ role }) => role === "marathon") ?? [],
  );
  const remedy = `run ${advise("start", cluster)}, then try again`;
  await withHosts(
    readiness.hosts,
    async (links) => {
      const { value: leader } = await waitUntil(
        () => findLeader(readiness, links, work.signal),
        (found) => found !== undefined,
        { ...electionWait, signal: work.signal },
      );
      if (leader === undefined)
        throw new PreconditionError(
          `nothing changed: only a leading master can end Marathon's tasks\n${remedy}`,
        );
      work.onProgress("stopping Marathon, and ending its tasks");
      for (const { container, host } of readiness.nodes.filter(({ role }) => role === "marathon"))
        await docker(["stop", "--time", "1", container], {
          engine: linkOf(links, host).engine,
          ignoreError: /no such container/i,
        });
      try {
        // Erase first, because a Marathon that still has the id of a removed framework can never start again.
        await eraseState(reachable, links);
        await removeFramework(marathons, leader, links);
      } catch (error) {
        throw new PreconditionError(
          `Marathon is stopped, but could not be ended: ${errorMessage(error)}\n${remedy}`,
        );
      }
    },
    work.signal,
  );
}

async function eraseState({ readiness }: ClusterPlan, links: HostLinks): Promise<void> {
  const nodes = readiness.nodes.filter(({ role }) => role === "zookeeper");
  const servers = (await observeContainers({ ...readiness, nodes }, links)).flatMap(({ node, container }) =>
    container?.status === "running" ? linkOf(links, node.host).tcpAddress(node, container) : [],
  );
  await inZookeeper((await Promise.all(servers)).join(), 60, (client) => removeTree(client, marathonPath));
}

/** Finds the framework on the master, because the Marathon that knows its id may not run. */
async function removeFramework(
  marathons: readonly ContainerPlan[],
  leader: NodeObservation,
  links: HostLinks,
): Promise<void> {
  const to = await queryTarget(leader, links);
  const { value, failure } = await askNode<{ readonly frameworks: readonly ListedFramework[] }>(
    leader,
    "/state",
    links,
  );
  if (to === undefined || value === undefined) throw new Error(failure);
  for (const { id } of frameworksOfMarathon(marathons, value.frameworks)) {
    const form = new URLSearchParams({ frameworkId: id });
    const first = await postAsUser(to, "/master/teardown", form);
    // The endpoint had another name before Mesos 0.23.
    const { status, body } = first.status === 404 ? await postAsUser(to, "/master/shutdown", form) : first;
    if (status !== 200) throw new Error(`${leader.node.key} did not remove its framework: ${status} ${body}`);
  }
}

/** A name is not enough, because a user may run a Marathon of their own. */
function frameworksOfMarathon(
  marathons: readonly ContainerPlan[],
  listed: readonly ListedFramework[],
): ListedFramework[] {
  return listed.filter(({ name, hostname }) =>
    marathons.some(
      (one) => name === marathonFrameworkName(one) && hostname === marathonFlag(one, "hostname"),
    ),
  );
}
