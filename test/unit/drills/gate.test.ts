import assert from "node:assert/strict";
import * as fc from "fast-check";
import { Gate } from "../../../automation/drills/gate/gate";
import type { Sockets } from "../../../automation/drills/gate/wire";
import type { Definitions } from "../../../automation/observation/recorder/capture/protobuf";
import type { MessageMoment } from "../../../core/model/spec/drill-spec";
import { ownUserAgent } from "../../../core/model/own-requests";

const post = (body: string, type = "json", agent = "scheduler", url = "/api/v1/scheduler"): string =>
  `POST ${url} HTTP/1.1\r\nUser-Agent: ${agent}\r\nContent-Type: application/${type}\r\nContent-Length: ${body.length}\r\n\r\n${body}`;
const call = (type: string, details: object = {}): string =>
  post(JSON.stringify({ type, [type.toLowerCase()]: details }));
const streamHead = "HTTP/1.1 200 OK\r\nContent-Type: application/json\r\nTransfer-Encoding: chunked\r\n\r\n";
const accepted = "HTTP/1.1 202 Accepted\r\nContent-Length: 0\r\n\r\n";
const json = (type: string, details: object): string =>
  JSON.stringify({ type, [type.toLowerCase()]: details });
function event(type: string, details: object = {}): string {
  const record = `${json(type, details).length}\n${json(type, details)}`;
  return `${record.length.toString(16)}\r\n${record}\r\n`;
}
const status = (state: string, uuid: string) => ({ status: { task_id: { value: "t" }, state, uuid } });
const subscribed = event("SUBSCRIBED", { framework_id: { value: "f1" } });

/** The scheduler's event stream has the sockets 0 and 1, and its calls have 2 and 3. */
function gateAt(moment: Partial<MessageMoment>, definitions: Definitions | string = "none are needed") {
  const got = new Map<number, string>();
  const reset: number[] = [];
  const write = (socket: number, text: string) => void got.set(socket, (got.get(socket) ?? "") + text);
  const sockets: Sockets = {
    write: (socket, bytes) => write(socket, bytes.toString("latin1")),
    end: (socket) => write(socket, "<end>"),
    reset: (client) => void reset.push(client),
    catchUp: () => Promise.resolve(),
    leave: () => undefined,
  };
  const full = { kind: "call", type: "ACCEPT", occurrence: 1, delivery: "after", ...moment } as const;
  const gate = new Gate(full, sockets, definitions);
  for (const client of [0, 2, 4]) gate.opened(client, client === 4 ? "10.0.0.1" : "10.0.0.9");
  const send = (socket: number, text: string) => gate.received(socket, Buffer.from(text, "latin1"));
  const isReached = () =>
    Promise.race([gate.reached.then(() => true), new Promise((resolve) => setImmediate(resolve, false))]);
  const subscribe = () => {
    send(0, call("SUBSCRIBE"));
    send(1, streamHead + subscribed);
  };
  return { gate, send, reset, isReached, subscribe, got: (socket: number) => got.get(socket) ?? "" };
}

describe("a drill's gate", () => {
  it("delivers a call, and then nothing to the scheduler, not even the answer", async () => {
    const { send, got, isReached, subscribe } = gateAt({});
    subscribe();
    send(2, call("ACCEPT"));
    assert.equal(got(3), call("ACCEPT"));
    send(1, event("UPDATE", status("TASK_STARTING", "a")));
    assert.equal(await isReached(), false, "Mesos has not answered yet");
    send(3, accepted);
    assert.equal(await isReached(), true);
    assert.deepEqual([got(0), got(2)], [streamHead + subscribed, ""]);
  });

  it("knows which of the messages that it held were lost with their connection", async () => {
    const { gate, send, subscribe } = gateAt({});
    subscribe();
    send(2, call("ACCEPT"));
    send(1, event("UPDATE", status("TASK_STARTING", "a")));
    send(3, accepted);
    await gate.release(({ hasMoment }) => hasMoment);
    assert.equal(gate.message?.type, "ACCEPT");
    assert.deepEqual(
      gate.withheld.map(({ message, link }) => [message.kind, link.isCut]),
      [
        ["event", undefined],
        ["response", true],
      ],
    );
  });

  it("reaches the moment after a large call", async () => {
    const { send, isReached } = gateAt({});
    send(2, call("ACCEPT", { data: "x".repeat(200_000) }));
    send(3, accepted);
    assert.equal(await isReached(), true);
  });

  it("does not count a call that Mesos answers with a request for credentials", async () => {
    const { send, got, isReached } = gateAt({});
    const challenge = "HTTP/1.1 401 Unauthorized\r\nContent-Length: 0\r\n\r\n";
    send(2, call("ACCEPT"));
    send(3, challenge);
    assert.deepEqual([await isReached(), got(2)], [false, challenge]);
    send(2, call("ACCEPT"));
    send(3, accepted);
    assert.deepEqual([await isReached(), got(2)], [true, challenge]);
  });

  it("notices that a scheduler has given up on a held call, but not on a finished one", () => {
    const { gate, send } = gateAt({ delivery: "before" });
    send(0, call("DECLINE"));
    send(1, accepted);
    send(2, call("ACCEPT"));
    gate.ended(0);
    assert.equal(gate.hasGivenUp, false);
    gate.ended(2);
    assert.equal(gate.hasGivenUp, true);
  });

  it("lets a scheduler close an answered connection that the master closed during the hold", () => {
    const { gate, send } = gateAt({ delivery: "before" });
    send(0, call("RECONCILE"));
    send(1, accepted);
    send(2, call("ACCEPT"));
    gate.ended(1);
    gate.ended(0);
    assert.equal(gate.hasGivenUp, false);
  });

  it("keeps a call from Mesos before its delivery", async () => {
    const { send, got, isReached } = gateAt({ delivery: "before" });
    send(2, call("DECLINE") + call("ACCEPT") + call("KILL"));
    assert.equal(await isReached(), true);
    assert.deepEqual(got(3).match(/"type":"\w+"/g), ['"type":"DECLINE"']);
  });

  it("passes no byte of an event that arrives together with the one before it", () => {
    const { send, got } = gateAt({ kind: "event", type: "OFFERS", delivery: "before" });
    send(0, call("SUBSCRIBE"));
    send(1, streamHead + subscribed + event("OFFERS"));
    assert.equal(got(0), streamHead + subscribed);
  });

  it("stops between the same two events however the stream is cut into packets", async () => {
    const updates = ["a", "b", "c"].map((uuid) => status("TASK_RUNNING", uuid));
    const events = [status("TASK_STARTING", "s"), ...updates];
    const stream = streamHead + subscribed + events.map((one) => event("UPDATE", one)).join("");
    const cuts = fc.array(fc.nat(stream.length), { maxLength: 30 });
    await fc.assert(
      fc.property(cuts, fc.constantFrom("before", "after"), async (places, delivery) => {
        const moment = {
          kind: "event",
          type: "UPDATE",
          state: "TASK_RUNNING",
          occurrence: 2,
          delivery,
        } as const;
        const { gate, send, got, isReached } = gateAt(moment);
        send(0, call("SUBSCRIBE"));
        const ends = [0, ...places.toSorted((a, b) => a - b), stream.length];
        for (const [i, end] of ends.entries()) if (i > 0) send(1, stream.slice(ends[i - 1], end));
        assert.equal(await isReached(), true);
        assert.deepEqual(
          updates.map((one) => got(0).includes(json("UPDATE", one))),
          [true, delivery === "after", false],
        );
        await gate.release();
        assert.equal(got(0), stream);
      }),
    );
  });

  it("gives an ACKNOWLEDGE the state of the update that it answers", async () => {
    const { send, isReached, subscribe } = gateAt({
      type: "ACKNOWLEDGE",
      state: "TASK_FINISHED",
      delivery: "before",
    });
    subscribe();
    send(1, event("UPDATE", status("TASK_RUNNING", "a")) + event("UPDATE", status("TASK_FINISHED", "b")));
    send(2, call("ACKNOWLEDGE", { uuid: "a" }));
    assert.equal(await isReached(), false);
    send(2, call("ACKNOWLEDGE", { uuid: "b" }));
    assert.equal(await isReached(), true);
  });

  it("reads protobuf", async () => {
    const type = { name: "type", type: 14, of: "Type", repeated: false };
    const definitions = {
      messages: { "mesos.v1.scheduler.Call": { 2: type } },
      enums: { Type: { 3: "ACCEPT", 4: "DECLINE" } },
      maps: [],
    };
    const { send, isReached } = gateAt({ delivery: "before" }, definitions);
    send(2, post("\x10\x04", "x-protobuf"));
    assert.equal(await isReached(), false);
    send(2, post("\x10\x03", "x-protobuf"));
    assert.equal(await isReached(), true);
  });

  describe("with libmesos", () => {
    const definitions = {
      messages: { "mesos.internal.KillTaskMessage": {}, "mesos.internal.ResourceOffersMessage": {} },
      enums: {},
      maps: [],
    };
    const message = (to: string, name: string): string =>
      `POST /${to}/mesos.internal.${name} HTTP/1.1\r\nLibprocess-From: x@10.0.0.9:1\r\nContent-Length: 0\r\n\r\n`;
    const kill = message("master", "KillTaskMessage");
    const offers = message("x", "ResourceOffersMessage");

    it("reaches the moment after a call without an answer, and holds what the master sends next", async () => {
      const { gate, send, got, isReached } = gateAt({ type: "KILL" }, definitions);
      gate.opened(6, "10.0.0.9", true);
      send(2, kill);
      assert.deepEqual([await isReached(), got(3), gate.isAnswered], [true, kill, false]);
      send(6, offers);
      assert.notEqual(got(7), offers);
      await gate.release();
      assert.equal(got(7), offers);
    });

    it("loses an event with the connection that the master opened", async () => {
      const moment = { kind: "event", type: "OFFERS", delivery: "before" } as const;
      const { gate, send, got, reset, isReached } = gateAt(moment, definitions);
      gate.opened(6, "10.0.0.9", true);
      send(2, kill);
      send(6, offers);
      assert.equal(await isReached(), true);
      await gate.release(({ hasMoment }) => hasMoment);
      assert.deepEqual([got(7), reset, gate.hasGivenUp], ["", [6], false]);
    });
  });

  it("lets our own queries and the test's other requests pass while it holds the exchange", () => {
    const { gate, send, got } = gateAt({ delivery: "before" });
    send(2, call("ACCEPT"));
    gate.opened(6, "10.0.0.1");
    for (const [client, agent] of [
      [4, ownUserAgent],
      [6, "curl"],
    ] as const) {
      const query = post('{"type":"GET_STATE"}', "json", agent, "/api/v1");
      send(client, query);
      send(client + 1, accepted);
      assert.deepEqual([got(client + 1), got(client)], [query, accepted]);
    }
  });

  it("holds a call on a connection that opens after the moment, and the end of a stream", () => {
    const { gate, send, got, subscribe } = gateAt({ delivery: "before" });
    subscribe();
    send(2, call("ACCEPT"));
    gate.opened(6, "10.0.0.9");
    send(6, call("KILL"));
    gate.ended(0);
    assert.ok(!got(7).includes("KILL"));
    assert.equal(got(1), call("SUBSCRIBE"));
  });

  it("cuts the chosen connections with what they hold, and lets the others go on", async () => {
    const { gate, send, got, reset, subscribe } = gateAt({ delivery: "before" });
    subscribe();
    send(2, call("ACCEPT"));
    send(1, event("HEARTBEAT"));
    await gate.release(({ hasMoment }) => hasMoment);
    assert.deepEqual(reset, [2]);
    assert.ok(!got(3).includes("ACCEPT"));
    assert.equal(got(0), streamHead + subscribed + event("HEARTBEAT"));
  });

  it("knows a framework's id only if the scheduler has got it", () => {
    const known = (moment: Partial<MessageMoment>): string[] => {
      const { gate, subscribe } = gateAt(moment);
      subscribe();
      return [...gate.knownIds];
    };
    assert.deepEqual(known({ type: "SUBSCRIBE" }), []);
    assert.deepEqual(known({ kind: "event", type: "SUBSCRIBED", delivery: "before" }), []);
    assert.deepEqual(known({ kind: "event", type: "SUBSCRIBED" }), ["f1"]);
  });

  it("takes an id for saved only once the scheduler has used it", () => {
    const { gate, subscribe, send } = gateAt({});
    subscribe();
    assert.deepEqual([...gate.usedIds], []);
    send(2, post(JSON.stringify({ type: "REVIVE", framework_id: { value: "f1" } })));
    assert.deepEqual([...gate.usedIds], ["f1"]);
  });

  it("counts the steps that came instead of its message", () => {
    const { gate, send, subscribe } = gateAt({ type: "KILL" });
    subscribe();
    send(2, call("DECLINE") + call("DECLINE"));
    assert.deepEqual(Object.fromEntries(gate.seen), { SUBSCRIBE: 1, SUBSCRIBED: 1, DECLINE: 2 });
  });
});
