import assert from "node:assert/strict";
import { gzipSync } from "node:zlib";
import * as fc from "fast-check";
import * as protobuf from "protobufjs";
import { FileDescriptorProto } from "protobufjs/ext/descriptor";
import type { Gap, Message } from "../../../automation/observation/exchange/message";
import { Decoder, type DecoderOptions } from "../../../automation/observation/recorder/capture/decoder";
import { definitionsIn } from "../../../automation/observation/recorder/capture/definitions";
import { LineFilter } from "../../../automation/observation/recorder/capture/redact-lines";
import { eventChunk, http, streamHead, TcpPackets } from "../../../bench/packets";
import { filterOf } from "../../../core/redaction/redact";

// The packets and the definitions are stand-ins. test/e2e/exchange.test.ts records real ones.
const master = "10.0.0.2:5050";
const agent = "10.0.1.1:5051";
const client = "10.0.0.1:40000";
const scheduler = "POST /api/v1/scheduler";
const accepted = http("HTTP/1.1 202 Accepted");

const fieldTypes: Readonly<Record<string, number>> = { double: 1, uint64: 4, string: 9, bytes: 12 };
/** Returns a compiled .proto file. Each message lists its fields from number 1 on, as `name:type`, with `*` if repeated. */
function compiled(
  name: string,
  scope: string,
  messages: Record<string, string>,
  more: object = {},
): Uint8Array {
  const messageType = Object.entries(messages).map(([message, fields]) => ({
    name: message,
    field: fields.split(" ").map((text, i) => {
      const [field = "", type = ""] = text.replace("*", "").split(":");
      const kind = fieldTypes[type] ?? (type.endsWith("Type") ? 14 : 11);
      return {
        name: field,
        number: i + 1,
        label: text.includes("*") ? 3 : 1,
        type: kind,
        typeName: `.${type}`,
      };
    }),
  }));
  return FileDescriptorProto.encode({ name, package: scope, messageType, ...more }).finish();
}
const library = Buffer.concat(
  [
    compiled("mesos/mesos.proto", "mesos", {
      FrameworkInfo: "name:string",
      ID: "value:string",
      Status: "task_id:mesos.ID",
    }),
    compiled(
      "messages/messages.proto",
      "mesos.internal",
      {
        RegisterFrameworkMessage: "framework:mesos.FrameworkInfo",
        AuthenticationStepMessage: "data:bytes",
        StatusUpdate: "framework_id:mesos.ID slave_id:mesos.ID status:mesos.Status uuid:bytes",
        StatusUpdateMessage: "update:mesos.internal.StatusUpdate pid:string",
      },
      { dependency: ["mesos/mesos.proto"] },
    ),
    compiled(
      "mesos/v1/scheduler/scheduler.proto",
      "mesos.v1.scheduler",
      {
        Call: "type:mesos.v1.scheduler.Type ports:uint64* limit:double",
        Event: "type:mesos.v1.scheduler.Type",
      },
      {
        enumType: [
          {
            name: "Type",
            value: [
              { name: "SUBSCRIBE", number: 1 },
              { name: "HEARTBEAT", number: 8 },
            ],
          },
        ],
      },
    ),
  ].flatMap((file) => [Buffer.from("other bytes\0"), file, Buffer.from([0])]),
);

/** Encodes fields of wire type 2, numbered from 1. */
function encoded(...fields: (string | Uint8Array | undefined)[]): Uint8Array {
  const writer = protobuf.Writer.create();
  for (const [i, field] of fields.entries())
    if (field !== undefined) writer.uint32((i + 1) * 8 + 2).bytes(Buffer.from(field));
  return writer.finish();
}

/** Returns the lines as a record has them. `sources` receives the JSON text that the record reuses for each. */
async function decode(
  packets: readonly Buffer[],
  {
    secrets = [],
    sources = [],
    ...options
  }: Partial<DecoderOptions> & { secrets?: string[]; sources?: unknown[] } = {},
): Promise<{ messages: Message[]; gaps: Gap[] }> {
  const messages: Message[] = [];
  const gaps: Gap[] = [];
  const filter = new LineFilter(filterOf(secrets));
  const decoder = new Decoder({
    nodes: [master, agent],
    definitions: () => Promise.resolve(definitionsIn(library)!),
    onLine: (sent, wire) => {
      const { line, source } = filter.hide(sent, wire);
      sources.push(source);
      if (line.kind === "gap") return void gaps.push(line);
      // The record uses the source in place of the body, so it must not have what was hidden or clipped.
      const body: unknown = source === undefined ? line.body : JSON.parse(source);
      messages.push(JSON.parse(JSON.stringify({ ...line, body })) as Message);
    },
    ...options,
  });
  decoder.isOpen = true;
  const sink = decoder.packetsOf("master-1", master);
  for (const packet of packets) sink.add(packet, 0);
  sink.end();
  await decoder.drain();
  return { messages, gaps };
}

/** Returns the packets of a connection in which the client and the master take turns. */
function dialogue(...turns: (string | Buffer)[]): Buffer[] {
  const tcp = new TcpPackets(client, master, ++connections * 1e6);
  return [
    ...tcp.open(),
    ...turns.flatMap((bytes, i) => (i % 2 === 0 ? tcp.send(bytes) : tcp.reply(bytes))),
    ...tcp.close(),
  ];
}
let connections = 0;

const outline = (messages: readonly Message[]): string[] =>
  messages.map(({ kind, type }) => `${kind} ${type}`);
const update = (n: number): Buffer =>
  eventChunk({ type: "UPDATE", update: { status: { task_id: { value: `é${n}` } } } });

describe("decoding a master's packets", () => {
  it("gives the same messages however TCP splits, repeats and reorders the bytes", async () => {
    const subscription = async (
      size: number,
      first: number,
      shuffle: (packets: Buffer[]) => Buffer[],
    ): Promise<unknown> => {
      const tcp = new TcpPackets(client, master, first);
      const events = [
        eventChunk({ type: "SUBSCRIBED", subscribed: { framework_id: { value: "f" } } }),
        update(1),
        update(2),
      ];
      return decode([
        ...tcp.open(),
        ...shuffle(tcp.send(http(scheduler, { type: "SUBSCRIBE" }), size)),
        ...shuffle(tcp.reply(Buffer.concat([Buffer.from(streamHead()), ...events]), size)),
      ]);
    };
    const whole = (await subscription(60_000, 1, (packets) => packets)) as Awaited<ReturnType<typeof decode>>;
    assert.deepEqual(outline(whole.messages), [
      "call SUBSCRIBE",
      "response SUBSCRIBE",
      "event SUBSCRIBED",
      "event UPDATE",
      "event UPDATE",
    ]);
    const { framework, inReplyTo, body } = whole.messages[4]!;
    assert.deepEqual(
      [framework, inReplyTo, body],
      ["f", 1, { type: "UPDATE", update: { status: { task_id: { value: "é2" } } } }],
    );
    await fc.assert(
      fc.property(
        fc.integer({ min: 1, max: 90 }),
        fc.constantFrom(1, 2 ** 31 - 50, 2 ** 32 - 50),
        fc.iterator(fc.nat(99), { minLength: Infinity }),
        async (size, first, random) => {
          const shuffle = (packets: Buffer[]): Buffer[] =>
            [...packets, ...packets]
              .map((packet) => ({ packet, place: random.next().value! }))
              .sort((a, b) => a.place - b.place)
              .map(({ packet }) => packet);
          assert.deepEqual(await subscription(size, first, shuffle), whole);
        },
      ),
      { numRuns: 40 },
    );
  });

  it("matches responses with their requests, and unpacks gzip", async () => {
    const { messages, gaps } = await decode(
      dialogue(
        Buffer.concat([
          http("HEAD /health"),
          http("GET /state?jsonp=x"),
          http("POST /api/v1", { type: "GET_TASKS" }),
        ]),
        Buffer.concat([
          Buffer.from("HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n"),
          http("HTTP/1.1 200 OK", gzipSync('{"version":"1.4.3"}'), { "Content-Encoding": "gzip" }),
          Buffer.from("HTTP/1.1 100 Continue\r\n\r\n"),
          http("HTTP/1.1 503 Service Unavailable", "No leader elected"),
        ]),
      ),
    );
    assert.deepEqual(gaps, []);
    assert.deepEqual(
      messages.slice(3).map(({ type, inReplyTo, status, body }) => [type, inReplyTo, status, body]),
      [
        ["HEAD /health", 1, 200, undefined],
        ["GET /state", 2, 200, { version: "1.4.3" }],
        ["POST /api/v1 GET_TASKS", 3, 503, "No leader elected"],
      ],
    );
  });

  it("puts a refusal after its call, even if the master did not wait for the body", async () => {
    const call = http(scheduler, { type: "SUBSCRIBE" });
    const { messages } = await decode(
      dialogue(call.subarray(0, -5), http("HTTP/1.1 401 Unauthorized"), call.subarray(-5)),
    );
    assert.deepEqual(outline(messages), ["call SUBSCRIBE", "response SUBSCRIBE"]);
  });

  it("keeps a call that is not valid JSON as text, and only the beginning of a large /state", async () => {
    const state = http("HTTP/1.1 200 OK", { text: "x".repeat(300_000) });
    const { messages, gaps } = await decode(
      dialogue(http(scheduler, "{type: KILL"), accepted, http("GET /state"), state),
    );
    assert.deepEqual([messages[0]?.type, messages[0]?.body, gaps], ["UNKNOWN", "{type: KILL", []]);
    assert.deepEqual([(messages[3]!.body as string).length, messages[3]?.clipped], [256 * 1024, 300_011]);
  });

  it("does not pass on JSON text with escapes, in which a value that is learned later would not be found", async () => {
    const bodies = [String.raw`"a\/b"`, String.raw`{"a":"a\/b"}`, '{"a":"a/b"}'];
    const sources: (string | undefined)[] = [];
    await decode(
      bodies.flatMap((body) => dialogue(http(scheduler, body))),
      { sources },
    );
    assert.deepEqual(sources, [undefined, undefined, bodies[2]]);
  });

  it("leaves out our own requests, and the traffic of agents and other masters", async () => {
    const step = (from: string): Buffer =>
      http("POST /master/mesos.internal.AuthenticationStepMessage", encoded("x"), {
        "Libprocess-From": from,
      });
    const toAgent = new TcpPackets("10.0.0.2:50000", agent);
    const result = await decode([
      ...dialogue(http("GET /state", "", { "User-Agent": "mesos-matrix" }), accepted),
      ...dialogue(step(`crammd5-authenticatee(1)@${agent}`)),
      ...dialogue(step("slave(1)@10.9.9.9:5051")),
      ...dialogue(step(`log-replica(1)@${master}`)),
      ...toAgent.send(http("POST /slave(1)/mesos.internal.KillTaskMessage", encoded("x"))),
    ]);
    assert.deepEqual(result, { messages: [], gaps: [] });
  });

  it("picks up a subscription that began before the capture", async () => {
    const tcp = new TcpPackets(client, master);
    const { messages, gaps } = await decode([
      ...tcp.reply(update(0).subarray(20)),
      ...tcp.reply(update(1), 30),
      ...tcp.reply(update(2)),
    ]);
    assert.deepEqual([outline(messages), gaps], [["event UPDATE", "event UPDATE"], []]);
  });

  it("reports a lost packet as a gap, and goes on with the next event", async () => {
    const tcp = new TcpPackets(client, master);
    const { messages, gaps } = await decode([
      ...tcp.open(),
      ...tcp.send(http(scheduler, { type: "SUBSCRIBE" })),
      ...tcp.reply(streamHead()),
      ...tcp.reply(update(1)),
      ...tcp.reply(update(2), 30).toSpliced(1, 1),
      ...tcp.reply(update(3)),
    ]);
    assert.deepEqual(
      messages.slice(2).map(({ body, inReplyTo }) => [/é\d/.exec(JSON.stringify(body))?.[0], inReplyTo]),
      [
        ["é1", 1],
        ["é3", 1],
      ],
    );
    assert.deepEqual(
      gaps.map(({ reason }) => reason),
      ["cut-short"],
    );
  });

  it("reports TLS and other protocols as gaps, and survives any bytes", async () => {
    const { gaps } = await decode([
      ...dialogue(Buffer.from([0x16, 3, 1, 0, 10])),
      ...dialogue("SSH-2.0\r\n"),
    ]);
    assert.deepEqual(
      gaps.map(({ text }) => text),
      ["a connection to master-1 is encrypted", "a connection to master-1 does not speak HTTP"],
    );
    await fc.assert(
      fc.property(
        fc.uint8Array({ maxLength: 60 }),
        fc.constantFrom("application/json", "application/x-protobuf"),
        async (bytes, type) => {
          const call = http(scheduler, bytes, { "Content-Type": type });
          const { messages } = await decode([
            Buffer.from(bytes),
            ...dialogue(call, Buffer.from(bytes)),
            ...dialogue(http("GET /health")),
          ]);
          assert.deepEqual([messages[0]?.kind, messages.at(-1)?.type], ["call", "GET /health"]);
        },
      ),
    );
  });

  it("writes protobuf as Mesos writes JSON, and an unknown field by its number", async () => {
    const call = protobuf.Writer.create()
      .uint32(8)
      .int32(1)
      .uint32(18)
      .fork()
      .uint64(80)
      .uint64(2 ** 40)
      .ldelim()
      .uint32(25)
      .double(Infinity)
      .uint32(17 * 8 + 2)
      .string("hidden")
      .finish();
    const type = "application/x-protobuf";
    const stream = Buffer.concat([Buffer.from(streamHead(type)), eventChunk(Uint8Array.of(8, 8))]);
    const { messages } = await decode(dialogue(http(scheduler, call, { "Content-Type": type }), stream));
    assert.deepEqual(
      messages.map(({ protocol, body }) => [protocol, body]),
      [
        ["protobuf", { type: "SUBSCRIBE", ports: [80, 2 ** 40], limit: "Infinity", "#17": "[6 bytes]" }],
        ["protobuf", undefined],
        ["protobuf", { type: "HEARTBEAT" }],
      ],
    );
  });

  it("translates libmesos' messages in both directions, and gives a uuid only to updates from an agent", async () => {
    const pid = "scheduler-1@10.0.0.1:7000";
    const back = new TcpPackets("10.0.0.2:50000", "10.0.0.1:7000");
    const status = encoded(encoded("f"), encoded("a"), encoded(encoded("t")), "uuid");
    const sent = (from: string | undefined): Buffer[] =>
      back.send(http("POST /scheduler-1/mesos.internal.StatusUpdateMessage", encoded(status, from)));
    const to = (name: string, body: Uint8Array): Buffer[] =>
      dialogue(
        http(`POST /master/mesos.internal.${name}`, body, { "User-Agent": `libprocess/${pid}` }),
        accepted,
      );
    const { messages } = await decode([
      ...to("AuthenticationStepMessage", encoded("digest")),
      ...to("RegisterFrameworkMessage", encoded(encoded("web"))),
      ...sent(`slave(1)@${agent}`),
      ...sent(undefined),
    ]);
    const plain = { agent_id: { value: "a" }, task_id: { value: "t" } };
    assert.deepEqual(
      messages.map((message) => [message.kind, message.pid, message.framework, message.body]),
      [
        ["call", pid, undefined, { data: "[secret]" }],
        ["call", pid, undefined, { type: "SUBSCRIBE", subscribe: { framework_info: { name: "web" } } }],
        ["event", pid, "f", { type: "UPDATE", update: { status: { ...plain, uuid: "dXVpZA==" } } }],
        ["event", pid, "f", { type: "UPDATE", update: { status: plain } }],
      ],
    );
  });

  it("says so if protobuf cannot be decoded for lack of definitions", async () => {
    const call = http(scheduler, Uint8Array.of(8, 1), { "Content-Type": "application/x-protobuf" });
    const { messages, gaps } = await decode(dialogue(call, accepted, call), {
      definitions: () => Promise.reject(new Error("no library")),
    });
    assert.deepEqual(
      [messages.length, gaps.map(({ text }) => text)],
      [3, ["protobuf was not decoded: no library"]],
    );
  });

  describe("a streamed request", () => {
    const typed = btoa("typed-hunter2\n");
    const input = (data: string): object => ({
      type: "ATTACH_CONTAINER_INPUT",
      attach_container_input: { process_io: { data: { type: "STDIN", data } } },
    });
    const streamed = (type: string, ...records: Buffer[]): Buffer =>
      http("POST /api/v1", Buffer.concat(records.flatMap((one) => [Buffer.from(`${one.length}\n`), one])), {
        "Content-Type": "application/recordio",
        "Message-Content-Type": type,
      });

    it("becomes the list of its calls, and what was typed is hidden there and later", async () => {
      const calls = [{ type: "ATTACH_CONTAINER_INPUT" }, input(typed)];
      const request = streamed("application/json", ...calls.map((one) => Buffer.from(JSON.stringify(one))));
      const { messages } = await decode(
        dialogue(request, http("HTTP/1.1 400 Bad Request", "got typed-hunter2")),
      );
      assert.deepEqual(
        messages.map(({ type, body }) => [type, body]),
        [
          ["POST /api/v1 ATTACH_CONTAINER_INPUT", [calls[0], input("[secret]")]],
          ["POST /api/v1 ATTACH_CONTAINER_INPUT", "got [secret]"],
        ],
      );
    });

    it("is left out if one of its records cannot be decoded", async () => {
      const request = streamed("application/json", Buffer.from("{}"), Buffer.from(typed));
      const [message] = (await decode(dialogue(request))).messages;
      assert.deepEqual([message?.body, message?.clipped], [undefined, 27]);
    });
  });

  it("keeps the text of a refusal, but of no other response", async () => {
    const { messages } = await decode(
      dialogue(
        ...[http("GET /files/download"), http("HTTP/1.1 200 OK", "login: hunter2")],
        ...[http("GET /files/download"), http("HTTP/1.1 404 Not Found", "No such file")],
      ),
    );
    assert.deepEqual([messages[1]?.body, messages[3]?.body], ["[secret]", "No such file"]);
  });

  describe("secrets", () => {
    const secret = "hunter2";
    const declared = 'de"clared value';
    const pin = "48151623";
    const base64 = (text: string): string => Buffer.from(text).toString("base64");
    const value = { type: "VALUE", value: { data: base64(secret) } };
    const requests: Record<string, Buffer> = {
      "an Authorization header": http("GET /state", "", { Authorization: `Basic ${base64(secret)}` }),
      "a header that we do not know": http("GET /state", "", { "X-Tenant": secret }),
      "a label in a form": http(
        "POST /reserve",
        new URLSearchParams({
          resources: JSON.stringify([{ labels: [{ value: secret, key: "a" }] }]),
        }).toString(),
      ),
      "a label in a form that is not encoded": http(
        "POST /reserve",
        `a=1&b=[{"labels": {"a": "&${secret}"}}]`,
      ),
      "a variable in invalid JSON": http(scheduler, `{"env": {"A": "${secret}"`),
      "a bare word in invalid JSON": http(scheduler, `{type: KILL, a: [${secret}]}`),
      "a body of plain text": http("POST /api/v1", `login: ${secret}`),
      "RecordIO without its content type": http("POST /api/v1", `15\n{"a":"${secret}"}`),
      "a body of base64": http("POST /x", base64(secret)),
      "lines that only begin like a form": http("POST /x", `a=1\nb=${secret}`),
      "a Credential": http(scheduler, { credential: { principal: "me", secret } }),
      "a Secret in a variable": http(scheduler, {
        variables: [{ name: "A", type: "SECRET", secret: value }],
      }),
      "a Secret under another name": http(scheduler, { docker: { config: value } }),
      "a variable named like a secret": http(scheduler, {
        variables: [{ name: "PGPASSWORD", value: secret }],
      }),
      "a URI's password": http(scheduler, { uris: [{ value: `https://me:${secret}@example.com/a` }] }),
      "a query's token": http(`GET /state?access_token=${secret}`),
      ...Object.fromEntries(
        [
          `export PGPASSWORD='two ${secret}'; psql`,
          `PGPASSWORD="two ${secret}" psql`,
          `A=1;DB_PASS=${secret}`,
          `--env=MYSQL_PWD=${secret}`,
          `fetch url=https://example.com/a?token=${secret}`,
          `https://example.com/a?X-Amz-Signature=${secret}`,
          `git clone https://${secret}@example.com/a`,
          `serve --db-password ${secret}`,
          `curl -H 'Authorization: Bearer ${secret}'`,
          `echo '{"auths": {"example.com": {"auth": "${secret}"}}}'`,
        ].map((line) => [`the credential in ${line}`, http(scheduler, { command: { value: line } })]),
      ),
      "the argument after a flag": http(scheduler, { arguments: ["serve", "--password", secret] }),
      "a variable inside a bytes field": http(scheduler, {
        data: base64(JSON.stringify([{ name: "DB_PASSWORD", value: secret }])),
      }),
      "a declared value that is sent as a number": http(scheduler, { pin: Number(pin) }),
      "invalid JSON": http(scheduler, `{"credential": {"secret": "${secret}`),
      "Mesos' quote of invalid JSON": http("POST /x", `syntax error at line 1 near: ${secret}"}`),
      "binary data": http(scheduler, Buffer.from(`\x08\x01${secret}`)),
      "a declared value": http(scheduler, { command: { value: `echo ${declared}` } }),
      "a declared value in a form": http("POST /reserve", new URLSearchParams({ a: declared }).toString()),
      "a declared value in invalid JSON": http(scheduler, JSON.stringify({ a: declared }).slice(0, -1)),
      ...Object.fromEntries(
        ["", "a", "ab"].map((before) => [
          `a declared value at offset ${before.length} of a bytes field`,
          http(scheduler, { data: base64(`${before}${declared}!`) }),
        ]),
      ),
    };
    for (const [what, request] of Object.entries(requests))
      it(`removes ${what}`, async () => {
        // The word "value" is part of a declared secret, and would hide a rule's failure.
        const secrets = what.includes("declared") ? [declared, pin] : [];
        const result = await decode(dialogue(request), { secrets });
        const text = JSON.stringify(result);
        const decoded = text.replace(
          /[\w+/]{8,}/g,
          (run) => `${run} ${Buffer.from(run, "base64").toString()}`,
        );
        assert.equal(result.messages.length, 1);
        assert.doesNotMatch(decoded, /hunter2|clared.value|48151623/);
      });

    it("keeps what only names a secret", async () => {
      const body = {
        credential: { principal: "me" },
        secret: { type: "REFERENCE", reference: { name: "db" } },
        command: { value: "PWD=/a bypass=1 run --token --verbose", arguments: ["--token", "--port", "80"] },
        message: "Task has an invalid secret: it is empty",
      };
      assert.deepEqual(
        (await decode(dialogue(http(scheduler, body)), { secrets: [declared] })).messages[0]?.body,
        body,
      );
    });
  });
});
