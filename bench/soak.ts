import { parseMatrix } from "../core/config/matrix/matrix";
import { runMatrixSpec } from "../automation/runs/run";
import { verdictTable } from "../automation/report/formats/table";
import { reportFailure, scratchFolder } from "./common";
import { sample, type Sample } from "./soak-sample";

/**
 * `npm run bench -- soak [CELLS] [CONCURRENCY]` runs many cells (40 by default, 8 at a time) and prints the memory
 * use of the runner and of each cell's processes. It fails if a cell fails, if a typical cell exceeds its
 * memory limit, or if the runner's memory grows by more than 10% and 20 MiB between the first and the last
 * third of the run.
 */
const cells = Number(process.argv[2] ?? 40);
const concurrency = Number(process.argv[3] ?? 8);

/**
 * The memory limits for a cell's processes, in bytes. `testing` applies while the test runs, after Pulumi has exited.
 * `busy` applies to peak usage.
 */
const limits = { testing: 150 * 2 ** 20, busy: 700 * 2 ** 20 };

async function main(): Promise<void> {
  using out = scratchFolder();
  const samples: Sample[] = [];
  const ticker = setInterval(() => samples.push(sample()), 1000);
  try {
    const report = await runMatrixSpec(parseMatrix(matrix(), "soak.yaml"), {
      concurrency,
      out: out.path,
      onEvent: (event) => {
        if (event.kind !== "finished") return;
        const { runner, cells: running } = sample();
        const below = running.reduce((sum, { bytes }) => sum + bytes, 0);
        process.stderr.write(
          `${event.result.displayName} ${event.result.verdict} ${event.result.seconds.toFixed(0)} s; ` +
            `runner ${mebibytes(runner)}, ${running.length} cells ${mebibytes(below)}\n`,
        );
      },
    });
    clearInterval(ticker);
    const third = Math.floor(samples.length / 3);
    const runner = samples.map((one) => one.runner);
    const early = median(runner.slice(0, third));
    const late = median(runner.slice(-third));
    const seen = samples.flatMap((one) => one.cells);
    const [testing, busy] = [false, true].map((pulumi) =>
      seen.filter((cell) => cell.pulumi === pulumi).map(({ bytes }) => bytes),
    );
    process.stdout.write(
      [
        verdictTable(report),
        "",
        `${cells} cells, ${concurrency} at once, ${samples.length} s`,
        `  runner   first third ${mebibytes(early)}, last third ${mebibytes(late)}, most ${mebibytes(Math.max(...runner))}`,
        `  a cell   ${amounts(testing)} while its test runs, ${amounts(busy)} while Pulumi works; its containers left out`,
        `  workers without a cell, together ${amounts(samples.map(({ idle }) => idle))}`,
        "",
      ].join("\n"),
    );
    const grown = late - early;
    const flat = grown <= Math.max(early / 10, 20 * 2 ** 20);
    if (!flat) process.stderr.write(`the runner grew by ${mebibytes(grown)}\n`);
    const small = median(testing) <= limits.testing && median(busy) <= limits.busy;
    if (!small)
      process.stderr.write(
        `a cell may take ${mebibytes(limits.testing)} while its test runs, and ${mebibytes(limits.busy)} while Pulumi works\n`,
      );
    process.exitCode = report.exitCode === 0 && !(flat && small) ? 1 : report.exitCode;
  } finally {
    clearInterval(ticker);
  }
}

/** Returns the matrix file. Its cells differ only in agent memory, so any number of them can be generated. */
function matrix(): string {
  return JSON.stringify({
    apiVersion: "mesos-matrix/v1",
    kind: "Matrix",
    name: "soak",
    cluster: {
      mesos: { version: "1.11.0", image: "simulator" },
      timings: "fast",
      agents: [{ count: 1, resources: "cpus:1;mem:128" }],
    },
    axes: {
      "agents[0].resources": Array.from({ length: cells }, (_, i) => `cpus:1;mem:${128 + i}`),
    },
    test: { command: ["sh", "-c", "yes 'a line of the test' | head -c 1000000; sleep 2"], untested: "warn" },
  });
}

function amounts(bytes: readonly number[] = []): string {
  return `${mebibytes(median(bytes))} usually, ${mebibytes(Math.max(0, ...bytes))} at most`;
}

function median(values: readonly number[] = []): number {
  return [...values].sort((a, b) => a - b)[Math.floor(values.length / 2)] ?? 0;
}

function mebibytes(bytes: number): string {
  return `${(bytes / 2 ** 20).toFixed(0)} MiB`;
}

void main().catch(reportFailure);
