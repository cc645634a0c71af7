import assert from "node:assert/strict";
import type { CellResult } from "../../../automation/report/run-report";
import { mergeReports } from "../../../automation/runs/results/merge";
import {
  afterRetries,
  combineAttempts,
  hadFramework,
  isMoot,
  judgeContact,
  judgeRefused,
  mayPassOnRetry,
  mayRunAgain,
  runExitCode,
} from "../../../automation/runs/results/verdicts";
import type { CellSpec, RuleNote } from "../../../core/model/spec/spec";
import { cellResult, runReport } from "../report/fixtures";
import { isPass } from "../../../automation/report/judged-cell";
import { untestedValues } from "../../../core/model/spec/untested-values";

/** @param text such as `failed 5` */
function cell(text: string, more: Partial<CellResult> = {}): CellResult {
  const [verdict, exitCode] = text.split(" ");
  return cellResult({ verdict: verdict as CellResult["verdict"], exitCode: Number(exitCode), ...more });
}

describe("a verdict", () => {
  for (const [text, passes, isRetried, isRerun] of [
    ["passed 0", true, false, false],
    ["flaky 5", true, false, false],
    ["failed 5", false, true, true],
    ["not-ready 4", false, true, true],
    ["error 1", false, true, true],
    ["error 3", false, false, true],
    ["refused 0", false, false, false],
    ["refused 2", false, false, true],
    ["skipped 1", false, false, true],
    ["interrupted 130", false, false, true],
  ] as const)
    it(`${text}: passes ${passes}, is retried ${isRetried}, is chosen by --rerun ${isRerun}`, () => {
      assert.deepEqual(
        [isPass, mayPassOnRetry, mayRunAgain].map((is) => is(cell(text))),
        [passes, isRetried, isRerun],
      );
    });

  for (const [text, mark, expected] of [
    ["passed 0", { untested: true }, true],
    ["failed 5", { unverified: true }, true],
    ["passed 0", { unverified: true }, false],
    ["failed 5", {}, false],
  ] as const)
    it(`${text} with ${JSON.stringify(mark)} says ${expected ? "nothing" : "something"} about its version`, () => {
      assert.equal(isMoot(cell(text, mark)), expected);
    });
});

describe("a refused cell", () => {
  const notes = ["a", "b"].map(
    (rule) => ({ rule, message: `breaks ${rule}`, cure: "c" }) as unknown as RuleNote,
  );
  /** @param text the values of two axes, after a `!` if the cell is refused */
  const spec = (text: string) => {
    const [mesos, marathon] = text.replace("!", "").split(" ");
    return {
      coordinates: { mesos, marathon },
      refused: text.startsWith("!") ? notes : [],
    } as unknown as CellSpec;
  };

  for (const [texts, untested] of [
    [["!a x", "a y", "b x"], undefined],
    [["!a x", "!a y", "b x", "b y"], "mesos=a"],
    [["!a x", "a y"], "marathon=x"],
    [["!a x", "x a"], "mesos=a and marathon=x"],
  ] as const)
    it(`${untested === undefined ? "fails only a strict run" : `fails the run for ${untested}`} among ${texts.join(", ")}`, () => {
      const cells = texts.map(spec);
      const [plain, strict] = [false, true].map((flag) =>
        judgeRefused(cells[0]!, { untested: untestedValues(cells) }, flag),
      );
      assert.deepEqual([plain!.verdict, plain!.exitCode, strict!.exitCode], ["refused", untested ? 2 : 0, 2]);
      assert.match(plain!.reason, /breaks a.*explain a\n.*breaks b/s);
      assert.equal(/no cell can test (.*), so/.exec(plain!.reason)?.[1], untested);
    });
});

describe("the exit code of a run", () => {
  for (const [cells, total, expected] of [
    [[], 0, 1],
    [[], 3, 0],
    [["passed 0", "refused 0"], 2, 0],
    [["refused 0", "refused 0"], 2, 2],
    [["refused 0"], 2, 0],
    [["refused 2"], 2, 2],
    [["refused 0", "skipped 0"], 2, 1],
    [["passed 0", "refused 2"], 2, 2],
    [["refused 2", "error 3"], 2, 3],
    [["error 3", "not-ready 4"], 2, 4],
    [["not-ready 4", "failed 5"], 2, 5],
    [["failed 5", "error 1"], 2, 1],
    [["error 1", "interrupted 130"], 2, 130],
  ] as const)
    it(`is ${expected} for [${cells.join(", ")}] of ${total} cells`, () => {
      assert.equal(
        runExitCode(
          cells.map((text) => cell(text)),
          total,
        ),
        expected,
      );
    });
});

describe("a cell with several attempts", () => {
  const first = cell("failed 5", { reason: "no offer", seconds: 0.1, started: "first" });

  for (const [last, strict, expected, reason] of [
    [cell("passed 0"), false, "flaky 0", "passed on attempt 2"],
    [cell("passed 0", { reason: "a note" }), true, "flaky 5", "a note\npassed on attempt 2"],
    [cell("not-ready 4", { reason: "no leader" }), false, "not-ready 4", "attempt 2: no leader"],
  ] as const)
    it(`is ${expected} if the second is ${last.verdict}${strict ? ", with --strict" : ""}`, () => {
      const combined = combineAttempts([first, last], strict);
      assert.equal(`${combined.verdict} ${combined.exitCode}`, expected);
      assert.equal(combined.reason, `${reason}\nattempt 1: failed: no offer`);
    });

  it("keeps the times, events, warnings and contact of all", () => {
    const parts = (text: string) =>
      ({ phases: [text], events: [text], warnings: [text] }) as unknown as CellResult;
    const tests = { files: 1, total: 1, failures: 1, errors: 0, skipped: 0, cases: [] };
    const second = cell("error 1", {
      ...parts("b"),
      seconds: 0.2,
      started: null,
      contact: "framework",
      tests,
    });
    const combined = combineAttempts(
      [{ ...first, ...parts("a"), machine: "h1" }, second, cell("passed 0", { seconds: 0 })],
      false,
    );
    assert.partialDeepStrictEqual(combined, {
      seconds: 0.3,
      started: "first",
      phases: ["a", "b"],
      events: ["a", "b"],
      warnings: ["a", "b"],
    });
    assert.deepEqual(combined.attempts, [
      { verdict: "failed", reason: "no offer", started: "first", seconds: 0.1, testTail: [], machine: "h1" },
      { verdict: "error", reason: "", started: "", seconds: 0.2, testTail: [], contact: "framework", tests },
    ]);
    assert.deepEqual([first, second, combined].map(hadFramework), [false, true, true]);
  });

  it("is its only attempt, and needs one", () => {
    assert.equal(combineAttempts([first], true), first);
    assert.equal(afterRetries(cell("passed 0"), [], true).verdict, "passed");
    assert.throws(() => combineAttempts([], true), /without an attempt/);
  });
});

describe("a cell next to one that had a framework", () => {
  for (const [text, contact, policy, expected] of [
    ["passed 0", "none", "warn", "passed 0 untested"],
    ["flaky 0", "none", "fail", "failed 5 untested"],
    ["passed 0", "unknown", "fail", "passed 0 unverified"],
    ["passed 0", "framework", "fail", "passed 0 unverified"],
    ["error 1", "none", "fail", "error 1 unverified"],
  ] as const)
    it(`goes from ${text} to ${expected} with the contact "${contact}"`, () => {
      const own = cell(text, { contact, unverified: true });
      const judged = judgeContact(own, true, policy);
      const marks = ["untested", "unverified"].filter((mark) => mark in judged);
      assert.equal([judged.verdict, judged.exitCode, ...marks].join(" "), expected);
      assert.equal(judgeContact(own, false, policy), own);
    });

  it("explains that once, before its own reason", () => {
    const judged = judgeContact(cell("passed 0", { contact: "none", reason: "a note" }), true, "warn");
    assert.match(
      judged.reason,
      /^may not have been tested\n.*no framework.*\n.*another cell.*\ncheck test\.log.*\na note$/,
    );
    assert.deepEqual(judgeContact(judged, true, "warn"), judged);
    assert.match(judgeContact(cell("passed 0", { contact: "none" }), true, "warn").reason, /tests$/);
  });
});

describe("the verdicts of merged shards", () => {
  const shard = (index: number, own: Partial<CellResult>, more: object = {}) => {
    const cells = [cellResult({ index, displayName: `cell=${index}`, ...own })];
    return { folder: `shard-${index}`, report: runReport([], { cells, total: 2, ...more }) };
  };

  for (const [policy, exitCode] of [
    [{}, 0],
    [{ strict: true }, 5],
    [{ untested: "fail" }, 5],
    [{ untested: "warn", strict: true }, 0],
  ] as const)
    it(`end with ${exitCode} for an untested cell if the other shard had ${JSON.stringify(policy)}`, () => {
      const merged = mergeReports(
        [shard(0, { contact: "none" }), shard(1, { contact: "framework" }, policy)],
        "out",
      );
      assert.deepEqual([merged.cells[0]?.untested, merged.exitCode], [true, exitCode]);
    });

  it("keep the result of a sweep from the shard that ran it", () => {
    const sweep = { displayName: "sweep", sweep: true, verdict: "failed", exitCode: 5 } as const;
    const shards = [shard(0, { ...sweep, reason: "ran" }), shard(1, { ...sweep, started: null })];
    assert.deepEqual(
      mergeReports(shards, "out").cells.map(({ reason }) => reason),
      ["ran"],
    );
  });

  it("are refused if two different cells have one index", () => {
    assert.throws(
      () => mergeReports([shard(0, {}), shard(0, { displayName: "other" })], "out"),
      /which is in shard-0 too/,
    );
  });

  it("come with the longest time for images, and the earlier of two equal ones", () => {
    const times = [
      [1, "a"],
      [3, "c"],
      [3, "b"],
      [2, "a"],
    ] as const;
    const shards = times.map(([seconds, started], i) => shard(i, {}, { images: { seconds, started } }));
    for (const order of [shards, shards.toReversed()])
      assert.deepEqual(mergeReports(order, "out").images, { seconds: 3, started: "b" });
  });
});
