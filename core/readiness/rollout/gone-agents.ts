import { postAsUser } from "../../connection/authorized-get";
import { docker } from "../../engine/docker";
import { type HostLinks, linkOf, withHosts } from "../../connection/host-links";
import type { ReadinessNode, ReadinessPlan } from "../../model/plan";
import { askNode, findLeader, queryTarget } from "../../observation/ask";
import { observe } from "../../observation/observe";
import { waitFor } from "../../base/wait";
import { leaderAmong } from "../../observation/observation";

/** An agent in a master's `/slaves`. One that has not come back since a failover has no `pid`. */
interface ListedAgent {
  readonly id: string;
  readonly hostname?: string;
  readonly port?: number;
  readonly pid?: string;
  readonly active?: boolean;
}

export type ListedAgents = Readonly<Partial<Record<"slaves" | "recovered_slaves", readonly ListedAgent[]>>>;

/** The agents that will not return. An address is `ip:port`. */
export interface GoneAgents {
  readonly addresses: readonly string[];
  readonly ids?: readonly string[];
  /** The addresses at which an agent stays. Only an id that it has given up is gone. */
  readonly inUse?: readonly string[];
}

/** Long enough for the session of a leader that has just been stopped to expire. */
const electionSeconds = 30;

/**
 * Tells the leader that these agents will not return, so that frameworks replace their tasks now. After a failover, it
 * would otherwise wait ten minutes for them. That is also what happens if this fails, as it does before Mesos 1.5.
 * @returns the leader, if it still waits for one of them. Only its successor then reports their tasks as gone.
 */
export async function markAgentsGone(
  plan: ReadinessPlan,
  gone: GoneAgents,
  links: HostLinks,
  signal: AbortSignal | undefined,
): Promise<ReadinessNode | undefined> {
  const masters = { ...plan, nodes: plan.nodes.filter(({ role }) => role === "master") };
  if (gone.addresses.length + (gone.ids?.length ?? 0) === 0) return undefined;
  const { value } = await waitFor(
    async () => {
      const seen = await observe(masters, links, signal);
      if (seen.every(({ container }) => container?.status !== "running"))
        return { state: "hopeless", value: undefined };
      const leader = leaderAmong(seen);
      const to = leader && (await queryTarget(leader, links));
      const listed = leader && (await askNode<ListedAgents>(leader, "/slaves", links, signal)).value;
      if (to === undefined || listed === undefined) return { state: "waiting", value: undefined };
      let stillWaits = false;
      for (const { id, pid } of goneAmong(listed, gone)) {
        const call = { type: "MARK_AGENT_GONE", mark_agent_gone: { agent_id: { value: id } } };
        const answer = await postAsUser(to, "/api/v1", call, signal).catch(() => undefined);
        stillWaits ||= answer?.status === 200 && pid === undefined;
      }
      return { state: "ready", value: stillWaits ? leader?.node : undefined };
    },
    { timeoutSeconds: electionSeconds, pauseMilliseconds: 500, signal },
  );
  return value;
}

/** Picks the agents to mark from the leader's list. */
function goneAmong(
  { slaves = [], recovered_slaves: recovered = [] }: ListedAgents,
  { addresses, ids = [], inUse = [] }: GoneAgents,
): ListedAgent[] {
  const addressOf = ({ hostname = "", port = 0, pid }: ListedAgent): string =>
    pid?.split("@")[1] ?? `${hostname}:${port}`;
  return [...slaves, ...recovered].filter((agent) => {
    const address = addressOf(agent);
    if (ids.includes(agent.id)) return true;
    if (!addresses.includes(address)) return false;
    const hasSuccessor = slaves.some(
      (other) => other.active === true && other.id !== agent.id && addressOf(other) === address,
    );
    return !inUse.includes(address) || (agent.active !== true && hasSuccessor);
  });
}

/** Returns the ids of the agents that are connected to the leader, or undefined if no leader lists them. */
export async function activeAgentIds(
  plan: ReadinessPlan,
  links: HostLinks,
): Promise<ReadonlySet<string> | undefined> {
  const leader = await findLeader(plan, links);
  const listed = leader && (await askNode<ListedAgents>(leader, "/slaves", links)).value;
  return listed?.slaves && new Set(listed.slaves.flatMap(({ id, active }) => (active === false ? [] : id)));
}

/** Restarts a leader that would go on waiting for agents that are gone. */
export async function restartLeader(
  leader: ReadinessNode | undefined,
  links: HostLinks,
  { onProgress }: { readonly onProgress: (line: string) => void },
): Promise<void> {
  if (leader === undefined) return;
  onProgress(`restarting ${leader.key}, which would wait for the lost agents`);
  await docker(["restart", "-t", "1", leader.container], { engine: linkOf(links, leader.host).engine });
}

/**
 * Marks the ids that no agent of the plan has any more as gone. A master that has restarted does not notice that an agent
 * has returned with a new id.
 * @param former further addresses at which the cluster had agents
 * @returns whether it has restarted the leader
 */
export function dismissOldIds(
  plan: ReadinessPlan,
  former: readonly string[],
  work: { readonly signal?: AbortSignal; readonly onProgress: (line: string) => void },
): Promise<boolean> {
  const inUse = plan.nodes.flatMap(({ role, address, port }) =>
    role === "agent" ? `${address}:${port}` : [],
  );
  return withHosts(plan.hosts, async (links) => {
    const leader = await markAgentsGone(
      plan,
      { addresses: [...former, ...inUse], inUse },
      links,
      work.signal,
    );
    await restartLeader(leader, links, work);
    return leader !== undefined;
  });
}
