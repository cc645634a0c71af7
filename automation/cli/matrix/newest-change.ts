import { existsSync, readdirSync, statSync } from "node:fs";
import * as path from "node:path";
import { runProgram } from "../../../core/system/program";

/** A changed file, with its time in milliseconds since the epoch. */
export interface ChangedFile {
  readonly file: string;
  readonly at: number;
}

/**
 * Finds the most recently changed file. The whole git repository is searched, because the code under test may be
 * outside `folder`. Settings files and installed packages count even if git ignores them, unless they changed
 * during a run. If git is unavailable, only `folder` is searched, skipping hidden files and npm packages.
 * @param inRun whether a run was in progress at a given time
 */
export async function newestChange(
  folder: string,
  inRun: (at: number) => boolean,
): Promise<ChangedFile | undefined> {
  const timeOf = (file: string): ChangedFile[] => {
    const stat = statSync(path.join(folder, file), { throwIfNoEntry: false });
    return stat === undefined ? [] : [{ file, at: stat.mtimeMs }];
  };
  const times = [
    ...(await filesOf(folder)).flatMap(timeOf),
    ...(await ignoredIn(folder)).flatMap(timeOf).filter(({ at }) => !inRun(at)),
  ];
  return times.reduce<ChangedFile | undefined>(
    (newest, one) => (one.at > (newest?.at ?? 0) ? one : newest),
    undefined,
  );
}

async function filesOf(folder: string): Promise<string[]> {
  return (await gitFiles(folder, ["--cached", "--others", "--exclude-standard", ":/"])) ?? below(folder, "");
}

/** Lists files with git. Returns undefined if git is missing or the folder is not in a repository. */
async function gitFiles(folder: string, args: readonly string[]): Promise<string[] | undefined> {
  const { code, stdout } = await runProgram("git", ["-C", folder, "ls-files", "-z", ...args], {
    timeout: 120,
  });
  return code === 0 ? stdout.split("\0").filter(Boolean) : undefined;
}

/** Folders of installed packages, which are not checked in. */
const packageFolders = ["node_modules", "vendor", ".venv", "venv"];

/**
 * Lists the git-ignored files that can affect a test. These are individually ignored files (except output
 * files), and the files that package managers update when they install packages.
 */
async function ignoredIn(folder: string): Promise<string[]> {
  const ignored = await gitFiles(folder, [
    "--others",
    "--ignored",
    "--exclude-standard",
    "--directory",
    ":/",
  ]);
  if (ignored === undefined) return [];
  return ignored.flatMap((file) => {
    if (!file.endsWith("/")) return /\.(?:log|pyc|tmp)$/.test(file) ? [] : [file];
    if (!packageFolders.includes(path.basename(file))) return [];
    const library = path.join(file, "lib");
    const pythons = existsSync(path.join(folder, library)) ? readdirSync(path.join(folder, library)) : [];
    return [
      ...["", ".package-lock.json", ".yarn-integrity"].map((name) => path.join(file, name)),
      ...pythons.map((python) => path.join(library, python, "site-packages")),
    ];
  });
}

function below(folder: string, place: string): string[] {
  return readdirSync(path.join(folder, place), { withFileTypes: true }).flatMap((entry) => {
    const file = path.join(place, entry.name);
    if (entry.name.startsWith(".") || entry.name === "node_modules") return [];
    return entry.isDirectory() ? below(folder, file) : [file];
  });
}
