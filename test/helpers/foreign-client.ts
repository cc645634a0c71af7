import assert from "node:assert/strict";
import { spawn, type ChildProcess } from "node:child_process";
import { join } from "node:path";
import { until } from "./until";

/** Describes a third-party client program in `test/fixtures/clients` and how to start it. */
export interface ForeignKind {
  readonly name: string;
  /** Whether the client uses libprocess messages (the v0 API), which work with every Mesos version. */
  readonly v0: boolean;
  /**
   * The command that starts the client. The framework name, a FIFO path and the master addresses are appended
   * to it.
   */
  readonly argv: readonly string[];
  /** Extra environment variables. */
  readonly env?: Readonly<Record<string, string>>;
  /** Whether the client finds the leading master through ZooKeeper. */
  readonly byZooKeeper?: true;
}

const DIST = join(__dirname, "..", "..");
const foreignClientPath = (name: string): string => join(DIST, "foreign-clients", name);

/** A framework that uses the libprocess scheduler driver from mesos-go. */
export const goDriver: ForeignKind = {
  name: "mesos-go-driver",
  v0: true,
  byZooKeeper: true,
  argv: [foreignClientPath("mesos-go-v0"), "-logtostderr"],
};

export const foreignKinds: readonly ForeignKind[] = [
  goDriver,
  { name: "mesos-go-json", v0: false, argv: [foreignClientPath("mesos-go-v1")] },
  { name: "mesos-go-protobuf", v0: false, argv: [foreignClientPath("mesos-go-v1"), "-protobuf"] },
  {
    name: "avmesos",
    v0: false,
    argv: [
      foreignClientPath("python/bin/python"),
      join(DIST, "..", "test/fixtures/clients/avmesos_framework.py"),
    ],
  },
  {
    name: "mesos-framework",
    v0: false,
    argv: [process.execPath, join(DIST, "test/fixtures/clients/npm-framework.js")],
  },
];

/** A framework with a custom executor, both using libprocess drivers. */
export const driverWithExecutor: ForeignKind = {
  name: "mesos-go-executor",
  v0: true,
  argv: [foreignClientPath("mesos-go-v0-executor")],
};

/** Runs a scenario on all versions in parallel, and reports every failure. */
export async function onEach(tags: readonly string[], run: (tag: string) => Promise<void>): Promise<void> {
  const results = await Promise.allSettled(tags.map(run));
  const failures = results.flatMap((result, i) =>
    result.status === "rejected" ? [`${tags[i] ?? ""}: ${String(result.reason)}`] : [],
  );
  assert.deepEqual(failures, []);
}

/** A running framework and its output. */
export class ForeignClient implements AsyncDisposable {
  private readonly lines: string[] = [];
  private readonly child: ChildProcess;
  private readonly gone: Promise<unknown>;
  private errors = "";

  constructor(
    readonly kind: ForeignKind,
    where: { readonly cwd: string; readonly fifo: string; readonly masters: string },
  ) {
    const [program = "", ...argv] = kind.argv;
    this.child = spawn(program, [...argv, kind.name, where.fifo, where.masters], {
      cwd: where.cwd,
      env: { ...process.env, ...kind.env },
      stdio: ["pipe", "pipe", "pipe"],
    });
    let rest = "";
    this.child.stdout?.on("data", (chunk: Buffer) => {
      const [last = "", ...whole] = `${rest}${chunk.toString()}`.split("\n").reverse();
      rest = last;
      this.lines.push(...whole.reverse());
    });
    this.child.stderr?.on(
      "data",
      (chunk: Buffer) => (this.errors = `${this.errors}${chunk.toString()}`.slice(-20_000)),
    );
    this.child.stdin?.on("error", () => undefined);
    this.gone = new Promise((resolve) => {
      this.child.once("exit", resolve);
      this.child.once("error", (error) => {
        this.errors += error.message;
        resolve(undefined);
      });
    });
  }

  /** Returns the details that the client printed for each event of this kind, oldest first. */
  said(event: string): string[] {
    return this.lines.flatMap((line) => (line.startsWith(`${event} `) ? [line.slice(event.length + 1)] : []));
  }

  /** Maps the id of each running task to its agent. */
  running(): Map<string, string> {
    const tasks = new Map<string, string>();
    for (const line of this.lines) {
      const [event, task = "", agent = ""] = line.split(" ");
      if (event === "running") tasks.set(task, agent);
      if (event === "lost" || event === "finished") tasks.delete(task);
    }
    return tasks;
  }

  /**
   * Waits for a condition. Fails on timeout, or as soon as the client exits or reports an error. The failure
   * message includes the client's output.
   */
  async until(what: string, condition: () => boolean, seconds = 150): Promise<void> {
    const hasFailed = (): boolean => this.said("error").length > 0 || this.child.exitCode !== null;
    try {
      await until(what, () => (condition() || hasFailed() ? true : undefined), seconds);
      if (condition() && this.said("error").length === 0) return;
    } catch {
      // Ignore the timeout here, so that the code below reports it like any other failure.
    }
    const output = [...this.lines.slice(-60), ...this.errors.split("\n").slice(-40)].join("\n");
    throw new Error(
      `${this.kind.name}: gave up waiting for ${what} (exit code ${this.child.exitCode}):\n${output}`,
    );
  }

  /** Returns the end of the client's stderr. */
  log(): string {
    return this.errors;
  }

  reconcile(): void {
    this.order("reconcile");
  }

  /** Writes a line to the client's standard input. */
  order(line: string): void {
    this.child.stdin?.write(`${line}\n`);
  }

  exitCode(): number | null {
    return this.child.exitCode;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.child.kill("SIGKILL");
    await this.gone;
  }
}
