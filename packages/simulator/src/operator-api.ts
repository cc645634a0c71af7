import { knowsCall } from "../../../core/mesos/api/calls";
import { answersOperatorCall } from "./releases/operator-calls";
import { operatorHas } from "./releases/operator-wire";
import type { MesosRole } from "../../../core/mesos/flags/flags";
import { badRequest, empty, plain, type HttpReply, type HttpRequest } from "./http/message";
import { acceptedEncoding, readCall } from "./http/negotiation";
import { writesEmptyLists } from "./releases/wire";
import type { Codec } from "./wire/codec";
import { isObject, type Json, type JsonObject } from "./wire/json";
import { v1Messages } from "./wire/message-set";

/** Answers one type of call: what goes into the response, undefined where there is nothing to say, or a reply of its own. */
export type OperatorAnswer<F> = (
  facts: F,
  call: JsonObject,
  codec: Codec,
) => JsonObject | HttpReply | undefined;

/** A call that was found valid, and how to answer it. */
export interface ReadCall {
  readonly type: string;
  readonly call: JsonObject;
  /** The encoding of the answer. */
  readonly codec: Codec;
}

/** Answers a POST to `/api/v1` in JSON or protobuf. Source: Http::api in src/master/http.cpp and src/slave/http.cpp. */
export function answerOperatorCall<F>(
  role: MesosRole,
  tag: string,
  answers: Readonly<Record<string, OperatorAnswer<F>>>,
  facts: F,
  request: HttpRequest,
): HttpReply {
  const read = readOperatorCall(role, tag, request);
  if ("refused" in read) return read.refused;
  const answer = answers[read.type];
  if (answer === undefined) return plain(501, `The simulator has no ${read.type}`);
  return operatorReply(role, tag, read, answer(facts, read.call, read.codec));
}

/** Reads a call, or answers as Mesos does to one that is invalid or that this version does not do. */
export function readOperatorCall(
  role: MesosRole,
  tag: string,
  request: HttpRequest,
): ReadCall | { readonly refused: HttpReply } {
  const plainly = role === "agent" && operatorHas("errsPlainly", tag);
  const read = readCall(request, v1Messages(tag), `${role}.Call`, plainly);
  if ("refused" in read) return read;
  const type = typeof read.call.type === "string" ? read.call.type : "";
  if (type === "UNKNOWN") return { refused: empty(501) };
  if (!knowsCall(role, tag, type)) return { refused: invalid(role, "Expecting 'type' to be present") };
  const member = REQUIRED.has(type) ? type.toLowerCase() : undefined;
  if (member !== undefined && read.call[member] === undefined) {
    return { refused: invalid(role, `Expecting '${member}' to be present`) };
  }
  const accepted = acceptedEncoding(request);
  if ("refused" in accepted) return accepted;
  if (!answersOperatorCall(role, tag, type)) return { refused: empty(501) };
  return { type, call: read.call, codec: accepted.codec };
}

/** What was said, as the response to a call. */
export function operatorReply(
  role: MesosRole,
  tag: string,
  { type, codec }: Pick<ReadCall, "type" | "codec">,
  said: JsonObject | HttpReply | undefined,
): HttpReply {
  if (isReply(said)) return said;
  const told = said === undefined ? undefined : operatorMessage(tag, said);
  const body = told === undefined ? { type } : { type, [type.toLowerCase()]: told };
  return {
    status: 200,
    headers: { "Content-Type": codec.contentType },
    body: codec.encode(v1Messages(tag), `${role}.Response`, body),
  };
}

/** A response in the form of a version: its own lists are there when they are empty, or not. */
export function operatorMessage(tag: string, message: JsonObject): JsonObject {
  return listsOf(message, writesEmptyLists(tag));
}

/** Calls whose member must be there. Source: validate in src/master/validation.cpp, src/slave/validation.cpp. */
const REQUIRED = new Set(
  [
    "GET_METRICS SET_LOGGING_LEVEL LIST_FILES READ_FILE UPDATE_WEIGHTS RESERVE_RESOURCES UNRESERVE_RESOURCES",
    "CREATE_VOLUMES DESTROY_VOLUMES GROW_VOLUME SHRINK_VOLUME UPDATE_MAINTENANCE_SCHEDULE START_MAINTENANCE",
    "STOP_MAINTENANCE UPDATE_QUOTA SET_QUOTA REMOVE_QUOTA TEARDOWN MARK_AGENT_GONE DRAIN_AGENT",
    "DEACTIVATE_AGENT REACTIVATE_AGENT LAUNCH_NESTED_CONTAINER WAIT_NESTED_CONTAINER KILL_NESTED_CONTAINER",
    "REMOVE_NESTED_CONTAINER LAUNCH_NESTED_CONTAINER_SESSION ATTACH_CONTAINER_OUTPUT ATTACH_CONTAINER_INPUT",
    "LAUNCH_CONTAINER WAIT_CONTAINER KILL_CONTAINER REMOVE_CONTAINER ADD_RESOURCE_PROVIDER_CONFIG",
    "UPDATE_RESOURCE_PROVIDER_CONFIG REMOVE_RESOURCE_PROVIDER_CONFIG MARK_RESOURCE_PROVIDER_GONE",
  ].flatMap((line) => line.split(" ")),
);

/** What a call that changes something is answered with. */
export function done(): HttpReply {
  return empty(200);
}

/** `metrics` in the form of GET_METRICS. */
export function metricList(metrics: Readonly<Record<string, number>>): JsonObject {
  return { metrics: Object.entries(metrics).map(([name, value]) => ({ name, value })) };
}

/** `flags` in the form of GET_FLAGS. */
export function flagList(flags: Readonly<Record<string, string>>): JsonObject {
  return { flags: Object.entries(flags).map(([name, value]) => ({ name, value })) };
}

/** 400 for a call that does not hold what it must. */
export function invalid(role: MesosRole, why: string): HttpReply {
  return badRequest(`Failed to validate ${role}::Call: ${why}`);
}

/** A message as protobuf is written in JSON: a list without members is not there. */
export function withoutEmptyLists(message: JsonObject): JsonObject {
  return listsOf(message, false);
}

/** `outermost`: only what stands in a list has no empty ones. */
function listsOf(message: JsonObject, outermost: boolean): JsonObject {
  const member = (value: Json): Json => {
    if (Array.isArray(value))
      return value.map((item: Json) => (isObject(item) ? withoutEmptyLists(item) : item));
    return isObject(value) ? listsOf(value, outermost) : value;
  };
  const isEmpty = (value: Json | undefined): boolean => Array.isArray(value) && value.length === 0;
  return Object.fromEntries(
    Object.entries(message).flatMap(([name, value]): [string, Json][] =>
      value === undefined || (!outermost && isEmpty(value)) ? [] : [[name, member(value)]],
    ),
  );
}

function isReply(said: JsonObject | HttpReply | undefined): said is HttpReply {
  return typeof said?.status === "number";
}
