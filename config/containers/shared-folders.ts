import { printable } from "../problems/wording";
import type { CellSpec } from "../spec";

/** Warns about the folders that the containers of several cells may write to. */
export function sharedFolderWarnings(cells: readonly CellSpec[]): string[] {
  const written = cells.flatMap(({ cluster: { containers = [] } }) =>
    containers.flatMap(({ name, mounts = [] }) =>
      mounts.filter(({ readOnly }) => !readOnly).map(({ target }) => `${printable(target)} (${name})`),
    ),
  );
  const shared = [...new Set(written.filter((one, i) => written.indexOf(one) !== i))];
  if (shared.length === 0) return [];
  return [
    `containers: several cells can write to the same mounts: ${shared.join(", ")}\n` +
      "  write :ro for sources, and a named volume for data, so that each cell has its own",
  ];
}
