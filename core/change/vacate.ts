// Takes the agents that are removed, and the nodes that change hosts, out of a running cluster before Pulumi starts. A node on
// a dead host leaves in the same way, with less to stop. Each step looks at what runs, so that an interrupted update can go on.
import { advise } from "../base/advice";
import { docker, DockerError } from "../engine/docker";
import { listContainers, liveStates } from "../engine/docker-queries";
import { type HostLinks, linkOf, withHosts } from "../connection/host-links";
import { HostError, PreconditionError } from "../base/errors";
import { retire } from "./retire";
import { list } from "../base/text";
import type { ClusterChange } from "../model/cluster-change";
import { hostName, onlyOn } from "../model/host-moves";
import { LABEL } from "../model/labels";
import type { ClusterPlan, HostPlan } from "../model/plan";
import { dismissOldIds, markAgentsGone, restartLeader } from "../readiness/rollout/gone-agents";
import { isVoting } from "../readiness/judge";
import { observe } from "../observation/observe";
import { waitFor } from "../base/wait";
import { isServing } from "../readiness/rollout/zookeeper-members";
import { located } from "../records/host-record";
import { remainingPlan } from "../inventory/deployed";
import { stopLeavingAgents } from "./leaving-agents";
import { reachLeavingHosts } from "./leaving-hosts";
import { hostId } from "../model/logical-names";
import { mendEnsemble } from "./ensemble";
import { resumeNodes } from "./resume";
import {
  formerAgents,
  planVacating,
  type Relocation,
  relocationOf,
  type Stray,
  straysAmong,
  type VacatingPlan,
} from "./relocation";
import { electionWait, type RetryOptions, type StepOptions } from "./step";

/**
 * Takes out the nodes that leave their hosts, and then starts those that stay and are stopped.
 * @throws PreconditionError if the nodes that stay could not carry on alone
 */
export async function vacateHosts(change: ClusterChange, work: RetryOptions): Promise<void> {
  const { before, after } = change;
  if (before === undefined) return;
  const relocation = relocationOf(before, after);
  const { moves, lost, readdressed } = relocation;
  const leaving = await reachLeavingHosts(before, after.plan);
  if (moves.length + leaving.length + lost.length + readdressed.length > 0)
    return relocate(relocation, leaving, work);
  await dismissRemovedAgents(relocation, work);
  // On hosts, a colleague's update may have been interrupted, which this machine's record does not show.
  if (before.applied === undefined || !(work.isRetry || after.spec.target.kind === "ssh")) return;
  await relocate(relocation, leaving, work).catch((error: unknown) => {
    // The update may be what repairs a host or its engine.
    if (!(error instanceof HostError || error instanceof DockerError)) throw error;
  });
}

/** Asks the masters that the cluster has now, because the update may also change their number. */
async function dismissRemovedAgents({ before, after }: Relocation, work: StepOptions): Promise<void> {
  const running = remainingPlan(before);
  const addresses = formerAgents(before, after);
  if (running === undefined || addresses.length === 0) return;
  const ids = await stopLeavingAgents(running.hosts, running.readiness, located(after), work);
  await withHosts(running.hosts, async (links) => {
    await restartLeader(
      await markAgentsGone(running.readiness, { addresses, ids }, links, work.signal),
      links,
      work,
    );
  });
}

async function relocate(
  relocation: Relocation,
  leaving: readonly HostPlan[],
  work: StepOptions,
): Promise<void> {
  const { before, readdressed } = relocation;
  const after = located(relocation.after);
  const staying = onlyOn(after, (host) => before.hosts?.includes(hostId(host)) === true);
  const hosts = [...staying.hosts, ...leaving];
  const strays = await Promise.all(hosts.map((host) => straysOn(host, after)));
  const plan = planVacating(relocation, staying.readiness, strays.flat());
  const takeOut = async (links: HostLinks): Promise<void> => {
    await requireVoters(after.cluster, plan, links, work);
    const ids = await stopLeavingAgents(hosts, (remainingPlan(before) ?? after).readiness, after, work);
    await stop(plan.stopsFirst, work);
    await stop(plan.stopsLast, work);
    if (before.applied === undefined) return;
    await mendEnsemble({ plan: after, links, readdressed, ...work });
    await resumeNodes({ ...after, readiness: plan.usable }, links, work);
    const leader = await markAgentsGone(plan.rest, { addresses: plan.goneAgents, ids }, links, work.signal);
    if (!plan.restartsMasters) await restartLeader(leader, links, work);
  };
  await withHosts(plan.rest.hosts, takeOut, work.signal);
  // Any node that still runs there is surplus, because its role's count goes down.
  for (const host of leaving) await retire(after, host);
}

/**
 * After an update, marks its former agents as gone, in case no master led before it.
 * @returns whether it has restarted the leader
 */
export async function dismissFormerAgents(
  { before, after }: ClusterChange,
  work: StepOptions,
): Promise<boolean> {
  if (before?.applied === undefined) return false;
  return dismissOldIds(located(after.plan).readiness, formerAgents(before, after.plan), work);
}

async function stop(strays: readonly Stray[], { onProgress }: StepOptions): Promise<void> {
  for (const host of new Set(strays.map((one) => one.host))) {
    const own = strays.filter((one) => one.host === host);
    onProgress(`stopping ${list(own.map(({ key }) => key))} on ${hostName(host)}`);
    await withEngine(host, (engine) =>
      docker(["stop", ...own.map(({ name }) => name)], { engine, timeout: 120 }),
    );
  }
}

function withEngine<T>(host: HostPlan, work: (engine: string | undefined) => Promise<T>): Promise<T> {
  return withHosts([host], (links) => work(linkOf(links, host.key).engine));
}

async function straysOn(host: HostPlan, after: ClusterPlan): Promise<Stray[]> {
  const filters = { label: [`${LABEL.cluster}=${after.cluster}`, LABEL.node], status: liveStates };
  return straysAmong(await withEngine(host, (engine) => listContainers(filters, { engine })), host, after);
}

/** Stopping a server or a master leaves a quorum only if all others of its role can vote. */
async function requireVoters(
  cluster: string,
  { voters, keepsQuorum }: VacatingPlan,
  links: HostLinks,
  { signal }: StepOptions,
): Promise<void> {
  // The plans allow this change, so an unfinished update must have moved another node.
  if (!keepsQuorum)
    throw new PreconditionError(
      `nothing changed: an unfinished update of ${cluster} moved other nodes, and too few would stay for a quorum\nfirst finish that update, with its hosts`,
    );
  const { value: silent } = await waitFor(
    async () => {
      const answers = (await observe(voters, links, signal)).map(async (one) =>
        (one.node.role === "master" ? isVoting(one) : await isServing(one, links)) ? [] : [one.node.key],
      );
      const value = (await Promise.all(answers)).flat();
      return { state: value.length === 0 ? "ready" : "waiting", value };
    },
    { ...electionWait, signal },
  );
  if (silent.length > 0)
    throw new PreconditionError(
      `nothing changed: ${list(silent)} cannot vote now, so stopping another node could cost the quorum\nsee ${advise("status", cluster)}, and repair that with the old hosts first`,
    );
}
