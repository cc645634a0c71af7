import { postAsUser } from "../engine/authorized-get";
import type { HostLinks } from "../engine/hosts";
import type { ReadinessNode, ReadinessPlan } from "../plan/types";
import { askNode, findLeader, queryTarget } from "./ask";
import { waitFor } from "../base/wait";

/** An agent in a master's `/slaves`. One that has not come back since a failover has no `pid`. */
interface ListedAgent {
  readonly id: string;
  readonly hostname?: string;
  readonly port?: number;
  readonly pid?: string;
  readonly active?: boolean;
}

export type ListedAgents = Readonly<Partial<Record<"slaves" | "recovered_slaves", readonly ListedAgent[]>>>;

/** Long enough for the session of a leader that has just been stopped to expire. */
const electionSeconds = 30;

/**
 * Tells the leader that these agents will not return, so that frameworks replace their tasks now. After a failover, it
 * would otherwise wait ten minutes for them. That is also what happens if this fails, as it does before Mesos 1.5.
 * @param addresses each as `ip:port`
 * @param inUse those at which another agent has registered, which stays
 * @returns the leader, if it still waits for one of them. Only its successor then reports their tasks as gone.
 */
export async function markAgentsGone(
  plan: ReadinessPlan,
  addresses: readonly string[],
  links: HostLinks,
  signal: AbortSignal | undefined,
  inUse: readonly string[] = [],
): Promise<ReadinessNode | undefined> {
  if (addresses.length === 0 || plan.nodes.every(({ role }) => role !== "master")) return undefined;
  const { value } = await waitFor(
    async () => {
      const leader = await findLeader(plan, links, signal);
      const to = leader && (await queryTarget(leader, links));
      const listed = leader && (await askNode<ListedAgents>(leader, "/slaves", links, signal)).value;
      if (to === undefined || listed === undefined) return { state: "waiting", value: undefined };
      const { slaves = [], recovered_slaves: recovered = [] } = listed;
      let stillWaits = false;
      for (const { id, hostname = "", port = 0, pid } of [...slaves, ...recovered]) {
        const address = pid?.split("@")[1] ?? `${hostname}:${port}`;
        if (!addresses.includes(address) || (pid !== undefined && inUse.includes(address))) continue;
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
