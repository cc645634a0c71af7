import type { ChildProcess } from "node:child_process";
import { randomBytes } from "node:crypto";
import type { Socket } from "node:net";
import { collectOutput, type CommandResult, startProgram } from "../system/program";

export interface CommandOptions {
  /** The session is ended if the command takes longer than this many seconds. */
  readonly timeout: number;
  /** The session is ended when this signal is aborted. */
  readonly signal?: AbortSignal | undefined;
  /** Receives each line of stdout that is not empty, as it arrives. */
  readonly onLine?: (line: string) => void;
}

/** The result of a command, or the reason why there is none. */
type Answer = CommandResult | "timeout" | "ended";

/**
 * A POSIX shell that reads our commands from stdin, one at a time. The login shell only starts it, so that shell's
 * syntax does not matter, and its greeting appears once, before the first result. An idle session does not keep this
 * process alive.
 */
export class ShellSession {
  /** Resolves when the shell or its connection has ended. */
  readonly ended: Promise<void>;
  startError: Error | undefined;
  readonly #child: ChildProcess;
  readonly #stderr: () => string;
  /** Separates the parts of a result. It is random, so that no output contains it. */
  readonly #mark = randomBytes(12).toString("hex");
  #unread = "";
  #onData: (() => void) | undefined;
  #last: Promise<unknown> = Promise.resolve();

  constructor(program: string, args: readonly string[]) {
    const { child } = startProgram(program, args, { stdio: "pipe", detached: true });
    this.#child = child;
    this.#stderr = collectOutput(child.stderr, 20_000);
    child.stdout?.setEncoding("utf8").on("data", (text: string) => {
      this.#unread += text;
      this.#onData?.();
    });
    this.ended = new Promise((resolve) => {
      child.once("error", (error) => {
        this.startError = error;
        resolve();
      });
      child.once("exit", () => {
        // Wait only briefly for the last output, because the ControlMaster of a jump host may keep the pipes open.
        const timer = setTimeout(resolve, 300);
        child.once("close", () => {
          clearTimeout(timer);
          resolve();
        });
      });
    });
    child.unref();
    for (const stream of [child.stdin, child.stdout, child.stderr]) (stream as Socket | null)?.unref();
  }

  /** Everything that was printed and does not belong to a result. */
  get output(): string {
    return `${this.#stderr()}\n${this.#unread}`;
  }

  get exitCode(): number | null {
    return this.#child.exitCode;
  }

  /** Runs a command line after the earlier ones have finished. Its stdin is empty. */
  run(line: string, options: CommandOptions): Promise<Answer> {
    const answer = this.#last.then(() => this.#runNow(line, options));
    this.#last = answer;
    return answer;
  }

  async close(): Promise<void> {
    // Keep the process alive until ssh has exited.
    this.#child.ref();
    this.#child.stdin?.end();
    this.#child.kill();
    await this.ended;
  }

  #runNow(line: string, { timeout, signal, onLine }: CommandOptions): Promise<Answer> {
    const mark = this.#mark;
    // The whole result arrives on stdout, because ssh and the login shell write to stderr too.
    this.#child.stdin?.write(
      `{ said=$( (${line}\n) </dev/null 2>&1 >&3 3>&-); code=$?; } 3>&1; ` +
        `printf '\\n%s %s\\n%s\\n%s\\n' ${mark} "$code" "$said" ${mark}\n`,
    );
    const ending = new RegExp(`\\n${mark} (\\d+)\\n([^]*)\\n${mark}\\n`);
    return new Promise((resolve) => {
      let reason: Answer = "ended";
      let shown = 0;
      const stop = (): void => void this.#child.kill("SIGKILL");
      const timer = setTimeout(() => {
        reason = "timeout";
        stop();
      }, timeout * 1000);
      const finish = (answer: Answer): void => {
        clearTimeout(timer);
        signal?.removeEventListener("abort", stop);
        this.#onData = undefined;
        resolve(answer);
      };
      this.#onData = () => {
        const text = this.#unread;
        if (onLine !== undefined) {
          const end = text.includes(mark) ? text.indexOf(mark) : text.lastIndexOf("\n") + 1;
          for (const one of text.slice(shown, end).split("\n")) if (one !== "") onLine(one);
          shown = end;
        }
        const match = ending.exec(text);
        if (match === null) return;
        this.#unread = "";
        finish({ code: Number(match[1]), stdout: text.slice(0, match.index), stderr: match[2] ?? "" });
      };
      signal?.addEventListener("abort", stop);
      if (signal?.aborted === true) stop();
      void this.ended.then(() => finish(reason));
    });
  }
}
