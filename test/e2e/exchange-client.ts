// A test command that talks to the master in every protocol. It sends credentials and the secret in $DECLARED.
import { execFileSync } from "node:child_process";
import { createHmac } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer, type IncomingMessage, request } from "node:http";
import type { AddressInfo } from "node:net";
import { buffer } from "node:stream/consumers";
import { Reader, Writer } from "protobufjs/minimal";
import { until } from "../integration/until";

const {
  MESOS_MATRIX_MASTER: master = "",
  MESOS_MATRIX_HOST_IP: host = "",
  DECLARED = "",
  PASSWORD = "",
} = process.env;
const authorization = `Basic ${Buffer.from(`me:${PASSWORD}`).toString("base64")}`;

function send(path: string, body?: Uint8Array | string, headers: object = {}): Promise<IncomingMessage> {
  const options = {
    method: body === undefined ? "GET" : "POST",
    headers: { authorization, ...headers },
    agent: false,
  };
  return new Promise((resolve, reject) =>
    request(`http://${master}${path}`, options, resolve).on("error", reject).end(body),
  );
}

/** Encodes a protobuf message from its fields by number. */
function encode(fields: Readonly<Record<number, number | string | Uint8Array>>): Uint8Array {
  const writer = Writer.create();
  for (const [number, value] of Object.entries(fields))
    if (typeof value === "number") writer.uint32(Number(number) * 8).int32(value);
    else writer.uint32(Number(number) * 8 + 2).bytes(Buffer.from(value));
  return writer.finish();
}

async function subscribe(body: Uint8Array | string, type: string): Promise<void> {
  const events = await send("/api/v1/scheduler", body, { "content-type": type, accept: type });
  await once(events, "data");
  events.destroy();
}

/** Authenticates with CRAM-MD5 and registers, as libmesos does. */
async function register(): Promise<void> {
  const inbox = new Map<string, { readonly from: string; readonly body: Buffer }>();
  const server = createServer((incoming) => {
    const from = String(incoming.headers["libprocess-from"]).split("@")[0] ?? "";
    void buffer(incoming).then((body) => inbox.set(incoming.url?.split(".").at(-1) ?? "", { from, body }));
  });
  await once(server.listen(0, host), "listening");
  const pid = `scheduler-1@${host}:${(server.address() as AddressInfo).port}`;
  const ask = async (
    to: string,
    name: string,
    body: Uint8Array,
    answer: string,
  ): Promise<{ from: string; body: Buffer }> => {
    (await send(`/${to}/mesos.internal.${name}`, body, { "libprocess-from": pid })).resume();
    return until(answer, () => inbox.get(answer));
  };
  const { from } = await ask(
    "master",
    "AuthenticateMessage",
    encode({ 1: pid }),
    "AuthenticationMechanismsMessage",
  );
  const step = await ask(
    from,
    "AuthenticationStartMessage",
    encode({ 1: "CRAM-MD5" }),
    "AuthenticationStepMessage",
  );
  const digest = createHmac("md5", PASSWORD).update(Reader.create(step.body).skip(1).bytes()).digest("hex");
  await ask(
    from,
    "AuthenticationStepMessage",
    encode({ 1: `me ${digest}` }),
    "AuthenticationCompletedMessage",
  );
  const framework = encode({ 1: "root", 2: `libmesos ${DECLARED}`, 8: "me" });
  await ask("master", "RegisterFrameworkMessage", encode({ 1: framework }), "FrameworkRegisteredMessage");
  server.close().closeAllConnections();
}

async function main(): Promise<void> {
  const framework_info = { user: "root", name: `json ${DECLARED}`, principal: "me" };
  await subscribe(JSON.stringify({ type: "SUBSCRIBE", subscribe: { framework_info } }), "application/json");
  // FrameworkInfo.offer_filters, field 13, is newer than the master.
  const filters = encode({ 1: "*", 2: encode({}) });
  const info = encode({ 1: "root", 2: `protobuf ${DECLARED}`, 8: "me", 13: filters });
  await subscribe(encode({ 2: 1, 3: encode({ 1: info }) }), "application/x-protobuf");
  await register();

  execFileSync("mesos-matrix", ["kill", process.env.MESOS_MATRIX_CLUSTER ?? "", "leader"]);
  const record = `${process.env.MESOS_MATRIX_OUT ?? ""}/exchange.jsonl`;
  const isRecorded = async (): Promise<true | undefined> => {
    await send("/health")
      .then(buffer)
      .catch(() => undefined);
    return /"GET \/health".*"status":200/.test(readFileSync(record, "utf8")) || undefined;
  };
  await until("the restarted master is recorded", isRecorded, 120, 250);
  await buffer(await send("/version?last"));
}

void main();
