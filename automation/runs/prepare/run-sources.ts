import type { FolderSnapshot } from "../../../core/images/copies/snapshot";
import type { FirstSeen } from "../../../core/images/from-this-machine";

/** The folders and images that a run sends. Each is read once, so a machine that joins late gets the same. */
export class RunSources implements AsyncDisposable {
  readonly images: FirstSeen = new Map();
  readonly #folders = new Map<string, Promise<FolderSnapshot>>();

  /**
   * @param signal the run's, because a machine may be lost while others wait for the same folder
   * @param builtImages lists the tags that `test.build` has set. Defined if Docker tasks run on other machines.
   */
  constructor(
    private readonly signal?: AbortSignal,
    readonly builtImages?: () => Promise<string[]>,
  ) {}

  /** @param needed the paths in it that are mounted */
  folder(top: string, needed: readonly string[]): Promise<FolderSnapshot> {
    return this.#folders.getOrInsertComputed(top, async () =>
      (await import("../../../core/images/copies/snapshot.js")).takeSnapshot(top, needed, this.signal),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const taken of await Promise.allSettled(this.#folders.values()))
      if (taken.status === "fulfilled") taken.value[Symbol.dispose]();
  }
}
