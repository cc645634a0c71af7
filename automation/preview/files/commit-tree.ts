import { readlinkSync } from "node:fs";
import * as path from "node:path";
import { decodeText } from "../../../core/config/files/load";
import { diskTree, type TreeEntry, type FileTree, type FoundPath, modes, UnreadableError } from "./file-tree";
import { type Git, isCheckout } from "./git";
import { isVersioned } from "./work-tree";
import { tryLstat } from "../../../core/system/try-read";

/** Linux gives up on a path after this many links. */
const maxLinks = 40;

interface Node {
  readonly path: string;
  /** `new` is a folder that the commit lacks. Ignored files may still be below it. */
  readonly source: "disk" | "new" | Stored;
  readonly mode: string;
}

/** An object in a repository. */
interface Stored {
  readonly git: Git;
  readonly id: string;
}

/**
 * The files as they would be if a commit were checked out in place of the work tree. Ignored files and paths outside
 * the repository would stay, so they are read from disk. Only the folders on the way to a path are listed, and
 * nothing is written.
 */
export class CommitTree implements FileTree {
  readonly #top: Git;
  readonly #commit: string;
  readonly #disk: FileTree;
  readonly #folders = new Map<string, Map<string, TreeEntry>>();
  readonly #targets = new Map<string, string>();
  readonly #found = new Map<string, Node>();

  constructor(top: Git, commit: string) {
    this.#top = top;
    this.#commit = commit;
    this.#disk = diskTree(top.signal);
  }

  async find(file: string): Promise<FoundPath | undefined> {
    const root = this.#onDisk(path.sep);
    if (root === undefined) return undefined;
    const trail = [root];
    const names = file.split(path.sep);
    let links = 0;
    for (let name = names.shift(); name !== undefined; name = names.shift()) {
      const parent = trail.at(-1) ?? root;
      if (!isFolder(parent)) return undefined;
      if (name === "..") trail.pop();
      if (["", ".", ".."].includes(name)) continue;
      const node = await this.#child(parent, name);
      if (node === undefined) return undefined;
      if (node.mode !== modes.link) trail.push(node);
      else {
        if (++links > maxLinks) return undefined;
        const target = this.#targets.get(node.path) ?? (await targetOf(node));
        this.#targets.set(node.path, target);
        if (path.isAbsolute(target)) trail.length = 0;
        names.unshift(...target.split(path.sep));
      }
    }
    const node = trail.at(-1) ?? root;
    if (node.source === "new") return undefined;
    this.#found.set(node.path, node);
    return { real: node.path, isFolder: isFolder(node), onDisk: node.source === "disk" };
  }

  async read(found: FoundPath): Promise<string> {
    const source = this.#found.get(found.real)?.source;
    if (typeof source !== "object") return this.#disk.read(found);
    const name = path.relative(source.git.folder, found.real);
    if (found.isFolder) throw new UnreadableError(`${name} is a folder`);
    // Apply filters such as git-crypt's, and the file's encoding, as a checkout does.
    return decodeText(await source.git.bytes(["cat-file", "--filters", `--path=${name}`, source.id]), name);
  }

  async list(found: FoundPath): Promise<ReadonlyMap<string, TreeEntry>> {
    const node = this.#found.get(found.real);
    if (typeof node?.source !== "object") return this.#disk.list(found);
    return new Map(await entriesBelow(node.path, node.mode, node.source));
  }

  async #child(parent: Node, name: string): Promise<Node | undefined> {
    const file = path.join(parent.path, name);
    if (parent.source === "disk") return this.#onDisk(file);
    if (parent.source !== "new") {
      const folder = await opened(parent.path, parent.mode, parent.source);
      if (folder === undefined) {
        const submodule = path.relative(this.#top.folder, parent.path);
        throw new UnreadableError(
          `commit ${parent.source.id.slice(0, 7)} of the submodule ${submodule} is not in this clone\n` +
            "check out the submodule, and fetch its history",
        );
      }
      const entries = this.#folders.get(parent.path) ?? (await treeEntries(folder));
      this.#folders.set(parent.path, entries);
      const entry = entries.get(name);
      if (entry !== undefined) return { path: file, mode: entry.mode, source: { ...folder, id: entry.id } };
    }
    const now = this.#onDisk(file);
    // If a parent has become a link since the commit, what is on disk belongs to another folder.
    if (now === undefined || (await this.#disk.find(parent.path))?.real !== parent.path) return undefined;
    if (!(await isVersioned(this.#top, file))) return now;
    return isFolder(now) ? { ...now, source: "new" } : undefined;
  }

  #onDisk(file: string): Node | undefined {
    if (file === this.#top.folder)
      return { path: file, mode: modes.folder, source: { git: this.#top, id: this.#commit } };
    const stat = tryLstat(file);
    if (stat === undefined) return undefined;
    const mode = stat.isSymbolicLink() ? modes.link : stat.isDirectory() ? modes.folder : modes.file;
    return { path: file, mode, source: "disk" };
  }
}

function isFolder({ mode }: Pick<Node, "mode">): boolean {
  return mode === modes.folder || mode === modes.submodule;
}

async function targetOf({ path: link, source }: Node): Promise<string> {
  if (typeof source !== "object") return readlinkSync(link);
  return (await source.git.bytes(["cat-file", "blob", source.id])).toString();
}

/** Finds the repository that has a folder's contents. Returns undefined if a submodule's commit is unavailable. */
async function opened(folder: string, mode: string, stored: Stored): Promise<Stored | undefined> {
  if (mode !== modes.submodule) return stored;
  const git = stored.git.nested(folder);
  return isCheckout(folder) && (await git.commitOf(stored.id)) !== undefined ? { ...stored, git } : undefined;
}

async function treeEntries({ git, id }: Stored, ...options: string[]): Promise<Map<string, TreeEntry>> {
  const records = await git.records(["ls-tree", "-z", "--full-tree", ...options, id]);
  return new Map(
    records.map((record) => {
      const [, mode = "", object = "", name = ""] = /^(\d+) \w+ (\w+)\t(.*)$/s.exec(record) ?? [];
      return [name, { mode, id: object }];
    }),
  );
}

/** Lists a file or folder. A submodule that is unavailable is listed as its commit. */
async function entriesBelow(root: string, mode: string, stored: Stored): Promise<[string, TreeEntry][]> {
  const folder = isFolder({ mode }) ? await opened(root, mode, stored) : undefined;
  if (folder === undefined) return [["", { mode, id: stored.id }]];
  const found: [string, TreeEntry][] = [];
  for (const [name, entry] of await treeEntries(folder, "-r")) {
    if (entry.mode !== modes.submodule) found.push([name, entry]);
    else {
      const inner = await entriesBelow(path.join(root, name), entry.mode, { ...folder, id: entry.id });
      for (const [below, one] of inner) found.push([below === "" ? name : path.join(name, below), one]);
    }
  }
  return found;
}
