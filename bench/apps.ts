import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { cli, progress, reportFailure, row, text } from "./common";

/** Measures how an unchanged `mesos-matrix up` grows with the number of apps: `npm run bench -- apps [ROUNDS]`. */
const rounds = Number(process.argv[2] ?? 5);
const sizes = [5, 50];

const folder = mkdtempSync(path.join(os.tmpdir(), "mesos-matrix-bench-"));
const nameOf = (size: number): string => `bench-apps-${process.pid}-${size}`;

async function main(): Promise<void> {
  try {
    const files = sizes.map(clusterFile);
    for (const file of files) await seconds(file);
    // Both clusters run throughout, and take turns, so that each sees the same load.
    const times = sizes.map((): number[] => []);
    for (let round = 1; round <= rounds; round++) {
      progress(`round ${round} of ${rounds}`);
      for (const [i, file] of files.entries()) times[i]?.push(await seconds(file));
    }
    const medians = times.map((all) => all.toSorted((a, b) => a - b)[Math.floor(rounds / 2)] ?? 0);
    const lines = [
      row("Apps", "Unchanged up, s", "Ratio"),
      row("---", "---", "---"),
      ...medians.map((median, i) =>
        row(`${sizes[i]}`, median.toFixed(1), (median / (medians[0] ?? 1)).toFixed(2)),
      ),
    ];
    process.stdout.write(`${lines.join("\n")}\n`);
  } finally {
    for (const size of sizes) await cli("down", nameOf(size)).catch(() => undefined);
    rmSync(folder, { recursive: true, force: true });
  }
}

function clusterFile(size: number): string {
  const cluster = {
    mesos: { version: "1.11.0", image: "apache" },
    marathon: { version: "1.7.216", image: "simulator" },
    agents: [{ resources: "cpus:8;mem:4096" }],
    apps: Array.from({ length: size }, (_, i) => ({
      id: `/app-${i}`,
      cmd: "exec sleep 9999",
      cpus: 0.1,
      mem: 32,
    })),
  };
  const file = path.join(folder, `${size}.yaml`);
  writeFileSync(file, text("Cluster", { name: nameOf(size), cluster }));
  return file;
}

async function seconds(file: string): Promise<number> {
  const started = performance.now();
  await cli("up", file);
  return (performance.now() - started) / 1000;
}

void main().catch(reportFailure);
