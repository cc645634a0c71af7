import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { planned } from "../automation/cli/info/plan";
import { privateState } from "../core/pulumi/stack-state";
import { cli, reportFailure, row, specOf, text } from "./common";

/**
 * Measures how time and the state grow with a cluster's size: `npm run bench -- growth [AGENTS]`. Planning is measured
 * at every size. Clusters of up to AGENTS agents (default 50) are also started with real Mesos.
 */
const maxAgents = Number(process.argv[2] ?? 50);
const clusters = [10, 50, 200];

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
  const state = kilobytes(JSON.stringify(privateState(name)));
  const down = await costs("down", name);
  return row(`${count}`, paper, up.seconds, up.processor, state, down.seconds);
}

/** Measures the elapsed and CPU time of a mesos-matrix command and its child processes, excluding the containers. */
async function costs(...words: string[]): Promise<{ readonly seconds: string; readonly processor: string }> {
  const started = performance.now();
  const before = childrenSeconds();
  await cli(...words);
  const seconds = ((performance.now() - started) / 1000).toFixed(1);
  return { seconds, processor: (childrenSeconds() - before).toFixed(1) };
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

void main().catch(reportFailure);
