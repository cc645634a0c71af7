import { hash } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import type { FileChange } from "./file-watcher";

export interface Change extends Omit<FileChange, "ignored"> {
  /** Whether the file is watched only because the matrix names it, and may be the output of `test.build`. */
  readonly mayBeBuilt: boolean;
}

/**
 * Whose a file is. `user`: git tracks it, or the matrix names it. `shared`: git tracks it, but the cluster can write
 * to it. `unknown`: any other file.
 */
export type Owner = "user" | "shared" | "unknown";

/** How a round ended. `failed` means that it tested nothing, for example because the build failed. */
export type RoundEnd = "complete" | "failed" | "cancelled";

const limits = {
  /** A file that changes in this many finished rounds in a row starts no further round. */
  rounds: { user: 5, shared: 5, unknown: 3 },
  /** A file may cancel this many rounds in a row. After that, the rounds finish. */
  cancels: 5,
  /** Rounds stop after this many have finished without a rest, even if each changed different files. */
  chain: 10,
  /** For this many milliseconds after a round, a pipe such as `tee` may still be writing our output to a file. */
  pipeDelay: 1000,
  /** For this many milliseconds after a round, the reset of its clusters may be writing to their mounts. */
  resetDelay: 60_000,
};

/** What the rounds have done to a file, or to a folder's set of files, since a complete round last left it alone. */
interface Streak {
  rounds: number;
  cancels: number;
  /** The number of rounds in a row that changed the file and then restored its content. */
  restored: number;
}

interface Touched {
  readonly existed: boolean;
  /** The content's hash when the round began, if it is known. */
  readonly before: string | undefined;
  last: Change;
}

/**
 * Decides which changes need another round. The operating system does not report who wrote a file, so every change
 * counts as the user's until it has recurred in so many rounds that the test must be causing it. Such changes are
 * returned as `untested`, and never dropped.
 */
export class ChangeFilter {
  readonly #hashes = new Map<string, string | undefined>();
  /** The files that the user is known to have edited. */
  readonly #saved: Set<string>;
  readonly #streaks = new Map<string, Streak>();
  /** For each shared file, the number of rests in a row in which it changed soon after the round. */
  readonly #echoes = new Map<string, number>();
  readonly #echoed = new Set<string>();
  readonly #touched = new Map<string, Touched>();
  #untested = new Set<string>();
  #chain = 0;
  #hasCompleteRound = false;

  /** @param saved files that the user is known to have edited */
  constructor(
    saved: readonly string[],
    private readonly ownerOf: (file: string) => Owner,
  ) {
    this.#saved = new Set(saved);
    for (const file of saved) this.#hashes.set(file, contentHash(file));
  }

  /** @param rested the milliseconds since the last round ended */
  betweenRounds(change: Change, rested: number): "retest" | "untested" | "nothing" {
    const { file, kind } = change;
    this.#rehash(change);
    const isShared = this.ownerOf(file) === "shared";
    if (isShared && this.#isEcho(file, rested)) {
      const isNews = !this.#untested.has(file);
      this.#untested.add(file);
      return isNews ? "untested" : "nothing";
    }
    if (this.#untested.has(file) && rested < limits.pipeDelay) return "nothing";
    if (kind === "deleted" || isShared) this.#saved.delete(file);
    else this.#saved.add(file);
    // Keep a part of the streak, or each `git checkout` of a generated file would cause the full number of rounds.
    const streak = this.#streaks.get(file);
    if (streak !== undefined) streak.rounds = Math.min(streak.rounds, 2);
    return "retest";
  }

  /**
   * Records a change. `cancel`: it is the user's. `unclear`: the round should finish, and will probably be followed by
   * another. `nothing`: the content is the same, or the change is left to `endRound`.
   */
  duringRound(change: Change): "cancel" | "unclear" | "nothing" {
    const { file, kind } = change;
    const before = this.#hashes.get(file);
    const now = this.#rehash(change);
    // Ignore a rewrite that leaves the content unchanged, as formatters and code generators often do.
    if (now !== undefined && now === before) return "nothing";
    const touched = this.#touched.get(file) ?? { existed: kind !== "created", before, last: change };
    touched.last = change;
    this.#touched.set(file, touched);
    if (this.#roundsLeft(touched) <= 1) return "nothing";
    // Stopping a test while it writes a file could damage the file, so cancel only if tests are known to leave it alone.
    const isSafe = this.#saved.has(file) || (this.#hasCompleteRound && this.#owner(file) !== "unknown");
    const { rounds = 0, cancels = 0 } = this.#streaks.get(file) ?? {};
    return isSafe && touched.existed && rounds === 0 && cancels < limits.cancels ? "cancel" : "unclear";
  }

  /** Sorts the files that changed during the round into those that need another round and those that get none. */
  endRound(end: RoundEnd): { retest: string[]; untested: string[] } {
    // Skip temporary files, which were both created and deleted.
    const touched = [...this.#touched.values()].filter(
      ({ existed, last }) => existed || last.kind !== "deleted",
    );
    this.#touched.clear();
    this.#count(touched, end);
    const changed = touched.filter(({ last }) => (this.#streaks.get(last.file)?.restored ?? 0) < 2);
    const isEndless = end !== "cancelled" && ++this.#chain >= limits.chain;
    const retest: string[] = [];
    const untested: string[] = [];
    for (const one of changed)
      (isEndless || this.#roundsLeft(one) <= 0 ? untested : retest).push(one.last.file);
    if (retest.length === 0 && end !== "cancelled") this.#chain = 0;
    this.#untested = new Set(untested);
    return { retest, untested };
  }

  /** Call this when a rest ends. */
  endRest(): void {
    for (const file of this.#echoes.keys()) if (!this.#echoed.has(file)) this.#echoes.delete(file);
    this.#echoed.clear();
  }

  #count(touched: readonly Touched[], end: RoundEnd): void {
    const keys = new Set(touched.flatMap((one) => this.#keysOf(one)));
    if (end === "complete") {
      this.#hasCompleteRound = true;
      for (const key of this.#streaks.keys()) if (!keys.has(key)) this.#streaks.delete(key);
    }
    for (const key of keys) {
      const streak = this.#streaks.get(key) ?? { rounds: 0, cancels: 0, restored: 0 };
      streak[end === "cancelled" ? "cancels" : "rounds"]++;
      this.#streaks.set(key, streak);
    }
    for (const { before, last } of touched) {
      const streak = this.#streaks.get(last.file);
      const isRestored = before !== undefined && before === this.#hashes.get(last.file);
      if (streak !== undefined) streak.restored = isRestored ? streak.restored + 1 : 0;
    }
  }

  /** New and deleted files also count for their folder, because a test may use new file names in every round. */
  #keysOf({ existed, last: { file, kind, area } }: Touched): string[] {
    const isRewritten = existed && kind !== "deleted";
    return isRewritten || this.#owner(file) !== "unknown" ? [file] : [file, `${area}/`];
  }

  #roundsLeft(touched: Touched): number {
    const counts = this.#keysOf(touched).map((key) => this.#streaks.get(key)?.rounds ?? 0);
    return limits.rounds[this.#owner(touched.last.file)] - Math.max(...counts);
  }

  #owner(file: string): Owner {
    return this.#saved.has(file) ? "user" : this.ownerOf(file);
  }

  /** Whether a shared file has changed so regularly after the rounds that the cluster must be writing it. */
  #isEcho(file: string, rested: number): boolean {
    if (!this.#echoed.has(file))
      this.#echoes.set(file, rested < limits.resetDelay ? (this.#echoes.get(file) ?? 0) + 1 : 0);
    this.#echoed.add(file);
    return (this.#echoes.get(file) ?? 0) >= limits.rounds.shared;
  }

  #rehash({ file, kind }: Change): string | undefined {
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
