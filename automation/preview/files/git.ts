import { existsSync } from "node:fs";
import * as path from "node:path";
import { PreconditionError } from "../../../core/base/errors";
import { startProgram } from "../../../core/system/program";

/** The timeout for a git command, in seconds. In a partial clone, git may have to download objects first. */
const gitTimeout = 120;

/** A git command failed. The message quotes git. */
export class GitError extends PreconditionError {
  constructor(
    command: string,
    folder: string,
    readonly reason: string,
  ) {
    super(`git ${command} failed in ${folder}:\n${reason}`);
  }
}

/** Runs git in one folder. Callers use only commands that write neither its index nor its work tree. */
export class Git {
  /** @param isNested whether the folder is a submodule, or another repository inside the user's */
  constructor(
    readonly folder: string,
    readonly signal: AbortSignal,
    private readonly isNested = false,
  ) {}

  nested(folder: string): Git {
    return new Git(folder, this.signal, true);
  }

  /** @throws GitError if the command fails */
  async bytes(
    args: readonly string[],
    input = "",
    env: Readonly<Record<string, string>> = {},
  ): Promise<Buffer> {
    const { folder, signal } = this;
    const { child, ended } = startProgram("git", ["-C", folder, ...args], {
      env: { ...this.#environment(), ...env },
      timeout: gitTimeout,
      signal,
      stdio: "pipe",
    });
    const chunks: Buffer[] = [];
    child.stdout?.on("data", (chunk: Buffer) => chunks.push(chunk));
    child.stdin?.end(input);
    const { code, startError, timedOut, stderr } = await ended;
    signal.throwIfAborted();
    if (startError?.code === "ENOENT")
      throw new PreconditionError("there is no git on PATH, and --against names a revision");
    if (timedOut) throw new PreconditionError(`git ${args[0] ?? ""} timed out after ${gitTimeout} s`);
    if (code !== 0)
      throw new GitError(
        args[0] ?? "",
        folder,
        startError?.message ?? stderr.trim().replace(/\n\s*\t/g, "\n  "),
      );
    return Buffer.concat(chunks);
  }

  /** Returns the output without its final line break. */
  async text(args: readonly string[], input?: string): Promise<string> {
    return (await this.bytes(args, input)).toString().replace(/\n$/, "");
  }

  /** Splits the output of a command that was given `-z`. */
  async records(args: readonly string[]): Promise<string[]> {
    return (await this.bytes(args)).toString().split("\0").slice(0, -1);
  }

  /** Returns the id of a revision's commit, or undefined if this repository does not have it. */
  async commitOf(revision: string): Promise<string | undefined> {
    try {
      return await this.text([
        "rev-parse",
        "--verify",
        "--quiet",
        "--end-of-options",
        `${revision}^{commit}`,
      ]);
    } catch (error) {
      if (error instanceof GitError) return undefined;
      throw error;
    }
  }

  /** Returns the last commit that HEAD shares with another, or undefined if this clone has none. */
  async mergeBase(commit: string): Promise<string | undefined> {
    return this.text(["merge-base", "HEAD", commit]).catch((error: unknown) => {
      if (error instanceof GitError) return undefined;
      throw error;
    });
  }

  #environment(): Record<string, string | undefined> {
    // In a hook, git sets these variables, and they are right only for the folder in which the hook started.
    const inherited = { GIT_DIR: undefined, GIT_WORK_TREE: undefined, GIT_INDEX_FILE: undefined };
    const isDeliberate = !this.isNested && path.isAbsolute(process.env.GIT_WORK_TREE ?? "");
    return {
      ...(isDeliberate ? {} : inherited),
      GIT_LITERAL_PATHSPECS: "1",
      GIT_OPTIONAL_LOCKS: "0",
      GIT_TERMINAL_PROMPT: "0",
    };
  }
}

/** Whether a folder is the top of a checkout. A submodule that is not checked out is an empty folder. */
export function isCheckout(folder: string): boolean {
  return existsSync(path.join(folder, ".git"));
}

/** Finds the top of the checkout that contains a folder, without running git. */
export function checkoutOf(folder: string): string | undefined {
  if (isCheckout(folder)) return folder;
  const parent = path.dirname(folder);
  return parent === folder ? undefined : checkoutOf(parent);
}
