import { spawn, type PromiseWithChild } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { createInterface } from "node:readline";
import { prepareRecorder } from "../automation/observation/recorder/image";
import type { RunReport } from "../automation/report/run-report";
import type { ClusterPlan } from "../core/model/plan";
import { waitFor } from "../core/base/wait";
import { cli, cliProgram, execute, limits, progress, specOf, text } from "./common";
import { bringUpByDocker, floorPlan, removeByDocker } from "./docker-baseline";
import { watchMemory } from "./memory";
import { alternate, fewRounds } from "./rounds";
import { timed, type Bench } from "./samples";

const cluster = { mesos: { version: "1.11.0", image: "apache" } };

/** A test, and how many of them run at once. */
interface Tests {
  readonly command: readonly [string, ...string[]];
  readonly slots: number;
}

/**
 * Measures `mesos-matrix run`. Each round also times a baseline that creates the same
 * clusters with the plain docker client and runs the same test.
 */
export async function measureRun(bench: Bench): Promise<void> {
  const plans = await prepareBoth(bench);
  await alternate("run", bench, [
    () => matrixByDocker(bench, plans, "docker client: matrix", quick),
    () => timeColdRun(bench, "run"),
  ]);
}

/** Measures runs whose tests mostly wait, as real ones do, against the tests' own time and the docker client. */
export async function measureWaiting(bench: Bench): Promise<void> {
  const { cells, testSeconds, samples } = bench;
  const plans = await prepareBoth(bench);
  for (const [how, slots] of [
    ["taking turns", 1],
    ["two at once", 2],
  ] as const) {
    const tests = { command: ["sleep", `${testSeconds}`], slots } as const;
    const ours = async (): Promise<void> => {
      const { peak } = await timeRun(bench, runArguments(bench, tests), `waiting tests, ${how}`);
      samples.add(`the tests alone, ${how}`, Math.ceil(cells / slots) * testSeconds);
      samples.add(`waiting tests, ${how}: peak MB, all our processes`, peak.total);
    };
    const theirs = (): Promise<void> =>
      matrixByDocker(bench, plans, `docker client: waiting tests, ${how}`, tests);
    await alternate(`waiting, ${how}`, fewRounds(bench), [theirs, ours]);
  }
}

/** Prepares the images of both sides, and returns the baseline's clusters. */
async function prepareBoth(bench: Bench): Promise<ClusterPlan[]> {
  const recorder = await prepareRecorder(undefined, { onProgress: progress, signal: bench.signal });
  if ("unavailable" in recorder) throw new Error(recorder.unavailable);
  const plans: ClusterPlan[] = [];
  for (const cell of cellsOf(bench)) plans.push(await floorPlan(specOf(`${bench.name}-${cell}`, cluster)));
  return plans;
}

/** Runs ten times as many cells, once. The runs of `measureRun` are its baseline. */
export async function measureScale(bench: Bench): Promise<void> {
  const cells = 10 * bench.cells;
  progress(`scale: ${cells} cells`);
  await timeColdRun({ ...bench, cells }, `run of ${cells} cells`);
}

/** Measures `run --reuse` and `run --watch` on clusters that an earlier run has left running. */
export async function measureWarm(bench: Bench): Promise<void> {
  progress("warm: creating the clusters");
  const args = [...runArguments(bench), "--reuse"];
  const clusters = reportOf(await inProject(bench, args)).cells.flatMap((cell) => cell.cluster ?? []);
  const reuse = async (what: string): Promise<void> => {
    const { result, seconds, cpu } = await timed(() => inProject(bench, args));
    if (reportOf(result).cells.some(({ reused }) => reused !== true))
      throw new Error(`${what}: a cluster was not reused`);
    bench.samples.add(what, seconds, cpu);
  };
  const twice = async (): Promise<void> => {
    await untilReset(clusters);
    await reuse("run --reuse, after the resets");
    await reuse("run --reuse, at once");
  };
  try {
    await alternate("warm", bench, [twice]);
    progress("warm: watch mode");
    await measureWatch(bench, clusters);
  } finally {
    for (const name of clusters) await cli("down", name).catch(() => progress(`${name} was not removed`));
  }
}

function cellsOf({ cells }: Bench): string[] {
  return Array.from({ length: cells }, (_, i) => `${i + 1}`);
}

function reportOf({ stdout }: { readonly stdout: string }): RunReport {
  return JSON.parse(stdout) as RunReport;
}

/**
 * The test logs its start time and then sleeps for a second. The log's path is not in the matrix, because watch mode
 * would rerun the test whenever it wrote to a file that the matrix names.
 */
const quick: Tests = { command: ["sh", "-c", 'date +%s.%N >>"$BENCH_TEST_STARTS"; sleep 1'], slots: 2 };

function startsOf({ folder }: Bench): string {
  return path.join(folder, "test-starts");
}

function environmentOf(bench: Bench): NodeJS.ProcessEnv {
  return { ...process.env, BENCH_TEST_STARTS: startsOf(bench) };
}

/** The folder in which all runs start, because a warm cluster is reused only from the folder that created it. */
function projectOf({ folder }: Bench): string {
  const project = path.join(folder, "project");
  mkdirSync(project, { recursive: true });
  return project;
}

function inProject(bench: Bench, args: readonly string[]): PromiseWithChild<{ stdout: string }> {
  return execute(cliProgram, args, {
    ...limits,
    cwd: projectOf(bench),
    env: environmentOf(bench),
    timeout: limits.timeout + (20 + bench.testSeconds) * 1000 * bench.cells,
  });
}

function runArguments(bench: Bench, { command, slots } = quick): string[] {
  const file = path.join(bench.folder, "matrix.yaml");
  const matrix = {
    name: bench.name,
    cluster,
    axes: { "masters.env.CELL": cellsOf(bench) },
    test: { command, untested: "warn" },
  };
  writeFileSync(file, text("Matrix", matrix));
  return ["run", file, "--concurrency", `${slots}`, "--out", path.join(bench.folder, "runs"), "--json"];
}

async function timeRun(
  bench: Bench,
  args: readonly string[],
  what: string,
): Promise<{ seconds: number; cpu: number; peak: { total: number; main: number } }> {
  const running = inProject(bench, args);
  const peak = watchMemory(running.child.pid ?? NaN);
  const { seconds, cpu } = await timed(() => running).finally(peak);
  bench.samples.add(what, seconds, cpu);
  return { seconds, cpu, peak: peak() };
}

async function timeColdRun(bench: Bench, what: string): Promise<void> {
  const { cells, samples } = bench;
  const { seconds, cpu, peak } = await timeRun(bench, runArguments(bench), what);
  samples.add(`${cells} cells: per cell`, seconds / cells, cpu / cells);
  samples.add(`${cells} cells: peak MB, all our processes`, peak.total);
  samples.add(`${cells} cells: peak MB, main process`, peak.main);
}

async function matrixByDocker(
  bench: Bench,
  plans: readonly ClusterPlan[],
  what: string,
  { command, slots }: Tests,
): Promise<void> {
  const [program, ...args] = command;
  const queue = plans.values();
  const work = async (): Promise<void> => {
    for (const plan of queue) {
      bench.signal.throwIfAborted();
      try {
        await bringUpByDocker(plan);
        await execute(program, args, { env: environmentOf(bench) });
      } finally {
        await removeByDocker(plan);
      }
    }
  };
  await bench.samples.time(what, () => Promise.all(Array.from({ length: slots }, work)));
}

/**
 * Measures the time from saving a file to the start of the first test. Every other save comes right after a round,
 * and so has to wait for the reset. Two cells keep the rounds short.
 */
async function measureWatch(bench: Bench, clusters: readonly string[]): Promise<void> {
  const project = projectOf(bench);
  const starts = startsOf(bench);
  const args = [
    ...runArguments(bench),
    "--watch",
    ...cellsOf(bench)
      .slice(0, 2)
      .flatMap((cell) => ["--only", `masters.env.CELL=${cell}`]),
  ];
  const child = spawn(cliProgram, args, {
    cwd: project,
    env: environmentOf(bench),
    stdio: ["ignore", "ignore", "pipe"],
    timeout: 900_000,
  });
  const closed = once(child, "close");
  let saves = 0;
  let saved = 0;
  try {
    for await (const line of createInterface({ input: child.stderr })) {
      if (!line.startsWith("watching for changes")) continue;
      const row = `save to test, ${saves % 2 === 0 ? "right after a round" : "after the resets"}`;
      if (saves > 0) bench.samples.add(row, parseFloat(readFileSync(starts, "utf8")) - saved);
      if (saves % 2 === 0) await untilReset(clusters);
      if (saves++ === 2 * bench.rounds) break;
      writeFileSync(starts, "");
      saved = Date.now() / 1000;
      writeFileSync(path.join(project, "source"), `${saves}`);
    }
  } finally {
    child.kill();
    await closed;
  }
  if (saves <= 2 * bench.rounds) throw new Error("run --watch ended by itself");
}

async function untilReset(clusters: readonly string[]): Promise<void> {
  const { ended } = await waitFor(
    async () => {
      const listed = JSON.parse((await cli("ls", "--json")).stdout) as {
        name: string;
        warm?: { state: string };
      }[];
      const ready = listed.filter(({ name, warm }) => clusters.includes(name) && warm?.state === "ready");
      return { state: ready.length === clusters.length ? "ready" : "waiting", value: undefined };
    },
    { timeoutSeconds: 300, pauseMilliseconds: 1000 },
  );
  if (ended !== "ready") throw new Error("the warm clusters were not reset within 300 s");
}
