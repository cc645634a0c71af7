import { needsBaseline } from "../../drills/needs-baseline";
import { printable } from "../../base/text";
import type { CellSpec, ClusterSpec, MountSpec } from "../../model/spec/spec";

/** Lists the files and folders of the host that a cluster's containers can write to. */
export function writableMounts({ masters, agents, containers = [] }: ClusterSpec): MountSpec[] {
  return [masters, ...agents, ...containers].flatMap(({ mounts = [] }) =>
    mounts.filter(({ readOnly }) => !readOnly),
  );
}

/** Warns about the folders that the containers of several cells may write to. Baselines and steps are cells too. */
export function sharedFolderWarnings(cells: readonly CellSpec[]): string[] {
  const written = cells
    .filter(({ refused }) => refused.length === 0)
    .flatMap((cell) =>
      (cell.cluster.containers ?? []).flatMap(({ name, mounts = [] }) =>
        mounts
          .filter(({ readOnly }) => !readOnly)
          .map(({ source, target }) => ({ cell, source, label: `${printable(target)} (${name})` })),
      ),
    );
  const lastWriter = new Map(written.map(({ source, cell }) => [source, cell]));
  const sources = new Set(
    written
      .filter(({ source, cell }) => needsBaseline(cell) || lastWriter.get(source) !== cell)
      .map(({ source }) => source),
  );
  const shared = written.filter(({ source }) => sources.has(source));
  if (shared.length === 0) return [];
  const writers = shared.some(({ cell }) => needsBaseline(cell))
    ? "a drill's baselines and steps"
    : "several cells";
  const labels = [...new Set(shared.map(({ label }) => label))];
  return [
    `containers: ${writers} can write to the same mounts: ${labels.join(", ")}\n` +
      "  write :ro for sources, and a named volume for data, so that each cell has its own",
  ];
}
