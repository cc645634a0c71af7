import { show } from "../problems/wording";
import type { CellSpec } from "../spec";

/** Warns about each folder that the containers of several cells may write to. */
export function sharedFolderWarnings(cells: readonly CellSpec[]): string[] {
  const written = cells.flatMap(({ cluster: { containers = [] } }) =>
    containers.flatMap(({ name, mounts = [] }) =>
      mounts
        .filter(({ readOnly }) => !readOnly)
        .map(({ source }) => `containers.${name}.volumes: ${show(source)}`),
    ),
  );
  return [...new Set(written.filter((one, i) => written.indexOf(one) !== i))].map(
    (one) => `${one} is writable, and several cells share it; a named volume gives each cell its own data`,
  );
}
