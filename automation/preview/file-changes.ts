import * as path from "node:path";
import { list } from "../../core/base/text";
import { type FoundPath, type Listing, type TreeEntry, UnreadableError } from "./files/file-tree";
import { isInside } from "../../core/base/paths";
import type { FileUse } from "./named-files";
import { absolutePath, shownPath, type ConfigSide } from "./side";
import { type Dirent, readdirSync } from "node:fs";
import { orUndefined } from "../../core/base/errors";

/** A use whose contents differ between the two sides. */
export interface FileChange extends Pick<FileUse, "id" | "owner" | "key" | "kind"> {
  /** What differs, such as `conf: a.json changed`. It names files, and never shows their contents. */
  readonly what: string;
  /** Whether only the inside of a folder changes. A bind mount does not follow a file or folder that is replaced. */
  readonly isInPlace: boolean;
}

/** If a folder has more ignored paths than this, they are counted instead of named. */
const maxIgnored = 8;

/** Compares the contents of the files that two configs use. Each pair of paths is read once, however many cells use it. */
export class FileComparison {
  /** The paths whose contents could not be compared, each with the reason. */
  readonly notCompared = new Set<string>();
  readonly doubts = new Set<string>();
  /** The real paths that were compared. */
  readonly compared = new Set<string>();
  /** The folders that a checkout changes without replacing them. */
  readonly #lasting = new Set<string>();
  readonly #differences = new Map<string, string | undefined>();

  /** @param whyShared why a path can be the same file on both sides */
  constructor(
    private readonly before: ConfigSide,
    private readonly after: ConfigSide,
    private readonly whyShared: string,
  ) {}

  /** Uses that exist on only one side are left out, because the specs already differ there. */
  async changes(before: readonly FileUse[], after: readonly FileUse[]): Promise<FileChange[]> {
    const olds = new Map(before.map((use) => [use.id, use]));
    const changes: FileChange[] = [];
    for (const { source, format, readsText, ...use } of after) {
      const old = olds.get(use.id);
      if (old === undefined) continue;
      if (use.isPrivate ?? old.isPrivate) {
        this.notCompared.add(`${use.key} (its path comes from a variable)`);
        continue;
      }
      const converted =
        old.format === format ? undefined : "this Mesos needs the credentials in another format";
      const what = (await this.#difference(old.source, source, use.kind)) ?? converted;
      if (what === undefined && old.readsText === true && readsText === false)
        this.doubts.add(
          `${use.key}: if mesos-matrix 0.8 or earlier uploaded it as lines of text, its containers are recreated with JSON, and agents lose their tasks`,
        );
      const isInPlace = "path" in source && this.#lasting.has(source.path);
      if (what !== undefined) changes.push({ ...use, what, isInPlace });
    }
    // Do not report a Dockerfile again if its context is already reported.
    return changes.filter(
      ({ id }) =>
        !id.endsWith(".recipe") || changes.every((other) => other.id !== id.replace(/recipe$/, "context")),
    );
  }

  /** Records the files that both sides read from the same place on disk. */
  noteShared(old: readonly FoundPath[], now: readonly FoundPath[]): void {
    for (const { real, onDisk } of old) {
      if (onDisk && now.some((found) => found.real === real))
        this.notCompared.add(`${shownPath(this.after, real)} (${this.whyShared})`);
    }
  }

  /** Records the app and resource files that the sides left out, because a build may still write them. */
  noteUnbuilt(old: ReadonlySet<string>, now: ReadonlySet<string>, why: string): void {
    for (const name of new Set([...old, ...now])) {
      this.notCompared.add(`${name} (${why})`);
      if (old.has(name) !== now.has(name)) this.doubts.add(`only one side names ${name}`);
    }
  }

  async #difference(
    old: FileUse["source"],
    now: FileUse["source"],
    kind: FileUse["kind"],
  ): Promise<string | undefined> {
    if ("secret" in old || "secret" in now)
      return JSON.stringify(old) === JSON.stringify(now) ? undefined : "the secret or its source changed";
    // An upload always gets the same permissions.
    const withModes = kind !== "upload";
    const key = JSON.stringify([old.path, now.path, withModes]);
    if (!this.#differences.has(key)) {
      const found = await this.#contents(old.path, now.path, withModes).catch((error: unknown) => {
        if (!(error instanceof UnreadableError)) throw error;
        this.doubts.add(`${now.path} cannot be compared: ${error.message}`);
        return "may have changed";
      });
      const name = old.path === now.path ? now.path : `${old.path} -> ${now.path}`;
      this.#differences.set(key, found === undefined ? undefined : `${name}: ${found}`);
    }
    return this.#differences.get(key);
  }

  async #contents(was: string, is: string, withModes: boolean): Promise<string | undefined> {
    const { before, after } = this;
    const old = await before.tree.find(absolutePath(before, was));
    const now = await after.tree.find(absolutePath(after, is));
    if (old === undefined && now === undefined) {
      this.notCompared.add(`${is} (missing on both sides)`);
      return was === is ? undefined : "may have changed";
    }
    if (old === undefined || now === undefined) return old === undefined ? "added" : "removed";
    if (old.onDisk && old.real === now.real) {
      this.noteShared([old], [now]);
      return undefined;
    }
    this.compared.add(now.real);
    const listing = await after.tree.list(now);
    if (now.isFolder && !old.onDisk) this.#noteIgnored(is, unlisted(now.real, listing));
    const earlier = await before.tree.list(old);
    // git removes a folder along with its last file.
    const keepsFile = [...earlier.keys()].some((name) => listing.has(name));
    const isSameFolder = shownPath(before, old.real) === shownPath(after, now.real);
    if (now.isFolder && keepsFile && isSameFolder) this.#lasting.add(is);
    return summary(earlier, listing, withModes);
  }

  /** Docker sees the ignored files in a mount or build context, but no revision has them. */
  #noteIgnored(folder: string, names: readonly string[]): void {
    const shown =
      names.length > maxIgnored
        ? [`${names.length} paths in ${folder}`]
        : names.map((name) => path.join(folder, name));
    for (const name of shown) this.notCompared.add(`${name} (${this.whyShared})`);
  }

  /**
   * Records a doubt if git's rules for converting the compared files have changed. The same object in git can then
   * become a different file in a checkout.
   */
  async checkConversions(): Promise<void> {
    const folders = new Set<string>();
    for (const real of this.compared) {
      for (let at = real; at !== this.after.top && isInside(at, this.after.top); at = path.dirname(at))
        folders.add(path.dirname(at));
    }
    for (const folder of folders) {
      const file = path.join(folder, ".gitattributes");
      if ((await conversions(this.before, file)) === (await conversions(this.after, file))) continue;
      const shown = shownPath(this.after, file);
      this.doubts.add(
        `${shown} has new rules for line endings or filters, which may change the cluster's files`,
      );
    }
  }
}

async function conversions({ tree }: ConfigSide, file: string): Promise<string> {
  const found = await tree.find(file).catch(() => undefined);
  const text = found === undefined ? "" : await tree.read(found).catch(() => "");
  const converts = /^[^#].*\s[-!]?(?:text|eol|crlf|binary|ident|filter|working-tree-encoding)\b/;
  return text
    .split(/\r?\n/)
    .filter((line) => converts.test(line))
    .join("\n");
}

/** Describes how two listings differ, or returns undefined if they are equal. */
function summary(old: Listing, now: Listing, withModes: boolean): string | undefined {
  const describe = (was: TreeEntry | undefined, is: TreeEntry | undefined): string | undefined => {
    if (was === undefined || is === undefined) return was === undefined ? "added" : "removed";
    if (was.id !== is.id) return "changed";
    return withModes && was.mode !== is.mode ? "changed its mode" : undefined;
  };
  const differing = [...new Set([...old.keys(), ...now.keys()])].sort().flatMap((name) => {
    const how = describe(old.get(name), now.get(name));
    return how === undefined ? [] : [`${name} ${how}`.trimStart()];
  });
  return differing.length === 0 ? undefined : list(differing, 4);
}

/**
 * Finds what a folder on disk has besides the files in its listing, which is what git ignores there. A folder without
 * any listed file is named as a whole.
 * @returns paths relative to `root`
 */
export function unlisted(root: string, listing: Listing): string[] {
  const folders = new Set<string>();
  for (const name of listing.keys())
    for (let at = path.dirname(name); at !== "."; at = path.dirname(at)) folders.add(at);
  const below = (folder: string): string[] =>
    (entriesOf(path.join(root, folder)) ?? []).flatMap((entry) => {
      const name = path.join(folder, entry.name);
      if (entry.name === ".git" || listing.has(name)) return [];
      if (folders.has(name)) return below(name);
      return mayHaveContents(entry) ? [name] : [];
    });
  return below("");
}

function mayHaveContents(entry: Dirent): boolean {
  if (!entry.isDirectory()) return entry.isFile() || entry.isSymbolicLink();
  return entriesOf(path.join(entry.parentPath, entry.name))?.some(mayHaveContents) ?? true;
}

/** Returns undefined for an unreadable folder, such as one that a container created as root. */
function entriesOf(folder: string): Dirent[] | undefined {
  return orUndefined(() => readdirSync(folder, { withFileTypes: true }));
}
