import { type AnyFile, stackOfFile } from "../../core/config/files/load";
import { valueAt } from "../../core/base/json";
import { list } from "../../core/base/text";
import { type Evaluation, EvaluationError } from "../../core/config/stack/evaluation";
import { ConfigError, formatProblem } from "../../core/validation/problem";
import type { ClusterSpec, MatrixSpec } from "../../core/model/spec/spec";
import { type Base, openBase } from "./base";
import { type FileChange, FileComparison } from "./file-changes";
import { UnreadableError } from "./files/file-tree";
import type { MatrixFileChanges } from "./matrix";
import { usesOfCluster, usesOfTest } from "./named-files";
import { withoutHiddenValues } from "./problems";
import { Programs } from "./programs";
import { hasBuild, type LoadedSide, loadSide, shownPath, type ConfigSide } from "./side";
import { describesCluster } from "./stack-source";

/** A cluster or a matrix and its earlier version, each read from its own files. */
export interface ConfigVersions {
  /** `absent` if the base has no such config, and `undeclared` if its program lacks this cluster. */
  readonly before: AnyFile | "absent" | "undeclared" | "unreadable";
  readonly after: AnyFile;
  /** The files of a cluster whose contents changed. */
  readonly clusterFiles?: readonly FileChange[];
  readonly matrixFiles?: MatrixFileChanges;
  readonly doubts: readonly string[];
  readonly notCompared: readonly string[];
}

/** The clusters or the matrix of a file, each paired with its version in the base. */
export interface FileVersions extends Pick<ConfigVersions, "doubts" | "notCompared"> {
  readonly base: Base;
  /** One entry for a cluster file or a matrix, and one for each cluster of a stack's program. */
  readonly configs: readonly ConfigVersions[];
  /** The clusters that only the earlier program declares. */
  readonly removed?: readonly ClusterSpec[];
  readonly programs?: readonly [before: Evaluation, after: Evaluation] | undefined;
  /** Why only the configs were compared, although the stack has a program. */
  readonly notEvaluated?: string;
}

/** Reads a config from the work tree and from a git revision or another file, and compares the files that it names. */
export async function readVersions(
  file: string,
  against: string,
  signal: AbortSignal,
): Promise<FileVersions> {
  const base = await openBase(against, file, signal);
  try {
    return await withPrograms(base, file);
  } catch (error) {
    signal.throwIfAborted();
    if (!(error instanceof EvaluationError)) throw error;
    const isStack = stackOfFile(file) !== undefined;
    const notEvaluated = error.remedy === undefined ? error.reason : `${error.reason}; ${error.remedy}`;
    const known = { base, doubts: [], notCompared: [], notEvaluated };
    if (isStack && !describesCluster(file)) return { ...known, configs: [] };
    const config = await compareConfigs(base, file).catch((other: unknown) => {
      // The stack of a matrix may have its settings only in its program.
      throw !isStack && other instanceof ConfigError
        ? new ConfigError([...error.problems, ...other.problems])
        : other;
    });
    return { ...known, configs: [config] };
  }
}

async function withPrograms(base: Base, file: string): Promise<FileVersions> {
  using programs = new Programs(base);
  const now = await clustersOf(programs.of(base.after));
  const old = base.before && (await clustersOf(programs.of(base.before)));
  const declaresNone = (side: typeof old): boolean => side?.sides.length === 0;
  // A program that waits for a query has not declared all that it would.
  const waiting = [now, old].flatMap((side) => (declaresNone(side) ? (side?.program?.queries ?? []) : []));
  if (waiting.length > 0) throw new EvaluationError(file, `it needs ${list(waiting, 4)}`);
  if (declaresNone(now) && (old === undefined || declaresNone(old)))
    throw new EvaluationError(file, "it declares no cluster");

  const left = new Set(old?.sides);
  const isOnlyPair = now.sides.length === 1 && left.size === 1;
  const configs: ConfigVersions[] = [];
  for (const after of now.sides) {
    const before = [...left].find((one) => isOnlyPair || nameOf(one) === nameOf(after));
    if (before !== undefined) left.delete(before);
    const config = await compareConfigs({ ...base, before, after }, file);
    configs.push(
      old === undefined || before !== undefined ? config : { ...config, before: "undeclared", doubts: [] },
    );
  }
  const removed: ClusterSpec[] = [];
  for (const side of left) {
    const { config } = await loadSide(side, file).catch((error: unknown) => {
      throw new EvaluationError(file, whyUnreadable(error, base.name).join("\n"));
    });
    if (config.kind === "Cluster") removed.push(config.cluster);
  }
  return {
    base,
    configs,
    removed,
    programs: old?.program && now.program && [old.program, now.program],
    doubts: [...programs.doubts],
    notCompared: [...programs.notCompared],
  };
}

/** Returns a side for each cluster that a stack's program declares, and any other config as it is. */
async function clustersOf(side: ConfigSide): Promise<{ sides: ConfigSide[]; program?: Evaluation }> {
  const program = stackOfFile(side.file) === undefined ? undefined : await side.evaluate?.(side.file);
  if (program === undefined) return { sides: [side] };
  const { clusters, folder } = program;
  const sides = clusters.map((cluster) => ({ ...side, declared: { ...cluster, folder } }));
  // A program may call `prepareCluster` more than once for a cluster.
  return { program, sides: [...new Map(sides.map((one) => [nameOf(one), one])).values()] };
}

function nameOf({ declared }: ConfigSide): unknown {
  return valueAt(declared?.value, ["name"]) ?? declared?.defaultName;
}

async function compareConfigs({ name, kind, before, after }: Base, file: string): Promise<ConfigVersions> {
  let now = await loadSide(after, file, undefined, true);
  const { config } = now;
  const known = { after: config, notCompared: [] };
  const absent = (what: string): ConfigVersions => ({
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
  return {
    ...known,
    ...changes,
    before: old.config,
    after: now.config,
    doubts: [...files.doubts],
    notCompared: [...files.notCompared],
  };
}

function whyUnreadable(error: unknown, name: string): string[] {
  if (error instanceof UnreadableError) return [`the config in ${name} cannot be read: ${error.message}`];
  if (!(error instanceof ConfigError) || error instanceof EvaluationError) throw error;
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
