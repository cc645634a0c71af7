// The runner's side of an attempt: the entry in the report, and a worker that dies.
import assert from "node:assert/strict";
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { mock } from "node:test";
import * as removal from "../../../automation/clusters/removal/remove-cluster";
import * as engineStops from "../../../automation/runs/machines/engine-stop";
import * as keep from "../../../automation/observation/evidence/keep";
import { noFramework } from "../../../automation/report/summary";
import { clusterFields, resultOf } from "../../../automation/runs/attempt/attempt-result";
import type { Attempt } from "../../../automation/runs/attempt/context";
import { finishForWorker } from "../../../automation/runs/attempt/dead-worker";
import { outcomeOf } from "../../../automation/runs/cell/judge";
import { redactResult } from "../../../automation/runs/results/redact-results";
import { filterOf } from "../../../core/redaction/redact";
import * as processes from "../../../core/system/leftover-processes";
import { casesWith, factsOf, plain } from "./attempt-facts";
import { bare, callsOf, cellWith, jobWith, useCells } from "./cell-scene";

const eventAt = (second: number, source: string) => ({
  at: `2026-01-31T12:00:0${second}.000Z`,
  source,
  text: source,
});
const evidence = { cause: { id: "oom", text: "no memory" }, story: [eventAt(4, "story")], warnings: [] };

describe("an attempt's entry in the report", () => {
  useCells();
  const times = {
    started: "2026-01-31T12:00:00.000Z",
    seconds: 9,
    phases: [],
    events: [eventAt(2, "create")],
  };
  const usual = {
    name: "c",
    images: [],
    verdict: "passed",
    reason: "",
    exitCode: 0,
    cause: null,
    kept: false,
    attempts: [],
    ...times,
    testTail: [],
    tests: null,
    logs: [],
    evidence: [],
    warnings: [],
    warningIds: [],
    reached: true,
  };

  function entry(facts: object, outcome: object = {}, ended: object = {}, attempt: object = {}) {
    const cell = { warnings: [], omittedSteps: undefined };
    const context = {
      cell,
      run: {},
      about: { name: "c" },
      folder: jobWith().out,
      timeline: { soFar: () => times },
      ...attempt,
    };
    const whole = { ...outcomeOf({ ...factsOf(), ...facts }, plain), ...outcome };
    return resultOf(context as unknown as Attempt, {
      outcome: whole,
      images: [],
      checkout: undefined,
      ...ended,
    });
  }

  const tests = casesWith();
  const unread = [{ file: "a.xml", reason: "is empty" }];
  const agents = [{ name: "agent-1", tasks: 1 }];
  const failedTasks = [{ id: "t" }];
  const result = { claims: [] };
  const judged = { verdict: "passed", reason: "", exitCode: 0 };
  for (const [what, facts, outcome, fields] of [
    ["has no optional field after a plain pass", {}, {}, {}],
    [
      "has the test's contact and results",
      factsOf({ contact: "framework", tests }),
      {},
      { contact: "framework", tests },
    ],
    ["lists the JUnit files that were not read", factsOf({ unread }), { judged }, { unreadJunit: unread }],
    [
      "has the builds and agents",
      { agents },
      { builds: [{ version: "1" }] },
      { agents, builds: [{ version: "1" }] },
    ],
    ["says that its cluster was kept", {}, { kept: true }, { kept: true }],
    [
      "has the judge's mark",
      factsOf({ reach: { seen: false } }),
      {},
      {
        verdict: "failed",
        exitCode: 5,
        untested: true,
        reached: false,
        reason: "the test reached no node of its cluster\nto accept that, write untested: warn under test",
      },
    ],
    [
      "is an error if something was left",
      {},
      { left: ["x"] },
      { verdict: "error", exitCode: 1, reason: "could not be removed: x" },
    ],
    [
      "has the evidence, with all events in order",
      { upgrade: { steps: [eventAt(3, "upgrade")] }, drill: { result, steps: [eventAt(1, "drill")] } },
      { judged, evidence: { ...evidence, failedTasks } },
      {
        cause: evidence.cause,
        failedTasks,
        drill: result,
        events: [eventAt(1, "drill"), eventAt(2, "create"), eventAt(3, "upgrade"), eventAt(4, "story")],
      },
    ],
    [
      "names no cause if it was interrupted",
      {},
      { interrupted: true, evidence: { ...evidence, story: [], failedTasks } },
      { verdict: "interrupted", reason: "interrupted", exitCode: 130 },
    ],
  ] as const)
    it(what, () => assert.deepEqual(entry(facts, outcome), { ...usual, ...fields }));

  for (const [what, facts] of [
    ["the capture has a gap", factsOf({ reach: { seen: false, gap: "lost packets" } })],
    ["no test ran", { test: undefined }],
  ] as const)
    it(`does not say whether the cluster was reached if ${what}`, () =>
      assert.equal("reached" in entry(facts), false));

  it("says what was tested", () => {
    const tested = { images: [{ role: "masters" }], setup: { command: "make" } };
    const about = { name: "c", project: { commit: "abc" } };
    assert.deepEqual(entry({}, {}, tested, { about }), { ...usual, ...tested, ...about });
  });

  it("gathers the warnings of the rules, the test, the sweep, the worker and the evidence", () => {
    const note = (rule: string, allowed: boolean) => ({
      rule,
      message: rule,

      cure: "c",
      allowed,
    });
    const cell = { warnings: [note("a", false), note("b", true)], omittedSteps: "omitted" };
    const facts = factsOf({ contact: "none", warnings: [{ id: "unanswered-node", text: "silent" }] });
    const outcome = {
      warnings: [{ id: "unfiltered-file", text: "raw" }],
      evidence: { ...evidence, warnings: ["no log"] },
    };
    const { warnings, warningIds } = entry(facts, outcome, {}, { cell });
    assert.deepEqual(warnings.slice(2), ["silent", noFramework, "omitted", "raw", "no log"]);
    assert.equal(
      warningIds?.join(" "),
      "rule allowed-rule unanswered-node no-framework omitted-steps unfiltered-file incomplete-evidence",
    );
  });

  const at = (file: string): string => path.join(jobWith().out, file);
  const failed = () => entry(factsOf({ code: 1 }));

  it("lists the cell's files, and quotes the end of the test's output, and of other logs after a failure", () => {
    writeFileSync(at("test.log"), Array.from({ length: 100 }, (_, i) => `line ${i}\n`).join(""));
    writeFileSync(at("agent-1.log"), "started\nKilled\n");
    mkdirSync(at("shots"));
    writeFileSync(at("shots/a.txt"), "");
    symlinkSync(at("agent-1.log"), at("link.log"));
    const files = ["agent-1.log", "shots/a.txt", "test.log"].map(
      (file) => `${path.basename(at(""))}/${file}`,
    );
    for (const { evidence, testTail } of [entry({}), failed()])
      assert.deepEqual([evidence, testTail.length, testTail.at(-1)], [files, 60, "line 99"]);
    assert.deepEqual(
      [entry({}).logs, failed().logs],
      [[], [{ file: files[0], tail: ["started", "Killed"] }]],
    );
  });

  it("hides a secret even if only the end of a long line is read", () => {
    const secret = "planted-0123456789";
    const quoted = (log: string): string | undefined => {
      writeFileSync(at("own.log"), log);
      return redactResult(failed(), filterOf([secret])).logs[0]?.tail.join("\n");
    };
    assert.equal(quoted(`token ${secret} sent\n`), "token [secret] sent");
    for (let more = -secret.length; more <= secret.length; more++) {
      const line = `${"x".repeat(100)}${secret}${"x".repeat((64 << 10) + more)}`;
      assert.doesNotMatch(quoted(line)!, /[0-9]/, `a log that exceeds the read limit by ${more} bytes`);
    }
  });

  it("handles an 8 MB line, binary data and a missing folder", () => {
    writeFileSync(at("test.log"), `${"x".repeat(8 << 20)}\nlast\n`);
    assert.equal(failed().testTail.at(-1), "last");
    assert.ok(JSON.stringify(failed()).length < 100_000);
    writeFileSync(at("test.log"), Buffer.from([0xc3, 0x28, 0xff, 0x0a]));
    assert.deepEqual(failed().testTail, ["\ufffd(\ufffd"]);
    rmSync(at(""), { recursive: true });
    const { testTail, logs, evidence } = failed();
    assert.deepEqual([testTail, logs, evidence], [[], [], []]);
  });

  const cluster = bare.spec.name;
  for (const [what, checkout, fields] of [
    ["a new warm cluster", { leader: undefined }, { cluster, reused: false }],
    ["a warm cluster that existed", { leader: "master-1" }, { cluster, reused: true }],
    ["a shared cluster", { leader: "master-1", isShared: true }, { cluster }],
  ] as const)
    it(`names ${what}`, () =>
      assert.deepEqual(
        clusterFields({} as never, { checkout: { ...checkout, change: { after: bare } } as never }),
        fields,
      ));
});

describe("a cell whose worker has died", () => {
  useCells();
  const { cluster } = bare.plan;
  const passed = outcomeOf(factsOf(), plain);
  const died = "the cell's process ended unexpectedly (SIGKILL)\nsee cell.log";

  for (const [what, death, engineStop, left, expected] of [
    ["is an error with evidence", {}, undefined, [], { judged: { exitCode: 1, reason: died }, evidence }],
    ["blames an engine that stopped", {}, { kind: "stopped" }, [], { judged: { exitCode: 3 } }],
    [
      "keeps its verdict if only the removal remained",
      { beforeRemoval: passed },
      undefined,
      ["volume v"],
      passed.judged,
    ],
  ] as const)
    it(`${what}, and its cluster is removed`, async () => {
      mock.method(engineStops, "findEngineStop", () => Promise.resolve(engineStop));
      const remove = mock.method(removal, "removeCluster", () => Promise.resolve(left));
      const outcome = await finish(death);
      assert.partialDeepStrictEqual(outcome, "judged" in expected ? expected : { judged: expected });
      assert.deepEqual([outcome.left, outcome.kept, outcome.engineStop], [left, false, engineStop]);
      assert.deepEqual(callsOf(remove), [[cluster]]);
    });

  it("reports a removal that fails", async () => {
    mock.method(engineStops, "findEngineStop", () => Promise.resolve(undefined));
    mock.method(removal, "removeCluster", () => Promise.reject(new Error("busy")));
    assert.match((await finish({})).left.join(), new RegExp(`^all of ${cluster} \\(busy;`));
  });

  it("is interrupted if the user had it killed, and only its processes are ended", async () => {
    const end = mock.method(processes, "endLeftoverProcesses", () => undefined);
    const remove = mock.method(removal, "removeCluster", () => Promise.resolve([]));
    assert.equal((await finish({ killed: true })).judged.verdict, "interrupted");
    assert.deepEqual([callsOf(end), callsOf(remove)], [[[cluster]], []]);
  });

  function finish(death: object) {
    mock.method(keep, "keepEvidence", () => Promise.resolve(evidence));
    const { secrets: filter, job } = cellWith();
    const attempt = { run: { filter }, timeline: { progress: () => undefined } } as unknown as Attempt;
    return finishForWorker(attempt, job, {
      died: "SIGKILL",
      killed: false,
      log: "cell.log",
      beforeRemoval: undefined,
      ...death,
    });
  }
});
