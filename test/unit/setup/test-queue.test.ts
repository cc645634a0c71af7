import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { setImmediate as tick } from "node:timers/promises";
import { root, Scratch } from "../../helpers/harness";
import { load } from "../../helpers/load";

type Run = (argv: string[], options: { env: object }) => Promise<unknown>;

const { runJobs } = load("packages/toolchain/test-runner/queue.js") as {
  runJobs: (jobs: object[], options: object) => Promise<{ name: string; passed: number }[]>;
};
const { isGranted, mostClusters } = load("packages/toolchain/test-runner/clusters.js") as {
  isGranted: (log: object[], pid: number, limit: number, isAlive: (pid: number) => boolean) => boolean;
  mostClusters: number;
};
const { fileByFile } = load("packages/toolchain/test-runner/jobs.js") as {
  fileByFile: (context: { run: Run; files: string[] }) => { severalClusters: boolean }[];
};
const { run } = load("core/launch/run.js") as { run: Run };

const runAll = (jobs: object[], most: number, { signal } = new AbortController()) =>
  runJobs(jobs, { most, signal, print: () => undefined });

describe("test job queue", () => {
  let events: string[];
  beforeEach(() => (events = []));

  const job = (name: string, alone = false) => ({
    name,
    alone,
    work: async () => {
      events.push(`+${name}`);
      await tick();
      events.push(`-${name}`);
      return { passed: 1, failed: 0 };
    },
  });

  it("starts the next job as soon as the limit allows", async () => {
    await runAll([job("a"), job("b"), job("c")], 2);
    assert.equal(events.join(" "), "+a +b -a +c -b -c");
  });

  const wide = (name: string) => ({ ...job(name), severalClusters: true });

  it("starts a job with one cluster before a second job with several, and that one as soon as the first ends", async () => {
    await runAll([wide("a"), wide("b"), job("c"), job("d")], 2);
    assert.equal(events.join(" "), "+a +c -a +b -c +d -b -d");
  });

  it("starts two jobs with several clusters together if no other job is left", async () => {
    await runAll([wide("a"), wide("b")], 2);
    assert.equal(events.join(" "), "+a +b -a -b");
  });

  it("knows which files book several clusters", () => {
    const files = ["test/e2e/host-swap.test.ts", "test/e2e/namesakes.test.ts"];
    assert.deepEqual(
      fileByFile({ run, files }).map((one) => one.severalClusters),
      [true, false],
    );
  });

  it("starts nothing beside a job that has the machine to itself", async () => {
    await runAll([job("a", true), job("b"), job("c", true)], 3);
    assert.equal(events.join(" "), "+b -b +a -a +c -c");
  });

  it("waits for the running job after an interruption, and neither reports it nor starts another", async () => {
    const interruption = new AbortController();
    const finished = runAll([job("a"), job("b")], 1, interruption);
    interruption.abort();
    assert.deepEqual([await finished, events], [[], ["+a", "-a"]]);
  });
});

describe("the limit on a run's clusters", () => {
  // Each booking is "process:clusters". The limit is 4, and process 9 has died.
  for (const [rule, bookings, granted] of [
    ["admits tests until their clusters reach it", "1:2 2:2 3:1", [1, 2]],
    ["lets no small test overtake a large one", "1:2 2:3 3:1", [1]],
    ["puts a process's next test behind those that wait", "1:2 2:3 1:2", [2]],
    ["runs a test alone that exceeds it", "1:7 2:1", [1]],
    ["ignores the booking of a dead process", "9:4 1:4", [1]],
  ] as const)
    it(rule, () => {
      const log = bookings.split(" ").map((one) => ({ pid: Number(one[0]), clusters: Number(one[2]) }));
      const pids = [1, 2, 3].filter((pid) => log.some((one) => one.pid === pid));
      assert.deepEqual(
        pids.filter((pid) => isGranted(log, pid, 4, (other) => other !== 9)),
        granted,
      );
    });

  it("holds across Mocha processes, for tests and for a suite's hooks", async () => {
    using scratch = new Scratch();
    const log = scratch.file("log", "");
    const file = scratch.file(
      "a.js",
      `const fs = require("node:fs");
       const all = require(${JSON.stringify(path.join(root, "dist/test/helpers/needs.js"))}).needsClusters(${mostClusters});
       const use = async () => {
         fs.appendFileSync(${JSON.stringify(log)}, "(");
         await require("node:timers/promises").setTimeout(400);
         fs.appendFileSync(${JSON.stringify(log)}, ")");
       };
       all.describe("a suite", () => { before(use); it("inherits", use); });
       describe("another", () => all.it("declares", use));`,
    );
    const runOurFile: Run = (argv, options) =>
      run(argv.with(-1, file), { ...options, env: { ...options.env, MM_TEST_RUN: scratch.path } });
    const own = "test/unit/setup/test-queue.test.ts";
    await runAll(fileByFile({ run: runOurFile, files: [own, own] }), 2);
    assert.equal(readFileSync(log, "utf8"), "()".repeat(6));
  });
});
