import { type FSWatcher, lstatSync, readdirSync, type Stats, watch } from "node:fs";
import * as path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { PreconditionError } from "../../../engine/precondition";
import { type IgnoreRules, isIgnored, withOwnRules } from "./ignore-rules";

export interface FileChange {
  /** An absolute path. */
  readonly file: string;
  readonly kind: "created" | "modified" | "deleted";
}

export interface WatcherOptions {
  /** The ignore rules that the watched folder inherits. */
  readonly rules: IgnoreRules;
  /** Returns true for files and folders to skip even though no ignore rule matches them. */
  readonly skips: (file: string, stats: Stats) => boolean;
  readonly onChanges: (changes: readonly FileChange[]) => void;
  /** Called if the folder can no longer be watched completely. */
  readonly onError: (error: unknown) => void;
  /** The maximum number of files to watch. Default: 100,000. */
  readonly maxFiles?: number;
}

/** Milliseconds over which events are collected, because an editor saves a file in several steps. */
const batchTime = 100;

/**
 * Watches a folder tree, without following symbolic links. Each folder has its own watcher, because Node's
 * recursive mode on Linux watches every file, even in ignored folders. Events only trigger a rescan: changes are
 * detected by comparing each file with its previous state.
 */
export class FileWatcher {
  /** Each file's inode, size and modification time. */
  readonly #files = new Map<string, string>();
  readonly #folders = new Map<string, { readonly watcher: FSWatcher; readonly rules: IgnoreRules }>();
  readonly #dirty = new Set<string>();
  #timer: NodeJS.Timeout | undefined;

  /** @throws PreconditionError if the tree is too large to watch */
  constructor(
    private readonly root: string,
    private readonly options: WatcherOptions,
  ) {
    try {
      this.#scan(root, new Map());
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** Resolves once all changes made before this call have been reported. */
  async settle(): Promise<void> {
    await pause(batchTime);
    this.#report();
  }

  close(): void {
    clearTimeout(this.#timer);
    this.#dirty.clear();
    this.#forget(this.root);
  }

  #mark(file: string): void {
    // If a .gitignore changed, rescan its whole folder, because the new rules may affect any file in it.
    this.#dirty.add(path.basename(file) === ".gitignore" ? path.dirname(file) : file);
    this.#timer ??= setTimeout(() => this.#report(), batchTime);
  }

  #report(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    const dirty = [...this.#dirty].sort();
    this.#dirty.clear();
    try {
      const changes = dirty.flatMap((file) => this.#rescan(file));
      if (changes.length > 0) this.options.onChanges(changes);
    } catch (error) {
      this.options.onError(error);
    }
  }

  #rescan(place: string): FileChange[] {
    const before = this.#forget(place);
    const after = new Map<string, string>();
    this.#scan(place, after);
    return [...new Set([...before.keys(), ...after.keys()])]
      .filter((file) => before.get(file) !== after.get(file))
      .map((file) => ({
        file,
        kind: before.has(file) ? (after.has(file) ? "modified" : "deleted") : "created",
      }));
  }

  /** Stops watching a file or folder tree, and returns the last known state of its files. */
  #forget(place: string): Map<string, string> {
    const isInside = (file: string): boolean => file === place || file.startsWith(path.join(place, path.sep));
    const known = new Map<string, string>();
    const isFolder = this.#folders.has(place);
    for (const file of isFolder ? [...this.#files.keys()].filter(isInside) : [place]) {
      const version = this.#files.get(file);
      if (version !== undefined) known.set(file, version);
      this.#files.delete(file);
    }
    for (const folder of isFolder ? [...this.#folders.keys()].filter(isInside) : []) {
      this.#folders.get(folder)?.watcher.close();
      this.#folders.delete(folder);
    }
    return known;
  }

  #scan(place: string, found: Map<string, string>): void {
    const { skips, maxFiles = 100_000 } = this.options;
    const isRoot = place === this.root;
    const inherited = isRoot ? this.options.rules : this.#folders.get(path.dirname(place))?.rules;
    const stats = ifReadable(() => lstatSync(place));
    if (inherited === undefined || stats === undefined) return;
    if (!isRoot && (isIgnored(inherited, place, stats.isDirectory()) || skips(place, stats))) return;
    if (stats.isDirectory()) {
      // Start watching before listing the folder, so that a file created between the two steps is not missed.
      const watcher = ifReadable(() => this.#watch(place));
      if (watcher === undefined) return;
      this.#folders.set(place, { watcher, rules: withOwnRules(inherited, place) });
      for (const name of ifReadable(() => readdirSync(place)) ?? [])
        this.#scan(path.join(place, name), found);
      return;
    }
    const version = `${stats.ino} ${stats.size} ${stats.mtimeMs}`;
    this.#files.set(place, version);
    found.set(place, version);
    if (this.#files.size > maxFiles) {
      throw new PreconditionError(
        `${this.root} has more than ${maxFiles} files to watch\nrun this in your project's folder, and add generated files to .gitignore`,
      );
    }
  }

  #watch(folder: string): FSWatcher {
    try {
      const watcher = watch(folder, (_, name) => this.#mark(path.join(folder, name ?? "")));
      return watcher.on("error", this.options.onError);
    } catch (error) {
      if (!["ENOSPC", "EMFILE"].includes((error as NodeJS.ErrnoException).code ?? "")) throw error;
      throw new PreconditionError(
        `cannot watch ${folder}: the system's limit on file watchers is reached\n` +
          "add generated folders to .gitignore, or raise fs.inotify.max_user_watches and max_user_instances with sysctl",
        { cause: error },
      );
    }
  }
}

/**
 * Runs `read`, and returns undefined if the file was just removed or belongs to another user. Files written by
 * containers often have another owner.
 */
function ifReadable<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    const { code = "" } = error as NodeJS.ErrnoException;
    if (["ENOENT", "ENOTDIR", "EACCES", "EPERM", "ENAMETOOLONG"].includes(code)) return undefined;
    throw error;
  }
}
