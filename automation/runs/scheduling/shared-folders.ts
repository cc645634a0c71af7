import { list, printable } from "../../../core/base/text";
import { needsCopy, sharedFolders } from "../../../core/config/containers/shared-folders";
import type { TestSpec } from "../../../core/model/spec/spec";
import { realPath } from "../../../core/system/try-read";
import type { ChosenCell } from "../selection/selection";

interface Sharing {
  readonly cells: readonly ChosenCell[];
  readonly test: TestSpec;
  /** Whether the cells run on the machines of `runOn`, where each gets its own copy of the user's folders. */
  readonly hasCopies: boolean;
}

/** Lists the folders for whose sake a run's cells take turns. */
export function foldersTakenInTurn({ cells, test, hasCopies }: Sharing): string[] {
  return sharedFolders(
    cells.map(({ cell }) => cell),
    test,
    (mount) => (hasCopies && needsCopy(mount, process.cwd()) ? undefined : realPath(mount.source)),
  );
}

/** How many cells the mounts allow at once. */
export function folderSlots(folders: readonly string[]): number {
  return folders.length > 0 ? 1 : Infinity;
}

export function turnsNote(folders: readonly string[]): string {
  return `the cells take turns, because they can write to ${list(folders.map(printable))}\n  to run them side by side, mount sources read-only, and keep data in a named volume`;
}
