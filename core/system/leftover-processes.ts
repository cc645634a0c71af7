import { readdirSync, readlinkSync } from "node:fs";
import * as path from "node:path";
import { ownVariables, stateVariable } from "./child-process";
import { parentOf, trySignal } from "./process-name";
import { stateDir } from "./paths";
import { orUndefined } from "../base/errors";
import { tryReadText } from "./try-read";
import * as os from "node:os";

/** This variable is set to the cluster's name in a worker and all its descendants. See `markWorker`. */
export const workerVariable = "MESOS_MATRIX_WORKER";

/** The worker's entry point, used to recognise its process. */
export const workerProgram = "worker-main.js";

/** An unused argument of a pool's worker. A process's title replaces its arguments, so it cannot be longer. */
export const roomForTitle = "-".repeat(64);

/**
 * Marks this worker, and the processes that it starts from now on, as working on a cluster or on none. The worker
 * itself is marked by its title, because /proc shows only the environment that a process started with.
 */
export function markWorker(cluster: string | undefined): void {
  process.title = cluster === undefined ? workerProgram : `${workerProgram} ${cluster}`;
  if (cluster === undefined) Reflect.deleteProperty(process.env, workerVariable);
  else process.env[workerVariable] = cluster;
}

/**
 * Matches an argument of Gradle's daemon or of its compiler daemons. They serve every build of the user, also in
 * other runs and in an IDE, take each build's environment from its client, and exit by themselves when idle.
 */
const buildDaemon =
  /^(?:org\.gradle\.launcher\.daemon\.bootstrap\.GradleDaemon|org\.jetbrains\.kotlin\.daemon\.KotlinCompileDaemon)$|^'?Gradle Worker Daemon \d/;

export interface LeftoverProcess {
  readonly pid: number;
  readonly argv: readonly string[];
}

interface MarkedProcess extends LeftoverProcess {
  readonly cluster: string;
  /** Whether it works for another state folder than this process. */
  readonly isForeign: boolean;
  /** Set if a cell's test started the process. `run` is the folder of the cell's run. */
  readonly test: { readonly run: string; readonly masters: readonly string[] } | undefined;
}

/**
 * Finds a cluster's worker process and its descendants, if they are still running. Examples are plugins left by a
 * killed Pulumi process and daemons started by a test. Processes are matched by their environment, so they are
 * found even if they have left their process group. Works only on Linux.
 */
export function leftoverProcessesOf(cluster: string): LeftoverProcess[] {
  return markedProcesses()
    .filter((one) => one.cluster === cluster)
    .map(({ pid, argv }) => ({ pid, argv }));
}

/** The pid of the cluster's worker, which leads its own process group. Undefined if it is not running. */
export function workerOf(cluster: string): number | undefined {
  return leftoverProcessesOf(cluster).find(({ argv }) => isWorker(argv))?.pid;
}

/**
 * Kills a cluster's leftover processes, but spares a daemon that another cell's test may be using. The run calls
 * `endSparedProcesses` for those later.
 */
export function endLeftoverProcesses(cluster: string): { readonly hasSpared: boolean } {
  const all = markedProcesses();
  const busy = runsWithTests(all.filter((one) => one.cluster !== cluster));
  // A process that is connected to its cell's masters is a framework. It would join the next cluster at that address.
  const mayBeShared = ({ pid, test }: MarkedProcess): boolean =>
    test !== undefined && busy.has(test.run) && !isConnectedTo(pid, test.masters);
  const own = all.filter((one) => one.cluster === cluster && !one.isForeign);
  const unshared = own.filter((one) => !mayBeShared(one));
  end(unshared);
  return { hasSpared: unshared.length < own.length };
}

/**
 * Kills the plugins of a killed Pulumi, with the helper programs that they run. Each plugin leads a process group of its
 * own, so it would go on changing the cluster for minutes.
 */
export function endLeftoverPlugins(cluster: string): void {
  const plugins = markedProcesses().filter(
    (one) =>
      one.cluster === cluster &&
      !one.isForeign &&
      one.test === undefined &&
      /^pulumi-(?:resource|language)-/.test(path.basename(one.argv[0] ?? "")),
  );
  end(plugins.flatMap((one) => [{ ...one, pid: -one.pid }, one]));
}

/** Kills what the tests of these finished cells left behind, unless a test of their run is still running. */
export function endSparedProcesses(clusters: readonly string[]): void {
  const all = markedProcesses();
  const busy = runsWithTests(all);
  end(
    all.filter(
      ({ cluster, test }) => clusters.includes(cluster) && test !== undefined && !busy.has(test.run),
    ),
  );
}

function end(leftovers: readonly LeftoverProcess[]): void {
  for (const { pid, argv } of leftovers) {
    if (argv.some((word) => buildDaemon.test(word))) continue;
    trySignal(pid, "SIGKILL");
  }
}

/** The runs in which a test is running. Unlike a leftover, a test's command is the child of a worker. */
function runsWithTests(all: readonly MarkedProcess[]): Set<string> {
  return new Set(
    all.flatMap(({ pid, test }) =>
      test !== undefined && isWorker(read(`/proc/${parentOf(pid)}/cmdline`)) ? [test.run] : [],
    ),
  );
}

function isWorker(argv: readonly string[]): boolean {
  return clusterInTitle(argv) !== undefined || argv.some((word) => path.basename(word) === workerProgram);
}

function clusterInTitle([title = ""]: readonly string[]): string | undefined {
  return title.startsWith(`${workerProgram} `) ? title.slice(workerProgram.length + 1) : undefined;
}

function markedProcesses(): MarkedProcess[] {
  const names = orUndefined(() => readdirSync("/proc")) ?? [];
  const pids = names.map(Number).filter(Number.isInteger);
  return pids.flatMap((pid) => {
    if (pid === process.pid) return [];
    const environment = read(`/proc/${pid}/environ`);
    const value = (name: string): string | undefined =>
      environment.find((entry) => entry.startsWith(`${name}=`))?.slice(name.length + 1);
    // Kernel threads and other users' processes show no environment.
    const argv = environment.length > 1 ? read(`/proc/${pid}/cmdline`) : [];
    const cluster = clusterInTitle(argv) ?? value(workerVariable);
    if (cluster === undefined) return [];
    const out = value("MESOS_MATRIX_OUT");
    // A worker that the test started through our CLI inherits the test's variables, but is ours.
    const ofTest =
      out !== undefined && value("MESOS_MATRIX_CLUSTER") === cluster && value(ownVariables) === undefined;
    const test = ofTest
      ? { run: path.dirname(out), masters: value("MESOS_MATRIX_MASTERS")?.split(",") ?? [] }
      : undefined;
    return [{ pid, argv, cluster, test, isForeign: (value(stateVariable) ?? stateDir()) !== stateDir() }];
  });
}

/**
 * Reads a NUL-separated list from /proc. Returns an empty list if the process has exited or belongs to
 * another user.
 */
function read(file: string): string[] {
  return tryReadText(file)?.split("\0") ?? [];
}

/**
 * Whether a process has a TCP connection to one of the addresses. Works only on Linux.
 * @param addresses IPv4 addresses with ports, such as `10.0.0.2:5050`
 */
function isConnectedTo(pid: number, addresses: readonly string[]): boolean {
  const wanted = addresses.map(inKernelNotation);
  // The JVM connects to IPv4 addresses from IPv6 sockets, whose peer addresses end with the IPv4 address.
  const sockets = ["tcp", "tcp6"]
    .flatMap((table) => tryReadText(`/proc/${pid}/net/${table}`)?.split("\n") ?? [])
    .map((row) => row.trim().split(/\s+/))
    .filter(([, , peer = ""]) => wanted.some((address) => peer.endsWith(address)))
    .map((columns) => `socket:[${columns[9] ?? ""}]`);
  // The process may exit or close a file at any moment.
  return (orUndefined(() => readdirSync(`/proc/${pid}/fd`)) ?? []).some((fd) =>
    sockets.includes(orUndefined(() => readlinkSync(`/proc/${pid}/fd/${fd}`)) ?? ""),
  );
}

/** Writes an address as /proc/net/tcp does: in hexadecimal, with the IP address in the machine's byte order. */
function inKernelNotation(address: string): string {
  const [host = "", port = ""] = address.split(":");
  const bytes = Buffer.from(host.split(".").map(Number));
  if (os.endianness() === "LE") bytes.reverse();
  return `${bytes.toString("hex")}:${Number(port).toString(16).padStart(4, "0")}`.toUpperCase();
}
