import { constants } from "node:fs";
import { chmod, copyFile, mkdir, open, readdir, rm } from "node:fs/promises";
import * as path from "node:path";
import { tempFolder } from "../../system/temp-folders";

/** Creates an empty folder for a build context, runs `work`, and then removes the folder. */
export async function withContextFolder<T>(work: (folder: string) => Promise<T>): Promise<T> {
  const parent = tempFolder("build");
  try {
    // Build in a subfolder of the private temporary folder, so that world-readable files are not exposed to other
    // users.
    const folder = path.join(parent, "context");
    await mkdir(folder);
    return await work(folder);
  } finally {
    await rm(parent, { recursive: true, force: true });
  }
}

/**
 * Copies our files into a build context with fixed modes: 755 for scripts and binaries, and 644 for other files.
 * Without this, COPY would keep the modes from the git checkout, which depend on the umask and the file system.
 * @param files maps each name in the context to a path on this machine
 */
export async function copyIntoContext(
  folder: string,
  files: Readonly<Record<string, string>>,
): Promise<void> {
  for (const [name, file] of Object.entries(files)) {
    const copy = path.join(folder, name);
    await mkdir(path.dirname(copy), { recursive: true });
    await copyFile(file, copy, constants.COPYFILE_FICLONE);
    await chmod(copy, (await isProgram(copy)) ? 0o755 : 0o644);
  }
  await openFolders(folder);
}

/** Sets the mode of a folder and all its subfolders. Symbolic links are not followed. */
export async function openFolders(folder: string, mode = 0o755): Promise<void> {
  await chmod(folder, mode);
  for (const entry of await readdir(folder, { withFileTypes: true })) {
    if (entry.isDirectory()) await openFolders(path.join(folder, entry.name), mode);
  }
}

async function isProgram(file: string): Promise<boolean> {
  const handle = await open(file);
  try {
    const { buffer } = await handle.read(Buffer.alloc(4), 0, 4, 0);
    const start = buffer.toString("latin1");
    return start.startsWith("#!") || start === "\u007FELF";
  } finally {
    await handle.close();
  }
}
