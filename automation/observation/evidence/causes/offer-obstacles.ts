// Says what kept offers from one role of a framework. Each function returns a fact and its remedy, or no lines at all.
import {
  type AllocatorState,
  kinds,
  minimum,
  neededCapabilities,
  type OfferedAgent,
  quotasIn,
  withheldBy,
} from "../../../../core/mesos/allocation";
import { list } from "../../../../core/base/text";
import { shownId } from "../../../report/text";
import { textAt } from "../../exchange/message";
import { amountIn, type OfferHistory } from "./offer-history";

export interface Master {
  readonly state: AllocatorState;
  readonly metrics: Readonly<Record<string, number>>;
}

/** The `refuse_seconds` of an answer without a filter. Source: apache/mesos include/mesos/mesos.proto. */
const usualRefusalSeconds = 5;

/** Names the missing capabilities and the reservations of other roles, if together they cover every agent. */
export function closedAgents(state: AllocatorState, capabilities: readonly string[], role: string): string[] {
  const obstacles = (state.slaves ?? []).map((agent) => [
    ...neededCapabilities(agent, state)
      .filter(({ capability }) => !capabilities.includes(capability))
      .flatMap(({ capability, agents, unless }) => [
        `${agents} need the capability ${capability}`,
        `add it to the framework${unless === undefined ? "" : `, or give the masters ${unless}`}`,
      ]),
    ...reservedForOthers(agent, role),
  ]);
  return obstacles.some(({ length }) => length === 0) ? [] : [...new Set(obstacles.flat())];
}

function reservedForOthers(agent: OfferedAgent, role: string): string[] {
  const { unreserved_resources: free = {}, reserved_resources: reserved = {} } = agent;
  // A role may use the reservations of its ancestors.
  const isOwn = (owner: string): boolean => `${role}/`.startsWith(`${owner}/`);
  const [taken] = kinds.flatMap((kind) => {
    const owners = Object.keys(reserved).filter((owner) => (reserved[owner]?.[kind] ?? 0) > 0);
    return owners.length === 0 || owners.some(isOwn) || (free[kind] ?? 0) >= minimum[kind]
      ? []
      : { kind, owners };
  });
  if (taken === undefined) return [];
  return [
    `its role is ${shownId(role)}, but ${taken.kind === "cpus" ? "the CPUs are" : "the memory is"} reserved for ${list(taken.owners.map(shownId))}`,
    "give it that role, or give the agents unreserved resources",
  ];
}

/** Names the guarantees of other roles that leave too little. */
export function otherQuotas({ state, metrics }: Master, role: string): string[] {
  const withheld = withheldBy(quotasIn(metrics), state.slaves ?? []);
  if (withheld.length === 0 || withheld.some((quota) => quota.role === role)) return [];
  const amounts = withheld.map((quota) => `${quota.kind}:${quota.guarantee} for ${shownId(quota.role)}`);
  return [
    `Mesos holds resources back for a quota: ${list(amounts)}`,
    "lower the quota, or give the agents more (agents[].resources)",
  ];
}

/** Names the role's own quota, if it leaves no room for a task. */
export function fullQuota({ metrics }: Master, { tasks }: OfferHistory, role: string): string[] {
  // Mesos ends a framework's tasks when the test exits, so only the record shows what they used.
  const running = [...tasks.values()]
    .flat()
    .filter((one) => ["", role].includes(textAt(one, "allocation_info", "role")));
  const full = quotasIn(metrics).filter(({ role: owner, kind, limit, allocated }) => {
    const least = kind === "cpus" || kind === "mem" ? minimum[kind] : undefined;
    const used = Math.max(allocated, amountIn(running, kind));
    // Mesos computes with three decimal places.
    return owner === role && least !== undefined && Math.round((limit - used - least) * 1000) < 0;
  });
  if (full.length === 0) return [];
  return [
    `the role ${shownId(role)} has reached its quota of ${full.map(({ kind, limit }) => `${kind}:${limit}`).join(";")}`,
    "raise the quota, or end some of the role's tasks",
  ];
}

/** Names the suppression or the filter with which the framework itself turned offers away until the end. */
export function ownRefusal(
  history: OfferHistory,
  role: string,
  end: number,
  mayBeTooSmall: boolean,
): string[] {
  const { suppressed, offers, tasks, isReviveLost } = history;
  const seconds = [...offers.values()].flatMap(({ role: own, refusal }) =>
    own === role && refusal !== undefined && refusal.until > end && refusal.seconds > usualRefusalSeconds
      ? refusal.seconds
      : [],
  );
  const isSuppressed = suppressed.includes(role);
  if (!isSuppressed && seconds.length === 0) return [];
  if (isReviveLost)
    return [
      `its REVIVE was lost, so ${isSuppressed ? "its offers stayed suppressed" : `its filter of ${seconds.at(-1) ?? 0} s stayed in force`}`,
      "repeat REVIVE while it has work and gets no offer",
    ];
  const ifTooSmall =
    mayBeTooSmall && offers.size > 0 && tasks.size === 0
      ? ["if the offers were too small, raise agents[].resources"]
      : [];
  if (isSuppressed)
    return ["it suppressed offers, and did not revive them", "send REVIVE when it has work", ...ifTooSmall];
  return [
    `it answered an offer with a filter of ${seconds.at(-1) ?? 0} s, which was still in force`,
    "send REVIVE when it has work, or set a shorter refuse_seconds",
    ...ifTooSmall,
  ];
}
