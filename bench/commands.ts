import { mkdirSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import * as library from "../automation/library/automation";
import type { RunReport } from "../automation/report/run-report";
import {
  cli,
  cliProgram,
  execute,
  limits,
  progress,
  reportFailure,
  row,
  scratchFolder,
  text,
} from "./common";
import { median, Samples } from "./samples";

/**
 * Times the commands and script functions on a small and a ten times larger input: `npm run bench -- commands`. The
 * small one is a cluster of two agents, or a matrix of two cells. A step that changes nothing runs three times, and
 * any other once. Work that grows faster than its input has a ratio above ten. `forget-host` is left out, because it
 * needs ssh hosts.
 */
const [small, large] = [2, 20];

const mesos = { version: "1.11.0", image: "apache" };
const name = `bench-commands-${process.pid}`;

/** One size's files and measurements. */
class Trial {
  /** The steps, in their order. */
  readonly steps = new Set<string>();
  readonly samples = new Samples((step, seconds) => {
    this.steps.add(step);
    progress(`${this.size}: ${step}: ${seconds.toFixed(2)} s`);
  });

  constructor(
    readonly size: number,
    readonly folder: string,
  ) {
    mkdirSync(folder);
  }

  write(file: string, content: string): string {
    writeFileSync(path.join(this.folder, file), content);
    return path.join(this.folder, file);
  }

  clusterFile(file = "cluster.yaml", version = mesos.version): string {
    const cluster = {
      mesos: { ...mesos, version },
      agents: [{ count: this.size, resources: "cpus:1;mem:64" }],
    };
    return this.write(file, text("Cluster", { name, cluster }));
  }

  matrixFile(file = "matrix.yaml", version = mesos.version): string {
    const axes = { "masters.env.CELL": Array.from({ length: this.size }, (_, i) => `${i + 1}`) };
    const test = { command: ["true"], framework: false };
    return this.write(file, text("Matrix", { name, cluster: { mesos: { ...mesos, version } }, axes, test }));
  }

  /** Runs a command, and returns what it printed. Its input ends with its first output, which makes `lend` finish. */
  async cli(...words: string[]): Promise<string> {
    const running = execute(cliProgram, words, { ...limits, cwd: this.folder });
    running.child.stdout?.once("data", () => running.child.stdin?.end());
    return (await running).stdout;
  }

  once(step: string, ...words: string[]): Promise<string> {
    return this.samples.time(step, () => this.cli(...words));
  }

  async thrice(step: string, work: readonly string[] | (() => unknown)): Promise<void> {
    for (let round = 0; round < 3; round++)
      await this.samples.time(
        step,
        async () => await (typeof work === "function" ? work() : this.cli(...work)),
      );
  }
}

async function withoutCluster(trial: Trial): Promise<void> {
  const [cluster, matrix] = [trial.clusterFile(), trial.matrixFile()];
  const otherMatrix = trial.matrixFile("other-matrix.yaml", "1.10.0");
  for (const words of [["--version"], ["doctor"], ["versions"], ["explain", "quorum"], ["schema", "matrix"]])
    await trial.thrice(words.join(" "), words);
  await trial.thrice("completion", ["completion", "bash"]);
  await trial.once("init", "init", "new-matrix.yaml");
  await trial.thrice("check of a cluster", ["check", cluster]);
  await trial.thrice("check of a matrix", ["check", matrix]);
  await trial.thrice("plan", ["plan", cluster]);
  await trial.thrice("preview of a matrix", ["preview", matrix, "--against", otherMatrix]);
  await trial.thrice("readClusterFile()", () => library.readClusterFile(cluster));
  await trial.thrice("readMatrixFile()", () => library.readMatrixFile(matrix));
}

async function onCluster(trial: Trial): Promise<void> {
  const [file, older] = [trial.clusterFile(), trial.clusterFile("older.yaml", "1.10.0")];
  await trial.once("up", "up", file);
  await trial.thrice("up without a change", ["up", file]);
  await trial.thrice("preview", ["preview", older]);
  await trial.thrice("preview of two files", ["preview", older, "--against", file]);
  for (const command of ["env", "status", "logs", "wait"]) await trial.thrice(command, [command, name]);
  await trial.thrice("connect", ["connect", name, "--", "true"]);
  await trial.thrice("ls", ["ls"]);
  await trial.thrice("gc", ["gc", "--dry-run"]);
  await trial.once("extend", "extend", name, "--ttl", "1h");
  await trial.once("kill", "kill", name, "agent-1");
  await trial.once("start", "start", name);
  await trial.once("drill", "drill", name, "agent-restarts", "--when", "now");
  await trial.once("upgrade", "upgrade", name, "--to", "1.10.0", "--yes");
  await trial.once("down", "down", name);
  await trial.once("lend", "lend", file);
}

async function inScript(trial: Trial): Promise<void> {
  const { samples } = trial;
  const [file, older] = [trial.clusterFile(), trial.clusterFile("older.yaml", "1.10.0")];
  const silent = { onProgress: (): void => undefined };
  await samples.time("upCluster()", () => library.upCluster(file, silent));
  await trial.thrice("previewCluster()", () => library.previewCluster(older, silent));
  await trial.thrice("connectCluster()", async () => (await library.connectCluster(name, silent)).close());
  await samples.time("destroyCluster()", () => library.destroyCluster(name, silent));
  await using cluster = await samples.time("startCluster()", () => library.startCluster(file, silent));
  await trial.thrice("logs()", () => cluster.logs());
  await samples.time("killNode()", () => cluster.killNode("agent-1"));
  await samples.time("startNode()", () => cluster.startNode());
  await samples.time("drill()", () => cluster.drill({ name: "agent-restarts", when: "now" }));
  await samples.time("saveEvidence()", () => cluster.saveEvidence(path.join(trial.folder, "evidence")));
  await samples.time("stop()", () => cluster.stop());
  await samples.time("withCluster()", () => library.withCluster(file, () => undefined, silent));
}

async function onMatrix(trial: Trial): Promise<void> {
  const file = trial.matrixFile();
  const out = path.join(trial.folder, "runs");
  const first = await trial.samples.time("runMatrix(), one of two shards", () =>
    library.runMatrix(file, { out, select: { shard: { index: 1, count: 2 } }, reporter: "silent" }),
  );
  const second = JSON.parse(
    await trial.once("run, one of two shards", "run", file, "--shard", "2/2", "--out", out, "--json"),
  ) as RunReport;
  const whole = path.join(trial.folder, "merged", "whole");
  await trial.once("merge", "merge", first.out, second.out, "--out", whole);
  await trial.thrice("report", ["report", whole, "--format", "html"]);
  await trial.thrice("compare", [
    "compare",
    "masters.env.CELL=1",
    "masters.env.CELL=2",
    "--out",
    path.dirname(whole),
  ]);
  await trial.thrice("readReport()", () => library.readReport(whole));
  const report = library.readReport(whole);
  await trial.thrice("formatReport()", () => library.formatReport(report, "html"));
}

/** Searches about two or twenty versions. They are simulated, because most candidates have no image. */
async function inHistory(trial: Trial): Promise<void> {
  const [good, bad] = [trial.size === small ? "1.10.0" : "1.7.1-rc2", mesos.version];
  const test = { command: ["sh", "-c", `test "$MESOS_MATRIX_MESOS_VERSION" != ${bad}`], framework: false };
  const matrix = { name, cluster: { mesos: { image: "simulator" } }, axes: { mesos: [good, bad] }, test };
  const file = trial.write("bisect.yaml", text("Matrix", matrix));
  await trial.once("bisect", "bisect", file, "--good", good, "--bad", bad);
}

async function measure(size: number, folder: string): Promise<Trial> {
  const trial = new Trial(size, path.join(folder, `${size}`));
  for (const part of [withoutCluster, onCluster, inScript, onMatrix, inHistory]) await part(trial);
  return trial;
}

async function main(): Promise<void> {
  using folder = scratchFolder();
  try {
    progress("preparing the images");
    for (const version of ["1.10.0", mesos.version])
      await cli("up", "--mesos", version, "--image", mesos.image, "--name", name, "--", "true");
    const [few, many] = [await measure(small, folder.path), await measure(large, folder.path)];
    const rows = [...few.steps].map((step) => {
      const [a, b] = [median(few.samples.of(step)), median(many.samples.of(step))];
      return row(step, a.toFixed(2), b.toFixed(2), (b / a).toFixed(1));
    });
    const heading = [row("Step", `${small}, s`, `${large}, s`, "Ratio"), row("---", "---", "---", "---")];
    process.stdout.write(`${[...heading, ...rows].join("\n")}\n`);
  } finally {
    await cli("down", name).catch(() => undefined);
  }
}

void main().catch(reportFailure);
