import { aclsHave } from "../../../../../core/mesos/changes/acls";
import { operatorHas } from "../../releases/operator-wire";
import { atLeast } from "../../../../../core/mesos/versions";
import { showResources } from "../../resources/message";
import { agentPid } from "../../libprocess/pid";
import { agentInfoMessage, frameworkInfoMessage, statusMessage, taskMessage } from "../../info-messages";
import type { AgentInfo } from "../../protocol";
import { SEES_ALL, seesResource, type Sight } from "../../security/sight";
import { protobufCodec, type Codec } from "../../wire/codec";
import type { JsonObject } from "../../wire/json";
import { keptOffer } from "../allocation/offer-message";
import { offered, showAllocations, used, type Allocation } from "../allocation/allocations";
import { isActive } from "../maintenance/drain-state";
import { roleOf } from "../views/framework-view";
import { seenAllocations, seenTasks } from "../security/master-sight";
import {
  knownFramework,
  totalOf,
  type Agent,
  type Executor,
  type Framework,
  type MasterState,
  type Task,
} from "../model";
import { drainJson } from "../views/registry-view";

/** GET_AGENTS. Source: Master::ReadOnlyHandler::getAgents, protobuf_utils.cpp. */
export function agentsResponse(state: MasterState, sight: Sight): JsonObject {
  const { tag } = state.config;
  const old = operatorHas("tellsCheckpoint", tag) ? { checkpoint: true } : {};
  const infoOf = (id: string, info: AgentInfo): JsonObject => ({
    ...agentInfoMessage(tag, id, seenInfo(info, sight)),
    ...old,
  });
  return {
    agents: [...state.agents.values()].map((agent) =>
      agentMessage(state, agent, sight, infoOf(agent.id, agent.info)),
    ),
    ...(atLeast(tag, "1.2.0-rc1")
      ? {
          recovered_agents: [...state.recovered].map(([id, { info }]) => infoOf(id, info)),
        }
      : {}),
  };
}

/** GET_STATE, and what SUBSCRIBED begins with. */
export function stateResponse(state: MasterState, sight: Sight, codec?: Codec): JsonObject {
  return {
    get_tasks: tasksResponse(state, sight, codec),
    get_executors: executorsResponse(state, sight),
    get_frameworks: frameworksResponse(state, sight),
    get_agents: agentsResponse(state, sight),
  };
}

/** GET_FRAMEWORKS. */
export function frameworksResponse(state: MasterState, sight: Sight): JsonObject {
  const messages = (frameworks: Iterable<Framework>): JsonObject[] =>
    [...frameworks].filter(({ info }) => sight.framework(info)).map((one) => frameworkMessage(state, one));
  return {
    frameworks: messages(state.frameworks.values()),
    completed_frameworks: messages(state.completed),
  };
}

/** GET_TASKS, in the encoding of the answer. */
export function tasksResponse(state: MasterState, sight: Sight, codec?: Codec): JsonObject {
  const misjudges = codec === protobufCodec && aclsHave("misjudgesEnded", state.config.tag);
  const frameworks = [
    ...[...state.frameworks.values()].filter(({ info }) => sight.framework(info)),
    ...state.completed.filter(({ info }) => sight.framework(info) !== misjudges),
  ];
  const messages = (tasksOf: (framework: Framework) => Iterable<Task>): JsonObject[] =>
    frameworks.flatMap((one) =>
      seenTasks(sight, one, tasksOf(one)).map((task) => taskMessageOf(state, task)),
    );
  return {
    tasks: messages(({ tasks }) => tasks.values()),
    unreachable_tasks: messages(({ unreachableTasks }) => unreachableTasks),
    completed_tasks: messages(({ completedTasks }) => completedTasks),
  };
}

/** GET_EXECUTORS: those that frameworks brought, and task groups' default ones. */
export function executorsResponse(state: MasterState, sight: Sight): JsonObject {
  const isSeen = ({ frameworkId, info }: Executor): boolean => {
    if (sight === SEES_ALL) return true;
    const owner = knownFramework(state, frameworkId)?.info;
    return owner !== undefined && sight.framework(owner) && sight.executor(info, owner);
  };
  return {
    executors: [...state.agents.values()].flatMap((agent) =>
      [...agent.executors.values()].filter(isSeen).map(({ info }) => ({
        executor_info: { ...info },
        agent_id: { value: agent.id },
      })),
    ),
  };
}

/** One agent of GET_AGENTS. */
export function agentMessage(
  state: MasterState,
  agent: Agent,
  sight: Sight,
  agent_info = agentInfoMessage(state.config.tag, agent.id, seenInfo(agent.info, sight)),
): JsonObject {
  const { info } = agent;
  const { tag } = state.config;
  const shown = (allocations: readonly Allocation[]): JsonObject[] =>
    showAllocations(tag, seenAllocations(sight, allocations));
  const allocated = shown(used(state, [agent]));
  const inOffers = shown(offered(state, { agentId: agent.id }));
  return {
    agent_info,
    active: isActive(state, agent),
    ...(atLeast(state.config.tag, "1.9.0-rc1") ? drainMessage(state, agent) : {}),
    version: info.version,
    pid: agentPid(info),
    registered_time: timeInfo(agent.registeredAt),
    ...(agent.reregisteredAt === undefined ? {} : { reregistered_time: timeInfo(agent.reregisteredAt) }),
    total_resources: totalMessages(tag, agent, sight),
    ...(allocated.length === 0 ? {} : { allocated_resources: allocated }),
    ...(inOffers.length === 0 ? {} : { offered_resources: inOffers }),
    capabilities: info.capabilities.map((type) => ({ type })),
  };
}

/** What an agent has, of the roles that may be seen. */
export function totalMessages(tag: string, agent: Agent, sight: Sight): JsonObject[] {
  return showResources(
    tag,
    totalOf(agent).filter((resource) => seesResource(sight, resource)),
  );
}

function seenInfo(info: AgentInfo, sight: Sight): AgentInfo {
  if (sight === SEES_ALL) return info;
  return { ...info, resources: info.resources.filter((resource) => seesResource(sight, resource)) };
}

function drainMessage({ operator }: MasterState, { id, drainStartedAt: since }: Agent): JsonObject {
  const drain = operator.draining.get(id);
  return {
    deactivated: operator.deactivated.has(id),
    ...(drain === undefined ? {} : { drain_info: drainJson(drain) }),
    ...(drain === undefined || since === undefined ? {} : { estimated_drain_start_time: timeInfo(since) }),
  };
}

function frameworkMessage(state: MasterState, framework: Framework): JsonObject {
  const connected = framework.connection !== undefined;
  const registered = timeInfo(framework.registeredAt);
  const { tag } = state.config;
  const { id: frameworkId } = framework;
  const allocated = showAllocations(tag, used(state, state.agents.values(), frameworkId));
  const inOffers = showAllocations(tag, offered(state, { frameworkId }));
  const offers = [...state.offers.values()]
    .filter((offer) => offer.frameworkId === frameworkId)
    .flatMap((offer) => {
      const agent = state.agents.get(offer.agentId);
      return agent === undefined ? [] : [keptOffer(state, agent, offer)];
    });
  return {
    framework_info: frameworkInfoMessage(tag, framework.info),
    active: connected,
    connected,
    recovered: framework.recovered,
    registered_time: registered,
    reregistered_time:
      framework.reregisteredAt === undefined ? registered : timeInfo(framework.reregisteredAt),
    ...(framework.unregisteredAt === undefined
      ? {}
      : { unregistered_time: timeInfo(framework.unregisteredAt) }),
    ...(allocated.length === 0 ? {} : { allocated_resources: allocated }),
    ...(inOffers.length === 0 ? {} : { offered_resources: inOffers }),
    ...(offers.length === 0 ? {} : { offers }),
    ...(atLeast(state.config.tag, "1.11.0-rc1")
      ? { offer_constraints: framework.constraints?.sent ?? {} }
      : {}),
  };
}

/** One task of GET_TASKS, without what its executor attached to statuses. Source: Master::updateTask in src/master/master.cpp. */
export function taskMessageOf(state: MasterState, task: Task): JsonObject {
  const message = taskMessage(state.config.tag, { ...task, role: roleOf(state, task) });
  return { ...message, statuses: task.statuses.map((one) => ({ ...statusMessage(one), data: undefined })) };
}

/** A moment as messages carry it. */
export function timeInfo(ms: number): JsonObject {
  return { nanoseconds: Math.round(ms * 1e6) };
}
