import { mkdtempSync, rmSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import type { RunReport } from "../automation/report/run-report";
import { cli, progress, row } from "./common";

/**
 * Times a sweep of 20 steps of the example scheduler with `--reuse`, and the same cells on new clusters. Both include
 * their two runs without a fault. The argument is the concurrency of both.
 */
const steps = 20;
const concurrency = process.argv[2] ?? "auto";
const chosen = ["--only", "drill=scheduler-dies", "--only", "drill=message-lost when=* ACCEPT"];

async function main(): Promise<void> {
  const out = mkdtempSync(path.join(os.tmpdir(), "mesos-matrix-bench-"));
  const warm = new Set<string>();
  const timed = async (cells: number, ...options: string[]): Promise<number> => {
    const began = performance.now();
    const file = "examples/containers/sweep.yaml";
    const { stdout } = await cli(
      "run",
      file,
      "--json",
      "--out",
      out,
      "--concurrency",
      concurrency,
      ...options,
    );
    const report = JSON.parse(stdout) as RunReport;
    for (const { cluster } of report.cells) if (cluster !== undefined) warm.add(cluster);
    if (report.cells.length !== cells)
      throw new Error(`the sweep has ${report.cells.length} cells, not ${cells}`);
    return (performance.now() - began) / 1000;
  };
  const removeWarm = async (): Promise<void> => {
    for (const cluster of warm) await cli("down", cluster);
    warm.clear();
  };
  try {
    progress("building the images and warming the clusters");
    await timed(4, "--reuse", "--only", "masters.count=1 when=* ACCEPT");
    progress("the sweep on warm clusters");
    const reused = await timed(steps, "--reuse", ...chosen);
    await removeWarm();
    progress("the same cells on new clusters");
    const cold = await timed(steps, ...chosen);
    const figures = [`${reused.toFixed(0)} s`, `${cold.toFixed(0)} s`, (reused / cold).toFixed(2)];
    const rows = [row("warm", "cold", "ratio"), row("---", "---", "---"), row(...figures)];
    process.stdout.write(`${rows.join("\n")}\n`);
  } finally {
    await removeWarm();
    rmSync(out, { recursive: true, force: true });
  }
}

void main().catch((error: unknown) => {
  progress(error instanceof Error ? (error.stack ?? error.message) : String(error));
  process.exitCode = 1;
});
