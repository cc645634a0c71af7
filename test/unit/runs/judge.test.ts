import assert from "node:assert/strict";
import fc from "fast-check";
import { judgeAttempt, withCleanup } from "../../../automation/runs/cell/judge";
import type { CellEvent, Contact } from "../../../automation/report/run-report";
import { standingOf } from "../../../automation/report/summary";
import type { AttemptFacts, TestOutcome } from "../../../automation/observation/evidence/facts";
import { casesWith, factsOf, plain, strict } from "./attempt-facts";
import type { Judged } from "../../../automation/report/judged-cell";

const passed = factsOf();

describe("judgeAttempt", () => {
  it("passes an attempt only if its test ran to the end", () => {
    assert.deepEqual(judgeAttempt(passed, strict), { verdict: "passed", reason: "", exitCode: 0 });
    assert.equal(judgeAttempt({ ...passed, test: undefined }, plain).verdict, "failed");
    assert.equal(judgeAttempt({ ...passed, interrupted: true }, plain).verdict, "interrupted");
  });

  it("is an error if one of our own programs crashed, whatever the test says", () => {
    const ownCrash = { program: "mesos-fetcher", error: "KeyError: 'items'" };
    for (const code of [0, 1]) {
      const { verdict, exitCode, reason } = judgeAttempt({ ...factsOf({ code }), ownCrash }, plain);
      assert.deepEqual([verdict, exitCode], ["error", 1]);
      assert.match(reason, /^mesos-matrix's own mesos-fetcher crashed: KeyError: 'items'\n/);
    }
  });

  it("blames a failure on an engine that stopped", () => {
    const engineStop = { kind: "restarted" as const };
    assert.equal(judgeAttempt({ ...factsOf({ code: 1 }), engineStop }, plain).exitCode, 3);
    assert.equal(judgeAttempt({ ...passed, engineStop }, plain).verdict, "passed");
  });

  it("describes how a test failed", () => {
    const failed = (test: Partial<TestOutcome>): string => judgeAttempt(factsOf(test), plain).reason;
    assert.equal(failed({ code: 3, message: "no offers" }), "the test ended with exit code 3: no offers");
    assert.equal(failed({ code: undefined, timedOut: true }), "the test timed out after 60 s");
    const bad = {
      suite: "offers",
      classname: "",
      name: "are accepted",
      seconds: 1,
      detail: "2 !== 3\n  at x",
    };
    const cases = [
      { ...bad, outcome: "failed" as const, message: "" },
      { ...bad, outcome: "error" as const, message: "gone" },
    ];
    const tests = { files: 1, total: 2, failures: 1, errors: 1, skipped: 0, cases };
    assert.equal(
      failed({ code: 1, message: "npm said this", tests }),
      "the test ended with exit code 1: offers: are accepted: 2 !== 3 (and 1 more)",
    );
    const withoutDetail = { ...tests, cases: [{ ...cases[0]!, name: "A.b", classname: "A.b", detail: "" }] };
    assert.match(
      failed({ code: 8, message: "A.b: a.cpp:3: no offer", tests: withoutDetail }),
      /8: A\.b: a\.cpp:3: no offer$/,
    );
    assert.match(failed({ code: 8, message: "bye", tests: withoutDetail }), /8: A\.b: bye$/);
    assert.equal(failed({ code: 0, timedOut: true }), "the test timed out after 60 s");
    assert.equal(failed({ code: undefined, signal: "SIGSEGV" }), "the test was ended by SIGSEGV");
  });

  it("marks an upgrade test as passed only if the upgrade finished", () => {
    const step = (text: string): CellEvent => ({ at: "2026-01-01T00:00:00.000Z", source: "upgrade", text });
    const upgrade = {
      to: "1.11.0",
      steps: [step("master-1 changes"), step("agent-1 changes")],
      over: true,
      failure: undefined,
    };
    assert.equal(judgeAttempt({ ...passed, upgrade }, plain).verdict, "passed");
    const early = judgeAttempt({ ...passed, upgrade: { ...upgrade, over: false } }, plain);
    assert.equal(early.verdict, "failed");
    assert.match(early.reason, /ended before the upgrade to 1\.11\.0 finished/);
    const broken = judgeAttempt({ ...factsOf({ code: 1 }), upgrade }, plain);
    assert.match(broken.reason, /the last step of the upgrade: agent-1 changes \(step 2\)$/);
    const stopped = judgeAttempt(
      { ...passed, upgrade: { ...upgrade, over: false, failure: "no leader" } },
      plain,
    );
    assert.deepEqual(
      [stopped.verdict, stopped.reason],
      ["not-ready", "the upgrade to 1.11.0 stopped: no leader"],
    );
    const byExecutor = {
      ...upgrade,
      over: false,
      failure: "a of db is TASK_FAILED",
      byOwnExecutors: true as const,
    };
    assert.equal(judgeAttempt({ ...passed, upgrade: byExecutor }, plain).verdict, "failed");
  });

  it("distinguishes between the ways in which a cluster can fail to start", () => {
    const up = (kind: "not-ready" | "wrong-version" | "precondition" | "error"): [string, number] => {
      const { verdict, exitCode } = judgeAttempt(
        { ...passed, test: undefined, up: { kind, message: "m" } },
        plain,
      );
      return [verdict, exitCode];
    };
    assert.deepEqual(up("not-ready"), ["not-ready", 4]);
    assert.deepEqual(up("wrong-version"), ["error", 1]);
    assert.deepEqual(up("precondition"), ["error", 3]);
    assert.deepEqual(up("error"), ["error", 1]);
  });
});

describe("withCleanup", () => {
  const after = (code: number, cleanup: object): string => {
    const judged = judgeAttempt(factsOf({ code }), plain);
    const { verdict, exitCode, reason } = withCleanup(judged, {
      kept: false,
      left: ["container x"],
      ...cleanup,
    });
    return `${verdict} ${exitCode} ${reason.split("\n").at(-1) ?? ""}`;
  };

  it("turns a pass into an error if something was left behind", () => {
    assert.equal(after(0, {}), "error 1 could not be removed: container x");
    assert.equal(after(0, { engineStop: { kind: "stopped" } }), "error 3 could not be removed: container x");
  });

  it("keeps the verdict of a test that failed before the engine stopped", () => {
    assert.equal(after(1, { engineStop: { kind: "stopped" } }), "failed 5 could not be removed: container x");
  });
});

describe("the judge, with generated facts", () => {
  const file = fc.record({
    passed: fc.nat(1),
    skipped: fc.nat(1),
    flaky: fc.oneof(fc.constant(0), fc.nat(1)),
    failures: fc.oneof(fc.constant(0), fc.nat(1)),
    isUnread: fc.boolean(),
  });
  /** The true events of an attempt, and which of them an observer may miss. */
  const world = fc.record({
    code: fc.constantFrom(0, 0, 0, 0, 1),
    timedOut: fc.constantFrom(false, false, false, false, true),
    sent: fc.constantFrom("nothing", "a request", "a subscription"),
    files: fc.array(file, { maxLength: 3 }),
    areFilesElsewhere: fc.constantFrom(false, false, false, true),
    capture: fc.constantFrom("complete", "missed it", "had a gap elsewhere"),
    isCensusLost: fc.boolean(),
    upgrade: fc.constantFrom(undefined, undefined, true, false),
  });
  const policies = fc.record(
    {
      timeout: fc.constant(60),
      junit: fc.constant("*.xml"),
      strict: fc.boolean(),
      untested: fc.constant("warn" as const),
      framework: fc.constant(false as const),
    },
    { requiredKeys: ["timeout", "junit", "strict"] },
  );
  type World = typeof world extends fc.Arbitrary<infer Value> ? Value : never;

  function observed(real: World, isComplete: boolean): AttemptFacts {
    const found = !isComplete && real.areFilesElsewhere ? [] : real.files;
    const read = found.filter(({ isUnread }) => isComplete || !isUnread);
    const sum = (key: "passed" | "skipped" | "flaky" | "failures"): number =>
      read.reduce((total, one) => total + one[key], 0);
    const skipped = sum("skipped");
    const flaky = sum("flaky");
    const failures = sum("failures");
    const counts = { total: sum("passed") + skipped + flaky + failures, skipped, failures };
    const capture = isComplete ? "complete" : real.capture;
    const counted: Contact = real.sent === "a subscription" ? "framework" : "none";
    const facts = factsOf({
      code: real.code,
      timedOut: real.timedOut,
      tests: read.length === 0 ? undefined : casesWith({ ...counts, ...(flaky === 0 ? {} : { flaky }) }),
      unread: found.slice(read.length).map(() => ({ file: "a.xml", reason: "is empty" })),
      contact: !isComplete && real.isCensusLost ? "unknown" : counted,
      reach: {
        seen: real.sent !== "nothing" && capture !== "missed it",
        ...(capture === "complete" ? {} : { gap: "lost packets" }),
      },
    });
    if (real.upgrade === undefined) return facts;
    return { ...facts, upgrade: { to: "1.11.0", steps: [], over: real.upgrade, failure: undefined } };
  }

  /** 2 for a green tick, 1 for anything else that lets the run succeed, and 0 for the rest. */
  const merit = (judged: Judged): number =>
    judged.exitCode !== 0 ? 0 : standingOf(judged) === "passed" ? 2 : 1;
  const runs = { numRuns: 3000 };

  it("never gives incomplete facts a better verdict than complete ones", async () => {
    await fc.assert(
      fc.property(world, policies, (real, policy) => {
        const [partial, whole] = [false, true].map((isComplete) =>
          judgeAttempt(observed(real, isComplete), policy),
        );
        // With `untested: warn`, the user accepts that missing facts may hide a failure. They never earn a green tick.
        const best = Math.max(merit(whole!), policy.untested === "warn" ? 1 : 0);
        assert.ok(merit(partial!) <= best, JSON.stringify({ partial, whole }));
      }),
      runs,
    );
  });

  it("never gives a better verdict with --strict than without", async () => {
    await fc.assert(
      fc.property(world, fc.boolean(), policies, (real, isComplete, policy) => {
        const facts = observed(real, isComplete);
        const [harsh, mild] = [true, false].map((flag) => judgeAttempt(facts, { ...policy, strict: flag }));
        assert.ok(merit(harsh!) <= merit(mild!), JSON.stringify({ harsh, mild }));
      }),
      runs,
    );
  });

  it("gives exit code 0 by default only to a test that worked, whatever was observed", async () => {
    await fc.assert(
      fc.property(world, fc.boolean(), (real, isComplete) => {
        if (judgeAttempt(observed(real, isComplete), { ...plain, junit: "*.xml" }).exitCode !== 0) return;
        assert.notEqual(real.sent, "nothing");
        assert.ok(real.files.every(({ failures }) => failures === 0));
        assert.ok(real.files.some(({ passed, flaky }) => passed + flaky > 0));
      }),
      runs,
    );
  });

  it("calls an attempt untested only if it really was, or really failed", async () => {
    await fc.assert(
      fc.property(world, policies, (real, policy) => {
        if (judgeAttempt(observed(real, false), policy).untested !== true) return;
        if (real.files.some(({ failures }) => failures > 0)) return;
        assert.equal(judgeAttempt(observed(real, true), policy).untested, true);
      }),
      runs,
    );
  });
});
