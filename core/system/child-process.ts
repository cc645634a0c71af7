import { StringDecoder } from "node:string_decoder";
import { convertProcessSignalToExitCode } from "node:util";
import { errorMessage, PreconditionError } from "../base/errors";
import { trySignal } from "./process-name";
import { startProgram } from "./program";
import { Redactor, type Secrets } from "../redaction/redact";
import { environment } from "./own-environment";
import { appendFileSync, closeSync, openSync } from "node:fs";

/**
 * The name of the environment variable that lists the variables that mesos-matrix sets for Pulumi. The list is used
 * to remove those variables from a test's environment.
 */
export const ownVariables = "MESOS_MATRIX_OWN_ENV";

/** This variable names a worker's state folder. A cluster of the same name in another folder is another cluster. */
export const stateVariable = "MESOS_MATRIX_WORKER_STATE";

export interface ChildOptions {
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** The timeout in seconds. If undefined, only `signal` stops the command. */
  readonly timeout: number | undefined;
  readonly signal: AbortSignal;
  /** The file for stdout and stderr. If undefined, they are inherited. */
  readonly log: string | undefined;
  readonly onLine?: (line: string) => void;
  /** The secrets to hide in the captured output. */
  readonly secrets?: Secrets;
}

export interface ChildEnd {
  readonly code: number | undefined;
  readonly signal: string | undefined;
  readonly timedOut: boolean;
  /** The reason why the log file is incomplete, or undefined if it is complete. */
  readonly incomplete: string | undefined;
}

/** The delay between SIGTERM and SIGKILL. */
export const graceSeconds = 5;

/** How long to keep reading output after the command exits. */
const drainSeconds = 5;

/**
 * Runs a user's command in its own process group, and kills the group on timeout or abort.
 * @throws if the program does not exist
 */
export async function runChild(options: ChildOptions): Promise<ChildEnd> {
  const [program = "", ...args] = options.argv;
  const captured = options.log !== undefined;
  const { child } = startProgram(program, args, {
    env: { ...withoutOwnVariables(), ...options.env },
    stdio: captured ? ["ignore", "pipe", "pipe"] : "inherit",
    // Use a separate process group, so that the command's children can be killed too. The exception is a command
    // that inherits the terminal, which stays in the terminal's process group.
    detached: captured,
  });
  let timedOut = false;
  let killer: NodeJS.Timeout | undefined;
  const end = (): void => {
    signalGroup(child.pid, "SIGTERM", captured);
    killer ??= setTimeout(() => {
      signalGroup(child.pid, "SIGKILL", captured);
    }, graceSeconds * 1000);
  };
  const timer =
    options.timeout === undefined
      ? undefined
      : setTimeout(() => {
          timedOut = true;
          end();
        }, options.timeout * 1000);
  options.signal.addEventListener("abort", end);
  if (options.signal.aborted) end();
  const log = options.log === undefined ? undefined : new OutputFile(options.log);
  try {
    const ends: Promise<void>[] = [];
    const lines = new LineCutter(options.onLine ?? (() => undefined));
    for (const stream of [child.stdout, child.stderr]) {
      if (stream === null) continue;
      const redactor = new Redactor(options.secrets ?? []);
      // Use a streaming decoder, because a multi-byte character may span two chunks.
      const decoder = new StringDecoder("utf8");
      const keep = (text: Buffer): void => {
        lines.add(decoder.write(text));
        log?.write(text);
      };
      stream.on("data", (chunk: Buffer) => {
        keep(redactor.add(chunk));
      });
      ends.push(
        new Promise((resolve) => {
          stream.once("close", () => {
            keep(redactor.flush());
            resolve();
          });
        }),
      );
    }
    const exit = await new Promise<{ code: number | null; signal: NodeJS.Signals | null }>(
      (resolve, reject) => {
        child.once("error", (error: NodeJS.ErrnoException) => {
          reject(error.code === "ENOENT" ? new PreconditionError(`there is no program ${program}`) : error);
        });
        // Wait for "exit" rather than "close", because a daemon started by the command may hold its output
        // open forever.
        child.once("exit", (code, signal) => resolve({ code, signal }));
      },
    );
    // Kill any processes that the command left running in its group.
    signalGroup(child.pid, "SIGKILL", captured);
    // Read the buffered output, but do not wait for a daemon that keeps the pipes open.
    const drain = setTimeout(() => {
      child.stdout?.destroy();
      child.stderr?.destroy();
    }, drainSeconds * 1000);
    await Promise.all(ends);
    clearTimeout(drain);
    lines.flush();
    const incomplete = log?.close();
    return { code: exit.code ?? undefined, signal: exit.signal ?? undefined, timedOut, incomplete };
  } finally {
    log?.close();
    clearTimeout(timer);
    clearTimeout(killer);
    options.signal.removeEventListener("abort", end);
  }
}

/** Unsets the environment variables that the launcher set for mesos-matrix's own use of Pulumi. */
function withoutOwnVariables(): Record<string, undefined> {
  const names = [ownVariables, stateVariable, ...(environment()[ownVariables] ?? "").split(",")];
  return Object.fromEntries(names.map((name) => [name, undefined]));
}

/** The exit code that a shell would report. */
export function shellCode(end: ChildEnd): number {
  return end.code ?? convertProcessSignalToExitCode(end.signal as NodeJS.Signals);
}

function signalGroup(pid: number | undefined, signal: NodeJS.Signals, group: boolean): void {
  if (pid === undefined) return;
  trySignal(group ? -pid : pid, signal);
}

/** Splits streamed text into lines of bounded length. */
class LineCutter {
  static readonly #longest = 4000;
  #rest = "";

  constructor(readonly onLine: (line: string) => void) {}

  add(text: string): void {
    const parts = (this.#rest + text).split("\n");
    this.#rest = (parts.pop() ?? "").slice(-LineCutter.#longest);
    for (const line of parts) if (line.trim() !== "") this.onLine(line.slice(0, LineCutter.#longest));
  }

  flush(): void {
    if (this.#rest.trim() !== "") this.onLine(this.#rest);
  }
}

/**
 * An append-only log file. After a write error, such as a full disk, further output is discarded. Writes are
 * synchronous, so that a command cannot print faster than the disk takes it, and the file can be rewritten at any time.
 */
class OutputFile {
  #descriptor: number | undefined;
  #failure: string | undefined;

  constructor(file: string) {
    this.#guarded(() => (this.#descriptor = openSync(file, "a")));
  }

  write(chunk: Buffer): void {
    const descriptor = this.#descriptor;
    if (descriptor !== undefined && this.#failure === undefined)
      this.#guarded(() => appendFileSync(descriptor, chunk));
  }

  /**
   * Closes the file.
   * @returns the reason why the file is incomplete, or undefined if it is complete
   */
  close(): string | undefined {
    const descriptor = this.#descriptor;
    this.#descriptor = undefined;
    if (descriptor !== undefined) this.#guarded(() => closeSync(descriptor));
    return this.#failure;
  }

  #guarded(work: () => unknown): void {
    try {
      work();
    } catch (error) {
      this.#failure ??= errorMessage(error);
    }
  }
}
