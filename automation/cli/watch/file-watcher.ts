import { type FSWatcher, lstatSync, readdirSync, type Stats, statSync, watch } from "node:fs";
import * as path from "node:path";
import { PreconditionError } from "../../../core/base/errors";
import { type IgnoreRules, isIgnored, withOwnRules } from "./ignore-rules";

export interface WatchedChange {
  /** An absolute path. */
  readonly file: string;
  readonly kind: "created" | "modified" | "deleted";
  /** Whether the ignore rules match the file or a folder above it. */
  readonly ignored: boolean;
}

export interface WatcherOptions {
  /** The ignore rules that the watched folder inherits. */
  readonly rules: IgnoreRules;
  /** Whether the watched folder itself is ignored. */
  readonly ignored?: boolean;
  /** Chooses the files and folders to watch. It is not asked about the content of a folder that it rejects. */
  readonly selects: (file: string, stats: Stats, ignored: boolean) => boolean;
  readonly onChanges: (changes: readonly WatchedChange[]) => void;
  /** Called if the folder can no longer be watched completely. */
  readonly onError: (error: unknown) => void;
  /** The maximum number of files to watch. Default: 100,000. */
  readonly maxFiles?: number;
  /** Whether one watcher covers the whole tree. Default: only on macOS, which cannot watch more than 4,096 paths. */
  readonly recursive?: boolean;
}

/** What the entries of a folder inherit from it. */
interface Parent {
  readonly rules: IgnoreRules;
  readonly ignored: boolean;
  /** The paths of its watched entries, so that a rescan takes time only in proportion to the folder's size. */
  readonly entries: Set<string>;
}

/** Milliseconds over which events are collected, because an editor saves a file in several steps. */
export const batchTime = 100;

/**
 * Linux queues 16,384 events by default and drops the rest, and Node does not report that. After a batch of this
 * many events, some may be missing.
 */
const burst = 10_000;

/** Returns a text that changes whenever the file is written, replaced or made executable. */
export function versionOf({ ino, size, mtimeMs, mode }: Stats): string {
  return `${ino} ${size} ${mtimeMs} ${mode & 0o100}`;
}

export function kindOfChange(before: string | undefined, after: string | undefined): WatchedChange["kind"] {
  if (before === undefined) return "created";
  return after === undefined ? "deleted" : "modified";
}

/**
 * Watches a folder tree, without following the symbolic links in it. Events only trigger a rescan: changes are detected
 * by comparing each file with its previous state. chokidar and Node's recursive mode trust the events, and so miss a
 * save during a build's burst of writes. On Linux each selected folder has its own watcher, and on macOS one covers all.
 */
export class FileWatcher {
  readonly #files = new Map<string, string>();
  readonly #folders = new Map<string, Parent & { readonly watcher: Pick<FSWatcher, "close"> }>();
  readonly #dirty = new Set<string>();
  readonly #above: Parent;
  #treeWatcher: FSWatcher | undefined;
  #events = 0;
  #timer: NodeJS.Timeout | undefined;

  /** @throws PreconditionError if the tree is too large to watch */
  constructor(
    private readonly root: string,
    private readonly options: WatcherOptions,
  ) {
    this.#above = { rules: options.rules, ignored: options.ignored === true, entries: new Set() };
    try {
      this.rescanSilently(root);
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** Schedules a rescan of a file or folder. */
  mark(file: string): void {
    // If a .gitignore changed, rescan its whole folder, because the new rules may affect any file in it.
    this.#dirty.add(path.basename(file) === ".gitignore" ? path.dirname(file) : file);
    this.#timer ??= setTimeout(() => this.flush(), batchTime);
  }

  /** Reports the changes for which events have arrived, without waiting for more. */
  flush(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const dirty = this.#events >= burst ? [this.root] : [...this.#dirty].sort();
    this.#dirty.clear();
    this.#events = 0;
    try {
      const changes: WatchedChange[] = [];
      for (const file of dirty) this.#rescan(file, changes);
      if (changes.length > 0) this.options.onChanges(changes);
    } catch (error) {
      this.options.onError(error);
    }
  }

  /**
   * Applies a new selection to a file or folder, without reporting the files that appear or disappear.
   * @throws PreconditionError if the tree is now too large to watch
   */
  rescanSilently(place: string): void {
    this.#rescan(place, []);
  }

  close(): void {
    clearTimeout(this.#timer);
    this.#dirty.clear();
    for (const { watcher } of this.#folders.values()) watcher.close();
    this.#folders.clear();
    this.#treeWatcher?.close();
  }

  #rescan(place: string, changes: WatchedChange[]): void {
    const parent = place === this.root ? this.#above : this.#folders.get(path.dirname(place));
    if (parent !== undefined) this.#scan(place, parent, changes, true);
  }

  #scan(place: string, parent: Parent, changes: WatchedChange[], mayExist: boolean): void {
    const isRoot = place === this.root;
    const stat = isRoot ? statSync : lstatSync;
    const found = mayExist ? ifReadable(() => stat(place, { throwIfNoEntry: false })) : undefined;
    const ignored =
      parent.ignored || (!isRoot && isIgnored(parent.rules, place, found?.isDirectory() === true));
    const stats = found && (isRoot || this.options.selects(place, found, ignored)) ? found : undefined;
    if (stats === undefined) parent.entries.delete(place);
    else parent.entries.add(place);
    const isFolder = stats?.isDirectory() === true;
    this.#scanFolder(place, { ...parent, ignored }, changes, isFolder);
    const before = this.#files.get(place);
    const after = stats === undefined || isFolder ? undefined : versionOf(stats);
    if (before === after) return;
    if (after === undefined) this.#files.delete(place);
    else this.#files.set(place, after);
    changes.push({ file: place, kind: kindOfChange(before, after), ignored });
    const { maxFiles = 100_000 } = this.options;
    if (this.#files.size > maxFiles) {
      throw new PreconditionError(
        `${this.root} has more than ${maxFiles} files to watch\nrun this in your project's folder, and add generated files to .gitignore`,
      );
    }
  }

  #scanFolder(place: string, parent: Parent, changes: WatchedChange[], exists: boolean): void {
    const known = this.#folders.get(place);
    if (known === undefined && !exists) return;
    // Start watching before listing the folder, so that a file created between the two steps is not missed.
    const watcher = exists ? ifReadable(() => this.#watch(place)) : undefined;
    // The old watcher may belong to a deleted folder of the same name.
    known?.watcher.close();
    const folder: Parent = {
      rules: exists ? withOwnRules(parent.rules, place) : parent.rules,
      ignored: parent.ignored,
      entries: new Set(),
    };
    if (watcher === undefined) this.#folders.delete(place);
    else this.#folders.set(place, { ...folder, watcher });
    const names = watcher === undefined ? [] : (ifReadable(() => readdirSync(place)) ?? []);
    const present = new Set(names.map((name) => path.join(place, name)));
    for (const entry of known?.entries ?? [])
      if (!present.has(entry)) this.#scan(entry, folder, changes, false);
    for (const entry of present) this.#scan(entry, folder, changes, true);
  }

  #watch(folder: string): Pick<FSWatcher, "close"> {
    const { recursive = process.platform === "darwin" } = this.options;
    if (!recursive) return this.#listen(folder, false);
    // macOS watches a path rather than a folder, so this watcher also survives the replacement of the root.
    this.#treeWatcher ??= this.#listen(this.root, true);
    return { close: () => undefined };
  }

  #listen(folder: string, recursive: boolean): FSWatcher {
    try {
      const watcher = watch(folder, { recursive }, (_, name) => {
        const file = path.join(folder, name ?? "");
        const watched = recursive ? this.#nearestWatched(file) : file;
        // Do not count events in folders that we leave out, or a build would cause a scan of the whole tree.
        if (watched === file) this.#events++;
        this.mark(watched);
      });
      return watcher.on("error", (error) => this.options.onError(explained(error, folder)));
    } catch (error) {
      throw explained(error, folder);
    }
  }

  /** Returns the file, or the folder above it that is new or left out. */
  #nearestWatched(file: string): string {
    const parent = path.dirname(file);
    return file === this.root || parent === file || this.#folders.has(parent)
      ? file
      : this.#nearestWatched(parent);
  }
}

function explained(error: unknown, folder: string): unknown {
  if (!["ENOSPC", "EMFILE"].includes((error as NodeJS.ErrnoException).code ?? "")) return error;
  const remedy =
    process.platform === "linux"
      ? "add generated folders to .gitignore, or raise fs.inotify.max_user_watches and max_user_instances with sysctl"
      : "close other programs that watch files, or raise the limit of open files with ulimit -n";
  return new PreconditionError(
    `cannot watch ${folder}: the system's limit on file watchers is reached\n${remedy}`,
    {
      cause: error,
    },
  );
}

/**
 * Runs `read`, and returns undefined if the file was just removed or belongs to another user. Files written by
 * containers often have another owner.
 */
export function ifReadable<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    const { code = "" } = error as NodeJS.ErrnoException;
    if (["ENOENT", "ENOTDIR", "EACCES", "EPERM", "ENAMETOOLONG", "ELOOP"].includes(code)) return undefined;
    throw error;
  }
}
