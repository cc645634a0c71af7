import { redirectRule, standbyRedirects } from "../releases/redirects";
import { httpHas, onlyGet } from "../releases/http-wording";
import { findVersion } from "../../../../core/mesos/versions";
import { redirectsSchedulers } from "../releases/wire";
import { answerFiles } from "../files/answer";
import {
  badRequest,
  empty,
  methodNotAllowed,
  notFound,
  unavailable,
  type HttpReply,
  type HttpRequest,
} from "../http/message";
import { mesosJson } from "../http/mesos-json";
import { answerLoggingToggle } from "../logging-level";
import { wrongTimeout } from "../metrics-timeout";
import { endpointOf } from "../http/routing";
import { answered } from "../http/wording";
import { buildInfo, SIMULATED_USER } from "../identity";
import { answerLibprocess } from "../libprocess/endpoints";
import { receivedMessage } from "../libprocess/message";
import { AGENT_MESSAGES_PATH, type AgentMessage } from "../protocol";
import { systemMetrics, systemStats } from "../system-metrics";
import type { JsonObject } from "../wire/json";
import type { MasterInfo } from "../zk/master-info";
import { masterAttachments } from "./views/attachments";
import { readAgentMessage } from "./agent-messages";
import { answerMaintenance } from "./maintenance/maintenance-routes";
import { masterMetrics, type MasterVitals } from "./views/metrics";
import type { MasterState } from "./model";
import { answerObserve } from "./views/observe";
import { oldStats } from "./views/old-stats";
import { forbidden, mayTearDown } from "./security/authorization";
import { masterSight } from "./security/master-sight";
import { tearDownFramework } from "./frameworks";
import { answerOperation, changesResources } from "./operations/operation-endpoints";
import { answerOperator } from "./operator/operator-api";
import { answerQuota, answerWeights } from "./quota/quota-endpoints";
import { selected, taskQuery } from "./views/queries";
import { registryView } from "./views/registry-view";
import { rolesView } from "./views/roles-view";
import { frameworksView, slavesView, stateView, summaryView, tasksView } from "./views/views";
import type { MasterFacts } from "./facts";

/** Endpoints that a standby master from 1.0.0 on leaves to the leader. */
const LEADER_ONLY = new Set([
  ..."/state /state.json /state-summary /slaves /frameworks /roles /roles.json /tasks /tasks.json".split(" "),
  ..."/teardown /api/v1 /maintenance/schedule /maintenance/status /machine/up /machine/down".split(" "),
  ..."/reserve /unreserve /create-volumes /destroy-volumes".split(" "),
  ..."/quota /weights".split(" "),
]);

/** Answers one request as this version's master would. */
export function answerMaster(facts: MasterFacts, request: HttpRequest): HttpReply {
  return answered(facts.state.config.tag, request, () => answer(facts, request));
}

function answer(facts: MasterFacts, request: HttpRequest): HttpReply {
  const { state } = facts;
  if (request.path === AGENT_MESSAGES_PATH) return takeAgentMessage(facts, request);
  const { tag } = state.config;
  const received = receivedMessage("master", request);
  if (received !== undefined) {
    // A master that does not lead, or does not know the agents yet, drops messages: drivers try again.
    if (facts.ready) facts.fromDriver(received);
    return empty(202);
  }
  const endpoint = endpointOf("master", tag, request.path);
  if (endpoint === undefined) return notFound();
  const { leads } = facts.vitals;
  if (endpoint.startsWith("/files/"))
    return answerFiles(
      tag,
      endpoint,
      request.query,
      masterAttachments(state, facts.around, request.principal),
    );
  if (endpoint === "/redirect") return redirectToLeader(facts);
  if (endpoint === "/api/v1/scheduler") {
    if (!leads && !redirectsSchedulers(tag)) return unavailable("Not the leading master");
    if (!leads) return redirectRequest(facts, "/master/api/v1/scheduler", request);
    return facts.ready ? facts.schedule(request) : unavailable("Master has not finished recovery");
  }
  if (!leads && standbyRedirects(tag) && LEADER_ONLY.has(endpoint)) {
    return redirectRequest(facts, `/master${endpoint}`, request);
  }
  if (endpoint === "/api/v1") {
    return facts.ready ? answerOperator(facts, request) : unavailable("Master has not finished recovery");
  }
  if (changesResources(endpoint)) return answerOperation(facts, endpoint, request);
  if (endpoint === "/quota") return answerQuota(facts, request);
  if (endpoint === "/weights") return answerWeights(facts, request);
  if (endpoint === "/teardown" || endpoint === "/shutdown") return tearDown(facts, request);
  if (endpoint.startsWith("/maintenance/") || endpoint.startsWith("/machine/")) {
    return answerMaintenance(facts, endpoint, request);
  }
  if (onlyGet("master", tag, endpoint) && request.method !== "GET") {
    return methodNotAllowed("GET");
  }
  if (endpoint === "/observe") return answerObserve(tag, request.body);
  return answerLibprocess("master", tag, endpoint, request) ?? read(facts, endpoint, request);
}

function read(facts: MasterFacts, endpoint: string, { query, principal }: HttpRequest): HttpReply {
  const { state, around, vitals, logging } = facts;
  const { tag } = state.config;
  const sight = masterSight(state, principal);
  switch (endpoint) {
    case "/":
      return page(state);
    case "/health":
      return empty(200);
    case "/version": {
      const version = findVersion(tag);
      return version === undefined ? notFound() : mesosJson(tag, { ...buildInfo(version) });
    }
    case "/state":
    case "/state.json":
      return mesosJson(tag, stateView(state, around, sight));
    case "/state-summary":
      return mesosJson(tag, summaryView(state, around, sight));
    case "/slaves":
      return mesosJson(tag, slavesView(state, sight, selected(tag, query, "slave_id")));
    case "/frameworks":
      return mesosJson(tag, frameworksView(state, sight, selected(tag, query, "framework_id")));
    case "/roles":
    case "/roles.json":
      return mesosJson(tag, rolesView(state, sight));
    case "/tasks":
    case "/tasks.json":
      return mesosJson(tag, tasksView(state, taskQuery(tag, query), sight));
    case "/flags":
      return sight.flags ? mesosJson(tag, { flags: around.flags }) : forbidden(tag);
    case "/metrics/snapshot":
      return wrongTimeout(tag, query) ?? mesosJson(tag, allMetrics(state, vitals), true);
    case "/stats.json":
      return mesosJson(tag, { ...oldStats(state, vitals), ...allMetrics(state, vitals) });
    case "/system/stats.json":
      return mesosJson(tag, systemStats());
    case "/logging/toggle":
      return answerLoggingToggle(logging, query, vitals.now);
    case "/registrar(1)/registry":
      return mesosJson(tag, vitals.leads ? registryView(state) : {});
    default:
      return notFound();
  }
}

/** In place of the web interface. */
function page({ config }: MasterState): HttpReply {
  const title = `Mesos ${config.tag} ${config.info.hostname}`;
  const text = `<!doctype html><title>${title}</title><p>${title}: ${SIMULATED_USER}. See <a href="/state">/state</a>.</p>`;
  return { status: 200, headers: { "Content-Type": "text/html" }, body: text };
}

function redirectToLeader({ around, state }: MasterFacts): HttpReply {
  const rule = redirectRule(state.config.tag);
  const target: MasterInfo | undefined =
    around.leader ?? (rule.withoutLeader === "self" ? state.config.info : undefined);
  if (target === undefined) return unavailable("No leader elected");
  return empty(307, { Location: `${rule.locationPrefix}${target.hostname}:${target.port}` });
}

function redirectRequest({ around, state }: MasterFacts, path: string, { query }: HttpRequest): HttpReply {
  const rule = redirectRule(state.config.tag);
  if (around.leader === undefined) return unavailable("No leader elected");
  const { hostname, port } = around.leader;
  const search = rule.keeps === "path and query" && query.size > 0 ? `?${query.toString()}` : "";
  const rest = rule.keeps === "nothing" ? "" : `${path}${search}`;
  return empty(307, { Location: `${rule.locationPrefix}${hostname}:${port}${rest}` });
}

function tearDown(facts: MasterFacts, request: HttpRequest): HttpReply {
  const { tag } = facts.state.config;
  if (request.method !== "POST") {
    return httpHas("refusesMethod", tag) ? methodNotAllowed("POST") : badRequest("Expecting POST");
  }
  const id = new URLSearchParams(request.body.toString()).get("frameworkId");
  if (id === null) {
    const where = httpHas("teardownNamesBody", tag) ? " in the request body" : "";
    return badRequest(`Missing 'frameworkId' query parameter${where}`);
  }
  if (!mayTearDown(facts.state, request.principal, id)) return forbidden(tag);
  const known = facts.operate((step) => tearDownFramework(step, id));
  return known ? empty(200) : badRequest("No framework found with specified ID");
}

function takeAgentMessage(facts: MasterFacts, request: HttpRequest): HttpReply {
  if (!facts.ready) return unavailable("Not the leading master, or not recovered yet");
  let message: AgentMessage;
  try {
    message = readAgentMessage(request.body);
  } catch (error) {
    return badRequest(error instanceof Error ? error.message : String(error));
  }
  facts.fromAgent(message, request.headers);
  return empty(202);
}

function allMetrics(state: MasterState, vitals: MasterVitals): JsonObject {
  const all = Object.entries({ ...masterMetrics(state, vitals), ...systemMetrics() });
  return Object.fromEntries(all.sort(([a], [b]) => (a < b ? -1 : 1)));
}
