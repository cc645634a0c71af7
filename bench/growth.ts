import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { planned } from "../automation/cli/info/plan";
import { readStateFile } from "../automation/pulumi/backend";
import { parseMatrix } from "../config/matrix";
import { cli, row, specOf, text } from "./common";

/**
 * Measures how time and memory grow with cluster and matrix size: `npm run bench -- growth [AGENTS] [CELLS]`.
 * Planning is measured at every size. Clusters of up to AGENTS agents (default 50) are also started with real
 * Mesos, and matrices of up to CELLS cells (default 24) are run with the simulator.
 */
const maxAgents = Number(process.argv[2] ?? 50);
const maxCells = Number(process.argv[3] ?? 24);
const clusters = [10, 50, 200];
const matrices = [8, 24, 100];

const folder = mkdtempSync(path.join(os.tmpdir(), "mesos-matrix-bench-"));
const name = `bench-growth-${process.pid}`;

async function main(): Promise<void> {
  // Print each row right away, because the large sizes take minutes.
  const print = (...lines: readonly string[]): void => void process.stdout.write(`${lines.join("\n")}\n`);
  try {
    print(
      row("Agents", "Planned, ms", "Up, s", "Processor, s", "State, kB", "Down, s"),
      row("---", "---", "---", "---", "---", "---"),
    );
    for (const count of clusters) print(await cluster(count));
    print("", row("Cells", "Planned, ms", "Run, s", "Processor, s", "Report, kB"));
    print(row("---", "---", "---", "---", "---"));
    for (const count of matrices) print(await matrix(count));
  } finally {
    await cli("down", name).catch(() => undefined);
    rmSync(folder, { recursive: true, force: true });
  }
}

async function cluster(count: number): Promise<string> {
  const content = {
    mesos: { version: "1.11.0", image: "apache" },
    timings: "fast",
    readyTimeout: "10m",
    agents: [{ count, resources: "cpus:1;mem:64" }],
  };
  const paper = fastest(() => planned(specOf(name, content)));
  if (count > maxAgents) return row(`${count}`, paper, "", "", "", "");
  const file = path.join(folder, "cluster.yaml");
  writeFileSync(file, text("Cluster", { name, cluster: content }));
  const up = await costs("up", file);
  const state = kilobytes(JSON.stringify(readStateFile(name)));
  const down = await costs("down", name);
  return row(`${count}`, paper, up.seconds, up.processor, state, down.seconds);
}

async function matrix(count: number): Promise<string> {
  const content = text("Matrix", {
    cluster: { mesos: { version: "1.11.0", image: "simulator" }, timings: "fast" },
    axes: { "masters.env.CELL": Array.from({ length: count }, (_, i) => `${i}`) },
    test: { command: ["true"] },
  });
  const paper = fastest(() => parseMatrix(content, "bench").cells.map((cell) => planned(cell.cluster)));
  if (count > maxCells) return row(`${count}`, paper, "", "", "");
  const file = path.join(folder, "matrix.yaml");
  writeFileSync(file, content);
  const run = await costs("run", file, "--concurrency", "2", "--out", folder, "--json");
  return row(`${count}`, paper, run.seconds, run.processor, kilobytes(run.stdout));
}

/** Measures the elapsed and CPU time of a mesos-matrix command and its child processes, excluding the containers. */
async function costs(
  ...words: string[]
): Promise<{ readonly seconds: string; readonly processor: string; readonly stdout: string }> {
  const [started, before] = [performance.now(), childrenSeconds()];
  const { stdout } = await cli(...words);
  const seconds = ((performance.now() - started) / 1000).toFixed(1);
  return { seconds, processor: (childrenSeconds() - before).toFixed(1), stdout };
}

/**
 * Returns the CPU seconds used by this process's finished descendants (cutime and cstime in Linux's proc(5)).
 */
function childrenSeconds(): number {
  const [, fields = ""] = readFileSync("/proc/self/stat", "utf8").split(") ");
  const [user = 0, system = 0] = fields.split(" ").slice(13, 15).map(Number);
  return (user + system) / 100;
}

function fastest(work: () => unknown): string {
  const took = Array.from({ length: 5 }, () => {
    const started = performance.now();
    work();
    return performance.now() - started;
  });
  return Math.min(...took).toFixed(1);
}

function kilobytes(content: string): string {
  return (content.length / 1000).toFixed(0);
}

void main().catch((error: unknown) => {
  process.stderr.write(`${error instanceof Error ? (error.stack ?? error.message) : String(error)}\n`);
  process.exitCode = 1;
});
