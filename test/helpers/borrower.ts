import assert from "node:assert/strict";
import { spawn, type ChildProcessWithoutNullStreams } from "node:child_process";
import { once } from "node:events";
import { readdirSync } from "node:fs";
import * as path from "node:path";
import { parentOf, trySignal } from "../../core/system/process-name";
import { until } from "./until";
import type { Project } from "./warm-project";
import { root, type Ended } from "./harness";

/** A process that borrows a cluster. As in an IDE, it leads its own process group. */
export class Borrower implements Disposable {
  readonly child: ChildProcessWithoutNullStreams;
  readonly ended: Promise<Ended>;
  readonly #output = { stdout: "", stderr: "" };

  constructor(
    project: Pick<Project, "scratch" | "env">,
    [program = "", ...args]: readonly string[],
    cwd = project.scratch.path,
  ) {
    const inherited = Object.entries(process.env).filter(([name]) => !/^(PULUMI|MESOS_MATRIX)_/.test(name));
    const PATH = [path.join(root, "bin"), project.env.PATH ?? process.env.PATH].join(path.delimiter);
    const env = { ...Object.fromEntries(inherited), ...project.env, PATH };
    this.child = spawn(program, args, { cwd, env, detached: true });
    for (const name of ["stdout", "stderr"] as const)
      this.child[name].setEncoding("utf8").on("data", (text: string) => (this.#output[name] += text));
    this.child.stdin.on("error", () => undefined);
    this.ended = once(this.child, "close").then(([code]) => ({
      code: code as number | null,
      ...this.#output,
    }));
  }

  /** Waits until the output matches, and returns the first group of the match. */
  async prints(pattern: RegExp): Promise<string> {
    const find = (): string | undefined => {
      const text = `${this.#output.stdout}\n${this.#output.stderr}`;
      const match = pattern.exec(text);
      if (match === null && this.child.stdout.closed) assert.fail(`${String(pattern)} is not in:\n${text}`);
      return match === null ? undefined : (match[1] ?? match[0]);
    };
    return until(`output that matches ${String(pattern)}`, find, 300);
  }

  /** Sends a signal to the process group. */
  signalGroup(signal: NodeJS.Signals): void {
    trySignal(-this.child.pid!, signal);
  }

  /** Kills the process and all of its descendants, including those in other process groups. */
  killTree(): void {
    killTree(this.child.pid!);
  }

  [Symbol.dispose](): void {
    if (!this.child.stdout.closed) this.signalGroup("SIGKILL");
  }
}

export function killTree(top: number): void {
  for (const pid of treeOf(top)) trySignal(pid, "SIGKILL");
}

function treeOf(top: number): number[] {
  const parents = readdirSync("/proc")
    .filter((name) => /^\d+$/.test(name))
    .map((pid) => ({ pid: Number(pid), parent: parentOf(Number(pid)) }));
  const below = (pid: number): number[] => [
    pid,
    ...parents.filter(({ parent }) => parent === pid).flatMap((child) => below(child.pid)),
  ];
  return below(top);
}
