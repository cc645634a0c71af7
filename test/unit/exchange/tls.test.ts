import assert from "node:assert/strict";
import { constants } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { Duplex } from "node:stream";
import { type ConnectionOptions, connect, createServer, type TlsOptions } from "node:tls";
import * as fc from "fast-check";
import { type Gap, type Message, noKeyLog } from "../../../automation/observation/exchange/message";
import { Decoder } from "../../../automation/observation/recorder/capture/decoder";
import { http, TcpPackets } from "../../../bench/packets";
import { ownServerName } from "../../../core/model/own-requests";
import { Scratch } from "../../helpers/harness";
import { ownCertificate } from "../own-certificates";

// Both ends are Node's OpenSSL, and only the packets around their bytes are stand-ins.
const master = "10.0.0.2:5050";
const client = "10.0.0.1:40000";
const big = { text: "x".repeat(40_000) };
const turns = [
  [http("POST /first", big), http("HTTP/1.1 200 OK", { n: 1 })],
  [http("GET /second"), http("HTTP/1.1 200 OK", big)],
] as const;
const whole = ["request POST /first", "response POST /first", "request GET /second", "response GET /second"];

/** The bytes that one end wrote, or a line of the server's key log. */
type Sent = { readonly by: "client" | "server"; readonly bytes: Buffer } | { readonly key: string };

let identity: { key: string; cert: string };

/** Returns a client's and a server's end of a connection, which note what is written to them. */
function joined(sent: Sent[]): readonly [Duplex, Duplex] {
  const end = (by: "client" | "server", other: 0 | 1): Duplex =>
    new Duplex({
      read: () => undefined,
      write: (bytes: Buffer, _, done) => {
        sent.push({ by, bytes });
        setImmediate(() => ends[other].push(bytes));
        done();
      },
    });
  const ends = [end("client", 1), end("server", 0)] as const;
  return ends;
}

/** Lets a client and a server talk, and returns all that passed between them. */
async function talk(ofServer: TlsOptions = {}, ofClient: ConnectionOptions = {}): Promise<Sent[]> {
  const sent: Sent[] = [];
  const [near, far] = joined(sent);
  const server = createServer({ ...identity, maxVersion: "TLSv1.2", ...ofServer }, (socket) => {
    let turn = 0;
    let size = 0;
    socket.on("error", () => undefined);
    socket.on("data", ({ length }: Buffer) => {
      if ((size += length) < turns[turn]![0].length) return;
      size = 0;
      socket.write(turns[turn++]![1]);
    });
  });
  server.on("keylog", (line: Buffer) => sent.push({ key: String(line) }));
  server.emit("connection", far);
  const options = { ca: identity.cert, servername: "node", ciphers: "ALL:@SECLEVEL=0", ...ofClient };
  const socket = connect({ socket: near, ...options });
  try {
    await once(socket, "secureConnect");
    const chunks = socket[Symbol.asyncIterator]() as AsyncIterator<Buffer, Buffer>;
    for (const [request, response] of turns) {
      socket.write(request);
      for (let size = 0; size < response.length;) size += (await chunks.next()).value.length;
    }
  } catch {
    await new Promise(setImmediate);
  }
  return sent;
}

function keyPacket(line: string): Buffer {
  const head = Object.assign(Buffer.alloc(28), { 0: 0x45, 9: 17, 23: 9 });
  return Buffer.concat([head, Buffer.from(line)]);
}

function packetsOf(sent: readonly Sent[], size?: number, ends = [client, master]): Buffer[] {
  const tcp = new TcpPackets(ends[0]!, ends[1]!);
  const opening = tcp.open();
  const middle = sent.flatMap((one) =>
    "key" in one ? [keyPacket(one.key)] : tcp[one.by === "client" ? "send" : "reply"](one.bytes, size),
  );
  return [...opening, ...middle, ...tcp.close()];
}

async function decode(
  packets: readonly Buffer[],
  isRestart = false,
): Promise<{ lines: string[]; messages: Message[] }> {
  const all: (Message | Gap)[] = [];
  const decoder = new Decoder({
    nodes: [master],
    peers: new Map([
      ["10.0.0.2", "master-1"],
      ["10.0.1.1", "agent-1"],
    ]),
    hasTls: true,
    definitions: () => Promise.reject(new Error("none")),
    onLine: (line) => all.push(line),
  });
  decoder.isOpen = isRestart;
  const sink = decoder.packetsOf("master-1", master);
  decoder.isOpen = true;
  for (const packet of packets) sink.add(packet, Date.now());
  sink.end();
  await decoder.drain();
  return {
    lines: all.map((line) => (line.kind === "gap" ? line.text : `${line.kind} ${line.type}`)),
    messages: all.filter((line) => line.kind !== "gap"),
  };
}

const linesOf = async (sent: readonly Sent[]): Promise<string[]> => (await decode(packetsOf(sent))).lines;
const isKey = (one: Sent): boolean => "key" in one;
const because = (why: string): string => `a TLS connection of master-1 cannot be decrypted, because ${why}`;

describe("the record of a TLS connection", function () {
  this.timeout(30_000);

  before(async () => {
    using scratch = new Scratch();
    const { key, cert } = await ownCertificate(scratch.path, "node");
    identity = { key: readFileSync(key, "utf8"), cert: readFileSync(cert, "utf8") };
  });

  const macFirst = { secureOptions: constants.SSL_OP_NO_ENCRYPT_THEN_MAC };
  const suites: readonly (readonly [string, TlsOptions?])[] = [
    ["ECDHE-RSA-AES128-GCM-SHA256"],
    ["ECDHE-RSA-AES256-GCM-SHA384"],
    ["ECDHE-RSA-CHACHA20-POLY1305"],
    ["AES128-SHA"],
    ["AES256-SHA", macFirst],
    ["ECDHE-RSA-AES128-SHA256", macFirst],
    ["AES256-SHA256"],
    ["ECDHE-RSA-AES256-SHA384"],
    ...["AES_128_GCM_SHA256", "AES_256_GCM_SHA384", "CHACHA20_POLY1305_SHA256"].map(
      (name) => [`TLS_${name}`, { maxVersion: "TLSv1.3" }] as const,
    ),
  ];
  for (const [ciphers, more] of suites)
    it(`has every message with ${ciphers}`, async () => {
      const { lines, messages } = await decode(packetsOf(await talk({ ciphers, ...more })));
      assert.deepEqual(lines, whole);
      assert.deepEqual([messages[0]?.body, messages[3]?.body], [big, big]);
    });

  it("is the same however the bytes are cut, and however late a key comes", async () => {
    const talks = [await talk(), await talk({ maxVersion: "TLSv1.3" })];
    const property = fc.property(
      fc.constantFrom(...talks),
      fc.integer({ min: 40, max: 9000 }),
      fc.nat(12),
      async (sent, size, delay) => {
        const placed = sent.map((one, i) => ({ one, place: isKey(one) ? i + delay : i }));
        const reordered = placed.sort((a, b) => a.place - b.place).map(({ one }) => one);
        assert.deepEqual((await decode(packetsOf(reordered, size))).lines, whole);
      },
    );
    await fc.assert(property, { seed: 1, numRuns: 40 });
  });

  it("has the messages that a master sends, of whose connection only the server's hello is captured", async () => {
    const wire = http("POST /scheduler-1/mesos.internal.FrameworkErrorMessage");
    const sent: Sent[] = [];
    const [near, far] = joined(sent);
    createServer({ ...identity, maxVersion: "TLSv1.2" }).emit("connection", far);
    const socket = connect({ socket: near, rejectUnauthorized: false });
    await once(
      socket.on("keylog", (line) => sent.push({ key: String(line) })),
      "secureConnect",
    );
    await new Promise((resolve) => socket.write(wire, resolve));
    const hello = sent.find((one) => "by" in one && one.by === "server");
    const captured = sent.filter((one) => one === hello || !("by" in one) || one.by === "client");
    const packets = packetsOf(captured, undefined, ["10.0.0.2:50000", client]).slice(3, -3);
    assert.equal((await decode(packets)).lines.at(-1), "event FrameworkErrorMessage");
  });

  it("says once that a Mesos logs no keys", async () => {
    const sent = (await talk()).filter((one) => !isKey(one));
    const packets = [...packetsOf(sent), ...packetsOf(sent, undefined, ["10.0.0.1:40001", master])];
    assert.deepEqual((await decode(packets)).lines, [noKeyLog]);
  });

  it("has a gap with the reason for each connection that it cannot read", async () => {
    const sent = await talk();
    const otherKey = { key: `CLIENT_RANDOM ${"0".repeat(64)} ${"0".repeat(96)}` };
    const wrongKey = (one: Sent): Sent =>
      "key" in one ? { key: one.key.replace(/\w{8}\s*$/, "00000000") } : one;
    const holed = packetsOf(sent, 1000).filter((_, i) => i !== 20);
    const old = { minVersion: "TLSv1", maxVersion: "TLSv1.1", ciphers: "AES128-SHA:@SECLEVEL=0" } as const;
    assert.deepEqual(
      [
        await linesOf([otherKey, ...sent.filter((one) => !isKey(one))]),
        await linesOf(sent.map(wrongKey)),
        await linesOf(await talk({ ciphers: "AES128-CCM" })),
        await linesOf(await talk(old, old)),
        (await decode(holed)).lines,
      ],
      [
        [because("its keys were not captured")],
        [because("its keys do not fit")],
        [because("we do not know its cipher suite 0xc09c")],
        [because("its protocol is older than TLS 1.2")],
        [because("some of its packets were not captured")],
      ],
    );
  });

  it("has a gap for a client that goes on using an older connection, but not for a node", async () => {
    const sent = await talk();
    const later = sent.slice(sent.findIndex((one) => "by" in one && one.bytes[0] === 23));
    const from = async (address: string, isRestart = false): Promise<string[]> =>
      (await decode(packetsOf(later, undefined, [address, master]).slice(3), isRestart)).lines;
    assert.deepEqual(await from(client), [because("it is older than the recording")]);
    assert.deepEqual(await from(client, true), [
      because("it was opened just after a restart, before the recording resumed"),
    ]);
    assert.deepEqual(await from("10.0.1.1:40000"), []);
  });

  it("leaves out our own connections and a gate's, even without their keys", async () => {
    const unkeyed = (sent: Sent[]): Sent[] => sent.filter((one) => !isKey(one));
    const own = await talk({}, { servername: ownServerName, checkServerIdentity: () => undefined });
    assert.deepEqual(await linesOf(unkeyed(own)), []);
    const ofGate = packetsOf(unkeyed(await talk()), undefined, ["10.0.0.2:40000", master]);
    assert.deepEqual((await decode(ofGate)).lines, []);
  });

  it("shows who ended a handshake, and with which alert", async () => {
    const endOf = async (sent: Sent[]): Promise<unknown> =>
      (await decode(packetsOf(sent))).messages.map(({ type, body }) => [type, body]);
    const demanding = { requestCert: true, ca: identity.cert };
    assert.deepEqual(
      [
        await endOf(await talk({}, { ca: [] })),
        await endOf(await talk(demanding)),
        await endOf(await talk({ ciphers: "AES128-SHA" }, { ciphers: "AES256-SHA", maxVersion: "TLSv1.2" })),
      ],
      [
        [["TLS handshake", { endedBy: "client" }]],
        [["TLS handshake", { endedBy: "server", alert: "handshake_failure" }]],
        [["TLS handshake", { endedBy: "server", alert: "handshake_failure" }]],
      ],
    );
  });

  it("still has a plain connection", async () => {
    const plain = turns.flatMap(([request, response]): Sent[] => [
      { by: "client", bytes: request },
      { by: "server", bytes: response },
    ]);
    assert.deepEqual(await linesOf(plain), whole);
  });
});
