import { mkdirSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { filesNamedIn, type NamedFile } from "../../core/config/compose/file-text";
import { MissingFileError } from "../../core/config/compose/run";
import { guardedFolder } from "../../core/system/temp-folders";
import type { FileTree } from "./files/file-tree";

/**
 * Copies Compose files, and the files that they name, from one side of a preview to disk, where Compose can read them.
 * @param mayLack whether an env file that the side does not have counts as empty
 * @param read runs Compose on the copies, given the folder that stands for `/`
 */
export async function withComposeCopies<T>(
  tree: FileTree,
  files: readonly string[],
  mayLack: (file: string) => Promise<boolean>,
  read: (root: string) => T,
): Promise<T> {
  using root = guardedFolder("compose");
  const written = new Set<string>();
  const write = (file: string, text: string): void => {
    written.add(file);
    mkdirSync(path.dirname(root.path + file), { recursive: true });
    writeFileSync(root.path + file, text);
  };
  const copy = async ({ path: file, kind }: NamedFile): Promise<void> => {
    const found = written.has(file) ? undefined : await tree.find(file);
    if (found === undefined || found.isFolder) return;
    const text = await tree.read(found);
    write(file, text);
    if (kind === "compose")
      for (const one of filesNamedIn(file, text, path.dirname(files[0] ?? ""))) await copy(one);
  };
  for (const file of files) await copy({ path: file, kind: "compose" });
  for (;;) {
    try {
      return read(root.path);
    } catch (error) {
      if (!(error instanceof MissingFileError) || written.has(error.missing.path)) throw error;
      // Only Compose can work out a path that has a variable.
      const { missing } = error;
      await copy(missing);
      if (written.has(missing.path)) continue;
      if (missing.kind !== "env" || !(await mayLack(missing.path))) throw error;
      write(missing.path, "");
    }
  }
}
