import { withFieldsOf } from "../../releases/json-fields";
import { atLeast } from "../../../../../core/mesos/versions";
import { agentPid } from "../../libprocess/pid";
import { summariseAttributes } from "../../resources/attributes";
import { showResources, summariseResources } from "../../resources/message";
import { sum, type Resources } from "../../resources/resources";
import type { AgentInfo } from "../../protocol";
import { seesResource, type Sight } from "../../security/sight";
import type { JsonObject } from "../../wire/json";
import { offered, showAllocations, used, type Allocation } from "../allocation/allocations";
import { isActive } from "../maintenance/drain-state";
import { seenAllocations } from "../security/master-sight";
import { offersOn, totalOf, usedOn, type Agent, type MasterState } from "../model";
import { drainJson } from "./registry-view";

/** One agent as `/state` and `/state-summary` show it. */
export function agentView(state: MasterState, agent: Agent, sight: Sight): JsonObject {
  const { tag } = state.config;
  const { info } = agent;
  const gpus = hasGpus(tag);
  const total = totalOf(agent);
  return withFieldsOf("agent of a master", tag, {
    ...identity(agent.id, info),
    pid: agentPid(info),
    registered_time: agent.registeredAt / 1000,
    ...(agent.reregisteredAt === undefined ? {} : { reregistered_time: agent.reregisteredAt / 1000 }),
    resources: summariseResources(total, gpus),
    used_resources: summariseResources(usedOn(agent), gpus),
    offered_resources: summariseResources(offeredOn(state, agent), gpus),
    reserved_resources: byRole(total, sight, (own) => summariseResources(own, gpus)),
    unreserved_resources: summariseResources(ofRole(total, "*"), gpus),
    active: isActive(state, agent),
    ...drainView(state, agent),
    version: info.version,
    capabilities: info.capabilities,
  });
}

function drainView({ operator }: MasterState, { id, drainStartedAt: since }: Agent): JsonObject {
  const drain = operator.draining.get(id);
  return {
    deactivated: operator.deactivated.has(id),
    ...(drain === undefined ? {} : { drain_info: drainJson(drain) }),
    ...(drain === undefined || since === undefined
      ? {}
      : { estimated_drain_start_time_seconds: since / 1000 }),
  };
}

/** One agent as `/slaves` shows it: its resources in full beside the sums. */
export function agentInFull(state: MasterState, agent: Agent, sight: Sight): JsonObject {
  const { tag } = state.config;
  const resources = totalOf(agent).filter((resource) => seesResource(sight, resource));
  const shown = (allocations: readonly Allocation[]): JsonObject[] =>
    showAllocations(tag, seenAllocations(sight, allocations));
  return withFieldsOf("agent in full", tag, {
    ...agentView(state, agent, sight),
    reserved_resources_full: byRole(resources, sight, (own) => showResources(tag, own)),
    unreserved_resources_full: showResources(tag, ofRole(resources, "*")),
    used_resources_full: shown(used(state, [agent])),
    offered_resources_full: shown(offered(state, { agentId: agent.id })),
  });
}

/** Agents that the registry knows and that have not come back to this leader yet. */
export function recoveredView(state: MasterState, asked?: string): JsonObject[] {
  return [...state.recovered]
    .filter(([id]) => asked === undefined || id === asked)
    .map(([id, { info }]) => withFieldsOf("agent of a master", state.config.tag, identity(id, info)));
}

function identity(id: string, info: AgentInfo): JsonObject {
  const { hostname, port, attributes } = info;
  return { id, hostname, port, attributes: summariseAttributes(attributes) };
}

function offeredOn(state: MasterState, agent: Agent): Resources {
  return sum(offersOn(state, agent.id).map((offer) => offer.resources));
}

/** Reserved resources by the role that they are reserved to, of the roles that may be seen. */
function byRole<T>(
  resources: Resources,
  { reservation }: Sight,
  write: (own: Resources) => T,
): Record<string, T> {
  const roles = new Set(
    resources.map(({ role }) => role).filter((role) => role !== "*" && reservation(role)),
  );
  return Object.fromEntries([...roles].map((role) => [role, write(ofRole(resources, role))]));
}

function ofRole(resources: Resources, role: string): Resources {
  return resources.filter((resource) => resource.role === role);
}

/** Whether sums of resources hold gpus. Source: src/common/http.cpp at 1.0.0. */
export function hasGpus(tag: string): boolean {
  return atLeast(tag, "1.0.0-rc1");
}
