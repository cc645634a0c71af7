import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import * as fc from "fast-check";
import { judgeOutcome } from "../../../automation/drills/claims/judge";
import { outcomeClaim } from "../../../automation/drills/claims/outcome/claim";
import { footprintOf } from "../../../automation/drills/claims/outcome/footprint";
import { observerOf } from "../../../automation/drills/claims/outcome/observer";
import type { ReadinessPlan } from "../../../core/model/plan";
import { stateAfter } from "../claims/footprints";
import { drillResult } from "../../../automation/drills/claims/result";
import { witnessOf } from "../../../automation/drills/claims/witness";
import type { Recording } from "../../../automation/observation/exchange/recording";
import { collectTests } from "../../../automation/runs/junit/junit-collect";
import { redactResult, judgeAndWord } from "../../../automation/runs/results/redact-results";
import { type CellResult, reportJsonSchema } from "../../../automation/report/run-report";
import type { AttemptFacts } from "../../../automation/observation/evidence/facts";
import { Decoder } from "../../../automation/observation/recorder/capture/decoder";
import { ExchangeRecord } from "../../../automation/observation/recorder/capture/record";
import { eventChunk, http, streamHead, TcpPackets } from "../../../bench/packets";
import { keyedFilter } from "../../../core/redaction/redact";
import type { SecretFilter } from "../../../core/redaction/filter";
import { Scratch } from "../../helpers/harness";
import { at, framework, scene, task } from "../claims/scene";
import { acknowledge, launch, type Sent, update } from "../claims/wire";
import { cellResult } from "../report/fixtures";
import { casesWith, factsOf, strict } from "./attempt-facts";

/** The scenario of a cell. Mesos' side is simulated, and the packets are generated. */
interface Story {
  readonly names: Readonly<Record<"id" | "framework" | "task" | "other" | "suite", string>>;
  readonly acknowledges: boolean;
  readonly launchesTwice: boolean;
  readonly casePasses: boolean;
}

const master = "10.0.0.1:5050";

/** Passes a scheduler's messages through the decoder and the record, as a cell does. */
async function recorded(
  { id, framework: name }: Story["names"],
  wire: readonly Sent[],
  file: string,
  secrets: SecretFilter,
) {
  const record = new ExchangeRecord({ file, secrets });
  record.begin({ masters: "1.11.0", agents: [] });
  const decoder = new Decoder({
    nodes: [master],
    definitions: () => Promise.reject(new Error("not needed")),
    onLine: (line, body) => record.add(line, body),
  });
  decoder.isOpen = true;
  const recording = Object.assign(record, { catchUp: () => decoder.drain() });
  using observer = observerOf(
    recording as unknown as Recording,
    {} as ReadinessPlan,
    new AbortController().signal,
  );
  using witness = witnessOf(recording as unknown as Recording, new AbortController().signal);
  const stream = new TcpPackets("10.0.0.9:1", master);
  const calls = new TcpPackets("10.0.0.9:2", master);
  const framework_id = { value: id };
  const post = (body: object): Buffer => http("POST /api/v1/scheduler", body);
  const packets = [
    ...[...stream.open(), ...calls.open()],
    ...stream.send(post({ type: "SUBSCRIBE", subscribe: { framework_info: { name } } })),
    ...stream.reply(streamHead()),
    ...stream.reply(eventChunk({ type: "SUBSCRIBED", subscribed: { framework_id } })),
    ...wire.flatMap(({ kind, body }) =>
      kind === "event"
        ? stream.reply(eventChunk(body as object))
        : [
            ...calls.send(post({ framework_id, ...(body as object) })),
            ...calls.reply(http("HTTP/1.1 202 Accepted")),
          ],
    ),
  ];
  const sink = decoder.packetsOf("master-1", master);
  for (const packet of packets) sink.add(packet, at(-1));
  const testimony = await witness.testify();
  record.end(new Date(at(9)).toISOString());
  const messages = await observer.messages();
  return { messages, footprint: footprintOf(messages, stateAfter(messages), at(9)), testimony };
}

function resultOf(facts: AttemptFacts, filter: SecretFilter): CellResult {
  const { judged, facts: shown } = judgeAndWord(facts, strict, filter);
  const drill = shown.drill?.result;
  return redactResult(
    cellResult({ ...judged, tests: shown.test?.tests ?? null, ...(drill && { drill }) }),
    filter,
  );
}

/** Returns the result of a cell with a drill at a message, and all that it and its baseline wrote. */
async function cellOf(story: Story, secrets: string[]): Promise<{ result: CellResult; written: string }> {
  using scratch = new Scratch();
  const { names } = story;
  const filter = keyedFilter("key").declare(secrets);
  const runs = (id: string, acknowledges = true): Sent[] => [
    ...[launch(0, id), update(0, id, "RUNNING")],
    ...(acknowledges ? [acknowledge(0, id, "RUNNING")] : []),
  ];
  const usual = [`${names.task}-1`, `${names.other}-1`];
  const ids = [...usual, ...(story.launchesTwice ? [`${names.task}-2`] : [])];
  const files = ["baseline", "drill"].map((name) => path.join(scratch.path, name));
  const { footprint: baseline } = await recorded(
    names,
    usual.flatMap((id) => runs(id)),
    files[0]!,
    filter,
  );
  const { testimony, messages, footprint } = await recorded(
    names,
    ids.flatMap((id) => runs(id, story.acknowledges)),
    files[1]!,
    filter,
  );
  const tasks = ids.map((id) => task(id, "RUNNING", 1, { framework_id: { value: names.id } }));
  const frameworks = [framework({ id: names.id, name: names.framework })];
  const recovery = drillResult({
    ...scene(
      "message-lost",
      [-1, 1].map((second) => ({ second, frameworks, tasks })),
    ),
    testimony: { ...testimony, until: at(19) },
  });
  const when = { kind: "call", type: "ACCEPT", occurrence: 1, delivery: "after" } as const;
  const fault = {
    name: "message-lost",
    lost: [],
    when,
    message: messages[2],
    started: at(-2),
    ended: at(0),
  } as const;
  const expected = { drilled: [baseline, baseline], ended: [baseline, baseline] } as const;
  const outcome = outcomeClaim({ expected, fault, messages, recovery: 90 }, footprint, footprint);
  const drill = {
    ...recovery,
    claims: [...recovery.claims, judgeOutcome(outcome, { nodes: [], waive: [] })],
  };
  const failure = `<failure message="no ${names.other}"/>`;
  const second = `<testcase name="${names.other}">${story.casePasses ? "" : failure}</testcase>`;
  scratch.file(
    "a.xml",
    `<testsuite name="${names.suite}"><testcase name="${names.task}"/>${second}</testsuite>`,
  );
  const { tests } = collectTests(scratch.path, "*.xml");
  const facts = { ...factsOf({ tests }), drill: { name: "message-lost" as const, result: drill, steps: [] } };
  const result = resultOf(facts, filter);
  return {
    result,
    written: [JSON.stringify(result), ...files.map((file) => readFileSync(file, "utf8"))].join(),
  };
}

const judgement = ({ verdict, exitCode, drill, tests }: CellResult): unknown => ({
  ...{ verdict, exitCode },
  claims: drill?.claims.map(({ id, outcome }) => `${id} ${outcome}`),
  cases: tests?.cases.map(({ outcome }) => outcome),
});

describe("a declared secret within an id or a name", () => {
  // None of our own words has a run of these letters.
  const word = fc.stringMatching(/^[qxzj]{4,12}$/);
  const stories = fc.record({
    names: fc
      .record({ id: fc.uuid(), framework: word, task: word, other: word, suite: word })
      .filter(({ task: one, other }) => one !== other),
    acknowledges: fc.boolean(),
    launchesTwice: fc.boolean(),
    casePasses: fc.boolean(),
  });
  const withSecret = stories.chain((story) =>
    fc
      .tuple(
        fc.constantFrom(...Object.values(story.names), "TASK_RUNNING", "ACKNOWLEDGE"),
        fc.nat(),
        fc.nat(),
      )
      .map(([whole, a, b]) => {
        const start = a % (whole.length - 3);
        return { story, secret: whole.slice(start, start + 4 + (b % (whole.length - start - 3))) };
      }),
  );

  it("changes no verdict and no claim, and is not written", async () => {
    const holds = async ({ story, secret }: { story: Story; secret: string }): Promise<void> => {
      const plain = await cellOf(story, []);
      const { result, written } = await cellOf(story, [secret]);
      const isGood = story.acknowledges && !story.launchesTwice && story.casePasses;
      assert.equal(plain.result.verdict, isGood ? "passed" : "failed", plain.result.reason);
      assert.deepEqual(judgement(result), judgement(plain.result));
      if (/^[qxzj]+$/.test(secret))
        assert.ok(plain.written.includes(secret) && !written.includes(secret), written);
    };
    await fc.assert(fc.property(withSecret, holds), { numRuns: 60 });
  });
});

describe("a cell's result", () => {
  it("keeps our own sentences and the names of its test cases", () => {
    const filter = keyedFilter("key").declare(["test"]);
    for (const value of ["billing_db", "billing_db2", "exit code"]) filter.learn(value);
    const one = {
      suite: "",
      classname: "billing_db",
      name: "counts",
      outcome: "failed",
      seconds: 0,
    } as const;
    const cases = [{ ...one, message: "wrong password test for billing_db2", detail: "" }];
    const { reason, tests } = resultOf(factsOf({ code: 1, tests: casesWith({ cases }) }), filter);
    const message = `wrong password ${filter.mark("test")} for ${filter.mark("billing_db2")}`;
    assert.equal(reason, `the test ended with exit code 1: billing_db: counts: ${message}`);
    assert.deepEqual(tests?.cases, [{ ...cases[0], message }]);
  });

  it("has no string of which the schema does not say whether it is free text", () => {
    const undecided: string[] = [];
    JSON.stringify(reportJsonSchema(), (key, node: Record<string, unknown> | null) => {
      const isDecided = ["$comment", "enum", "const", "pattern"].some((word) => node?.[word] !== undefined);
      if (node?.type === "string" && !isDecided) undecided.push(key);
      return node;
    });
    assert.deepEqual(undecided, []);
  });
});
