import { quotaHas } from "../../releases/quota";
import { badRequest, methodNotAllowed, plain, type HttpReply, type HttpRequest } from "../../http/message";
import { mesosJson } from "../../http/mesos-json";
import type { Json, JsonObject } from "../../wire/json";
import { v1Messages } from "../../wire/message-set";
import { quotaStatus, removeQuota, setQuota } from "./quota";
import { quotaRequest, type QuotaRequest } from "./quota-messages";
import { isKnownRole } from "../allocation/roles";
import { masterSight } from "../security/master-sight";
import type { MasterFacts } from "../facts";
import { updateWeights, weightInfos } from "./weights";
import { parseJson } from "../../wire/parse-json";

/** `/quota`: GET, POST of a QuotaRequest, DELETE of `/quota/ROLE`. Source: Master::Http::quota, src/master/quota_handler.cpp. */
export function answerQuota(facts: MasterFacts, request: HttpRequest): HttpReply {
  const { state } = facts;
  switch (request.method) {
    case "GET":
      return mesosJson(state.config.tag, quotaStatus(state, request.principal));
    case "POST":
      return facts.ready ? postQuota(facts, request) : notRecovered();
    case "DELETE":
      return facts.ready ? deleteQuota(facts, request) : notRecovered();
    default:
      return methodNotAllowed("GET, POST, DELETE");
  }
}

/** `/weights`: GET, PUT of a list of WeightInfo. Source: Master::Http::weights, src/master/weights_handler.cpp. */
export function answerWeights(facts: MasterFacts, request: HttpRequest): HttpReply {
  const { tag } = facts.state.config;
  if (request.method === "GET")
    return mesosJson(tag, weightInfos(facts.state, masterSight(facts.state, request.principal)));
  if (request.method !== "PUT") return methodNotAllowed("GET, PUT");
  if (!facts.ready) return notRecovered();
  const body = request.body.toString();
  const parsed = attempt(() => parseJson(body));
  if ("error" in parsed || !Array.isArray(parsed.value)) {
    const why = "error" in parsed ? parsed.error : "Unexpected JSON type parsed";
    return badRequest(`Failed to parse update weights request JSON '${body}': ${why}`);
  }
  const list = parsed.value as readonly Json[];
  const read = attempt(() => list.map((item) => v1Messages(tag).fromJson("WeightInfo", item)));
  if ("error" in read) {
    return badRequest(`Failed to convert weights JSON array to protobuf '${body}': ${read.error}`);
  }
  return facts.operate((step) => updateWeights(step, read.value, request.principal));
}

function postQuota({ state: { config }, operate }: MasterFacts, request: HttpRequest): HttpReply {
  const body = request.body.toString();
  const parsed = attempt(() => parseJson(body));
  if ("error" in parsed) {
    return badRequest(`Failed to parse set quota request JSON '${body}': ${parsed.error}`);
  }
  const read = attempt(() => asRequest(v1Messages(config.tag).fromJson("quota.QuotaRequest", parsed.value)));
  if ("error" in read) {
    return badRequest(`Failed to validate set quota request JSON '${body}': ${read.error}`);
  }
  return operate((step) => setQuota(step, read.value, request.principal, body));
}

/** The role stands below the endpoint; from 1.3 on it may have slashes. */
function deleteQuota({ state, operate }: MasterFacts, { path: asked, principal }: HttpRequest): HttpReply {
  const { config, operator } = state;
  const path = asked.startsWith("/master/") ? asked : `/master${asked}`;
  const parts = path.split("/").filter((part) => part !== "");
  if (!quotaHas("checksTree", config.tag) && parts.length !== 3) {
    const why = `3 tokens ('master', 'quota', 'role') required, found ${parts.length} token(s)`;
    return badRequest(`Failed to parse request path '${path}': ${why}`);
  }
  if (parts.length < 3) {
    const why = `expected 3 tokens, found ${parts.length} tokens`;
    return badRequest(`Failed to parse remove quota request for path '${path}': ${why}`);
  }
  const role = parts.slice(2).join("/");
  if (!isKnownRole(config, role)) {
    return badRequest(`Failed to validate remove quota request for path '${path}': Unknown role '${role}'`);
  }
  if (!operator.quotas.has(role)) {
    return badRequest(`Failed to remove quota for path '${path}': Role '${role}' has no quota set`);
  }
  return operate((step) => removeQuota(step, role, principal));
}

/** A QuotaRequest as messages carry it. */
function asRequest(message: JsonObject): QuotaRequest {
  return quotaRequest(message, "quota_request");
}

/** Source: Registrar::apply in src/master/registrar.cpp. */
function notRecovered(): HttpReply {
  return plain(500, "Attempted to apply the operation before recovering");
}

function attempt<T>(read: () => T): { readonly value: T } | { readonly error: string } {
  try {
    return { value: read() };
  } catch (error) {
    return { error: error instanceof Error ? error.message : String(error) };
  }
}
