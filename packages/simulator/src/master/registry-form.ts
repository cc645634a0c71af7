import { masterCapabilities } from "../../../../core/mesos/api/capabilities";
import { registryKeeps } from "../releases/registry";
import type { AgentInfo } from "../protocol";
import type { DrainInfo, Machine, Quota, Schedule } from "./operator/operator-state";
import type { MasterState } from "./model";
import { isSet } from "./quota/quota-messages";

/** An agent that was admitted. */
export interface AdmittedAgent {
  readonly info: AgentInfo;
  readonly drain_info?: DrainInfo;
  /** It gets no offers. */
  readonly deactivated?: boolean;
}

/** What the registry keeps over a change of leader; a part that is absent is empty. Source: src/master/registry.proto. */
export interface Registry {
  /** By agent id, as everything here that is about agents; times in ms since 1970. */
  readonly agents?: Readonly<Record<string, AdmittedAgent>>;
  readonly unreachable?: Readonly<Record<string, AdmittedAgent & { readonly at: number }>>;
  readonly gone?: Readonly<Record<string, number>>;
  /** By role. */
  readonly weights?: Readonly<Record<string, number>>;
  readonly quotas?: Readonly<Record<string, Quota>>;
  readonly machines?: readonly Machine[];
  readonly schedule?: Schedule;
  /** Capabilities without which a master does not lead with this registry. */
  readonly minimum_capabilities?: readonly string[];
}

/** What of a master's state the registry has to keep. */
export function registryOf(state: MasterState): Registry {
  const { operator, gone } = state;
  const admitted = <T extends { readonly info: AgentInfo }>(id: string, agent: T): [string, T][] => {
    const drain = operator.draining.get(id);
    const kept = {
      ...agent,
      ...(drain === undefined ? {} : { drain_info: drain }),
      ...(operator.deactivated.has(id) ? { deactivated: true } : {}),
    };
    return gone.has(id) ? [] : [[id, kept]];
  };
  const known = [
    ...[...state.agents.values()].flatMap(({ id, info }) => admitted(id, { info })),
    ...[...state.recovered].flatMap(([id, { info }]) => admitted(id, { info })),
  ];
  const unreachable = [...state.unreachable].flatMap(([id, { info, at }]) => admitted(id, { info, at }));
  return {
    ...part("agents", known),
    ...(registryKeeps("unreachable", state.config.tag) ? part("unreachable", unreachable) : {}),
    ...part("gone", state.gone),
    ...(registryKeeps("weights", state.config.tag) ? part("weights", operator.weights) : {}),
    ...part(
      "quotas",
      [...operator.quotas].filter(([, quota]) => isSet(quota)),
    ),
    ...(operator.machines.length === 0 ? {} : { machines: operator.machines }),
    ...(operator.schedule === undefined ? {} : { schedule: operator.schedule }),
    ...minimumCapabilities(state),
  };
}

/** Quotas in the form of 1.9 ask for their capability as long as there are some. Source: UpdateQuota in src/master/quota.cpp. */
function minimumCapabilities({ config, operator }: MasterState): Registry {
  const hasQuotas = registryKeeps("quota_configs", config.tag) && [...operator.quotas.values()].some(isSet);
  const all = [...(hasQuotas ? [QUOTA_V2] : []), ...operator.minimumCapabilities];
  return all.length === 0 ? {} : { minimum_capabilities: all };
}

const QUOTA_V2 = "QUOTA_V2";

/** Fills the state of a new leader; agents may come back until then. */
export function recoverRegistry(state: MasterState, registry: Registry, until: number): void {
  const { operator } = state;
  for (const [id, { info }] of entriesOf(registry.agents)) state.recovered.set(id, { info, until });
  for (const [id, { info, at }] of entriesOf(registry.unreachable)) state.unreachable.set(id, { info, at });
  for (const [id, at] of entriesOf(registry.gone)) state.gone.set(id, at);
  const weights = entriesOf(registry.weights);
  if (weights.length > 0) operator.weights.clear();
  for (const [role, weight] of weights) operator.weights.set(role, weight);
  for (const [role, quota] of entriesOf(registry.quotas)) operator.quotas.set(role, quota);
  operator.machines = registry.machines ?? [];
  operator.schedule = registry.schedule;
  for (const name of registry.minimum_capabilities ?? []) {
    if (name !== QUOTA_V2) operator.minimumCapabilities.add(name);
  }
  for (const [id, agent] of [...entriesOf(registry.agents), ...entriesOf(registry.unreachable)]) {
    if (agent.drain_info !== undefined) operator.draining.set(id, agent.drain_info);
    if (agent.deactivated === true) operator.deactivated.add(id);
  }
}

function part<T>(name: keyof Registry, entries: Iterable<readonly [string, T]>): Registry {
  const all = [...entries];
  return all.length === 0 ? {} : { [name]: Object.fromEntries(all) };
}

function entriesOf<T>(record: Readonly<Record<string, T>> | undefined): [string, T][] {
  return Object.entries(record ?? {});
}

/** Why a master of this version does not lead with the registry of a newer one. Source: Master::_recover in src/master/master.cpp. */
export function capabilityError(
  tag: string,
  { minimum_capabilities: minimum = [] }: Registry,
): string | undefined {
  if (!registryKeeps("minimum_capabilities", tag)) return undefined;
  const missing = minimum.filter((name) => !masterCapabilities(tag).includes(name));
  return missing.length === 0
    ? undefined
    : `Master is missing the following minimum capabilities: ${missing.join(", ")}. See the following documentation for steps to safely recover from this state: http://mesos.apache.org/documentation/latest/downgrades`;
}
