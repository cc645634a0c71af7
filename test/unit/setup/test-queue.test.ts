import assert from "node:assert/strict";
import { setTimeout as pause } from "node:timers/promises";
import { load } from "./machine";

interface Counts {
  readonly passed: number;
  readonly failed: number;
}
interface Job {
  readonly suite: string;
  readonly name: string;
  readonly cores: number;
  readonly filler?: boolean;
  readonly compiled?: boolean;
  readonly setUp?: boolean;
  readonly needsSetUp?: boolean;
  readonly work: () => Promise<Counts>;
}
const { runJobs } = load("packages/toolchain/test-queue.js") as {
  runJobs: (
    jobs: readonly Job[],
    options: {
      cores: number;
      most?: number;
      compile: Promise<boolean>;
      ended: (job: Job, counts: Counts) => void;
      signal: AbortSignal;
      print: () => void;
    },
  ) => Promise<void>;
};

describe("test job queue", () => {
  let running: Set<string>;
  /** Maps each job to the jobs that ran at the same time. The keys are in the order in which the jobs started. */
  let overlaps: Map<string, string[]>;
  let ended: string[];
  let interruption: AbortController;

  beforeEach(() => {
    running = new Set();
    overlaps = new Map();
    ended = [];
    interruption = new AbortController();
  });

  const job = (name: string, settings: Partial<Job> = {}): Job => ({
    ...{ suite: "s", name, cores: 0.5 },
    ...settings,
    work: async () => {
      overlaps.set(name, [...running]);
      for (const other of running) overlaps.get(other)?.push(name);
      running.add(name);
      await pause(20);
      running.delete(name);
      return { passed: 1, failed: 0 };
    },
  });
  const run = (jobs: readonly Job[], compile = Promise.resolve(true), most = 4): Promise<void> =>
    runJobs(jobs, {
      ...{ cores: 2, most, compile, signal: interruption.signal },
      ended: ({ name }) => ended.push(name),
      print: () => undefined,
    });

  it("respects the limit on concurrent jobs, however little CPU they need", async () => {
    await run(
      ["a", "b", "c", "d"].map((name) => job(name)),
      undefined,
      3,
    );
    assert.deepEqual(overlaps.get("a")?.slice(0, 2), ["b", "c"]);
    assert.equal(overlaps.get("a")?.includes("d"), false);
  });

  it("starts one filler on busy cores, once only fillers wait", async () => {
    const filler = (name: string): Job => job(name, { cores: 1, filler: true });
    await run([filler("a"), job("b"), filler("c"), filler("d"), job("e")]);
    assert.deepEqual(overlaps.get("a"), ["b", "e", "c"]);
  });

  it("starts no filler beside a job that has the machine to itself", async () => {
    await run([job("a", { cores: 2 }), job("b", { cores: 1, filler: true })]);
    assert.deepEqual(overlaps.get("a"), []);
  });

  it("runs two lightweight jobs per core at a time", async () => {
    await run(["a", "b", "c", "d", "e"].map((name) => job(name)));
    assert.deepEqual([...overlaps.keys()], ["a", "b", "c", "d", "e"]);
    assert.deepEqual(overlaps.get("a")?.slice(0, 3), ["b", "c", "d"]);
    assert.equal(ended.length, 5);
  });

  it("lets lightweight jobs start while a CPU-bound job is waiting for a whole core", async () => {
    await run([job("lint", { cores: 1 }), job("a"), job("unit", { cores: 1 }), job("b")]);
    assert.deepEqual([...overlaps.keys()], ["lint", "a", "b", "unit"]);
  });

  it("waits for the running job after an interruption, and neither reports it nor starts another", async () => {
    const finished = run([job("a"), job("b")], undefined, 1);
    interruption.abort();
    await finished;
    assert.deepEqual([[...overlaps.keys()], [...running], ended], [["a"], [], []]);
  });

  it("starts the tests that depend on the setup job only after that job has succeeded", async () => {
    const setUp = (failed: number): Job => {
      const made = job("set-up", { cores: 1, setUp: true });
      return { ...made, work: async () => ({ ...(await made.work()), failed }) };
    };
    const others = [job("cluster", { needsSetUp: true }), job("unit", { cores: 1 })];
    await run([setUp(0), ...others]);
    assert.deepEqual([overlaps.get("set-up"), ended.at(-1)], [["unit"], "cluster"]);
    ended = [];
    await run([setUp(1), ...others]);
    assert.deepEqual(ended.toSorted(), ["set-up", "unit"]);
  });

  it("runs jobs that need compiled code only after compilation has succeeded", async () => {
    await run([job("a", { compiled: true }), job("format", { cores: 1 })], pause(40, false));
    assert.deepEqual(ended, ["format"]);
    await run([job("b", { compiled: true })], pause(40, true));
    assert.deepEqual(ended, ["format", "b"]);
  });
});
