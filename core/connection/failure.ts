import { statfsSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { advise } from "../base/advice";
import { errorMessage, isError, PreconditionError } from "../base/errors";
import { ConfigError } from "../validation/problem";
import { DockerError, NoEngineError } from "../engine/docker";
import { stateDir } from "../system/state-folder";
import { HostError } from "../ssh/link";

/** A failure that is not a bug in mesos-matrix, and is therefore reported without a stack trace. */
export interface ExpectedFailure {
  /**
   * What caused the failure: the user's config file (`config`), this machine or a host (`precondition`), or Docker or
   * Pulumi (`tool`).
   */
  readonly kind: "config" | "precondition" | "tool";
  readonly message: string;
}

/** The file system errors that the user can fix, keyed by error code, each with a description and a remedy. */
const fileProblems: Readonly<Record<string, readonly [problem: string, remedy: string]>> = {
  EACCES: ["permission denied", "change its permissions"],
  EPERM: ["operation not permitted", "change its owner"],
  EROFS: ["the file system is read-only", "use another path"],
  ENOTDIR: ["a part of the path is a file", "remove that file, or use another path"],
  ENOSPC: ["the disk is full", `free some space there (see ${advise("gc")})`],
  EDQUOT: ["the disk quota is used up", "free some space and try again"],
  EMFILE: ["too many open files", "raise the limit with ulimit -n"],
};

/** Classifies an error. Returns undefined for an unexpected error, which indicates a bug in mesos-matrix. */
export function expectedFailure(error: unknown): ExpectedFailure | undefined {
  if (!isError(error)) return undefined;
  const { message } = error;
  if (error instanceof ConfigError) return { kind: "config", message };
  // Pulumi's CommandError is recognised by its shape, because most commands never load Pulumi's SDK.
  if (error instanceof DockerError || "commandResult" in error)
    return { kind: isPrecondition(error) ? "precondition" : "tool", message };
  if (isPrecondition(error)) return { kind: "precondition", message };
  const problem = fileProblem(error);
  return problem === undefined ? undefined : { kind: "precondition", message: problem };
}

function fileProblem({ code = "", syscall, path: named }: NodeJS.ErrnoException): string | undefined {
  const path = named ?? (code === "ENOSPC" ? fullFolder() : undefined) ?? "a file";
  if (syscall === "mkdtemp" && path.startsWith(tmpdir()))
    return `cannot create a temporary folder in ${tmpdir()} (${code})\npoint TMPDIR at a folder that you can write to`;
  const [problem, remedy] = fileProblems[code] ?? [];
  if (syscall === undefined || problem === undefined) return undefined;
  const verb = syscall.startsWith("spawn") ? "run" : syscall === "mkdir" ? "create" : "use";
  const elsewhere = path.startsWith(stateHome()) ? ", or point XDG_STATE_HOME or HOME at another folder" : "";
  return `cannot ${verb} ${path}: ${problem}\n${remedy ?? ""}${elsewhere}`;
}

/** Node names no file if a write fails, so this checks the folders that we write to. */
function fullFolder(): string | undefined {
  const { XDG_CACHE_HOME = "", HOME = "" } = process.env;
  const cache = XDG_CACHE_HOME === "" ? join(HOME, ".cache") : XDG_CACHE_HOME;
  return [stateDir(), tmpdir(), cache, process.cwd()].find((folder) => {
    try {
      const { bavail, bsize } = statfsSync(folder);
      return bavail * bsize < 1024 * 1024;
    } catch {
      return false;
    }
  });
}

function stateHome(): string {
  const { XDG_STATE_HOME = "", HOME = "" } = process.env;
  return XDG_STATE_HOME === "" ? join(HOME, ".local") : XDG_STATE_HOME;
}

/** Formats any error as text for a message or a report. */
export function failureMessage(error: unknown): string {
  return expectedFailure(error)?.message ?? errorMessage(error);
}

/** Whether an error is caused by this machine or a host, rather than by a bug or the user's config file. */
export function isPrecondition(error: unknown): error is Error {
  return [PreconditionError, NoEngineError, HostError].some((kind) => error instanceof kind);
}
