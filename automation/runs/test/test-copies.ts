// A test's container on another machine gets copies of the folders that it would mount here.
import { mkdirSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import type { MountSpec, TestSpec } from "../../../core/model/spec/spec";
import { visitArchive } from "../../../core/engine/archives";
import { docker, type WorkOptions } from "../../../core/engine/docker";
import { dockerSource } from "../../../core/engine/docker-source";
import { shellQuoted } from "../../../core/base/shell";
import { needsCopy } from "../../../core/images/copies/mounts";
import { readOnlyCopy, writableCopy } from "../../../core/images/copies/send";
import { type Copy, nameInVolume, isPresent, scriptOnVolumes } from "../../../core/images/copies/volumes";
import type { PullOptions } from "../../../core/images/registry/pull";
import type { ClusterPlan } from "../../../core/model/plan";

/** The read-only copies of the project and of `test.mounts`, by their source. */
export type TestCopies = Readonly<Record<string, Copy>>;

/** The mounts of one test, whose writable copies are its own. */
export interface CopiedMounts {
  readonly mounts: readonly MountSpec[];
  /** Copies the files that the test wrote into the project, if their names end like a pattern. */
  fetchResults(pattern: string): Promise<void>;
  remove(): Promise<void>;
}

/** Sends the selected machine what it lacks of the project and of `test.mounts`. */
export async function sendTestFiles({ mounts = [] }: TestSpec, work: WorkOptions): Promise<TestCopies> {
  const copies: Record<string, Copy> = {};
  for (const source of new Set([process.cwd(), ...mounts.filter(needsCopy).map((mount) => mount.source)]))
    copies[source] = await readOnlyCopy(source, { ...work, registry: undefined });
  return copies;
}

/** @param wanted mounts whose sources are on this machine, unless `sent` lacks them */
export async function copiedMounts(
  wanted: readonly MountSpec[],
  sent: TestCopies,
  { cluster, labels }: ClusterPlan,
  signal: AbortSignal,
): Promise<CopiedMounts> {
  const options = { onProgress: () => undefined, signal, registry: undefined };
  // A warm cluster's earlier test may have been killed, and left its copies.
  const use = `test ${Date.now()}`;
  const copies: Record<string, Copy> = {};
  for (const [source, copy] of Object.entries(sent))
    copies[source] = (await isPresent(copy)) ? copy : await readOnlyCopy(source, options);
  const own = new Map<string, Copy>();
  for (const [source, copy] of Object.entries(copies))
    if (wanted.some((mount) => mount.source === source && !mount.readOnly))
      own.set(source, await writableCopy(copy, `${use} ${source}`, { cluster, labels }, options));
  const project = process.cwd();
  return {
    mounts: wanted.map((one) => ({
      ...one,
      source: (own.get(one.source) ?? copies[one.source])?.path ?? one.source,
    })),
    fetchResults: (pattern) => fetchWritten(own.get(project)?.volume, pattern, project, options),
    remove: async () => {
      await docker(["volume", "rm", ...[...own.values()].map(({ volume }) => volume)]);
    },
  };
}

async function fetchWritten(
  from: string | undefined,
  pattern: string,
  folder: string,
  options: PullOptions,
): Promise<void> {
  const ending = /[\w.-]*$/.exec(pattern)?.[0] ?? "";
  const written = `find . -type f -cnewer ../copied -name ${shellQuoted(`*${ending}`)} -print0`;
  const script = `cd /from/${nameInVolume}; ${written} | tar --create --null --files-from -`;
  const source = dockerSource(await scriptOnVolumes(script, { from }, options));
  await visitArchive(source.output, async (entry) => {
    const name = path.posix.normalize(entry.path);
    if (name.split("/").includes("..") || !path.posix.matchesGlob(name, path.posix.normalize(pattern)))
      return false;
    mkdirSync(path.dirname(path.join(folder, name)), { recursive: true });
    writeFileSync(path.join(folder, name), await entry.bytes());
    return false;
  }).finally(source.failure);
}
