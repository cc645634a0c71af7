import assert from "node:assert/strict";
import { correctDeliveries } from "../../../automation/drills/deliveries";
import type { DrillOutcome } from "../../../automation/observation/evidence/facts";
import {
  deactivation,
  type Exchange,
  type Message,
  readExchange,
} from "../../../automation/observation/exchange/message";
import { ExchangeRecord } from "../../../automation/observation/recorder/capture/record";
import { heldMessageOf } from "../../../automation/report/fault-moment";
import { refusedRequests } from "../../../automation/runs/results/refusals";
import type { DrillName } from "../../../core/model/spec/drill-spec";
import { Scratch } from "../../helpers/harness";
import { call, event, exchangeOf, gap, response, type Sent, subscribe } from "../claims/wire";

const driver = (n: number) => ({ protocol: "libmesos", pid: `scheduler-${n}@10.0.0.1:400${n}` }) as const;
const joins = (second: number, n: number): Sent[] => [
  call(second, "SUBSCRIBE", {}, driver(n)),
  event(second, "SUBSCRIBED", {}, driver(n)),
];
const farewell = (second: number, n: number): Sent =>
  event(second, "ERROR", { message: "Framework disconnected" }, driver(n));
const time = (second: number): string => new Date(second * 1000).toISOString();

/** The fault comes at second 5, and the claims are judged at second 20. */
function drill(name: DrillName, ...lost: Message[]): DrillOutcome {
  const [message] = lost.map(heldMessageOf);
  const moment = message && { name: "", delivery: "before" as const, message, lost: lost.map(heldMessageOf) };
  const result = {
    name,
    targets: [],
    started: time(5),
    ended: time(20),
    seconds: 0,
    claims: [],
    lanes: [],
    omittedLanes: 0,
    moment,
  };
  return { name, result, ...(name === "scheduler-dies" && { crash: { at: 5000, frameworks: ["f1"] } }) };
}

const lines = (messages: readonly Message[]): string[] =>
  messages
    .filter(({ kind }) => kind !== "response")
    .map(({ type, process, arrived }) => `${type} ${process}${arrived === true ? "" : " lost"}`);

/** Records an exchange as a cell does, and reads the file back. */
function recorded({ messages, gaps }: Exchange, outcome: DrillOutcome | undefined): Exchange {
  using scratch = new Scratch();
  const file = scratch.file("exchange.jsonl", "");
  const record = new ExchangeRecord({ file });
  record.begin({ masters: "1.11.0", agents: [] });
  for (const { kind, id, ...rest } of messages) record.add({ kind, id, ...rest });
  for (const one of gaps) record.add(one);
  record.end(time(30));
  correctDeliveries(file, outcome);
  return readExchange(file)!;
}

const deliveriesIn = (exchange: Exchange, outcome?: DrillOutcome): readonly Message[] =>
  recorded(exchange, outcome).messages;

describe("the delivery of recorded messages", () => {
  const crashed = exchangeOf(0, [
    ...joins(1, 1),
    call(4, "REQUEST", {}, driver(1)),
    call(4, "ACCEPT", {}, driver(1)),
    farewell(5, 1),
    ...joins(7, 2),
    event(8, "OFFERS", {}, driver(2)),
  ]);
  const crash = drill("scheduler-dies", ...crashed.messages.slice(2, 4));
  const expected = [
    ...["SUBSCRIBE 1", "SUBSCRIBED 1", "REQUEST 1 lost", "ACCEPT 1 lost", "ERROR 1 lost"],
    ...["SUBSCRIBE 2", "SUBSCRIBED 2", "OFFERS 2"],
  ];

  it("is written to the file: the calls that a crash lost, and which driver each event was for", () => {
    const corrected = recorded(crashed, crash);
    assert.deepEqual([lines(corrected.messages), corrected.gaps], [expected, []]);
    assert.deepEqual(refusedRequests(corrected), []);
  });

  it("counts every message of an older record as delivered", () => {
    assert.equal(refusedRequests(crashed).length, 1);
  });

  it("lists a master's 503 as a refusal only if it was not for Marathon", () => {
    const refused = (peer: string): number =>
      refusedRequests(exchangeOf(0, [call(1, "SUBSCRIBE"), { ...response(1, "SUBSCRIBE", 503), peer }]))
        .length;
    assert.deepEqual([refused("agent-1"), refused("marathon-1")], [1, 0]);
  });

  it("tells an HTTP scheduler's processes apart by the crash, and spares other frameworks", () => {
    const wire = [
      ...subscribe(1),
      event(5.1, "OFFERS"),
      event(5.1, "HEARTBEAT", {}, { framework: "other" }),
      ...subscribe(5.2),
      event(8, "OFFERS"),
    ];
    assert.deepEqual(lines(deliveriesIn(exchangeOf(0, wire), drill("scheduler-dies"))).slice(2), [
      ...["OFFERS 1 lost", "HEARTBEAT 1"],
      ...["SUBSCRIBE 2", "SUBSCRIBED 2", "OFFERS 2"],
    ]);
  });

  it("counts an event on the dead process's stream as lost, although its successor has subscribed", () => {
    const { messages } = exchangeOf(0, [...subscribe(1), ...subscribe(7), event(8, "ERROR")]);
    const toOld = messages.with(-1, { ...messages.at(-1)!, inReplyTo: 1 });
    const delivered = deliveriesIn({ messages: toOld, gaps: [] }, drill("scheduler-dies"));
    assert.deepEqual(lines(delivered.filter(({ arrived }) => arrived !== true)), ["ERROR 1 lost"]);
    assert.ok(delivered.slice(0, -1).every(({ arrived }) => arrived));
  });

  it("does not call a process dead that goes on making calls", () => {
    const afterCallAt = (second: number): string | undefined => {
      const wire = [...joins(1, 1), call(second, "REVIVE", {}, driver(1)), event(8, "OFFERS", {}, driver(1))];
      return lines(deliveriesIn(exchangeOf(0, wire), drill("scheduler-dies"))).at(-1);
    };
    assert.deepEqual([7, 5.5].map(afterCallAt), ["OFFERS 1", "OFFERS 1 lost"]);
  });

  it("counts an HTTP call during a fault as lost if a complete record has no answer to it", () => {
    const wire = [
      call(4, "KILL"),
      call(6, "REVIVE"),
      call(6, "SUPPRESS", {}, driver(1)),
      call(7, "DECLINE"),
      response(7, "DECLINE", 202),
      call(21, "TEARDOWN"),
    ];
    const lost = (...gaps: (typeof gap)[]): string[] =>
      lines(deliveriesIn(exchangeOf(0, wire, gaps), drill("leader-freezes"))).filter((line) =>
        line.endsWith("lost"),
      );
    assert.deepEqual([lost(), lost(gap)], [["REVIVE 1 lost"], []]);
  });

  it("takes a driver that is silent after its connection closed for dead, unless the drill closed it", () => {
    const arrives = (later: readonly Sent[], outcome?: DrillOutcome): boolean | undefined =>
      deliveriesIn(exchangeOf(0, [...joins(1, 1), farewell(6, 1), ...later]), outcome)[2]?.arrived;
    assert.equal(arrives([]), false);
    assert.equal(arrives([call(6, deactivation, {}, driver(1))]), true);
    assert.equal(arrives([], drill("message-lost")), true);
    const error = event(6, "ERROR", { message: "Framework failed over" }, driver(1));
    assert.equal(deliveriesIn(exchangeOf(0, [...joins(1, 1), error]), undefined)[2]?.arrived, true);
  });
});
