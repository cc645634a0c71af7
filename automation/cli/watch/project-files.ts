import { fstatSync, type Stats } from "node:fs";
import * as path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { inspectPath } from "../../../core/config/files/load";
import { PreconditionError } from "../../../core/base/errors";
import { cacheDir, stateDir } from "../../../core/system/paths";
import { isInside } from "../../../core/base/paths";
import type { RelevantChange, FileOwner } from "./change-filter";
import { batchTime, type WatchedChange, FileWatcher } from "./file-watcher";
import { inheritedRules } from "./ignore-rules";
import { type NamedPaths, namedPaths } from "./named-paths";
import { Poller } from "./poller";
import { indexFile, trackedFiles } from "./tracked-files";
import { hasMoreFilesThan, isInScope, planScope, type WatchScope } from "./watch-scope";

/** The locations that watch mode needs, as absolute paths. */
export interface WatchedProject {
  readonly folder: string;
  readonly matrixFile: string;
  /** The output folder, which has one subfolder per run. */
  readonly out: string;
}

export interface ProjectListeners {
  readonly onChanges: (changes: readonly RelevantChange[]) => void;
  /** Called once for each part of the project whose changes will go unnoticed. */
  readonly onGap: (gap: WatchGap) => void;
  /** Called if the project can no longer be watched completely. */
  readonly onError: (error: unknown) => void;
}

export type WatchGap =
  | { readonly kind: "writable" | "huge"; readonly place: string }
  | { readonly kind: "git" | "too-large"; readonly place: string; readonly reason: string };

/** In a named folder with more files, such as a mounted data set, the ignore rules apply as usual. */
export const maxInputFiles = 20_000;

/** Matches the files and folders that runs create in the `--out` folder. The user's own files may be there too. */
const runOutputName = /^(?:[0-9a-f]{8}$|\.lock)/;

/** Watches a project's folder, its matrix file, and the files and folders that the matrix file names. */
export class ProjectWatcher {
  readonly #poller = new Poller((file, kind, isFolder) => this.#polledChanged(file, kind, isFolder));
  /** The watchers of the project's folder and of named folders outside it, by their root. */
  readonly #trees = new Map<string, FileWatcher>();
  readonly #gaps = new Set<string>();
  readonly #huge = new Map<string, boolean>();
  readonly #ours = [stateDir(), cacheDir()];
  readonly #redirected = [fstatSync(1), fstatSync(2)];
  #named: NamedPaths = { inputs: [], early: [], clusterWrites: [], testWrites: [] };
  #scope: WatchScope;
  #tracked: ReadonlySet<string> = new Set();
  #askingGit = Promise.resolve();

  private constructor(
    private readonly project: WatchedProject,
    private readonly index: string,
    private readonly listeners: ProjectListeners,
  ) {
    this.#scope = this.#planned();
  }

  /** @throws PreconditionError if the project's folder is too large to watch */
  static async open(project: WatchedProject, listeners: ProjectListeners): Promise<ProjectWatcher> {
    const watcher = new ProjectWatcher(project, await indexFile(project.folder), listeners);
    try {
      await watcher.#askGit();
      await watcher.#watchTree(project.folder);
      await watcher.followMatrix();
    } catch (error) {
      watcher.close();
      throw error;
    }
    return watcher;
  }

  ownerOf(file: string): FileOwner {
    const { files, clusterWrites } = this.#scope;
    if (files.has(file)) return "user";
    if (!this.#tracked.has(file)) return "unknown";
    return clusterWrites.some((mount) => isInside(file, mount)) ? "shared" : "user";
  }

  /** Whether a file is watched whatever the ignore rules say, because the matrix names it or its folder. */
  isNamed(file: string): boolean {
    const { files, folders } = this.#scope;
    return files.has(file) || folders.some((folder) => isInside(file, folder));
  }

  /**
   * Watches what the matrix file names now. Call it before a round reads anything, because changes to the paths that
   * it adds or removes are not reported. If the file is invalid, the previous paths stay.
   */
  async followMatrix(): Promise<void> {
    const before = this.#scope;
    const scope = this.#planned();
    this.#scope = scope;
    const old = new Set(specialPaths(before));
    const now = new Set(specialPaths(scope));
    const affected = [...old, ...now].filter((place) => old.has(place) !== now.has(place));
    for (const [root, tree] of this.#trees) {
      if (root !== this.project.folder && !scope.outside.includes(root)) this.#closeTree(root);
      else for (const place of affected) tree.rescanSilently(isInside(root, place) ? root : place);
    }
    for (const root of scope.outside) {
      if (this.#trees.has(root) || this.#gaps.has(`too-large ${root}`)) continue;
      await this.#watchTree(root).catch((error: unknown) => this.#giveUp(root, error));
    }
    const { folder } = this.project;
    for (const place of scope.writable.filter((one) => isInside(one, folder) || isInside(folder, one)))
      this.#reportGap({ kind: "writable", place });
  }

  /** Resolves once all changes made before this call have been reported. */
  async settle(): Promise<void> {
    await pause(batchTime);
    this.#poller.check();
    await this.#askingGit;
    this.#poller.check();
    for (const tree of this.#trees.values()) tree.flush();
  }

  close(): void {
    this.#poller.close();
    for (const root of this.#trees.keys()) this.#closeTree(root);
  }

  #planned(): WatchScope {
    this.#named = namedPaths(this.project.matrixFile, this.project.folder, this.#named);
    const scope = planScope(this.project, this.#named, inspectPath, (folder) => this.#isHuge(folder));
    this.#poller.poll([this.index, ...scope.polled]);
    return scope;
  }

  #isHuge(folder: string): boolean {
    const isHuge = this.#huge.get(folder) ?? hasMoreFilesThan(maxInputFiles, folder);
    this.#huge.set(folder, isHuge);
    if (isHuge) this.#reportGap({ kind: "huge", place: folder });
    return isHuge;
  }

  async #watchTree(root: string): Promise<void> {
    const isProject = root === this.project.folder;
    const real = inspectPath(root)?.real ?? root;
    const { rules, ignored } = await inheritedRules(root);
    const tree = new FileWatcher(root, {
      rules,
      ignored: ignored && !isProject,
      selects: (file, stats, isIgnored) =>
        this.#selects(real === root ? file : real + file.slice(root.length), stats, isIgnored),
      onChanges: (changes) => this.listeners.onChanges(changes.map((change) => this.#described(change))),
      onError: (error) => (isProject ? this.listeners.onError(error) : this.#giveUp(root, error)),
    });
    this.#trees.set(root, tree);
  }

  #selects(file: string, { dev, ino }: Stats, ignored: boolean): boolean {
    const { folder, out } = this.project;
    // These have a watcher of their own.
    if (file === folder || this.#scope.files.has(file)) return false;
    if (this.#redirected.some((output) => output.dev === dev && output.ino === ino)) return false;
    if (this.#ours.includes(file)) return false;
    if (isInside(file, folder) && this.#tracked.has(file)) return true;
    if (path.dirname(file) === out && runOutputName.test(path.basename(file))) return false;
    return isInScope(this.#scope, file, ignored);
  }

  #described({ ignored, ...change }: WatchedChange): RelevantChange {
    const mayBeBuilt = ignored && !this.#tracked.has(change.file) && !this.#scope.early.has(change.file);
    return { ...change, mayBeBuilt };
  }

  #polledChanged(file: string, kind: WatchedChange["kind"], isFolder: boolean): void {
    if (file === this.index) {
      this.#askingGit = this.#askingGit.then(() => this.#askGit()).catch(this.listeners.onError);
      return;
    }
    // A watcher does not notice if its root is replaced.
    if (isFolder) this.#trees.get(file)?.mark(file);
    // Changes inside a folder are reported by a watcher.
    if (isFolder && kind === "modified") return;
    this.listeners.onChanges([this.#described({ file, kind, ignored: true })]);
  }

  async #askGit(): Promise<void> {
    const { folder } = this.project;
    const { paths, problem } = await trackedFiles(folder);
    if (problem !== undefined) {
      this.#reportGap({ kind: "git", place: folder, reason: problem });
      return;
    }
    const before = this.#tracked;
    this.#tracked = paths;
    const tree = this.#trees.get(folder);
    for (const file of paths) if (!before.has(file)) tree?.mark(file);
    for (const file of before) if (!paths.has(file)) tree?.mark(file);
  }

  /** A mount can be far larger than the project, and that must not end watch mode. */
  #giveUp(root: string, error: unknown): void {
    if (!(error instanceof PreconditionError)) {
      this.listeners.onError(error);
      return;
    }
    this.#closeTree(root);
    this.#reportGap({ kind: "too-large", place: root, reason: error.message.replace(/\n.*/s, "") });
  }

  #closeTree(root: string): void {
    this.#trees.get(root)?.close();
    this.#trees.delete(root);
  }

  #reportGap(gap: WatchGap): void {
    const key = `${gap.kind} ${gap.place}`;
    if (!this.#gaps.has(key)) this.listeners.onGap(gap);
    this.#gaps.add(key);
  }
}

/** Lists the paths that a scope treats differently from the rest of the project. */
function specialPaths({ files, folders, leading, writable }: WatchScope): string[] {
  return [...files, ...folders, ...leading, ...writable];
}
