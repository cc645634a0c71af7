// Takes the nodes that change hosts out of a running cluster, before Pulumi creates their successors. A node on a dead
// host leaves in the same way, with less to stop. Each step looks at what runs, so that an interrupted update can go on.
import { docker } from "../engine/docker";
import { listContainers, liveStates } from "../engine/docker-queries";
import { type HostLinks, linkOf, withHosts } from "../engine/hosts";
import { PreconditionError } from "../engine/precondition";
import { retire } from "../engine/retire";
import { majorityOf } from "../mesos/majority";
import { list } from "../plan/changes/wording";
import type { Deployed } from "../plan/cluster-change";
import { addressOf, hostName, movesBetween, onlyOn } from "../plan/hosts/moves";
import { LABEL } from "../plan/labels";
import type { PreparedCluster } from "../plan/prepared-cluster";
import type { ClusterPlan, HostPlan, ReadinessPlan, Role } from "../plan/types";
import { markAgentsGone } from "../readiness/gone-agents";
import { isVoting } from "../readiness/judge";
import { observe } from "../readiness/observe";
import { waitFor } from "../readiness/wait";
import { dropMembers, isServing } from "../readiness/zookeeper-members";
import { located } from "../inventory/host-addresses";
import { reachLeavingHosts } from "./leaving-hosts";

/** A container that runs on a host where the new plan does not have it. */
interface Stray {
  readonly name: string;
  readonly key: string;
  readonly role: string;
  readonly host: HostPlan;
}

interface Work {
  readonly signal?: AbortSignal | undefined;
  readonly onProgress: (line: string) => void;
}

/** Long enough for an election. */
const patience = { timeoutSeconds: 30, pauseMilliseconds: 500 };

/** @throws PreconditionError if the nodes that stay could not carry on alone */
export async function vacateHosts(
  before: Deployed,
  { plan: planned, lost = [] }: PreparedCluster,
  work: Work,
): Promise<void> {
  const earlier = [before.applied, before.plan].filter((plan) => plan !== undefined);
  const moves = earlier.flatMap((plan) => movesBetween(plan, planned));
  const leaving = await reachLeavingHosts(before, planned);
  if (moves.length + leaving.length + lost.length === 0) return;
  const after = located(planned);
  const staying = onlyOn(after, ({ ip }) => before.hosts?.includes(ip) === true);
  const hosts = [...staying.hosts, ...leaving];
  const strays = (await Promise.all(hosts.map((host) => straysOn(host, after)))).flat();
  const keys = [...lost, ...[...moves, ...strays].map(({ key }) => key)];
  const rest = {
    ...staying.readiness,
    nodes: staying.readiness.nodes.filter(({ key }) => !keys.includes(key)),
  };
  const isPlanned = ({ key }: Stray): boolean => after.containers.some((one) => one.key === key);
  const stop = async (chosen: readonly Stray[]): Promise<void> => {
    for (const host of new Set(chosen.map((one) => one.host))) {
      const own = chosen.filter((one) => one.host === host);
      work.onProgress(`stopping ${list(own.map(({ key }) => key))} on ${hostName(host)}`);
      await withEngine(host, (engine) =>
        docker(["stop", ...own.map(({ name }) => name)], { engine, timeout: 120 }),
      );
    }
  };
  await withHosts(
    rest.hosts,
    async (links) => {
      const moving = strays.filter(isPlanned).map(({ role }) => role);
      await requireVoters(after, rest, moving, links, work);
      await stop(strays.filter(({ role }) => role !== "zookeeper" && role !== "master"));
      await stop(
        strays.filter((one) => isPlanned(one) && (one.role === "zookeeper" || one.role === "master")),
      );
      if (before.applied === undefined) return;
      await dropMembers(rest, after.readiness, links, work.onProgress);
      const kept = agentAddresses(after, lost);
      const agents = earlier.flatMap((plan) => agentAddresses(plan, [])).filter((one) => !kept.includes(one));
      const leader = await markAgentsGone(rest, agents, links, work.signal);
      // If a server moves, every master restarts anyway.
      if (leader === undefined || moves.some(({ role }) => role === "zookeeper")) return;
      work.onProgress(`restarting ${leader.key}, which would wait for the lost agents`);
      await docker(["restart", "-t", "1", leader.container], { engine: linkOf(links, leader.host).engine });
    },
    work.signal,
  );
  // Any node that still runs there is surplus, because its role's count goes down.
  for (const host of leaving)
    await retire({ cluster: after.cluster, id: after.labels[LABEL.id], host, containers: [] });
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
  const ip = host.kind === "ssh" ? host.ip : undefined;
  const isListed = after.hosts.some(({ key }) => addressOf(after, { host: key }) === ip);
  return running.flatMap(({ name, labels }) => {
    const { [LABEL.node]: key = "", [LABEL.role]: role = "", [LABEL.id]: id } = labels;
    const planned = after.containers.find((one) => one.key === key);
    // A host that stays stops its surplus containers itself.
    const stays = planned === undefined ? isListed : addressOf(after, planned) === ip;
    return stays || id !== after.labels[LABEL.id] ? [] : [{ name, key, role, host }];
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
