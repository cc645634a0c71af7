import { constants } from "node:fs";
import { chmod, copyFile, cp, lstat, mkdir, writeFile } from "node:fs/promises";
import * as path from "node:path";
import { docker } from "../../../engine/docker";
import { packageRoot } from "../../../system/paths";
import { BuildError } from "../../build/build-error";
import { copyIntoContext, withContextFolder } from "../../build/context";
import { build, type BuiltImage } from "../../engine-images";
import type { ImageOptions } from "../../registry/look-up";
import type { InstallTree } from "./layout";
import { cniConfigFolder } from "../../../model/node-paths";

/**
 * The folder in the image for libraries copied from this machine. They take precedence over the base image's
 * libraries.
 */
export const hostLibraryFolder = "usr/local/lib/mesos-matrix";
export const linkerConfig = "etc/ld.so.conf.d/000-mesos-matrix.conf";

/** A local file, and its path in the image without the leading slash. */
export interface Packed {
  readonly name: string;
  readonly file: string;
}

/** Builds the image for an install tree. @throws BuildError */
export async function pack(
  reference: string,
  tree: InstallTree,
  packed: readonly Packed[],
  base: string,
  options: ImageOptions,
): Promise<BuiltImage> {
  const programs = tree.programs.map((folder) => `/${inImage(tree, folder)}`);
  const headline = `installTree: the image of ${tree.folder} cannot be built:`;
  try {
    return await withContextFolder(async (context) => {
      await writeRoot(path.join(context, "root"), tree, packed, base);
      await copyIntoContext(context, {
        Dockerfile: path.join(packageRoot, "images", "install-tree", "Dockerfile"),
      });
      const args = { PROGRAMS: programs.join(":") };
      return build({ reference, name: "install-tree", headline, context, base, args }, options);
    });
  } catch (error) {
    // The Dockerfile's only command is the check for missing shared libraries, so a failed step must be that check.
    if (!(error instanceof BuildError) || error.failure.exitCode === undefined) throw error;
    throw new BuildError(
      `installTree: ${tree.folder} does not run in its base image:`,
      error.failure,
      "Write installTree: { folder, base } with an image of the system on which it was built.",
    );
  }
}

/** Writes the image's files and makes them readable by every user. */
async function writeRoot(
  root: string,
  tree: InstallTree,
  packed: readonly Packed[],
  base: string,
): Promise<void> {
  const real = await realFolders(base, packed);
  const put = async (name: string, write: (at: string) => Promise<void>): Promise<void> => {
    const folder = path.dirname(`/${name}`);
    const at = path.join(root, real.get(folder) ?? folder, path.basename(name));
    await mkdir(path.dirname(at), { recursive: true });
    await write(at);
    const stats = await lstat(at);
    if (stats.isFile()) await chmod(at, (stats.mode & 0o111) === 0 ? 0o644 : (stats.mode & 0o6000) | 0o755);
  };
  const list = (name: string, lines: readonly string[]): Promise<void> =>
    put(name, (at) => writeFile(at, `${lines.join("\n")}\n`));
  const inside = new Set(tree.files.map((file) => inImage(tree, file)));
  for (const { name, file } of packed) {
    // Preserve symbolic links that belong to the install tree. For a library from this machine, follow the link
    // and copy the file under the name that programs link against.
    await put(name, (at) =>
      inside.has(name)
        ? cp(file, at, { verbatimSymlinks: true })
        : copyFile(file, at, constants.COPYFILE_FICLONE),
    );
  }
  // Clusterd's agents with Docker tasks exit without this folder.
  await mkdir(path.join(root, cniConfigFolder), { recursive: true });
  const absolute = (file: string): string => `/${inImage(tree, file)}`;
  await list(
    "opt/mesos-matrix/linked",
    tree.binaries.map(({ file }) => absolute(file)),
  );
  await list(linkerConfig, [...tree.libraries.map(absolute), `/${hostLibraryFolder}`]);
}

/**
 * Resolves the target folders to their real paths in the base image. This is needed because BuildKit cannot copy a
 * folder onto a symbolic link, such as Debian's /lib.
 */
async function realFolders(
  base: string,
  packed: readonly Packed[],
): Promise<Map<string, string | undefined>> {
  const folders = [...new Set(packed.map(({ name }) => path.dirname(`/${name}`)))];
  // Call readlink once per folder, because old systems have no realpath and their readlink takes only one
  // path.
  const script = 'for folder; do readlink -m "$folder"; done';
  const resolved = (await runIn(base, "sh", ["-ec", script, "sh", ...folders])).split("\n");
  return new Map(folders.map((folder, i) => [folder, resolved[i]]));
}

/** Returns a file's path in the image, without the leading slash. */
export function inImage({ place }: InstallTree, file: string): string {
  return path.join(place, file).replace(/^\//, "");
}

export function runIn(image: string, program: string, args: readonly string[]): Promise<string> {
  return docker(["run", "--rm", "--network", "none", "--entrypoint", program, image, ...args], {
    timeout: 120,
  });
}
