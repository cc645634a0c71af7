import { open, realpath, stat } from "node:fs/promises";
import * as path from "node:path";
import { PreconditionError } from "../../../base/errors";
import { filesBelow } from "../../../system/files-below";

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

/**
 * Maps e_machine values to the engine's architecture names. Source:
 * https://refspecs.linuxfoundation.org/elf/gabi4+/ch4.eheader.html
 */
const machines: Readonly<Record<number, string>> = {
  3: "386",
  20: "ppc",
  21: "ppc64le",
  22: "s390x",
  40: "arm",
  62: "amd64",
  183: "arm64",
  243: "riscv64",
};

/**
 * Returns the architecture of an ELF executable or library, as Docker names it. Undefined for any other file.
 */
async function machineOf(file: string): Promise<string | undefined> {
  const handle = await open(file);
  try {
    const { buffer, bytesRead } = await handle.read(Buffer.alloc(20), 0, 20, 0);
    if (bytesRead < 20 || buffer.toString("latin1", 0, 4) !== "\x7fELF") return undefined;
    // Accept only executables and shared libraries. Object files (ET_REL) and core dumps are not needed at runtime.
    const little = buffer[5] === 1;
    const type = little ? buffer.readUInt16LE(16) : buffer.readUInt16BE(16);
    if (type !== 2 && type !== 3) return undefined;
    const machine = little ? buffer.readUInt16LE(18) : buffer.readUInt16BE(18);
    return machines[machine] ?? `machine ${machine}`;
  } finally {
    await handle.close();
  }
}
