import assert from "node:assert/strict";
import { type ChildProcess, execFileSync, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import { ownProcess } from "../../core/system/process-name";
import { badCommands } from "./advice";
import type { RunReport } from "../../automation/report/run-report";
import type { ImageOptions } from "../../core/images/registry/look-up";
import { apacheImage } from "../../core/images/sources/apache/apache";
import { packageRoot, stateDir } from "../../core/system/paths";
import { docker } from "../../core/engine/docker";
import { record } from "./ledger";

export const root = packageRoot;

/** The default image options, without progress output. */
export const quietOptions: ImageOptions = {
  onProgress: () => undefined,
  signal: undefined,
  registry: undefined,
  refresh: false,
};

/**
 * Master flags that lengthen the timeouts. Without them, `timings: fast` can cause a master on a busy machine
 * to lose its leadership and its agents.
 */
export const patient = { zk_session_timeout: "10secs", agent_ping_timeout: "10secs" };

/**
 * Returns an `image` setting that treats the locally built Mesos images as custom images. Containers with a
 * custom image are replaced when the version changes, whereas those with `image: apache` are upgraded in
 * place.
 */
export async function vendorImage(versions: readonly string[]): Promise<object> {
  const [first] = await Promise.all([...new Set(versions)].map((one) => apacheImage(one, quietOptions)));
  const [repository, tag] = first?.reference.replace(/:[\d.]+/, ":{version}").split(":") ?? [];
  return { custom: { repository, tag } };
}

/** Returns a `mesos` setting that runs one real release as a custom image. */
export async function vendorMesos(version: string): Promise<object> {
  return { version, image: await vendorImage([version]) };
}

/** A process's exit code and output. */
export interface Ended {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** A running program. */
export interface Running {
  readonly child: ChildProcess;
  readonly ended: Promise<Ended>;
  /** Resolves when stderr matches; rejects if the program exits first. */
  sees(pattern: RegExp): Promise<void>;
}

/**
 * Starts a program, by default in the repository root, and kills it after `seconds`. Its `ended` rejects if it has recommended a
 * command that cannot work.
 */
export function start(
  argv: readonly string[],
  {
    env = {},
    seconds = 240,
    cwd = root,
  }: { env?: Readonly<Record<string, string>>; seconds?: number; cwd?: string } = {},
): Running {
  const [program = "", ...args] = argv;
  // Pulumi looks for its login below the account's home folder, so a HOME of its own would not hide the user's.
  const login = env.HOME === undefined ? {} : { PULUMI_CREDENTIALS_PATH: path.join(env.HOME, ".pulumi") };
  const child = spawn(path.resolve(root, program), args, {
    cwd,
    env: { ...shellEnvironment(), ...login, ...env },
    stdio: ["ignore", "pipe", "pipe"],
  });
  const timer = setTimeout(() => child.kill("SIGKILL"), seconds * 1000);
  const exited = endOf(child).finally(() => clearTimeout(timer));
  let stderr = "";
  const watchers = new Set<() => void>();
  child.stderr.on("data", (chunk: string) => {
    stderr += chunk;
    for (const watcher of watchers) watcher();
  });
  const ended = exited.then(async (end) => {
    const state =
      env.XDG_STATE_HOME === undefined ? stateDir() : path.join(env.XDG_STATE_HOME, "mesos-matrix");
    // A killed program may have printed half a command.
    const bad = end.code === null ? [] : await badCommands(`${end.stdout}\n${stderr}`, state);
    if (bad.length > 0)
      throw new Error(`${argv.join(" ")} recommends\n${bad.join("\n")}\n\n${end.stdout}${stderr}`);
    return end;
  });
  const sees = (pattern: RegExp): Promise<void> =>
    new Promise((resolve, reject) => {
      const look = (): void => {
        if (pattern.test(stderr)) resolve();
      };
      watchers.add(look);
      look();
      void exited.then(() => {
        reject(new Error(`the command exited without printing ${String(pattern)}:\n${stderr}`));
      });
    });
  return { child, ended, sees };
}

/** Collects a child's output until it exits. Rejects if it cannot start. */
export async function endOf(child: ChildProcess): Promise<Ended> {
  let stdout = "";
  let stderr = "";
  child.stdout?.setEncoding("utf8").on("data", (chunk: string) => (stdout += chunk));
  child.stderr?.setEncoding("utf8").on("data", (chunk: string) => (stderr += chunk));
  const [code] = (await once(child, "close")) as [number | null];
  return { code, stdout, stderr };
}

/** Returns the environment of a user's shell, without the test runner's Pulumi variables. */
function shellEnvironment(): NodeJS.ProcessEnv {
  const runnerVariable = /^(PULUMI_|NODE_COMPILE_CACHE$|MESOS_MATRIX_PULUMI_ROOT$|MESOS_MATRIX_OWN_ENV$)/;
  return Object.fromEntries(Object.entries(process.env).filter(([name]) => !runnerVariable.test(name)));
}

/** Runs bin/mesos-matrix and waits for it to exit. */
export function cli(args: readonly string[], options?: Parameters<typeof start>[1]): Promise<Ended> {
  return start(["bin/mesos-matrix", ...args], options).ended;
}

/** Asserts that a program succeeds, and returns its stdout. */
export async function succeeds(program: Promise<Ended>): Promise<string> {
  return (await succeeded(program)).stdout;
}

/** Like `succeeds`, but returns all of the output. */
export async function succeeded(program: Promise<Ended>): Promise<Ended> {
  const ended = await program;
  assert.equal(ended.code, 0, ended.stdout + ended.stderr);
  return ended;
}

/** Parses the report that `run --json` prints. */
export function reportOf(json: string): RunReport {
  return JSON.parse(json) as RunReport;
}

/** Returns the text of a cluster file. It is written as JSON, which is valid YAML. */
export function clusterText(cluster: object, name?: string): string {
  return JSON.stringify({ apiVersion: "mesos-matrix/v1", kind: "Cluster", name, cluster });
}

/** A folder that a test fills. */
export abstract class Folder {
  abstract readonly path: string;

  at(...names: string[]): string {
    return path.join(this.path, ...names);
  }

  /** Writes a file, with the folders above it, and returns its path. An object is written as JSON. */
  file(name: string, content: string | object): string {
    const file = this.at(name);
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(
      file,
      typeof content === "string" || content instanceof Uint8Array ? content : JSON.stringify(content),
    );
    return file;
  }

  /** Like `file`, but everyone may run it. */
  program(name: string, script: string): string {
    const file = this.file(name, script);
    chmodSync(file, 0o755);
    return file;
  }

  /** Returns a PATH on which this folder's programs come first. */
  searchPath(): string {
    return `${this.path}:${process.env.PATH ?? ""}`;
  }

  git(...args: string[]): string {
    const user = ["-c", "user.name=dev", "-c", "user.email=dev@example.org", "-c", "commit.gpgSign=false"];
    return execFileSync("git", ["-C", this.path, ...user, ...args], { encoding: "utf8", stdio: "pipe" });
  }
}

/** A temporary folder that is removed at the end of the scope. */
export class Scratch extends Folder {
  readonly path = record("folders", mkdtempSync(path.join(os.tmpdir(), "mesos-matrix-test-")));

  [Symbol.dispose](): void {
    rmSync(this.path, { recursive: true, force: true });
  }
}

/** Writes a `docker` that fails, and notes that it was called. A program with this `env` finds it first. */
export function forbidDocker(folder: Folder): { env: { PATH: string }; called: () => boolean } {
  const note = folder.at("called");
  folder.program("docker", `#!/bin/sh\ntouch ${note}\nexit 1\n`);
  return { env: { PATH: folder.searchPath() }, called: () => existsSync(note) };
}

/** Appends a random suffix, so that no other test uses the same name. */
export function uniqueName(prefix: string): string {
  return record("names", `${prefix}-${randomBytes(3).toString("hex")}`);
}

/** Lists the names of all containers, networks and volumes that match a label filter. */
export async function labelled(filter = "mesos-matrix.cluster"): Promise<string[]> {
  const all = await Promise.all([
    docker(["container", "ls", "--all", "--filter", `label=${filter}`, "--format", "{{.Names}}"]),
    docker(["network", "ls", "--filter", `label=${filter}`, "--format", "{{.Name}}"]),
    docker(["volume", "ls", "--filter", `label=${filter}`, "--format", "{{.Name}}"]),
  ]);
  return all.flatMap((text) => text.split("\n").filter(Boolean)).sort();
}

/** Removes a cluster and the folder of its files. Fails if `down` fails, or leaves anything on the engine. */
export async function tearDown(name: string, scratch: Scratch): Promise<void> {
  const { code, stderr } = await cli(["down", name]);
  scratch[Symbol.dispose]();
  assert.equal(code, 0, stderr);
  assert.deepEqual(await labelled(`mesos-matrix.cluster=${name}`), []);
}

/** Lists the containers, networks and volumes that are labelled with this run's id. */
export function objectsOfRun(run: string): Promise<string[]> {
  return labelled(`mesos-matrix.run=${run}`);
}

/** Lists a run's clusters that still have containers. `out` is the run's results folder. */
export async function clustersIn(out: string): Promise<string[]> {
  const run = readdirSync(out).find((name) => /^[0-9a-f]{8}$/.test(name));
  if (run === undefined) return [];
  const format = '{{.Label "mesos-matrix.cluster"}}';
  const names = await docker([
    "ps",
    "--all",
    "--filter",
    `label=mesos-matrix.run=${run}`,
    "--format",
    format,
  ]);
  return [...new Set(names.split("\n").filter(Boolean))];
}

/** Counts the processes on this machine, including those in containers, whose argv[0] is `marker`. */
export async function processesNamed(marker: string): Promise<number> {
  const { stdout } = await start(["test/fixtures/programs/count-processes.sh", marker]).ended;
  if (!/^\d+\n$/.test(stdout))
    throw new Error(`unexpected output from count-processes.sh: ${JSON.stringify(stdout)}`);
  return Number(stdout);
}

/** An agent with these flags never registers, because a master without a domain ignores agents that have one. */
export const neverRegisters = {
  domain: JSON.stringify({ fault_domain: { region: { name: "far" }, zone: { name: "away" } } }),
};

/** Returns the id of a process that has already exited. */
export function deadProcess(): string {
  const pid = Number(
    execFileSync(process.execPath, ["-e", "console.log(process.pid)"], { encoding: "utf8" }),
  );
  return ownProcess().replace(/^\d+\.\d+/, `${pid}.1`);
}
