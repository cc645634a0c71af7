import { writeFileSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { allWarm, type WarmRecord } from "../core/records/warm-record";
import type { RunReport } from "../automation/report/run-report";
import { cli, progress, reportFailure, row, scratchFolder, text } from "./common";
import { timed } from "./samples";

/**
 * Times a sweep of 20 steps of the sample framework, with one task, on clusters that an earlier sweep left warm, and the same cells
 * without `--reuse`. Both include their runs without a fault. An argument sets the concurrency of both.
 */
// Each side runs as many cells as keep the processors busy. More would only slow the cold side down.
const [coldSlots, warmSlots] = [2, 3].map((each) => process.argv[2] ?? each * os.availableParallelism());
const name = `bench-sweep-${process.pid}`;
const steps = 20;
/** These match ten steps, for each of two versions. */
const chosen = [
  "* SUBSCRIBE",
  "* ACCEPT",
  "* ACKNOWLEDGE *",
  "before UPDATE TASK_STARTING",
  "before UPDATE TASK_RUNNING",
];
const matrix = text("Matrix", {
  name,
  cluster: { mesos: { image: "apache" }, agents: [{ resources: "cpus:1;mem:512" }] },
  axes: { mesos: ["1.8.1", "1.11.0"] },
  test: {
    command: ["node", "examples/node-framework/main.js", "1"],
    drill: { name: "message-lost", when: "every" },
    timeout: "2m",
  },
});

const ownWarm = (): WarmRecord[] => allWarm().filter((warm) => warm.matrix === name);

async function removeWarm(): Promise<void> {
  const queue = ownWarm().values();
  const drain = async (): Promise<void> => {
    for (const warm of queue) await cli("down", warm.name);
  };
  await Promise.all([drain(), drain(), drain()]);
}

async function main(): Promise<void> {
  using out = scratchFolder();
  const file = path.join(out.path, "matrix.yaml");
  writeFileSync(file, matrix);
  const only = chosen.flatMap((when) => ["--only", `when=${when}`]);
  const sweep = async (reused: number, ...options: string[]): Promise<{ seconds: number; cpu: number }> => {
    const slots = `${reused > 0 ? warmSlots : coldSlots}`;
    const { result, seconds, cpu } = await timed(() =>
      cli("run", file, "--json", "--out", out.path, "--concurrency", slots, ...only, ...options),
    );
    const { cells } = JSON.parse(result.stdout) as RunReport;
    const warm = cells.filter((cell) => cell.reused === true).length;
    if (cells.length !== steps || warm !== reused)
      throw new Error(`the sweep has ${cells.length} cells, and ${warm} of them were warm`);
    progress(`  ${seconds.toFixed(0)} s`);
    return { seconds, cpu };
  };
  try {
    progress("the sweep without --reuse");
    const cold = await sweep(0);
    progress("a sweep that leaves its clusters warm");
    await sweep(0, "--reuse");
    progress("waiting for their resets");
    while (ownWarm().some(({ state }) => state !== "ready")) await pause(1000);
    progress("the sweep on warm clusters");
    const warm = await sweep(steps, "--reuse");
    const line = (unit: "seconds" | "cpu"): string =>
      row(unit, warm[unit].toFixed(0), cold[unit].toFixed(0), (warm[unit] / cold[unit]).toFixed(3));
    const head = [row("", "warm", "cold", "ratio"), row("---", "---", "---", "---")];
    process.stdout.write(`${[...head, line("seconds"), line("cpu")].join("\n")}\n`);
  } finally {
    await removeWarm();
  }
}

void main().catch(reportFailure);
