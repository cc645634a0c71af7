// The files of a run's cells on another machine: sending them, giving a cell its copies, and fetching its results.
import { addAbortListener } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { PreconditionError } from "../../../core/base/errors";
import { shellQuoted } from "../../../core/base/shell";
import { clusterMounts } from "../../../core/config/containers/shared-folders";
import { visitArchive } from "../../../core/engine/archives";
import type { WorkOptions } from "../../../core/engine/docker";
import { dockerSource } from "../../../core/engine/docker-source";
import { type Copy, outermost } from "../../../core/images/copies/cluster-copy";
import { copiedSources } from "../../../core/images/copies/mounts";
import { sendFolder, type SentFolder } from "../../../core/images/copies/send";
import { nameInVolume, scriptOnVolumes, type VolumeOwner } from "../../../core/images/copies/volumes";
import { registryOf } from "../../../core/images/registry/look-up";
import type { TestSpec } from "../../../core/model/spec/spec";
import type { RunSources } from "../prepare/run-sources";
import type { ChosenCell } from "../selection/selection";
import { copyTimeout } from "./test-files-copy";

/** Sends the selected machine the outermost folders that each cell's cluster and test mount. The result is keyed by cell index. */
export async function sendFiles(
  cells: readonly ChosenCell[],
  test: TestSpec,
  { owner, sources }: { readonly owner: VolumeOwner; readonly sources: RunSources },
  work: WorkOptions,
): Promise<Map<number, SentFolder[]>> {
  const ofTest = test.image === undefined ? [] : [process.cwd(), ...copiedSources(test.mounts ?? [])];
  const mounted = cells.map(({ cell }) => [...ofTest, ...copiedSources(clusterMounts(cell.cluster))]);
  const tops = mounted.map(outermost);
  const options = { ...work, registry: registryOf(cells[0]?.cell.cluster.registry) };
  const needed = [...new Set(mounted.flat())];
  const sent: SentFolder[] = [];
  for (const top of new Set(tops.flat()))
    sent.push(await sendFolder(top, sources.folder(top, needed), owner, options));
  return new Map(cells.map(({ index }, i) => [index, sent.filter(({ top }) => tops[i]?.includes(top))]));
}

/** Whether a file on this machine is one that `test.junit` finds outside the cell's folder. */
export function isProjectResult({ junit, parallel }: TestSpec, file: string): boolean {
  if (junit === undefined || parallel !== false) return false;
  return path.matchesGlob(path.relative(process.cwd(), file), path.normalize(junit));
}

/** Writes the JUnit files that a cell has written to its copies into the originals, where a local cell would have them. */
export async function fetchResults(
  copies: readonly Copy[],
  test: TestSpec,
  signal: AbortSignal,
): Promise<void> {
  if (test.junit === undefined || test.parallel !== false) return;
  const ending = /[\w.-]*$/.exec(test.junit)?.[0] ?? "";
  const isWanted = `-type f -cnewer copied \\( -name ${shellQuoted(`*${ending}`)} -o -path ${nameInVolume} \\)`;
  const script = `cd /from; find ${nameInVolume} ${isWanted} -print0 | tar --create --null --files-from -`;
  const options = { onProgress: () => undefined, signal, registry: undefined };
  for (const { top, volume } of copies) {
    const source = dockerSource(await scriptOnVolumes(script, { from: volume }, options));
    using _deadline = addAbortListener(
      AbortSignal.any([signal, AbortSignal.timeout(copyTimeout * 1000)]),
      source.end,
    );
    const fetched = visitArchive(source.output, async (entry) => {
      const name = path.posix.relative(nameInVolume, entry.path);
      const file = path.join(top, name);
      if (name.split("/").includes("..") || !isProjectResult(test, file)) return false;
      mkdirSync(path.dirname(file), { recursive: true });
      writeFileSync(file, await entry.bytes());
      return false;
    });
    await Promise.allSettled([fetched]);
    const failure = await source.failure();
    if (failure !== undefined)
      throw new PreconditionError(
        `the JUnit files in ${top} could not be fetched: ${failure.stderr || "timed out"}`,
      );
    await fetched;
  }
}
