// The worker's side of an attempt: its verdict, and what then happens to the cluster.
import assert from "node:assert/strict";
import { utimesSync } from "node:fs";
import * as removal from "../../../automation/clusters/removal/remove-cluster";
import * as testStart from "../../../automation/runs/test/test-start";
import { runnerDiedReason } from "../../../automation/worker/protocol";
import { PreconditionError } from "../../../core/base/errors";
import { replace } from "../../helpers/replace";
import { bare, withContainer } from "./cell-scene";
import { interrupted, type Scene, useWholeCell } from "./whole-cell";

const warm = { warm: { leader: "master-1" } };
const keepsFailed = { keep: { passed: false, failed: true } };
const keepsAll = { keep: { passed: true, failed: true } };
const notReady = { kind: "not-ready", message: "no leader" };
const orphaned = { signal: AbortSignal.abort(runnerDiedReason) };
const throws = (error: Error) => (): Promise<never> => Promise.reject(error);

describe("a cell's worker", () => {
  const cell = useWholeCell();
  const steps = /^(?:test|announce|evidence|stop containers|end turn|remove|keep)/;
  const removed = "end turn, remove";
  const fails = `test, announce failed, evidence`;
  const breaks = `test, announce error, evidence`;
  const noImage = { kind: "precondition", message: "no image" };

  /** The exit code, and the steps. A cluster that stays warm has none for that. */
  const rows: Record<string, readonly [Scene, number, string]> = {
    "its test passes": [{ job: keepsFailed }, 0, `test, announce passed, ${removed}`],
    "it passes, although the engine seems to have stopped": [
      { engine: "stopped" },
      0,
      `test, announce passed, ${removed}`,
    ],
    "it passes, and all clusters are kept": [
      { job: { ...warm, ...keepsAll } },
      0,
      "test, announce passed, keep",
    ],
    "it fails": [{ code: 1 }, 5, `${fails}, ${removed}`],
    "it fails, and failures are kept": [{ code: 1, job: keepsFailed }, 5, `${fails}, keep`],
    "it fails on a warm cluster": [{ code: 1, job: warm }, 5, fails],
    "it cannot be started": [
      { during: throws(new PreconditionError("no java")) },
      3,
      `${breaks}, ${removed}`,
    ],
    "running it throws": [{ during: throws(new Error("oops")) }, 1, `${breaks}, ${removed}`],
    "the engine stops": [{ code: 1, engine: "stopped", job: keepsAll }, 3, `${breaks}, ${removed}`],
    "the engine restarts": [{ code: 1, engine: "restarted", job: keepsAll }, 3, `${breaks}, keep`],
    "it restarts under a warm cluster": [
      { code: 1, engine: "restarted", job: warm },
      3,
      `${breaks}, ${removed}`,
    ],
    "a warm cluster is not ready": [
      { up: notReady, job: warm },
      4,
      `announce not-ready, evidence, ${removed}`,
    ],
    "a prerequisite is missing": [{ up: noImage }, 3, `announce error, ${removed}`],
    "another process has the stack": [{ up: { kind: "locked", message: "locked" } }, 3, ""],
    "a cluster that started ahead is not ready": [{ up: notReady, job: { isAhead: true } }, 4, "remove"],
    "the run is interrupted": [
      { ...interrupted, job: keepsAll },
      130,
      `announce interrupted, evidence, ${removed}`,
    ],
    "the runner dies": [{ worker: orphaned }, 130, "announce interrupted, evidence"],
    "it dies before the cell's turn": [
      { worker: orphaned, job: { ...keepsAll, isAhead: true } },
      130,
      "remove",
    ],
    "it passes with the user's containers": [
      { cluster: withContainer, job: warm },
      0,
      "test, announce passed, stop containers",
    ],
    "it fails with them": [{ cluster: withContainer, code: 1, job: warm }, 5, `${fails}, stop containers`],
    "they are kept": [{ cluster: withContainer, job: keepsAll }, 0, "test, announce passed, keep"],
    "their engine stops": [
      { cluster: withContainer, code: 1, engine: "stopped" },
      3,
      `${breaks}, ${removed}`,
    ],
  };
  for (const [what, [scene, exitCode, expected]] of Object.entries(rows))
    it(`ends with ${exitCode} if ${what}`, async () => {
      const {
        judged,
        kept,
        warm: isWarm = false,
        evidence,
        left,
        interrupted: stopped,
      } = await cell.run(scene);
      assert.deepEqual([judged.exitCode, cell.did(steps), left], [exitCode, expected, []]);
      const staysWarm = "warm" in (scene.job ?? {}) && !/(?:keep|remove)$/.test(expected);
      assert.deepEqual(
        [kept, isWarm, evidence !== undefined, stopped === true],
        [
          expected.endsWith("keep"),
          staysWarm,
          expected.includes("evidence"),
          expected.includes("remove") && exitCode === 130,
        ],
      );
    });

  for (const [what, start, exitCode] of [
    ["are not ready", () => ({ failure: notReady, [Symbol.dispose]: () => undefined }), 4],
    ["cannot be started", throws(new Error("oops")), 1],
  ] as const)
    it(`ends with ${exitCode}, and without a test, if the user's containers ${what}`, async () => {
      replace(testStart, "startTest", start as never);
      const { judged } = await cell.run({ cluster: withContainer });
      assert.deepEqual(
        [judged.exitCode, cell.did(/test|end record|remove/)],
        [exitCode, "end record, remove"],
      );
    });

  it("ends its captures before it removes their cluster", async () => {
    await cell.run();
    assert.match(cell.did(), /begin, test, end record, .*end capture, remove/);
  });

  it("keeps a cluster with the test's variables, but not its secrets", async () => {
    await cell.run({ job: keepsAll, test: { env: { A: "1", B: { secret: { value: "hunter22" } } } } });
    assert.equal(cell.did(/keep/), "keep A");
  });

  const onStopped = /^all of test\n {2}when Docker is back, run: mesos-matrix down test$/;
  const busy = throws(new Error("busy"));
  for (const [what, remove, scene, left] of [
    ["what a removal leaves", () => ["volume v"], { engine: "stopped" }, /^volume v$/],
    ["a removal that throws", busy, {}, /^all of test \(busy; remove it with: mesos-matrix down test\)$/],
    ["an engine that stopped during the removal", busy, { engine: "stopped" }, onStopped],
    ["an engine that had restarted before", busy, { engine: "restarted", code: 1 }, onStopped],
  ] as const)
    it(`reports ${what}`, async () => {
      const removals = replace(removal, "removeCluster", remove);
      const outcome = await cell.run(scene);
      assert.match(outcome.left.join(), left);
      assert.deepEqual(
        [removals[0]?.[0], outcome.engineStop?.kind],
        [bare.plan.cluster, (scene as Scene).engine],
      );
    });

  for (const [isLonely, seenBefore, seenAfter, untested] of [
    [false, false, true, undefined],
    [true, false, false, undefined],
    [true, true, true, true],
  ] as const)
    it(`tells the run about frameworks: ${isLonely ? "none" : "one"} here, ${seenBefore ? "one" : "none"} elsewhere`, async () => {
      const frameworkSeen = new AbortController();
      if (seenBefore) frameworkSeen.abort();
      const { judged } = await cell.run({ isLonely, worker: { frameworkSeen } });
      assert.deepEqual([frameworkSeen.signal.aborted, judged.untested], [seenAfter, untested]);
    });

  it("drops the warnings about silent nodes if the engine stopped, which explains them", async () => {
    const silent = { code: 1, answer: () => undefined };
    assert.notDeepEqual((await cell.run(silent)).warnings, []);
    assert.deepEqual((await cell.run({ ...silent, engine: "stopped" })).warnings, []);
  });

  it("quotes the test's output without its secrets, and gives it to the evidence", async () => {
    const test = { env: { A: { secret: { value: "hunter22" } } } };
    const during: Scene["during"] = ({ onLine }) => onLine?.("Error: no hunter22");
    const { judged } = await cell.run({ test, during, code: 1 });
    assert.match(judged.reason, /code 1: Error: no \[secret:\w+\]$/);
    const [, up, given] = cell.evidence[0]!;
    assert.partialDeepStrictEqual(given, { command: ["true"], outcome: { code: 1 } });
    assert.deepEqual([up, given?.lines.length], [{ kind: "ready" }, 1]);
  });

  describe("with JUnit files in the project", () => {
    const cwd = process.cwd();
    beforeEach(() => process.chdir(cell.scratch.path));
    afterEach(() => process.chdir(cwd));
    const write = (file: string, inside = ""): string =>
      cell.scratch.file(file, `<testsuite><testcase name="${file}">${inside}</testcase></testsuite>`);
    const own = ["target/TEST-a.xml", "target/b c/TEST-b.xml", "target/TEST-rewritten.xml"];

    for (const [junit, parallel, expected] of [
      ["**/*.xml", false, [...own, "results/cell/own.xml"]],
      ["./target/**/TEST-*.{xml,junit}", false, own],
      ["**/*.xml", undefined, ["results/cell/own.xml"]],
    ] as const)
      it(`reads ${expected.length} that the test wrote, with ${junit} and parallel: ${parallel}`, async () => {
        write("target/TEST-stale.xml");
        utimesSync(write(own[2]!), 1, 1);
        const others = ["target/TEST-c.txt", "target/node_modules/TEST-d.xml", "results/cell/own.xml"];
        const during = (): unknown => [...own, ...others].map((file) => write(file));
        const { facts, judged } = await cell.run({ test: { junit, parallel }, during });
        assert.deepEqual(facts.test?.tests?.cases.map(({ name }) => name).sort(), expected.toSorted());
        assert.equal(judged.verdict, "passed");
      });

    it("fails a test that exits with 0 although a test case has failed", async () => {
      const test = { junit: "*.xml", parallel: false };
      const { judged } = await cell.run({ test, during: () => write("a.xml", "<failure/>") });
      assert.deepEqual([judged.verdict, judged.exitCode], ["failed", 5]);
    });
  });
});
