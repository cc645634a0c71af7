import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { createInterface } from "node:readline";
import type { RunReport } from "../automation/report/run-report";
import type { ClusterPlan } from "../plan/types";
import { waitFor } from "../readiness/wait";
import { cli, cliProgram, execute, limits, progress, specOf, text } from "./common";
import { bringUpByDocker, floorPlan, removeByDocker } from "./docker-baseline";
import { type Bench, separator } from "./samples";

const cluster = { mesos: { version: "1.11.0", image: "apache" }, timings: "fast" };
const cells = ["1", "2", "3", "4", "5", "6", "7", "8"];
const maxConcurrency = 2;

/**
 * Measures `mesos-matrix run`. Each round also times a baseline that creates the same clusters with the plain
 * docker client and runs the same test.
 */
export async function measureRun(bench: Bench): Promise<void> {
  const { rounds } = bench;
  for (let round = 1; round <= rounds; round++) {
    progress(`run: round ${round} of ${rounds}`);
    await matrixByDocker(bench);
    await timeRun("run", bench);
    await timeRun("run without a record", bench, { record: false });
  }
}

/** Measures `run --reuse` and `run --watch` on clusters that an earlier run has left running. */
export async function measureWarm(bench: Bench): Promise<void> {
  const { rounds } = bench;
  progress("warm: creating the clusters");
  const { stdout } = await inProject(bench, [...runArguments(bench), "--reuse"]);
  const clusters = (JSON.parse(stdout) as RunReport).cells.flatMap((cell) => cell.cluster ?? []);
  try {
    for (let round = 1; round <= rounds; round++) {
      progress(`warm: round ${round} of ${rounds}`);
      await untilReset(clusters);
      const report = await timeRun("run --reuse: second run", bench, {}, "--reuse");
      if (report.cells.some(({ reused }) => reused !== true)) throw new Error("a cluster was not reused");
      await bench.samples.time(`after run --reuse${separator}reset all clusters`, () => untilReset(clusters));
      await timeRun("run --reuse without a record", bench, { record: false }, "--reuse");
    }
    progress("warm: watch mode");
    await measureWatch(bench, clusters);
  } finally {
    for (const name of clusters) await cli("down", name).catch(() => progress(`${name} was not removed`));
  }
}

/** Returns a test command that logs its start time and then sleeps for a second. */
function testOf({ folder }: Bench): readonly [string, ...string[]] {
  return ["sh", "-c", 'date +%s.%N >>"$0"; sleep 1', path.join(folder, "test-starts")];
}

/** The folder in which all runs start, because a warm cluster is reused only from the folder that created it. */
function projectOf({ folder }: Bench): string {
  const project = path.join(folder, "project");
  mkdirSync(project, { recursive: true });
  return project;
}

function inProject(bench: Bench, args: readonly string[]): Promise<{ stdout: string }> {
  return execute(cliProgram, args, { ...limits, cwd: projectOf(bench) });
}

function runArguments(bench: Bench, test: object = {}): string[] {
  const file = path.join(bench.folder, "matrix.yaml");
  const matrix = {
    name: bench.name,
    cluster,
    axes: { "masters.env.CELL": cells },
    test: { command: testOf(bench), ...test },
  };
  writeFileSync(file, text("Matrix", matrix));
  return [
    "run",
    file,
    "--concurrency",
    `${maxConcurrency}`,
    "--out",
    path.join(bench.folder, "runs"),
    "--json",
  ];
}

async function timeRun(
  what: string,
  bench: Bench,
  test: object = {},
  ...flags: string[]
): Promise<RunReport> {
  const args = [...runArguments(bench, test), ...flags];
  const report = JSON.parse(
    (await bench.samples.time(what, () => inProject(bench, args))).stdout,
  ) as RunReport;
  for (const { phase, seconds } of report.cells.flatMap(({ phases }) => phases))
    bench.samples.add(`a cell of ${what.replace(/:.*/, "")}${separator}${phase}`, seconds);
  return report;
}

async function matrixByDocker(bench: Bench): Promise<void> {
  const [program, ...args] = testOf(bench);
  const plans: ClusterPlan[] = [];
  for (const cell of cells) plans.push(await floorPlan(specOf(`${bench.name}-${cell}`, cluster)));
  const queue = plans.values();
  const work = async (): Promise<void> => {
    for (const plan of queue) {
      try {
        await bringUpByDocker(plan);
        await execute(program, args);
      } finally {
        await removeByDocker(plan);
      }
    }
  };
  await bench.samples.time("docker client: matrix", () =>
    Promise.all(Array.from({ length: maxConcurrency }, work)),
  );
}

/**
 * Measures the time from saving a file to the start of the first test. Every other save comes right after a round,
 * and so has to wait for the reset. Two cells keep the rounds short.
 */
async function measureWatch(bench: Bench, clusters: readonly string[]): Promise<void> {
  const project = projectOf(bench);
  const starts = path.join(bench.folder, "test-starts");
  const args = [
    ...runArguments(bench),
    "--watch",
    ...["1", "2"].flatMap((cell) => ["--only", `masters.env.CELL=${cell}`]),
  ];
  const child = spawn(cliProgram, args, {
    cwd: project,
    stdio: ["ignore", "ignore", "pipe"],
    timeout: 900_000,
  });
  const closed = once(child, "close");
  let saves = 0;
  let saved = 0;
  for await (const line of createInterface({ input: child.stderr })) {
    if (!line.startsWith("watching for changes")) continue;
    const row = `run --watch: save to test${saves % 2 === 0 ? ", during the reset" : ""}`;
    if (saves > 0) bench.samples.add(row, parseFloat(readFileSync(starts, "utf8")) - saved);
    if (saves % 2 === 0) await untilReset(clusters);
    if (saves++ === 2 * bench.rounds) break;
    writeFileSync(starts, "");
    saved = Date.now() / 1000;
    writeFileSync(path.join(project, "source"), `${saves}`);
  }
  child.kill();
  await closed;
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
