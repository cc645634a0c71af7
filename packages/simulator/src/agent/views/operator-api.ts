import { aclsHave } from "../../../../../core/mesos/changes/acls";
import { findVersion } from "../../../../../core/mesos/versions";
import { listFiles, readFile } from "../../files/operator";
import { empty, unavailable, type HttpReply, type HttpRequest, type Identity } from "../../http/message";
import { buildInfo } from "../../identity";
import { loggingLevel, setLoggingLevel } from "../../logging-level";
import { operationMessage } from "../../info-messages";
import {
  answerOperatorCall,
  done,
  flagList,
  metricList,
  withoutEmptyLists,
  type OperatorAnswer,
} from "../../operator-api";
import { systemMetrics } from "../../system-metrics";
import { mayDo } from "../../security/acls";
import { seenOperations, type Sight } from "../../security/sight";
import type { JsonObject } from "../../wire/json";
import { agentSight } from "./agent-sight";
import { agentAttachments } from "./attachments";
import {
  agentResponse,
  containersResponse,
  executorsResponse,
  frameworksResponse,
  stateResponse,
  tasksResponse,
} from "./operator-views";
import { configureProvider, dropProvider } from "./resource-providers";
import type { AgentFacts } from "../facts";
import { agentMetrics } from "./views";

/** Answers the operator API of an agent. Source: Http::api in src/slave/http.cpp. */
export function answerOperator(facts: AgentFacts, request: HttpRequest): HttpReply {
  const { config, recoverBy } = facts.state;
  if (recoverBy !== undefined) return unavailable("Agent has not finished recovery");
  const sight = agentSight(facts, request);
  return answerOperatorCall("agent", config.tag, answers, { ...facts, who: request, sight }, request);
}

/** What answers to calls see: the agent, who calls, and what he may see of it. */
interface CallFacts extends AgentFacts {
  readonly who: Identity;
  readonly sight: Sight;
}

const answers: Readonly<Record<string, OperatorAnswer<CallFacts>>> = {
  GET_HEALTH: () => ({ healthy: true }),
  GET_VERSION: ({ state }) => {
    const version = findVersion(state.config.tag);
    return version === undefined ? {} : { version_info: { ...buildInfo(version) } };
  },
  GET_FLAGS: ({ around, sight, state }) =>
    sight.flags || !aclsHave("agentsGuardFlags", state.config.tag) ? flagList(around.flags) : empty(403),
  GET_METRICS: ({ state, now }) => metricList({ ...agentMetrics(state, now), ...systemMetrics() }),
  GET_LOGGING_LEVEL: ({ logging, now }) => loggingLevel(logging, now),
  SET_LOGGING_LEVEL: ({ logging, now, acls, who }, call) =>
    mayDo(acls, "set_log_level", who) ? setLoggingLevel(logging, call, now) : empty(403),
  LIST_FILES: (facts, call) => listFiles(call, agentAttachments(facts, facts.who)),
  READ_FILE: (facts, call) => readFile(call, agentAttachments(facts, facts.who)),
  GET_STATE: ({ state, around, sight }) => stateResponse(state, around, sight),
  GET_FRAMEWORKS: ({ state, sight }) => frameworksResponse(state, sight),
  GET_EXECUTORS: ({ state, around, sight }) => executorsResponse(state, around, sight),
  GET_TASKS: ({ state, sight }) => tasksResponse(state, sight),
  GET_AGENT: ({ state }) => agentResponse(state),
  GET_CONTAINERS: ({ state, nested, now, sight }, call) =>
    containersResponse(state, nested, call, now, sight),
  GET_OPERATIONS: ({ state, sight }) => {
    const held = [...state.operations.values()].map((one) => one.held);
    const seen = seenOperations(state.config.tag, sight, held);
    return withoutEmptyLists({ operations: seen.map(operationMessage) });
  },
  GET_RESOURCE_PROVIDERS: () => ({}),
  ADD_RESOURCE_PROVIDER_CONFIG: configure,
  UPDATE_RESOURCE_PROVIDER_CONFIG: configure,
  REMOVE_RESOURCE_PROVIDER_CONFIG: configure,
  MARK_RESOURCE_PROVIDER_GONE: ({ state, acls, who }, call) =>
    mayDo(acls, "mark_resource_providers_gone", who) ? dropProvider(state.agentId, call) : empty(403),
  // There are no images, so there is none to prune.
  PRUNE_IMAGES: ({ acls, who }) => (mayDo(acls, "prune_images", who) ? done() : empty(403)),
};

function configure({ state, around, acls, who }: CallFacts, call: JsonObject): HttpReply {
  if (!mayDo(acls, "modify_resource_provider_configs", who)) return empty(403);
  return configureProvider(state.config.tag, around.flags, call);
}
