import { mkdtempSync, rmSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { Command, InvalidArgumentError, Option } from "commander";
import { positive } from "../automation/cli/options";
import { packageRoot } from "../automation/system/paths";
import { engineVersion } from "../engine/docker-queries";
import { startProgram } from "../engine/program";
import { measureCluster, measurePulumi } from "./cluster";
import { progress } from "./common";
import { measureLend } from "./lend";
import { measureRun, measureWarm } from "./matrix";
import { Samples } from "./samples";
import { tables } from "./tables";

const parts = {
  cluster: measureCluster,
  pulumi: measurePulumi,
  run: measureRun,
  warm: measureWarm,
  lend: measureLend,
};
type Part = keyof typeof parts;
const allParts = Object.keys(parts) as Part[];

interface Options {
  readonly only: readonly Part[];
  readonly onlyUp?: boolean;
  readonly engine: "local" | "current" | "both";
}

/**
 * Compares mesos-matrix commands with plain Docker on the same containers. The two are measured alternately,
 * because a machine's speed varies over time. docs/performance.md describes the method.
 */
async function main(rounds: number, { only, onlyUp, engine }: Options): Promise<void> {
  const chosen: readonly Part[] = onlyUp === true ? ["cluster"] : only;
  if (engine !== "current") await measureHere(rounds, chosen);
  if (engine === "local") return;
  if (engine === "both" && process.getuid?.() !== 0) {
    progress("the lab's current engine is not measured, because the lab needs root");
    return;
  }
  // This benchmark runs on an emulated host from test/lab, so set that host up and compile the tests first.
  await node("packages/toolchain/setup.js", "--only", "lab-testing");
  await node("packages/toolchain/compile.js");
  await node("dist/test/lab/current-bench.js", `${rounds}`, "--only", chosen.join(","));
}

async function node(script: string, ...args: string[]): Promise<void> {
  const { ended } = startProgram(process.execPath, [path.join(packageRoot, script), ...args], {
    stdio: "inherit",
  });
  if ((await ended).code !== 0) throw new Error(`${script} failed`);
}

async function measureHere(rounds: number, chosen: readonly Part[]): Promise<void> {
  const { Version } = await engineVersion();
  const samples = new Samples();
  const folder = mkdtempSync(path.join(os.tmpdir(), "mesos-matrix-bench-"));
  try {
    for (const part of chosen) await parts[part]({ rounds, name: `bench-${process.pid}`, folder, samples });
  } finally {
    rmSync(folder, { recursive: true, force: true });
    // Print the results even after a failure, so that the completed parts need not be repeated.
    const machine = `${os.availableParallelism()} processors (${os.cpus()[0]?.model ?? "unknown"})`;
    const day = new Date().toISOString().slice(0, 10);
    const heading = `Docker ${Version}, ${machine}, ${day}. Median and range of ${rounds} ${rounds === 1 ? "round" : "rounds"}:`;
    process.stdout.write(`${heading}\n\n${tables(samples)}\n\n`);
  }
}

function partsOf(list: string): Part[] {
  const names = list.split(",");
  if (names.some((name) => !Object.hasOwn(parts, name)))
    throw new InvalidArgumentError(`Choose from ${allParts.join(", ")}.`);
  return allParts.filter((part) => names.includes(part));
}

void new Command("npm run bench --")
  .argument("[rounds]", "how often each command is measured", positive, 5)
  .option("--only <parts>", "a list such as run,warm", partsOf, allParts)
  .addOption(new Option("--only-up").hideHelp())
  .addOption(
    new Option("--engine <which>", "this machine's Docker, or the newest one in the test lab (needs root)")
      .choices(["local", "current", "both"])
      .default("both"),
  )
  .action(main)
  .parseAsync()
  .catch((error: unknown) => {
    progress(error instanceof Error ? (error.stack ?? error.message) : String(error));
    process.exitCode = 1;
  });
