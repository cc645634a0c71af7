import type { IncomingMessage, ServerResponse } from "node:http";
import { setTimeout as pause } from "node:timers/promises";
import { knowsCall } from "../../../../../core/mesos/api/calls";
import { badRequest, empty, plain, type HttpReply } from "../../http/message";
import { endpointOf } from "../../http/routing";
import { codecOf, type Codec } from "../../wire/codec";
import { isObject, type JsonObject } from "../../wire/json";
import { v1Messages } from "../../wire/message-set";
import { RecordDecoder } from "../../wire/recordio";
import { containerCallError, RECORDIO } from "./container-api";
import type { ContainerCalls } from "./container-calls";
import type { ContainerId } from "./container-id";
import { ContainerIo } from "./container-io";

/** A client may still say something after the container has closed its output. Source: src/slave/containerizer/mesos/io/switchboard.cpp. */
const LAST_WORDS_MS = 1_000;

/** Takes over requests that are streams of records: ATTACH_CONTAINER_INPUT, and whoever tries another call so. */
export function takeOverInput(
  calls: ContainerCalls,
  tag: string,
  path: string,
  incoming: IncomingMessage,
  out: ServerResponse,
  isAllowed: (type: string, id: ContainerId) => boolean,
): boolean {
  if (incoming.method !== "POST" || incoming.headers["content-type"] !== RECORDIO) return false;
  if (!knowsCall("agent", tag, "ATTACH_CONTAINER_INPUT")) return false;
  if (endpointOf("agent", tag, path) !== "/api/v1") return false;
  const inner = incoming.headers["message-content-type"]?.toString();
  const codec = codecOf(inner);
  const refused =
    inner === undefined
      ? badRequest("Expecting 'Message-Content-Type' to be set for streaming requests")
      : plain(415, "Expecting 'Message-Content-Type' of application/json or application/x-protobuf");
  const answered =
    codec === undefined ? Promise.resolve(refused) : feed(calls, tag, codec, incoming, isAllowed);
  answered.then(
    (reply) => end(out, reply),
    (error: unknown) => end(out, badRequest(error instanceof Error ? error.message : String(error))),
  );
  return true;
}

async function feed(
  calls: ContainerCalls,
  tag: string,
  codec: Codec,
  incoming: IncomingMessage,
  isAllowed: (type: string, id: ContainerId) => boolean,
): Promise<HttpReply> {
  const records = callsIn(incoming, (record) => codec.decode(v1Messages(tag), "agent.Call", record));
  const first = await records.next();
  if (first.done === true) return badRequest("Received EOF while reading request body");
  const type = typeof first.value.type === "string" ? first.value.type : "";
  if (type !== "ATTACH_CONTAINER_INPUT") {
    return plain(415, `Streaming 'Content-Type' ${RECORDIO} is not supported for ${type} call`);
  }
  const wrong = containerCallError(type, first.value);
  if (wrong !== undefined) return badRequest(`Failed to validate agent::Call: ${wrong}`);
  const said = first.value.attach_container_input;
  if (!isObject(said) || said.type !== "CONTAINER_ID") {
    return badRequest("Expecting 'attach_container_input.type' to be CONTAINER_ID");
  }
  const id = said.container_id as unknown as ContainerId;
  if (!isAllowed(type, id)) return plain(403, "403 Forbidden.");
  const io = calls.io(id);
  if (!(io instanceof ContainerIo)) return io;
  if (!io.feed()) return plain(409, "Multiple input connections are not allowed");
  const ended = new Promise<HttpReply>((resolve) => {
    io.onDone(() => void pause(LAST_WORDS_MS, undefined, { ref: false }).then(() => resolve(empty(200))));
  });
  try {
    return await Promise.race([ended, pump(io, records)]);
  } finally {
    io.leave();
  }
}

async function pump(io: ContainerIo, records: AsyncIterable<JsonObject>): Promise<HttpReply> {
  for await (const { attach_container_input: said } of records) {
    const process = isObject(said) && isObject(said.process_io) ? said.process_io : {};
    if (process.type === "CONTROL") continue;
    const data = isObject(process.data) ? process.data : {};
    if (process.type !== "DATA" || data.type !== "STDIN")
      return badRequest("Expecting 'process_io.data.type' to be STDIN");
    try {
      await io.write(Buffer.from(typeof data.data === "string" ? data.data : "", "base64"));
    } catch (error) {
      const why = error instanceof Error ? error.message : String(error);
      return plain(500, `Failed writing to stdin: ${why}`);
    }
  }
  return empty(200);
}

async function* callsIn(
  incoming: IncomingMessage,
  decode: (record: Buffer) => JsonObject,
): AsyncGenerator<JsonObject, undefined> {
  const decoder = new RecordDecoder();
  for await (const chunk of incoming as AsyncIterable<Buffer>) yield* decoder.push(chunk).map(decode);
  return undefined;
}

function end(out: ServerResponse, { status, headers, body = "" }: HttpReply): void {
  if (out.destroyed) return;
  out.writeHead(status, { ...headers, "Content-Length": Buffer.byteLength(body) });
  out.end(body);
}
