import { hash } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import type { WatchedChange } from "./file-watcher";

export interface RelevantChange extends Omit<WatchedChange, "ignored"> {
  /** Whether the file is watched only because the matrix names it, and may be the output of `test.build`. */
  readonly mayBeBuilt: boolean;
}

/**
 * Whose a file is. `user`: git tracks it, or the matrix names it. `shared`: git tracks it, but the cluster can write
 * to it. `unknown`: any other file.
 */
export type FileOwner = "user" | "shared" | "unknown";

/** How a round ended. `failed` means that it tested nothing, for example because the build failed. */
export type RoundEnd = "complete" | "failed" | "cancelled";

/** If files change during this many rounds in a row, such changes start no further round. */
const maxStreak = 5;

/** For this many milliseconds after a round, a pipe such as `tee` may still be writing our output to a file. */
const pipeDelay = 1000;

/** For this many milliseconds after a round, the reset of its clusters may be writing to their mounts. */
const resetDelay = 60_000;

/**
 * Decides which changes need another round. The operating system does not report who wrote a file, so every change
 * does, until files have changed during `maxStreak` rounds in a row. From then on, the changes during a round are
 * returned as `untested`, until a round passes without any.
 */
export class ChangeFilter {
  readonly #hashes = new Map<string, string | undefined>();
  /** The files that changed during the current round. */
  readonly #touched = new Map<string, { readonly existed: boolean; readonly exists: boolean }>();
  /** The files that were saved between rounds. */
  readonly #saved: Set<string>;
  #untested = new Set<string>();
  /** The number of rounds in a row during which files changed. */
  #streak = 0;
  /** The value of the streak if the last round's reset later changes a file. */
  #streakWithReset = 0;
  /** The number of rounds in a row that were cancelled. */
  #cancels = 0;
  #hasCompleteRound = false;

  /** @param saved files that the user is known to have edited */
  constructor(
    saved: readonly string[],
    private readonly ownerOf: (file: string) => FileOwner,
  ) {
    this.#saved = new Set(saved);
    for (const file of saved) this.#hashes.set(file, contentHash(file));
  }

  /** @param rested the milliseconds since the last round ended */
  betweenRounds(change: RelevantChange, rested: number): "retest" | "untested" | "nothing" {
    const { file } = change;
    this.#rehash(change);
    if (rested < pipeDelay && this.#untested.has(file)) return "nothing";
    if (rested >= resetDelay || this.ownerOf(file) !== "shared") {
      this.#saved.add(file);
      return "retest";
    }
    this.#streak = this.#streakWithReset;
    if (this.#streak < maxStreak) return "retest";
    if (this.#untested.has(file)) return "nothing";
    this.#untested.add(file);
    return "untested";
  }

  /**
   * Records a change. `cancel`: the round should stop. `finish`: it should finish, and another will follow. `nothing`:
   * the content is the same, or no round will follow.
   */
  duringRound(change: RelevantChange): "cancel" | "finish" | "nothing" {
    const { file, kind } = change;
    const before = this.#hashes.get(file);
    const now = this.#rehash(change);
    // Ignore a rewrite that leaves the content unchanged, as formatters and code generators often do.
    if (now !== undefined && now === before) return "nothing";
    const existed = this.#touched.get(file)?.existed ?? kind !== "created";
    this.#touched.set(file, { existed, exists: kind !== "deleted" });
    if (this.#streak + 1 >= maxStreak) return "nothing";
    // Stopping a test while it writes a file could damage the file, so cancel only if tests are known to leave it alone.
    const isSource = this.#saved.has(file) || (this.#hasCompleteRound && this.ownerOf(file) !== "unknown");
    return isSource && existed && this.#streak === 0 && this.#cancels < maxStreak ? "cancel" : "finish";
  }

  /** Returns the files that changed during the round, which either all need another round or get none. */
  endRound(end: RoundEnd): { retest: string[]; untested: string[] } {
    // Skip temporary files, which were both created and deleted.
    const changed = [...this.#touched].flatMap(([file, { existed, exists }]) =>
      existed || exists ? [file] : [],
    );
    this.#touched.clear();
    this.#untested = new Set();
    this.#cancels = end === "cancelled" ? this.#cancels + 1 : 0;
    if (end === "cancelled") return { retest: changed, untested: [] };
    this.#hasCompleteRound ||= end === "complete";
    this.#streakWithReset = this.#streak + 1;
    if (changed.length > 0) this.#streak++;
    else if (end === "complete") this.#streak = 0;
    if (this.#streak < maxStreak) return { retest: changed, untested: [] };
    this.#untested = new Set(changed);
    return { retest: [], untested: changed };
  }

  #rehash({ file, kind }: RelevantChange): string | undefined {
    const now = kind === "deleted" ? undefined : contentHash(file);
    if (now === undefined) this.#hashes.delete(file);
    else this.#hashes.set(file, now);
    return now;
  }
}

/** Hashes a file's content and executable bit. Returns undefined unless it is a readable file of at most 1 MiB. */
function contentHash(file: string): string | undefined {
  try {
    const stats = statSync(file);
    if (!stats.isFile() || stats.size > 2 ** 20) return undefined;
    return `${hash("sha256", readFileSync(file))} ${stats.mode & 0o100}`;
  } catch {
    return undefined;
  }
}
