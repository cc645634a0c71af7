import { httpHas } from "../../releases/http-wording";
import { operationHas } from "../../releases/operation-wire";
import { readForm } from "../../http/form";
import { badRequest, methodNotAllowed, type HttpReply, type HttpRequest } from "../../http/message";
import { invalid, type OperatorAnswer } from "../../operator-api";
import { resourceMessage, type ResourceMessage } from "../../resources/message";
import type { Json, JsonObject } from "../../wire/json";
import { v1Messages } from "../../wire/message-set";
import { operation as readOperation } from "../../wire/messages";
import { operateAsOperator, unknownAgent } from "./operator-operations";
import { resourceError } from "./resource-checks";
import type { CallFacts, MasterFacts } from "../facts";
import { parseJson } from "../../wire/parse-json";

/** What an endpoint does, and the parameter that holds its resources. */
const ENDPOINTS: Readonly<Record<string, readonly [type: string, member: string, parameter: string]>> = {
  "/reserve": ["RESERVE", "reserve", "resources"],
  "/unreserve": ["UNRESERVE", "unreserve", "resources"],
  "/create-volumes": ["CREATE", "create", "volumes"],
  "/destroy-volumes": ["DESTROY", "destroy", "volumes"],
};

/** Whether operators change an agent's resources at this endpoint. */
export function changesResources(endpoint: string): boolean {
  return Object.hasOwn(ENDPOINTS, endpoint);
}

/** Answers `/reserve` and its kind. Source: src/master/http.cpp. */
export function answerOperation(
  { state, operate }: MasterFacts,
  endpoint: string,
  request: HttpRequest,
): HttpReply {
  const { tag } = state.config;
  const [type = "", member = "", parameter = ""] = ENDPOINTS[endpoint] ?? [];
  if (request.method !== "POST") {
    return httpHas("refusesMethod", tag) ? methodNotAllowed("POST") : badRequest("Expecting POST");
  }
  let form: ReadonlyMap<string, string>;
  try {
    form = readForm(request.body);
  } catch (error) {
    return badRequest(`Unable to decode query string: ${textOf(error)}`);
  }
  const where = httpHas("teardownNamesBody", tag) ? " in the request body" : "";
  const agentId = form.get("slaveId");
  if (agentId === undefined) return badRequest(`Missing 'slaveId' query parameter${where}`);
  if (!operationHas("looksForAgentLast", tag) && !state.agents.has(agentId)) return unknownAgent(tag);
  try {
    const source =
      type === "RESERVE" && operationHas("reservesVolumes", tag) ? form.get("source") : undefined;
    const asked = {
      [parameter]: listOf(tag, type, parameter, form.get(parameter)),
      ...(source === undefined ? {} : { source: listOf(tag, type, "source", source) }),
    };
    const operation = readOperation({ type, [member]: asked }, "operation");
    return operate((step) => operateAsOperator(step, agentId, operation, request.principal));
  } catch (error) {
    return badRequest(textOf(error));
  }
}

/** The operator API's calls that change an agent's resources. */
export const operationAnswers: Readonly<Record<string, OperatorAnswer<CallFacts>>> = {
  RESERVE_RESOURCES: (facts, call) => answerCall(facts, call.reserve_resources, "RESERVE", "reserve"),
  UNRESERVE_RESOURCES: (facts, call) => answerCall(facts, call.unreserve_resources, "UNRESERVE", "unreserve"),
  CREATE_VOLUMES: (facts, call) => answerCall(facts, call.create_volumes, "CREATE", "create"),
  DESTROY_VOLUMES: (facts, call) => answerCall(facts, call.destroy_volumes, "DESTROY", "destroy"),
  GROW_VOLUME: (facts, call) => answerCall(facts, call.grow_volume, "GROW_VOLUME", "grow_volume"),
  SHRINK_VOLUME: (facts, call) => answerCall(facts, call.shrink_volume, "SHRINK_VOLUME", "shrink_volume"),
};

function answerCall(
  { operate, principal }: CallFacts,
  asked: Json | undefined,
  type: string,
  member: string,
): HttpReply {
  const { agent_id, ...rest } = asked as JsonObject & { readonly agent_id?: { readonly value: string } };
  if (agent_id === undefined) {
    return invalid(
      "master",
      "Expecting 'agent_id' to be present; only agent default resources are supported right now",
    );
  }
  const operation = readOperation({ type, [member]: rest }, "call");
  return operate((step) => operateAsOperator(step, agent_id.value, operation, principal));
}

/** Reads a parameter that holds resources as JSON. Throws in the version's words. */
function listOf(
  tag: string,
  type: string,
  name: string,
  text: string | undefined,
): readonly ResourceMessage[] {
  const where = `'${name}' query parameter${httpHas("teardownNamesBody", tag) ? " in the request body" : ""}`;
  if (text === undefined) throw new Error(`Missing ${where}`);
  const parsing = type === "RESERVE" && operationHas("reservesVolumes", tag) ? "parsing" : "in parsing";
  let read: readonly ResourceMessage[];
  try {
    const list = parseJson(text);
    if (!Array.isArray(list)) throw new Error("Unexpected JSON type parsed");
    const messages = v1Messages(tag);
    read = list.map((item: Json) => resourceMessage(messages.fromJson("Resource", item), name));
  } catch (error) {
    throw new Error(`Error ${parsing} ${where}: ${textOf(error)}`, { cause: error });
  }
  if (!operationHas("checksEachResource", tag) || operationHas("namesAgent", tag)) return read;
  const wrong = read.map((resource) => resourceError(tag, resource)).find((why) => why !== undefined);
  if (wrong !== undefined) throw new Error(wrong);
  return read;
}

function textOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
