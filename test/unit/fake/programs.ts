// Answers for `docker` and `pulumi` at the place where Node starts a program, so that all of our own code runs.
import childProcess, { type SpawnOptions } from "node:child_process";
import { EventEmitter, once } from "node:events";
import { connect } from "node:net";
import * as path from "node:path";
import { PassThrough } from "node:stream";
import { buffer, json } from "node:stream/consumers";
import { mock } from "node:test";

export interface Call {
  readonly program: string;
  readonly args: readonly string[];
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  /** Like all output, it has one character per byte. */
  readonly input: string;
}

/** By default, a program succeeds and prints nothing. */
export interface Reply {
  readonly code?: number;
  readonly stdout?: string;
  readonly stderr?: string;
}

/** Lasts until `mock.reset()`. */
export function fakePrograms(answer: (call: Call) => Promise<Reply>): void {
  const { spawn } = childProcess;
  mock.method(childProcess, "spawn", (file: string, args: string[], options: SpawnOptions = {}) => {
    const program = path.basename(file);
    if (program !== "docker" && program !== "pulumi") return spawn(file, args, options);
    const streams = { stdin: new PassThrough(), stdout: new PassThrough(), stderr: new PassThrough() };
    const child = Object.assign(new EventEmitter(), streams, { kill: () => end(null) });
    const end = (code: number | null): void => {
      for (const event of ["exit", "close"]) child.emit(event, code, code === null ? "SIGKILL" : null);
    };
    const run = async (): Promise<void> => {
      // Other commands may be left with an open stdin.
      const readsInput =
        args.some((arg) => ["load", "import"].includes(arg)) ||
        /cp - |head -c |--name mesos-matrix-build-/.test(args.join(" "));
      const input = readsInput ? (await buffer(child.stdin)).toString("latin1") : "";
      const { cwd = process.cwd(), env = process.env } = options;
      const {
        code = 0,
        stdout = "",
        stderr = "",
      } = await answer({ program, args, cwd: String(cwd), env, input });
      child.stdout.end(stdout, "latin1");
      child.stderr.end(stderr, "latin1");
      setImmediate(end, code);
    };
    setImmediate(() => void run());
    return child;
  });
}

/** Names the socket of the test's machine in a child process, which loads this file first. */
export const socketVariable = "MM_TEST_MACHINE";

const socket = process.env[socketVariable];
if (socket !== undefined)
  fakePrograms(async (call) => {
    const connection = connect(socket);
    await once(connection, "connect");
    return (await json(connection.end(JSON.stringify(call)))) as Reply;
  });
