import { realpath, stat } from "node:fs/promises";
import * as path from "node:path";
import { PreconditionError } from "../../../base/errors";
import { filesBelow } from "../../content-hash";
import { machineOf } from "./elf";

/** The output of `make install` in a folder. */
export interface InstallTree {
  /** The tree's path on this machine. */
  readonly folder: string;
  /**
   * The tree's location in the image. If `folder` is a DESTDIR, this is `/`. If `folder` is the install prefix,
   * this is the same path as `folder`.
   */
  readonly place: string;
  /** The files and links to copy into the image, relative to the folder. */
  readonly files: readonly string[];
  /** The executables and shared libraries among the files, with their architecture. */
  readonly binaries: readonly { readonly file: string; readonly machine: string }[];
  /** The folders that contain programs and libraries, relative to `folder`. */
  readonly programs: readonly string[];
  readonly libraries: readonly string[];
}

/** Whether a file belongs in the image. Headers and static libraries are not needed at runtime. */
function isUsed(relative: string): boolean {
  return !/(?:^|\/)include$|\.(?:a|la|h|hpp)$/.test(relative);
}

/**
 * Reads the output of `make install`. The folder is either a DESTDIR or the install prefix itself. If it is the prefix,
 * the programs expect to find their files at that exact path.
 * @param wanted the names of programs, at least one of which must exist
 */
export async function readTree(folder: string, wanted: readonly string[]): Promise<InstallTree> {
  if ((await stat(folder).catch(() => undefined))?.isDirectory() !== true) {
    throw new PreconditionError(
      `installTree: there is no folder ${path.resolve(folder)}\ncreate it with make install DESTDIR=${path.resolve(folder)}`,
    );
  }
  const files = await filesBelow(folder, isUsed);
  const programs = files.filter(
    (file) => wanted.includes(path.basename(file)) && /(?:^|\/)s?bin\//.test(file),
  );
  const program = programs.sort((a, b) => a.length - b.length)[0];
  if (program === undefined) {
    throw new PreconditionError(
      `installTree: ${path.resolve(folder)} has no ${wanted.join(" or ")} in sbin or bin\n` +
        "use the folder that make install DESTDIR=... created",
    );
  }
  const prefix = path.dirname(path.dirname(program));
  const binaries: { file: string; machine: string }[] = [];
  for (const file of files) {
    const real = await realpath(path.join(folder, file)).catch(() => undefined);
    const machine = real === undefined ? undefined : await machineOf(real);
    if (machine !== undefined) binaries.push({ file, machine });
  }
  const holding = (pattern: RegExp): string[] => [
    ...new Set(files.filter((file) => pattern.test(file)).map((file) => path.dirname(file))),
  ];
  return {
    folder,
    place: prefix === "." ? await realpath(folder) : "/",
    files,
    binaries,
    programs: holding(/(?:^|\/)s?bin\/[^/]+$/),
    libraries: holding(/\.so(?:\.[\d.]+)?$/),
  };
}
