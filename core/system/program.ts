import { spawn, type ChildProcess, type StdioOptions } from "node:child_process";
import { environment } from "./own-environment";

export interface ProgramOptions {
  /** Variables to add to `environment()`. `undefined` removes a variable. */
  readonly env?: Readonly<Record<string, string | undefined>> | undefined;
  /** The program is killed after this many seconds. By default there is no limit. */
  readonly timeout?: number | undefined;
  /** The program is killed when this signal is aborted. */
  readonly signal?: AbortSignal | undefined;
  /** By default, stdin is ignored, and stdout and stderr are piped. */
  readonly stdio?: StdioOptions;
  /** Starts the program in its own process group, which Ctrl-C does not reach. */
  readonly detached?: boolean;
  /** How many trailing characters of output to keep. Default: 65536. */
  readonly keep?: number;
}

export interface ProgramEnd {
  /** The exit code, or undefined if the program was killed or never started. */
  readonly code: number | undefined;
  readonly timedOut: boolean;
  /** The error if the program could not be started. Its code is `ENOENT` if the program is not installed. */
  readonly startError: NodeJS.ErrnoException | undefined;
  readonly stderr: string;
}

export interface ProgramResult extends ProgramEnd {
  readonly stdout: string;
}

/** The result of a command that has run to its end in a shell. */
export interface CommandResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

export interface StartedProgram {
  readonly child: ChildProcess;
  /** Resolves once the program has exited and its outputs are closed. Never rejects. */
  readonly ended: Promise<ProgramEnd>;
}

const running = new Set<ChildProcess>();

/** How many of the programs that this process has started are still running. */
export function runningPrograms(): number {
  return running.size;
}

/** Starts a program without a shell. A lint rule ensures that all child processes are started through this function. */
export function startProgram(
  program: string,
  args: readonly string[],
  { env, timeout, signal, stdio = ["ignore", "pipe", "pipe"], detached = false, keep }: ProgramOptions = {},
): StartedProgram {
  const child = spawn(program, args, { env: { ...environment(), ...env }, stdio, detached });
  if (child.pid !== undefined) running.add(child.once("exit", () => running.delete(child)));
  // Ignore write errors on stdin. They mean that the program exited early, and its exit code and stderr say why.
  child.stdin?.on("error", () => undefined);
  const stderr = collectOutput(child.stderr, keep);
  const kill = (): void => {
    child.kill("SIGKILL");
    // Close the pipes explicitly, because the program's child processes (such as buildx) could keep them open.
    child.stdout?.destroy();
    child.stderr?.destroy();
  };
  let timedOut = false;
  const expire = (): void => {
    timedOut = true;
    kill();
  };
  const timer = timeout === undefined ? undefined : setTimeout(expire, timeout * 1000);
  signal?.addEventListener("abort", kill);
  if (signal?.aborted === true) kill();
  const ended = new Promise<ProgramEnd>((resolve) => {
    const end = (code: number | undefined, startError?: Error): void => {
      clearTimeout(timer);
      signal?.removeEventListener("abort", kill);
      resolve({ code, timedOut, startError, stderr: stderr() });
    };
    child.on("error", (error) => {
      if (child.pid === undefined) end(undefined, error);
    });
    child.once("close", (code) => end(code ?? undefined));
  });
  return { child, ended };
}

/**
 * Runs a program to completion and captures all of its output. Never rejects: the caller decides what counts as a
 * failure.
 */
export async function runProgram(
  program: string,
  args: readonly string[],
  options: Pick<ProgramOptions, "env" | "signal" | "detached"> & {
    readonly timeout: number;
    readonly input?: string;
  },
): Promise<ProgramResult> {
  const { input } = options;
  const keep = 256 * 1024 * 1024;
  const stdio: StdioOptions = [input === undefined ? "ignore" : "pipe", "pipe", "pipe"];
  const { child, ended } = startProgram(program, args, { ...options, stdio, keep });
  const stdout = collectOutput(child.stdout, keep);
  child.stdin?.end(input);
  return { ...(await ended), stdout: stdout() };
}

/**
 * Buffers the tail of an output stream, and returns a function that reads it as text. Other listeners on the stream
 * still receive raw bytes.
 */
export function collectOutput(output: NodeJS.ReadableStream | null, keep = 64 * 1024): () => string {
  const decoder = new TextDecoder("utf-8", { ignoreBOM: true });
  let text = "";
  output?.on("data", (chunk: Buffer) => {
    text += decoder.decode(chunk, { stream: true });
    if (text.length > keep) text = text.slice(-keep);
  });
  return () => text;
}
