import { sum } from "../base/collections";

// Finds the reasons why Mesos' allocator does not offer an agent to a framework, from a master's /state and metrics.

export const kinds = ["cpus", "mem"] as const;

export type ScalarName = (typeof kinds)[number];

export type Amounts = Readonly<Partial<Record<ScalarName | "gpus", number>>>;

/** The smallest amounts that Mesos offers. Source: apache/mesos src/master/constants.hpp. */
export const minimum: Readonly<Record<ScalarName, number>> = { cpus: 0.01, mem: 32 };

interface InDomain {
  readonly domain?: { readonly fault_domain?: { readonly region?: { readonly name?: string } } };
}

/** An agent in a master's /state. */
export interface OfferedAgent extends InDomain {
  readonly resources?: Amounts;
  readonly used_resources?: Amounts;
  readonly unreserved_resources?: Amounts;
  readonly reserved_resources?: Readonly<Record<string, Amounts>>;
  readonly reserved_resources_full?: Readonly<
    Record<string, readonly { readonly name: string; readonly reservations?: readonly object[] }[]>
  >;
}

/** A master's /state. */
export interface AllocatorState<Agent = OfferedAgent> extends InDomain {
  readonly flags?: Readonly<Record<string, string>>;
  readonly slaves?: readonly Agent[];
}

/** A capability without which a framework is not offered some agents. */
export interface CapabilityRule {
  readonly capability: string;
  /** The agents that the rule is about. */
  readonly agents: string;
  /** The masters' flag that turns the rule off. */
  readonly unless?: string;
  readonly applies: (agent: OfferedAgent, master: AllocatorState) => boolean;
  readonly source: string;
}

const allocator = "apache/mesos src/master/allocator/mesos/hierarchical.cpp";

const capabilityRules: readonly CapabilityRule[] = [
  {
    capability: "GPU_RESOURCES",
    agents: "agents with GPUs",
    unless: "filter_gpu_resources: false",
    applies: ({ resources }, { flags }) =>
      (resources?.gpus ?? 0) > 0 && flags?.filter_gpu_resources !== "false",
    source: `${allocator} (isCapableOfReceivingAgent), MESOS-5634`,
  },
  {
    capability: "REGION_AWARE",
    agents: "agents in another region",
    applies: (agent, master) => ![undefined, regionOf(master)].includes(regionOf(agent)),
    source: `${allocator} (isCapableOfReceivingAgent)`,
  },
  {
    capability: "RESERVATION_REFINEMENT",
    agents: "agents with refined reservations",
    // Mesos offers the rest of such an agent, so the rule matters only if no CPU or no memory is left.
    applies: ({ unreserved_resources: free, reserved_resources_full: reserved = {} }) =>
      kinds.some((kind) => {
        const own = Object.values(reserved).flatMap((all) => all.filter(({ name }) => name === kind));
        return (
          !free?.[kind] && own.length > 0 && own.every(({ reservations = [] }) => reservations.length > 1)
        );
      }),
    source: `${allocator} (stripIncapableResources)`,
  },
];

/** Returns the rules for the capabilities that a framework needs to be offered an agent. */
export function neededCapabilities(agent: OfferedAgent, master: AllocatorState): CapabilityRule[] {
  return capabilityRules.filter(({ applies }) => applies(agent, master));
}

/** A role's quota for one resource. */
export interface RoleQuota {
  readonly role: string;
  readonly kind: string;
  readonly guarantee: number;
  /** Infinite if the role has none. */
  readonly limit: number;
  /** The amount that is offered to the role or used by it. */
  readonly allocated: number;
}

/** Reads the quotas from a master's metrics. Source: apache/mesos src/master/allocator/mesos/metrics.cpp. */
export function quotasIn(metrics: Readonly<Record<string, number>>): RoleQuota[] {
  const prefixes = Object.keys(metrics).flatMap(
    (key) => /^allocator\/mesos\/quota\/roles\/.+\/resources\/[^/]+\//.exec(key)?.[0] ?? [],
  );
  // Until limits could be set, in 1.9, a guarantee was also the limit. The endpoint /quota still sets both.
  const hasLimits = Object.keys(metrics).some((key) => /^allocator\/mesos\/quota\/.*\/limit$/.test(key));
  return [...new Set(prefixes)].map((prefix) => {
    const [, role = "", kind = ""] = /\/roles\/(.+)\/resources\/([^/]+)\/$/.exec(prefix) ?? [];
    const [guarantee, limit, allocated = 0] = ["guarantee", "limit", "offered_or_allocated"].map(
      (name) => metrics[prefix + name],
    );
    return {
      role,
      kind,
      guarantee: guarantee ?? 0,
      limit: (hasLimits ? limit : guarantee) ?? Infinity,
      allocated,
    };
  });
}

/** A guarantee for which the allocator keeps unreserved resources from all other roles. */
export interface Holdback extends RoleQuota {
  readonly kind: ScalarName;
}

/**
 * Returns the unmet guarantees, if they leave less than a whole agent to other roles. Mesos may then offer them nothing.
 * Source: apache/mesos docs/quota.md.
 */
export function withheldBy(quotas: readonly RoleQuota[], agents: readonly OfferedAgent[]): Holdback[] {
  return kinds.flatMap((kind) => {
    const unmet = ({ role, guarantee, allocated }: RoleQuota): number =>
      guarantee -
      Math.max(allocated, sum(agents.map((agent) => agent.reserved_resources?.[role]?.[kind] ?? 0)));
    const waiting = quotas.filter((quota) => quota.kind === kind && unmet(quota) >= minimum[kind]);
    const free = agents.map(({ resources, used_resources: used, unreserved_resources: open }) =>
      Math.min(open?.[kind] ?? 0, (resources?.[kind] ?? 0) - (used?.[kind] ?? 0)),
    );
    const isScarce = sum(free) - sum(waiting.map(unmet)) < Math.max(minimum[kind], ...free);
    return isScarce ? waiting.map((quota) => ({ ...quota, kind })) : [];
  });
}

function regionOf({ domain }: InDomain): string | undefined {
  return domain?.fault_domain?.region?.name;
}
