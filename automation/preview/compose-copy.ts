import { mkdirSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { filesNamedIn, type NamedFile } from "../../config/compose/file-text";
import type { FileTree } from "./files/file-tree";

/**
 * Copies Compose files, and the files that they name, from one side of a preview to disk, where Compose can read them.
 * @param root the folder that stands for `/`
 */
export async function copyComposeFiles(
  tree: FileTree,
  files: readonly string[],
  root: string,
): Promise<void> {
  const named = new Map<string, NamedFile["kind"]>(files.map((file) => [file, "compose"]));
  for (const [file, kind] of named) {
    const found = await tree.find(file);
    if (found === undefined || found.isFolder) continue;
    const text = await tree.read(found);
    mkdirSync(path.dirname(root + file), { recursive: true });
    writeFileSync(root + file, text);
    for (const one of kind === "compose" ? filesNamedIn(file, text, path.dirname(files[0] ?? "")) : [])
      if (!named.has(one.path)) named.set(one.path, one.kind);
  }
}
