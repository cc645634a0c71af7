import * as path from "node:path";
import { PreconditionError } from "../../../base/errors";
import { runProgram } from "../../../system/program";
import { listFirst } from "../../../base/text";

/** The shared libraries that some binaries need from this machine. */
export interface NeededLibraries {
  /** Maps each library name to its file on this machine. Excludes libraries that the tree itself contains. */
  readonly found: ReadonlyMap<string, string>;
  /**
   * The missing libraries and what needs them, such as `libfoo.so.1 (sbin/mesos-master, lib/libmesos.so)`.
   */
  readonly missing: readonly string[];
}

/** The timeout for running ldd on one file, in seconds. */
const lddTimeout = 20;

/**
 * Matches glibc's libraries. They must be compatible with the dynamic loader, so they have to come from the base image.
 * Source: `dpkg -L libc6`.
 */
const glibcLibraries =
  /^(?:linux-vdso|linux-gate|ld-linux[\w.-]*|ld64|libc|libm|libmvec|libdl|libpthread|librt|libresolv|libutil|libanl|libthread_db|libnss_\w+)\.so/;

/**
 * Resolves the shared libraries that the given files need, using this machine's dynamic linker.
 * @param files paths relative to `folder`
 * @param libraries the tree's own library folders, relative to `folder`; these are searched first
 */
export async function sharedLibraries(
  folder: string,
  files: readonly string[],
  libraries: readonly string[],
): Promise<NeededLibraries> {
  const root = path.resolve(folder);
  const search = libraries.map((library) => path.join(root, library)).join(":");
  const found = new Map<string, string>();
  const missing = new Map<string, string[]>();
  for (const file of files) {
    for (const { name, at } of await ldd(path.join(root, file), search)) {
      if (at === undefined) missing.getOrInsert(name, []).push(file);
      else if (!glibcLibraries.test(name) && !path.resolve(at).startsWith(`${root}/`)) found.set(name, at);
    }
  }
  return {
    found: new Map([...found].sort(([a], [b]) => (a < b ? -1 : 1))),
    missing: [...missing]
      .sort(([a], [b]) => (a < b ? -1 : 1))
      .map(([name, users]) => `${name} (${listFirst(users, 3)})`),
  };
}

interface Linked {
  readonly name: string;
  /** The library's resolved path, or undefined if ldd did not find it. */
  readonly at: string | undefined;
}

/**
 * Parses lines such as `libz.so.1 => /lib/x86_64-linux-gnu/libz.so.1 (0x7f...)` and `version ... not found`.
 */
async function ldd(file: string, search: string): Promise<Linked[]> {
  const text = await run("ldd", [file], search);
  return text.split("\n").flatMap((line): Linked[] => {
    const [, version] = /version [`'"]([^'"`]+)['"`] not found/.exec(line) ?? [];
    if (version !== undefined) return [{ name: version, at: undefined }];
    const [, name = "", at = ""] = /^\s*(\S+) => (not found|\/\S.*?)(?: \(0x[0-9a-f]+\))?$/.exec(line) ?? [];
    return name === "" ? [] : [{ name: path.basename(name), at: at === "not found" ? undefined : at }];
  });
}

async function run(program: string, args: readonly string[], search: string): Promise<string> {
  const { LD_LIBRARY_PATH: own = "" } = process.env;
  const env = { LC_ALL: "C", LD_LIBRARY_PATH: own === "" ? search : `${search}:${own}` };
  const { startError, stdout, stderr } = await runProgram(program, args, { env, timeout: lddTimeout });
  if (startError?.code === "ENOENT") {
    const why = "ldd is not installed, and is needed to find the libraries that Mesos uses";
    throw new PreconditionError(`installTree: ${why}\nuse the Linux machine on which Mesos was built`);
  }
  // Ignore the exit code, because ldd fails on a static program, which needs no libraries.
  return `${stdout}\n${stderr}`;
}
