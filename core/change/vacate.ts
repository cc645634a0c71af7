// Takes the nodes that change hosts out of a running cluster, before Pulumi creates their successors. A node on a dead
// host leaves in the same way, with less to stop. Each step looks at what runs, so that an interrupted update can go on.
import { docker, DockerError } from "../engine/docker";
import { listContainers, liveStates } from "../engine/docker-queries";
import { type HostLinks, linkOf, withHosts } from "../engine/hosts";
import { PreconditionError } from "../base/errors";
import { retire } from "../engine/retire";
import { majorityOf } from "../mesos/majority";
import { list } from "../base/text";
import { type ClusterChange, type Deployed, readdressedIn } from "../plan/cluster-change";
import { hostIdOf, hostName, movesBetween, onlyOn } from "../plan/hosts/moves";
import { LABEL } from "../plan/labels";
import type { ClusterPlan, HostPlan, ReadinessNode, ReadinessPlan, Role } from "../plan/types";
import { markAgentsGone } from "../readiness/gone-agents";
import { isVoting } from "../readiness/judge";
import { observe } from "../readiness/observe";
import { waitFor } from "../base/wait";
import { isServing } from "../readiness/zookeeper-members";
import { located } from "../inventory/host-addresses";
import { reachLeavingHosts } from "./leaving-hosts";
import { hostId } from "../plan/logical-names";
import { portsFrom } from "../plan/ports";
import { proveReady } from "../readiness/prove";
import { mendEnsemble } from "./ensemble";
import { resumeNodes } from "./resume";
import { HostError } from "../engine/ssh/host-error";

/** A container that runs on a host where the new plan does not have it. */
interface Stray {
  readonly name: string;
  readonly key: string;
  readonly role: string;
  readonly host: HostPlan;
  /** An agent's `ip:port`. No stored plan has it if an unfinished update created the agent. */
  readonly agent?: string;
}

/** How an update changes the places of a cluster's nodes. */
interface Relocation {
  readonly before: Deployed;
  readonly after: ClusterPlan;
  /** The keys of the nodes that change hosts, and of those whose data is gone. */
  readonly moves: readonly string[];
  readonly lost: readonly string[];
  readonly leaving: readonly HostPlan[];
  /** The keys of the hosts that have a new address. */
  readonly readdressed: readonly string[];
}

interface Work {
  readonly signal?: AbortSignal;
  readonly onProgress: (line: string) => void;
}

/** Long enough for an election. */
const patience = { timeoutSeconds: 30, pauseMilliseconds: 500 };

/**
 * Takes out the nodes that leave their hosts, and then starts those that stay and are stopped.
 * @throws PreconditionError if the nodes that stay could not carry on alone
 */
export async function vacateHosts(
  change: ClusterChange,
  work: Work & { readonly isRetry: boolean },
): Promise<void> {
  const { before, after } = change;
  if (before === undefined) return;
  const { plan, lost = [] } = after;
  const earlier = [before.applied, before.plan].filter((one) => one !== undefined);
  const moves = earlier.flatMap((old) => movesBetween(old, plan)).map(({ key }) => key);
  const leaving = await reachLeavingHosts(before, plan);
  const readdressed = readdressedIn(change).map(({ key }) => key);
  const relocation = { before, after: located(plan), moves, lost, leaving, readdressed };
  if (moves.length + leaving.length + lost.length + readdressed.length > 0) return relocate(relocation, work);
  // On hosts, a colleague's update may have been interrupted, which this machine's record does not show.
  if (before.applied === undefined || !(work.isRetry || after.spec.target.kind === "ssh")) return;
  await relocate(relocation, work).catch((error: unknown) => {
    // The update may be what repairs a host or its engine.
    if (!(error instanceof HostError || error instanceof DockerError)) throw error;
  });
}

async function relocate(
  { before, after, moves, lost, leaving, readdressed }: Relocation,
  work: Work,
): Promise<void> {
  const staying = onlyOn(after, (host) => before.hosts?.includes(hostId(host)) === true);
  const strays = (
    await Promise.all([...staying.hosts, ...leaving].map((host) => straysOn(host, after)))
  ).flat();
  const keys = [...lost, ...moves, ...strays.map(({ key }) => key)];
  const usable = staying.readiness.nodes.filter(({ host }) => !readdressed.includes(host));
  const rest = { ...staying.readiness, nodes: usable.filter(({ key }) => !keys.includes(key)) };
  const moving = strays.filter(({ key }) => after.containers.some((one) => one.key === key));
  const votes = ({ role }: Stray): boolean => role === "zookeeper" || role === "master";
  const kept = agentAddresses(after, lost);
  const goneAgents = [
    ...[before.applied, before.plan].flatMap((plan) => (plan === undefined ? [] : agentAddresses(plan, []))),
    ...strays.flatMap(({ agent }) => agent ?? []),
  ].filter((address) => !kept.includes(address));
  // If a server gets another address, every master restarts anyway.
  const restartsMasters = after.containers.some(
    ({ role, key, host }) => role === "zookeeper" && (readdressed.includes(host) || moves.includes(key)),
  );
  const takeOut = async (links: HostLinks): Promise<void> => {
    const roles = moving.map(({ role }) => role);
    const others = strays.filter((one) => !votes(one));
    await requireVoters(after, rest, roles, links, work);
    await stop(others, work);
    await stop(moving.filter(votes), work);
    if (before.applied === undefined) return;
    await mendEnsemble({ plan: after, links, readdressed, ...work });
    await resumeNodes({ ...after, readiness: { ...rest, nodes: usable } }, links, work);
    if (keys.length + readdressed.length === 0) return;
    const leader = await markAgentsGone(rest, goneAgents, links, work.signal);
    if (!restartsMasters) await restart(leader, links, work);
  };
  await withHosts(rest.hosts, takeOut, work.signal);
  // Any node that still runs there is surplus, because its role's count goes down.
  for (const host of leaving)
    await retire({ cluster: after.cluster, id: after.labels[LABEL.id], host, containers: [] });
}

/** After an update, marks the agents at their old addresses as gone, in case no master led before it. */
export async function dismissFormerAgents(
  { before, after: { plan } }: ClusterChange,
  work: Work,
): Promise<void> {
  const after = located(plan);
  const former = (before?.applied?.readiness.nodes ?? [])
    .filter(
      (old) =>
        old.role === "agent" &&
        plan.containers.some(({ key, address }) => key === old.key && address !== old.address),
    )
    .map(({ address, port }) => `${address}:${port}`);
  if (former.length === 0) return;
  const leader = await withHosts(after.hosts, async (links) => {
    const waiting = await markAgentsGone(
      after.readiness,
      former,
      links,
      work.signal,
      agentAddresses(after, []),
    );
    await restart(waiting, links, work);
    return waiting;
  });
  if (leader === undefined) return;
  const proof = await proveReady(after.readiness, work);
  if (!("ready" in proof)) throw new PreconditionError(`${after.cluster} is ${proof.message}`);
}

async function restart(
  leader: ReadinessNode | undefined,
  links: HostLinks,
  { onProgress }: Work,
): Promise<void> {
  if (leader === undefined) return;
  onProgress(`restarting ${leader.key}, which would wait for the lost agents`);
  await docker(["restart", "-t", "1", leader.container], { engine: linkOf(links, leader.host).engine });
}

async function stop(strays: readonly Stray[], { onProgress }: Work): Promise<void> {
  for (const host of new Set(strays.map((one) => one.host))) {
    const own = strays.filter((one) => one.host === host);
    onProgress(`stopping ${list(own.map(({ key }) => key))} on ${hostName(host)}`);
    await withEngine(host, (engine) =>
      docker(["stop", ...own.map(({ name }) => name)], { engine, timeout: 120 }),
    );
  }
}

function agentAddresses({ readiness }: ClusterPlan, except: readonly string[]): string[] {
  return readiness.nodes
    .filter(({ key, role }) => role === "agent" && !except.includes(key))
    .map(({ address, port }) => `${address}:${port}`);
}

function withEngine<T>(host: HostPlan, work: (engine: string | undefined) => Promise<T>): Promise<T> {
  return withHosts([host], (links) => work(linkOf(links, host.key).engine));
}

async function straysOn(host: HostPlan, after: ClusterPlan): Promise<Stray[]> {
  const filters = { label: [`${LABEL.cluster}=${after.cluster}`, LABEL.node], status: liveStates };
  const running = await withEngine(host, (engine) => listContainers(filters, { engine }));
  const [here, ip] = host.kind === "ssh" ? [hostId(host), host.ip] : [];
  const isListed = after.hosts.some(({ key }) => hostIdOf(after, { host: key }) === here);
  return running.flatMap(({ name, labels }) => {
    const { [LABEL.node]: key = "", [LABEL.role]: role = "", [LABEL.id]: id } = labels;
    const planned = after.containers.find((one) => one.key === key);
    // A host that stays stops its surplus containers itself.
    const stays = planned === undefined ? isListed : hostIdOf(after, planned) === here;
    if (stays || id !== after.labels[LABEL.id]) return [];
    const [port] = portsFrom(labels[LABEL.ports] ?? "")?.listen ?? [];
    return [{ name, key, role, host, ...(role === "agent" && { agent: `${ip ?? ""}:${port ?? 0}` }) }];
  });
}

/** Stopping a server or a master leaves a quorum only if all others of its role can vote. */
async function requireVoters(
  { cluster, readiness }: ClusterPlan,
  rest: ReadinessPlan,
  moving: readonly string[],
  links: HostLinks,
  { signal }: Work,
): Promise<void> {
  const roles = (["zookeeper", "master"] satisfies Role[]).filter((role) => moving.includes(role));
  const voters = { ...rest, nodes: rest.nodes.filter(({ role }) => roles.some((one) => one === role)) };
  for (const role of roles) {
    const [left = 0, all = 0] = [rest, readiness].map(
      ({ nodes }) => nodes.filter((one) => one.role === role).length,
    );
    // The plans allow this change, so an unfinished update must have moved another node.
    if (left > 0 && left < majorityOf(all))
      throw new PreconditionError(
        `nothing changed: an unfinished update of ${cluster} moved other nodes, and too few would stay for a quorum\nfirst finish that update, with its hosts`,
      );
  }
  const { value: silent } = await waitFor(
    async () => {
      const answers = (await observe(voters, links, signal)).map(async (one) =>
        (one.node.role === "master" ? isVoting(one) : await isServing(one, links)) ? [] : [one.node.key],
      );
      const value = (await Promise.all(answers)).flat();
      return { state: value.length === 0 ? "ready" : "waiting", value };
    },
    { ...patience, signal },
  );
  if (silent.length > 0)
    throw new PreconditionError(
      `nothing changed: ${list(silent)} cannot vote now, so stopping another node could cost the quorum\nsee mesos-matrix status ${cluster}, and repair that with the old hosts first`,
    );
}
