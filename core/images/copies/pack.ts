import * as path from "node:path";
import { Pack, WriteEntry } from "tar";
import { fileAt, manifestText, openEntry, pacer } from "./manifest";
import { nameInVolume } from "./volumes";

/**
 * Packs some entries of a folder under `nameInVolume`, followed by the file `manifest`. An entry's fingerprint comes from
 * the bytes that are packed, so the manifest is true even if the folder changes meanwhile.
 * @param manifest has the entries that the receiver keeps, and gains the packed ones while the result is read
 */
export function packWithManifest(
  top: string,
  names: readonly string[],
  manifest: Map<string, string>,
): AsyncIterable<Uint8Array> {
  async function* entries(): AsyncGenerator<WriteEntry> {
    const pause = pacer();
    for (const name of names) {
      await pause();
      using entry = openEntry(fileAt(top, name));
      if (entry === undefined) continue;
      const { stat, linkTarget } = entry;
      const { mode, uid, gid, mtime } = stat;
      const about = { path: path.posix.join(nameInVolume, name), mode: mode & 0o7777, uid, gid, mtime };
      if (stat.isDirectory()) yield new WriteEntry({ ...about, path: `${about.path}/`, type: "Directory" });
      else if (linkTarget === undefined) yield new WriteEntry({ ...about, size: stat.size }, entry.content());
      else yield new WriteEntry({ ...about, type: "SymbolicLink", linkpath: linkTarget });
      manifest.set(name, entry.fingerprint());
    }
    const about = { path: "manifest", mode: 0o600, uid: 0, gid: 0, mtime: new Date() };
    yield new WriteEntry(about, manifestText(manifest));
  }
  return new Pack({ strict: true }).add(entries()).end();
}
