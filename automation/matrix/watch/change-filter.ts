import { hash } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import type { FileChange } from "./file-watcher";

/**
 * How a file change is classified. `edit`: the user made it. `unclear`: either the user or the test made it.
 * `output`: the file has just been identified as the test's output. `nothing`: the file is known output, or
 * its content is unchanged.
 */
export type ChangeKind = "edit" | "unclear" | "output" | "nothing";

/**
 * How many consecutive runs must change a file before the file is treated as test output. The threshold is
 * higher for files that the user has edited.
 */
const limits = { unknown: 2, edited: 10 };

/**
 * Distinguishes the user's edits from files that a test writes, which would otherwise trigger runs forever.
 * The operating system does not report who wrote a file, so this relies on when the file changed.
 */
export class ChangeFilter {
  /** The files that the user is known to have edited, each with a hash of its content. */
  readonly #edited: Map<string, string | undefined>;
  /** The files that changed during the current or the previous run. */
  readonly #recent = new Map<string, { run: number; streak: number; isOutput: boolean }>();
  #run = 0;

  /** @param edited files that the user is known to have edited */
  constructor(edited: readonly string[]) {
    this.#edited = new Map(edited.map((file) => [file, contentHash(file)]));
  }

  nextRun(): void {
    for (const [file, { run }] of this.#recent) if (run < this.#run) this.#recent.delete(file);
    this.#run++;
  }

  /**
   * Classifies a file change.
   * @param when `just-after` means right after a run, when our own output may still be flushed to a log file
   */
  judge({ file, kind }: FileChange, when: "during" | "just-after" | "idle"): ChangeKind {
    const before = this.#recent.get(file);
    const wasOutput = before?.isOutput === true;
    if (when === "just-after" && wasOutput) return "nothing";
    if (when !== "during") {
      this.#edited.set(file, contentHash(file));
      this.#recent.delete(file);
      return "edit";
    }
    const isEdited = this.#edited.has(file);
    // Ignore a rewrite that leaves the content unchanged, as formatters and code generators often do.
    if (isEdited && !this.#hasNewContent(file)) return "nothing";
    const streak = (before?.streak ?? 0) + (before?.run === this.#run ? 0 : 1);
    // Treat a created or deleted file as test output at once, because a test may use new file names in every
    // run.
    const createdOrDeleted = kind !== "modified" && !isEdited;
    const isOutput = wasOutput || createdOrDeleted || streak >= (isEdited ? limits.edited : limits.unknown);
    this.#recent.set(file, { run: this.#run, streak, isOutput });
    if (isOutput) return wasOutput ? "nothing" : "output";
    return isEdited ? "edit" : "unclear";
  }

  #hasNewContent(file: string): boolean {
    const [before, now] = [this.#edited.get(file), contentHash(file)];
    this.#edited.set(file, now);
    return now === undefined || now !== before;
  }
}

/** Hashes a file's content. Returns undefined unless it is a readable file of at most 1 MiB. */
function contentHash(file: string): string | undefined {
  try {
    const stats = statSync(file);
    return stats.isFile() && stats.size <= 2 ** 20 ? hash("sha256", readFileSync(file)) : undefined;
  } catch {
    return undefined;
  }
}
