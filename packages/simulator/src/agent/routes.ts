import { onlyGet } from "../releases/http-wording";
import { findVersion } from "../../../../core/mesos/versions";
import { answerFiles } from "../files/answer";
import {
  empty,
  methodNotAllowed,
  notFound,
  unavailable,
  type HttpReply,
  type HttpRequest,
} from "../http/message";
import { mesosJson } from "../http/mesos-json";
import { endpointOf } from "../http/routing";
import { answered } from "../http/wording";
import { buildInfo } from "../identity";
import { answerLibprocess } from "../libprocess/endpoints";
import { receivedMessage } from "../libprocess/message";
import { AGENT_PROCESS } from "../libprocess/pid";
import { answerLoggingToggle } from "../logging-level";
import { wrongTimeout } from "../metrics-timeout";
import { systemMetrics, systemStats } from "../system-metrics";
import type { Json, JsonObject } from "../wire/json";
import { agentSight } from "./views/agent-sight";
import { agentAttachments } from "./views/attachments";
import { judgeExecutorCall } from "./executors/executor-api";
import type { AgentState } from "./model";
import { answerOperator } from "./views/operator-api";
import { containersView, statisticsView } from "./views/statistics";
import { agentMetrics, agentStateView } from "./views/views";
import type { AgentFacts } from "./facts";

/** Answers one request as this version's agent would. */
export function answerAgent(facts: AgentFacts, request: HttpRequest): HttpReply {
  return answered(facts.state.config.tag, request, () => answer(facts, request));
}

function answer(facts: AgentFacts, request: HttpRequest): HttpReply {
  const { state, around, now } = facts;
  const { tag } = state.config;
  const json = (value: Json, floats = false): HttpReply => mesosJson(tag, value, floats);
  const received = receivedMessage(AGENT_PROCESS, request);
  if (received !== undefined) {
    facts.fromPeer(received);
    return empty(202);
  }
  const endpoint = endpointOf("agent", tag, request.path);
  if (endpoint === undefined) return notFound();
  if (endpoint.startsWith("/files/")) {
    return answerFiles(tag, endpoint, request.query, agentAttachments(facts, request));
  }
  if (onlyGet("agent", tag, endpoint) && request.method !== "GET") {
    return methodNotAllowed("GET");
  }
  const sight = agentSight(facts, request);
  switch (endpoint) {
    case "/health":
      return empty(200);
    case "/version":
      return json(versionOf(state));
    case "/state":
    case "/state.json":
      // A simulated agent recovers in no time but for the executors that may still come back.
      return state.recoverBy !== undefined && endpoint === "/state"
        ? unavailable("Agent has not finished recovery")
        : json(agentStateView(state, around, sight));
    case "/flags":
      return sight.flags ? json({ flags: around.flags }) : empty(403);
    case "/metrics/snapshot":
      return wrongTimeout(tag, request.query) ?? json(sortedMetrics(state, now), true);
    case "/stats.json":
      return json(sortedMetrics(state, now), true);
    case "/system/stats.json":
      return json(systemStats());
    case "/logging/toggle":
      return answerLoggingToggle(facts.logging, request.query, now);
    case "/containerizer/debug":
      // Nothing is asked of a containerizer that it does not answer at once.
      return json({ pending: [] });
    case "/containers":
      return json(containersView(state, now, sight));
    case "/monitor/statistics":
    case "/monitor/statistics.json":
      return json(statisticsView(state, now));
    case "/api/v1/executor": {
      const judged = judgeExecutorCall(state, request);
      return judged.kind === "refused" ? judged.reply : facts.execute(judged);
    }
    case "/api/v1":
      return answerOperator(facts, request);
    default:
      return answerLibprocess("agent", tag, endpoint, request) ?? notFound();
  }
}

function sortedMetrics(state: AgentState, now: number): JsonObject {
  const all = Object.entries({ ...agentMetrics(state, now), ...systemMetrics() });
  return Object.fromEntries(all.sort(([a], [b]) => (a < b ? -1 : 1)));
}

function versionOf(state: AgentState): JsonObject {
  const version = findVersion(state.config.tag);
  return version === undefined ? {} : { ...buildInfo(version) };
}
