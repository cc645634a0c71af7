import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { Command, InvalidArgumentError, Option } from "commander";
import { positive } from "../automation/cli/options";
import { packageRoot } from "../core/system/paths";
import { engineVersion } from "../core/engine/docker-queries";
import { startProgram } from "../core/system/program";
import { measureCiJob } from "./ci-job";
import { measureCluster } from "./cluster";
import { progress } from "./common";
import { measureFirstBuild } from "./first-build";
import { measureFullStack } from "./full-stack";
import { measureLend } from "./lend";
import { measureRun, measureScale, measureWaiting, measureWarm } from "./matrix";
import { type Bench, Samples } from "./samples";
import { table } from "./table";

const parts = {
  waiting: measureWaiting,
  ci: measureCiJob,
  run: measureRun,
  cluster: measureCluster,
  pulumi: measureFullStack,
  warm: measureWarm,
  lend: measureLend,
  build: measureFirstBuild,
  scale: measureScale,
  machines: inLab("machines-bench.js"),
  project: inLab("project-bench.js"),
};
type Part = keyof typeof parts;
const allParts = Object.keys(parts) as Part[];
const usualParts: readonly Part[] = ["waiting", "ci", "run", "cluster", "warm", "build", "scale"];

interface Options {
  readonly only: readonly Part[];
  readonly onlyUp?: boolean;
  readonly cells: number;
  readonly testSeconds: number;
  readonly stackConfig: string;
  readonly engine: "local" | "current" | "both";
}

/**
 * Compares mesos-matrix commands with plain Docker on the same containers. The two are measured alternately,
 * because a machine's speed varies over time. docs/contributing/benchmarks.md describes the method.
 */
async function main(rounds: number, options: Options): Promise<void> {
  const { only, onlyUp, cells, testSeconds, engine } = options;
  const chosen: readonly Part[] = onlyUp === true ? ["cluster"] : only;
  if (engine !== "current") await measureHere(rounds, chosen, options);
  if (engine === "local") return;
  if (engine === "both" && process.getuid?.() !== 0) {
    progress("the lab's current engine is not measured, because the lab needs root");
    return;
  }
  // This benchmark runs on an emulated host from test/lab, so set that host up and compile the tests first.
  await node("packages/toolchain/setup.js", "--only", "lab-testing");
  await node("packages/toolchain/compile.js");
  const flags = ["--only", chosen.join(","), "--cells", `${cells}`, "--test-seconds", `${testSeconds}`];
  await node("dist/test/lab/current-bench.js", `${rounds}`, ...flags);
}

/** A part whose hosts come from test/lab, and which prints its own table. */
function inLab(script: string): (bench: Bench) => Promise<void> {
  return async ({ rounds }) => {
    await node("packages/toolchain/setup.js", "--only", "lab-base");
    await node("packages/toolchain/compile.js");
    await node(`dist/test/lab/${script}`, `${rounds}`);
  };
}

async function node(script: string, ...args: string[]): Promise<void> {
  const { ended } = startProgram(process.execPath, [path.join(packageRoot, script), ...args], {
    stdio: "inherit",
  });
  if ((await ended).code !== 0) throw new Error(`${script} failed`);
}

async function measureHere(rounds: number, chosen: readonly Part[], options: Options): Promise<void> {
  const { cells, testSeconds } = options;
  const started = new Date().toISOString();
  const machine = `${os.availableParallelism()} processors (${os.cpus()[0]?.model ?? "unknown"})`;
  const heading =
    `Docker ${(await engineVersion()).Version}, ${machine}, ${started.slice(0, 10)}. ` +
    `${cells} cells, waiting tests of ${testSeconds} s. Median and range of ${rounds} ${rounds === 1 ? "round" : "rounds"}:`;
  const results = (): string => `${heading}\n\n${table(samples, cells)}\n`;
  const saved = path.join(packageRoot, ".mesos-matrix", "bench", started.replace(/\D/g, "").slice(0, 14));
  mkdirSync(saved, { recursive: true });
  progress(`results so far are in ${path.relative(".", saved)}`);
  const samples: Samples = new Samples((name, value) => {
    progress(`  ${name}: ${value.toFixed(1)}`);
    writeFileSync(path.join(saved, "table.md"), results());
    writeFileSync(path.join(saved, "samples.json"), JSON.stringify(samples));
  });
  // Outlive the first Ctrl-C, so that the current part can remove its clusters.
  const interrupted = new AbortController();
  const { signal } = interrupted;
  process.once("SIGINT", () => interrupted.abort());
  const folder = mkdtempSync(path.join(os.tmpdir(), "mesos-matrix-bench-"));
  const bench = {
    rounds,
    cells,
    testSeconds,
    stackConfig: options.stackConfig,
    name: `bench-${process.pid}`,
    folder,
    samples,
    signal,
  };
  for (const part of chosen) {
    // Go on after a failure, so that only this part has to be repeated.
    if (!signal.aborted) await parts[part](bench).catch((error: unknown) => signal.aborted || fail(error));
  }
  rmSync(folder, { recursive: true, force: true });
  process.stdout.write(`${results()}\n`);
  if (signal.aborted) throw new Error("interrupted");
}

function fail(error: unknown): void {
  progress(error instanceof Error ? (error.stack ?? error.message) : String(error));
  process.exitCode = 1;
}

function partsOf(list: string): Part[] {
  const names = list.split(",");
  if (names.some((name) => !Object.hasOwn(parts, name)))
    throw new InvalidArgumentError(`Choose from ${allParts.join(", ")}.`);
  return allParts.filter((part) => names.includes(part));
}

void new Command("npm run bench --")
  .argument("[rounds]", "how often each command is measured", positive, 5)
  .option("--only <parts>", `a list from ${allParts.join(",")}`, partsOf, usualParts)
  .option("--cells <count>", "the size of the matrix; scale runs ten times as many", positive, 8)
  .option("--test-seconds <count>", "how long each test of the part waiting takes", positive, 30)
  .option(
    "--stack-config <file>",
    "the stack of the part pulumi, on this machine's engine",
    "Pulumi.full.yaml",
  )
  .addOption(new Option("--only-up").hideHelp())
  .addOption(
    new Option("--engine <which>", "this machine's Docker, or the newest one in the test lab (needs root)")
      .choices(["local", "current", "both"])
      .default("both"),
  )
  .action(main)
  .parseAsync()
  .catch(fail);
