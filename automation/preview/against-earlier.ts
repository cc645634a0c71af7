import * as path from "node:path";
import { projectNames } from "../../core/config/stack/project-config";
import type { AnyFile } from "../../core/config/files/load";
import { ConfigError, formatProblem } from "../../core/validation/problem";
import type { MatrixSpec } from "../../core/model/spec/spec";
import { type Base, openBase } from "./base";
import { type FileChange, FileComparison } from "./file-changes";
import { type FileTree, UnreadableError } from "./files/file-tree";
import type { MatrixFileChanges } from "./matrix";
import { usesOfCluster, usesOfTest } from "./named-files";
import { withoutHiddenValues } from "./problems";
import { changedProgram } from "./program-files";
import { checkFiles, hasBuild, type LoadedSide, loadSide, shownPath, type ConfigSide } from "./side";

/** A config and its earlier version, each read from its own files. */
export interface ConfigVersions {
  readonly against: string;
  readonly kind: Base["kind"];
  /** `absent` if the base has no such config. */
  readonly before: AnyFile | "absent" | "unreadable";
  readonly after: AnyFile;
  /** The config's earlier path, if it has moved. */
  readonly movedFrom?: string | undefined;
  /** The files of a cluster whose contents changed. */
  readonly clusterFiles?: readonly FileChange[];
  readonly matrixFiles?: MatrixFileChanges;
  /** The files of a stack's Pulumi program that differ. */
  readonly changedProgram: readonly string[];
  readonly behind?: Base["behind"];
  readonly stacksGone?: readonly string[];
  readonly doubts: readonly string[];
  readonly notCompared: readonly string[];
}

/**
 * Reads a config from the work tree and from a git revision or another file, and compares the files that it names.
 * @param config the config as written, without the files that it names
 */
export async function readVersions(
  file: string,
  config: AnyFile,
  against: string,
  signal: AbortSignal,
): Promise<ConfigVersions> {
  const base = await openBase(against, file, config, signal);
  const named = new Set<string>();
  const before = base.before && recording(base.before, named);
  const after = recording(base.after, named);
  const versions = await compareConfigs({ ...base, before, after }, file, config);
  return {
    ...versions,
    changedProgram: await changedProgram(base, named, signal),
    behind: base.behind,
    stacksGone: (base.stacksGone ?? []).map((one) => shownPath(base.after, one)),
  };
}

/** Adds each path that the config makes a side look up to `named`, relative to the checkout. */
function recording(side: ConfigSide, named: Set<string>): ConfigSide {
  const { tree, top } = side;
  const find: FileTree["find"] = (file) => {
    // Pulumi.yaml is part of the program, even if it also has the cluster.
    if (!projectNames.includes(path.basename(file))) named.add(path.relative(top, file));
    return tree.find(file);
  };
  return { ...side, tree: { find, read: (found) => tree.read(found), list: (found) => tree.list(found) } };
}

async function compareConfigs(
  { name, kind, before, after }: Base,
  file: string,
  config: AnyFile,
): Promise<Omit<ConfigVersions, "changedProgram">> {
  await checkFiles(after, config, file);
  let now = await loadSide(after, file);
  const known = { against: name, kind, after: now.config, notCompared: [] };
  const absent = (what: string): Omit<ConfigVersions, "changedProgram"> => ({
    ...known,
    before: "absent",
    doubts: [`${what}, so everything is shown as new`],
  });
  if (before === undefined) return absent(`${file} does not exist in ${name}`);

  const earlierPath = shownPath(before, before.file);
  let old: LoadedSide;
  try {
    old = await loadSide(before, kind === "revision" ? earlierPath : name, now.unbuilt);
  } catch (error) {
    return { ...known, before: "unreadable", doubts: whyUnreadable(error, name) };
  }
  if (old.config.kind !== config.kind) return absent(`the config in ${name} is a ${old.config.kind}`);
  if ([...old.unbuilt].some((one) => !now.unbuilt.has(one))) now = await loadSide(after, file, old.unbuilt);

  const files = new FileComparison(before, after, kind === "revision" ? "not in git" : "used by both sides");
  files.noteShared(old.inlined, now.inlined);
  files.noteUnbuilt(old.unbuilt, now.unbuilt, hasBuild(config) ? "missing before test.build" : "not in git");
  if (old.lacksEnvFile || now.lacksEnvFile)
    files.notCompared.add("an env_file of the Compose file (not in git)");
  const changes = await fileChanges(old.config, now.config, files);
  if (kind === "revision") await files.checkConversions();
  const hasMoved = kind !== "file" && earlierPath !== shownPath(after, after.file);
  return {
    ...known,
    ...changes,
    before: old.config,
    after: now.config,
    movedFrom: hasMoved ? earlierPath : undefined,
    doubts: [...files.doubts],
    notCompared: [...files.notCompared].sort(),
  };
}

function whyUnreadable(error: unknown, name: string): string[] {
  if (error instanceof UnreadableError) return [`the config in ${name} cannot be read: ${error.message}`];
  if (!(error instanceof ConfigError)) throw error;
  return withoutHiddenValues(error).problems.map(
    (problem) => `the config in ${name} has a problem: ${formatProblem(problem)}`,
  );
}

async function fileChanges(
  old: AnyFile,
  now: AnyFile,
  files: FileComparison,
): Promise<Pick<ConfigVersions, "clusterFiles" | "matrixFiles">> {
  if (old.kind === "Matrix" && now.kind === "Matrix")
    return { matrixFiles: await matrixFiles(old.matrix, now.matrix, files) };
  if (old.kind === "Cluster" && now.kind === "Cluster")
    return { clusterFiles: await files.changes(usesOfCluster(old.cluster), usesOfCluster(now.cluster)) };
  return {};
}

async function matrixFiles(
  old: MatrixSpec,
  now: MatrixSpec,
  files: FileComparison,
): Promise<MatrixFileChanges> {
  const ofTest = await files.changes(usesOfTest(old.test), usesOfTest(now.test));
  const olds = new Map(old.cells.map(({ displayName, cluster }) => [displayName, cluster]));
  const byCell = new Map<string, FileChange[]>();
  for (const { displayName, cluster } of now.cells) {
    const was = olds.get(displayName);
    if (was === undefined) continue;
    byCell.set(displayName, [
      ...(await files.changes(usesOfCluster(was), usesOfCluster(cluster))),
      ...ofTest,
    ]);
  }
  return byCell;
}
