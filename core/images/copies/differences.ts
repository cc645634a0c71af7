// A test on this machine sees the original of a folder, while its cluster on another machine sees a copy. This file
// decides which differences between the two can have changed the test's result.
import { posix } from "node:path";
import { isInside } from "../../base/paths";
import { isLink, type Manifest, namesBelow, readManifest } from "./manifest";
import type { SentFolder } from "./send";
import type { CopyUse } from "./watch";

/** The paths are relative to the folder's top. */
export interface Differences {
  /** The entries that changed on this machine, although the cluster used their older version. */
  readonly outdated: readonly string[];
  /** The entries that are new on this machine. The cluster may have looked for them by name, which leaves no trace. */
  readonly unsent: readonly string[];
  /** The entries that the cluster changed, which the test could not see. */
  readonly unseen: readonly string[];
}

/**
 * @param mountPoints the paths in the copy that Docker creates, if they are missing
 * @param isResult recognises a JUnit file, which the run collects from either side
 */
export async function differencesOf(
  { top, manifest }: Pick<SentFolder, "top" | "manifest">,
  { seen, written, changedFolders, deleted }: CopyUse,
  mountPoints: readonly string[],
  isResult: (name: string) => boolean,
): Promise<Differences> {
  const sent = new Map(manifest);
  const here = new Set(await namesBelow(top));
  const wasListed = (name: string): boolean => seen?.listed.has(parentOf(name)) ?? true;
  // Following a link leaves no trace either.
  const used = [...sent].flatMap(([name, was]) =>
    (seen?.read.has(name) ?? true) || isLink(was) ? name : [],
  );
  const now = await readManifest(top, used);
  const newNames = [...here].filter((name) => !sent.has(name));
  const results = [...newNames, ...written].filter(isResult);
  const holdsResult = (name: string): boolean =>
    !sent.has(name) && results.some((one) => isInside(one, name));
  // Test tools write more reports beside their JUnit files.
  const reportFolders = [...new Set(results.map(parentOf))].filter((folder) => !sent.has(folder));
  const isReport = (name: string): boolean =>
    holdsResult(name) || reportFolders.some((folder) => isInside(name, folder));
  const hasOnlyReports = (name: string): boolean =>
    holdsResult(name) && newNames.every((one) => !isInside(one, name) || isReport(one));
  const added = topmost(newNames, sent).filter((name) => !isByProduct(name) && !hasOnlyReports(name));
  const removed = topmost(sent.keys(), here);
  const isMountPoint = (name: string): boolean => mountPoints.some((point) => isInside(point, name));
  const relevant = (names: readonly string[]): string[] =>
    [...new Set(names)].filter((name) => !isBytecode(name) && !isResult(name)).sort();
  return {
    outdated: relevant([
      ...used.filter((name) => now.get(name) !== sent.get(name)),
      ...[...added, ...removed.filter((name) => !isByProduct(name))].filter(wasListed),
    ]),
    unsent: relevant(added),
    unseen: relevant([
      ...written.filter((name) => sent.has(name) || !isMountPoint(name)),
      ...changedFolders.filter((name) => !sent.has(name) && !isMountPoint(name) && !holdsResult(name)),
      ...deleted.filter((name) => sent.has(name)),
    ]),
  };
}

/** Lists the names that `others` lacks, without those whose folder it lacks too. */
function topmost(names: Iterable<string>, others: Manifest | ReadonlySet<string>): string[] {
  return [...names].filter((name) => !others.has(name) && others.has(parentOf(name)));
}

function parentOf(name: string): string {
  return name.slice(0, Math.max(0, name.lastIndexOf("/")));
}

/** Python rewrites these whenever it likes, and checks them against their sources. */
function isBytecode(name: string): boolean {
  return name.split("/").includes("__pycache__");
}

/** Test tools leave caches and logs in the folders that they run in, which interpreters list for their imports. */
function isByProduct(name: string): boolean {
  return /^\.|\.(?:log|out|tmp|pid)$|^(?:logs?|tmp|.*cache.*|.*coverage.*|htmlcov)$/i.test(
    posix.basename(name),
  );
}
