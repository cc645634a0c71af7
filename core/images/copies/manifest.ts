// Describes a file or folder, so that another machine gets only the parts that it lacks.
import { createHash } from "node:crypto";
import { lstatSync, realpathSync, type Stats } from "node:fs";
import { isRunOutput } from "../../system/run-output";
import { contentHash, filesBelow, filesIn } from "../content-hash";

/** The fingerprint of each file, link and folder, by its relative path. The top has the empty path. */
export type Manifest = Readonly<Record<string, string>>;

export interface LocalFiles {
  /** The top's path, with links resolved. */
  readonly top: string;
  readonly manifest: Manifest;
  /** The fingerprint of the whole manifest. */
  readonly digest: string;
  readonly sizes: ReadonlyMap<string, number>;
}

/** Every cell on every machine asks about the same files, so each is read again only if it has changed. */
const known = new Map<string, { readonly stamp: string; readonly fingerprint: string }>();

/** Leaves out the output of runs, which grows meanwhile. */
export async function readLocalFiles(source: string): Promise<LocalFiles> {
  const top = realpathSync(source);
  const counts = (relative: string, isFolder: boolean): boolean =>
    !isRunOutput(`${top}/${relative}`, isFolder);
  const below = lstatSync(top).isDirectory() ? await filesBelow(top, counts, true) : [];
  const manifest = new Map<string, string>();
  const sizes = new Map<string, number>();
  for (const { name, file } of [{ name: "", file: top }, ...filesIn(top, below)]) {
    const stat = lstatSync(file, { throwIfNoEntry: false });
    if (stat === undefined) continue;
    manifest.set(name, await fingerprintOf(file, stat));
    sizes.set(name, stat.isFile() ? stat.size : 0);
  }
  const hash = createHash("sha256").update(JSON.stringify([...manifest]));
  return { top, manifest: Object.fromEntries(manifest), digest: hash.digest("hex").slice(0, 16), sizes };
}

/** Lists what turns a copy of `before` into one of `after`. Whatever has changed is deleted first, since its type may differ. */
export function manifestChanges(
  before: Manifest,
  after: Manifest,
): { readonly toDelete: string[]; readonly toSend: string[] } {
  const toDelete = Object.keys(before).filter((name) => before[name] !== after[name]);
  const deleted = new Set(toDelete);
  const isBelowDeleted = (name: string): boolean =>
    name.split("/").some((_, i, parts) => deleted.has(parts.slice(0, i).join("/")));
  return {
    toDelete,
    toSend: Object.keys(after).filter((name) => before[name] !== after[name] || isBelowDeleted(name)),
  };
}

async function fingerprintOf(file: string, stat: Stats): Promise<string> {
  const rights = `${stat.mode.toString(8)} ${stat.uid}:${stat.gid}`;
  if (stat.isDirectory()) return rights;
  const stamp = `${stat.ino} ${stat.size} ${stat.mtimeMs} ${stat.ctimeMs}`;
  const earlier = known.get(file);
  if (earlier?.stamp === stamp) return earlier.fingerprint;
  const fingerprint = `${rights} ${await contentHash([{ name: "", file, stat }])}`;
  known.set(file, { stamp, fingerprint });
  return fingerprint;
}
