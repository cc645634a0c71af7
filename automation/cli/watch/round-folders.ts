import { rm } from "node:fs/promises";

const keptRounds = 5;

/**
 * Deletes the reports of a watch session's older rounds. It knows only the folders that this session created, so it
 * cannot delete another run.
 */
export class RoundFolders {
  #folders: string[] = [];
  /** For each cell, the folder of its newest result. */
  readonly #newest = new Map<string, string>();

  add(folder: string): void {
    this.#folders.push(folder);
  }

  /**
   * Call this after each round. Keeps the last few rounds, and any that has a cell's newest result.
   * @param cells the cells that got a verdict in the round
   */
  async prune(cells: readonly string[]): Promise<void> {
    for (const cell of cells) this.#newest.set(cell, this.#folders.at(-1) ?? "");
    const kept = new Set([...this.#folders.slice(-keptRounds), ...this.#newest.values()]);
    const old = this.#folders.filter((folder) => !kept.has(folder));
    this.#folders = this.#folders.filter((folder) => kept.has(folder));
    // A folder that cannot be deleted, for example because a container wrote to it as root, must not end watch mode.
    await Promise.allSettled(old.map((folder) => rm(folder, { recursive: true, force: true })));
  }
}
