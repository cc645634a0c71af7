import { writeFileSync } from "node:fs";
import * as path from "node:path";
import { exchangeFile, readExchange } from "../../automation/observation/exchange/message";
import type { RunReport } from "../../automation/report/run-report";
import { packageRoot } from "../../core/system/paths";
import { cli, cliProgram, execute, limits, progress, row, scratchFolder, text } from "../common";
import { allProcesses, cpuOfEndedChildren, family, type Process } from "../processes";

/**
 * `npm run bench -- tasks [COUNT]` runs a framework with many real tasks in three cells: the second fails its last task,
 * and the third is the second with TLS. It measures the CPU time that our processes use to record each cell, and to
 * compare the first two.
 */
const versions = ["1.10.0", "1.11.0"];
const scheduler = path.join(__dirname, "scheduler.js");

/** The CPU seconds that each kind of process used during one test. */
type Costs = Record<"node" | "docker" | "perl" | "tcpdump", number>;

function matrixOf(tasks: number): string {
  const mounts = [{ source: path.join(packageRoot, "bench", "tasks"), target: "/bench" }];
  const script = `case $MESOS_MATRIX_MESOS_VERSION in ${versions[0] ?? ""}) last=FINISHED ;; *) last=FAILED ;; esac`;
  return text("Matrix", {
    name: `bench-${process.pid}`,
    cluster: {
      mesos: { image: "apache" },
      agents: [{ resources: "cpus:2;mem:1024", mounts }],
      timings: "fast",
    },
    axes: { mesos: versions, tls: [false] },
    include: [{ mesos: versions[1], tls: true }],
    test: {
      command: ["sh", "-c", `${script}; exec "$@" TASK_$last`, "sh", process.execPath, scheduler, `${tasks}`],
      timeout: "30m",
    },
  });
}

function kindOf({ argv }: Process, isOfRun: boolean): keyof Costs | undefined {
  if (/^\S*perl\0.*record\.pl\0/.test(argv)) return "perl";
  if (argv.startsWith("/opt/mesos-matrix/tcpdump\0")) return "tcpdump";
  if (!isOfRun || argv.includes(scheduler)) return undefined;
  return argv.startsWith("docker\0") ? "docker" : "node";
}

/** Adds up what our processes use while a test runs, by the test's process id. */
function watchCosts(run: number): Disposable & { readonly tests: Map<number, Costs> } {
  const tests = new Map<number, Costs>();
  let before = new Map<number, number>();
  let previous: Costs | undefined;
  const timer = setInterval(() => {
    const all = allProcesses();
    const ours = family(run, all);
    const test = ours.find(({ argv }) => argv.startsWith(`${process.execPath}\0${scheduler}\0`))?.pid;
    if (test !== undefined && !tests.has(test)) tests.set(test, { node: 0, docker: 0, perl: 0, tcpdump: 0 });
    const current = tests.get(test ?? NaN);
    // The interval in which a test ends counts too, because its last packets are decoded then.
    const costs = current ?? previous;
    for (const one of all) {
      const kind = kindOf(one, ours.includes(one));
      if (costs !== undefined && kind !== undefined)
        costs[kind] += one.cpu - (before.get(one.pid) ?? one.cpu);
    }
    before = new Map(all.map(({ pid, cpu }) => [pid, cpu]));
    previous = current;
  }, 500);
  return { tests, [Symbol.dispose]: () => clearInterval(timer) };
}

async function measure(tasks: number, folder: string): Promise<string[]> {
  const file = path.join(folder, "matrix.yaml");
  writeFileSync(file, matrixOf(tasks));
  progress(`running ${tasks} tasks on ${versions.join(", on ")}, and with TLS`);
  // Otherwise Pulumi would create or remove the other cell's cluster during a test, and count as recording it.
  const oneByOne = ["--concurrency", "1", "--look-ahead", "never"];
  const args = ["run", file, ...oneByOne, "--out", path.join(folder, "runs"), "--json"];
  const running = execute(cliProgram, args, { ...limits, timeout: 0 });
  using watched = watchCosts(running.child.pid ?? NaN);
  // The run exits with 1, because one cell fails.
  const { stdout, stderr } = await running.catch((error: unknown) => error as Awaited<typeof running>);
  const { out, cells } = JSON.parse(stdout) as RunReport;
  if (cells[1]?.difference?.findings[0]?.text.includes(`TASK_FAILED for "task-${tasks}"`) !== true)
    throw new Error(`the comparison missed the failed task:\n${stderr}`);

  const folders = cells.map(({ name }) => path.join(out, name));
  const [passed = "", failed = ""] = folders;
  const before = cpuOfEndedChildren();
  await cli("compare", failed, passed);
  const comparing = cpuOfEndedChildren() - before;
  const tests = [...watched.tests.values()];
  const rows = tests.map((costs, i) => {
    const { messages = [], gaps = [] } = readExchange(path.join(folders[i] ?? "", exchangeFile)) ?? {};
    if (gaps[0] !== undefined) throw new Error(`a record is incomplete: ${gaps[0].text}`);
    const seconds = [costs.node, costs.docker, costs.perl, costs.tcpdump, comparing];
    const all = [...seconds, seconds.reduce((a, b) => a + b)];
    return row(versions[i] ?? "TLS", `${messages.length}`, ...all.map((value) => value.toFixed(1)));
  });
  const [, plain = NaN, secured = NaN] = tests.map((costs) => Object.values(costs).reduce((a, b) => a + b));
  return [...rows, "", `Recording with TLS costs ${(secured / plain).toFixed(2)} times as much as without.`];
}

async function main(tasks: number): Promise<void> {
  using folder = scratchFolder();
  const columns = ["Mesos", "Messages", "Node", "docker", "Perl", "tcpdump", "compare", "Sum"];
  const lines = [row(...columns), row(...columns.map(() => "---")), ...(await measure(tasks, folder.path))];
  process.stdout.write(`CPU seconds for ${tasks} tasks:\n\n${lines.join("\n")}\n`);
}

void main(Number(process.argv[2] ?? 10_000));
