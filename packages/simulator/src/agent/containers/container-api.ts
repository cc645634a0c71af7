import { knowsCall } from "../../../../../core/mesos/api/calls";
import { empty, plain, type HttpReply, type HttpRequest } from "../../http/message";
import { endpointOf } from "../../http/routing";
import { answered } from "../../http/wording";
import { invalid, operatorReply, readOperatorCall } from "../../operator-api";
import type { Acls } from "../../security/acls";
import { acceptedCodec } from "../../wire/codec";
import { isObject, type JsonObject } from "../../wire/json";
import type { ContainerCalls } from "./container-calls";
import { containerIdError, type ContainerId } from "./container-id";
import { mayUseContainer, type ContainerUse } from "./container-rights";

/** Content type of streams of records. */
export const RECORDIO = "application/recordio";

/** Calls that are answered with a stream. */
const STREAMED = new Set(["ATTACH_CONTAINER_OUTPUT", "LAUNCH_NESTED_CONTAINER_SESSION"]);

/** Answers a call about containers; undefined where the request is another. Source: Http::api in src/slave/http.cpp. */
export async function answerContainerCall(
  calls: ContainerCalls,
  tag: string,
  request: HttpRequest,
  acls: Acls | undefined,
): Promise<HttpReply | undefined> {
  if (endpointOf("agent", tag, request.path) !== "/api/v1") return undefined;
  const { accept } = request.headers;
  const records = acceptedCodec(accept) === undefined && accept?.includes(RECORDIO) === true;
  const inner = request.headers["message-accept"]?.toString() ?? "*/*";
  const headers = records ? { ...request.headers, accept: inner } : request.headers;
  const read = readOperatorCall("agent", tag, { ...request, headers });
  if ("refused" in read) return undefined;
  const { type, call, codec } = read;
  if (type === "ATTACH_CONTAINER_INPUT") {
    return plain(415, `Expecting 'Content-Type' to be ${RECORDIO} for ${type} call`);
  }
  if (records && !STREAMED.has(type) && knowsCall("agent", tag, "ATTACH_CONTAINER_OUTPUT")) {
    return plain(406, `Streaming response is not supported for ${type} call`);
  }
  const wrong = containerCallError(type, call);
  if (wrong !== undefined) return invalid("agent", wrong);
  const about = containerIn(type, call);
  if (about !== undefined && !mayUseContainer(tag, acls, request, useOf(calls, type, call, about))) {
    return answered(tag, request, () => empty(403));
  }
  const said = await calls.answer(type, call, codec);
  if (said === undefined) return undefined;
  const reply = operatorReply("agent", tag, read, said);
  if (!records || reply.stream === undefined) return reply;
  return { ...reply, headers: { "Content-Type": RECORDIO, "Message-Content-Type": codec.contentType } };
}

/** What is wrong with a call about a container. Source: validate in src/slave/validation.cpp. */
export function containerCallError(type: string, call: JsonObject): string | undefined {
  const member = type.toLowerCase();
  const said = call[member];
  const id = containerIn(type, call);
  if (id === undefined || !isObject(said)) return undefined;
  const why = containerIdError(id);
  if (why !== undefined) return `'${member}.container_id' is invalid: ${why}`;
  if (type.includes("NESTED") && id.parent === undefined)
    return `Expecting '${member}.container_id.parent' to be present`;
  return type === "LAUNCH_CONTAINER" ? resourcesError(id, said) : undefined;
}

/** The container that a call is about. */
function containerIn(type: string, call: JsonObject): ContainerId | undefined {
  const said = call[type.toLowerCase()];
  if (!/CONTAINER(_|$)/.test(type) || !isObject(said) || !isObject(said.container_id)) return undefined;
  return said.container_id as unknown as ContainerId;
}

function useOf(calls: ContainerCalls, type: string, call: JsonObject, id: ContainerId): ContainerUse {
  const { command } = call[type.toLowerCase()] as JsonObject;
  const user = isObject(command) && typeof command.user === "string" ? command.user : undefined;
  return { type, id, executor: calls.nested.executorOf(id), user };
}

function resourcesError(id: ContainerId, { resources }: JsonObject): string | undefined {
  const asked = Array.isArray(resources) ? (resources as readonly JsonObject[]) : [];
  if (id.parent?.parent !== undefined && asked.length > 0) {
    return "'launch_container' is invalid: containers nested at the second level or greater cannot specify resources";
  }
  if (id.parent !== undefined) return undefined;
  const reserved = asked.some(({ role = "*", reservations = [] }) => {
    return role !== "*" || (Array.isArray(reservations) && reservations.length > 0);
  });
  return reserved ? "'launch_container.resources' must be unreserved" : undefined;
}
