import { type Stats, statSync } from "node:fs";
import { type WatchedChange, ifReadable, kindOfChange, versionOf } from "./file-watcher";

/** Milliseconds between two checks. */
const interval = 200;

/** Polls a few paths. That works even if they are symbolic links, or if their folder is missing or gets replaced. */
export class Poller {
  #known = new Map<string, Stats | undefined>();
  readonly #timer = setInterval(() => this.check(), interval);

  /** @param onChange `isFolder` says whether the path is a folder or has just stopped being one */
  constructor(
    private readonly onChange: (file: string, kind: WatchedChange["kind"], isFolder: boolean) => void,
  ) {}

  /** Replaces the paths to poll. A new path's present state is not reported. */
  poll(files: readonly string[]): void {
    const known = this.#known;
    this.#known = new Map(files.map((file) => [file, known.has(file) ? known.get(file) : inspect(file)]));
  }

  check(): void {
    for (const [file, known] of this.#known) {
      const stats = inspect(file);
      const before = known && versionOf(known);
      const after = stats && versionOf(stats);
      if (before === after) continue;
      this.#known.set(file, stats);
      this.onChange(file, kindOfChange(before, after), (stats ?? known)?.isDirectory() === true);
    }
  }

  close(): void {
    clearInterval(this.#timer);
    this.#known.clear();
  }
}

/** Treats pipes and devices as missing, because their times change when they are used. */
function inspect(file: string): Stats | undefined {
  const stats = ifReadable(() => statSync(file, { throwIfNoEntry: false }));
  return stats?.isFile() === true || stats?.isDirectory() === true ? stats : undefined;
}
