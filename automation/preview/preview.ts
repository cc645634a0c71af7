import { dirname, relative, resolve } from "node:path";
import { advise } from "../../core/base/advice";
import { MissingFileError } from "../../core/config/compose/run";
import {
  type AnyFile,
  diskFiles,
  parseWithoutFiles,
  readConfigText,
  stackOfFile,
  withFiles,
  withNameSource,
} from "../../core/config/files/load";
import { stemOf } from "../../core/config/cluster/cluster-file";
import { ConfigError, fileError, formatProblem } from "../../core/validation/problem";
import type { ClusterSpec } from "../../core/model/spec/spec";
import { PreconditionError } from "../../core/base/errors";
import { dangersOf } from "../../core/update/changes/dangers";
import type { Change } from "../../core/model/changes";
import { list } from "../../core/base/text";
import { billingNotes, buildNotes } from "../../core/change/notes";
import type { ClusterComparison } from "./against-deployed";
import { readVersions, type ConfigVersions } from "./against-earlier";
import { againstSpec } from "./against-spec";
import { diskTree } from "./files/file-tree";
import { compareMatrices } from "./matrix";
import { type MissingConfig, missingConfig } from "./missing-config";
import { annotate, annotateProblems, type Remark, withFileAnnotations } from "./annotate";
import { withoutHiddenValues } from "./problems";
import { type ClusterPreview, previewSchema, type PreviewReport } from "./report";
import { parsedAmong } from "./side";
import { describesCluster, ownProject } from "./stack-source";
import { noteLine } from "../../core/model/spec/rule";

export interface PreviewRequest {
  /** The config: a cluster file, a matrix file or `Pulumi.<stack>.yaml`. */
  readonly file: string;
  /** The full name of the stack whose config `file` is, such as `acme/dev`. Default: the name in the file's name. */
  readonly stack?: string | undefined;
  /**
   * The base to compare with: `deployed`, a git revision or a file. Defaults to `deployed`, or to HEAD
   * for a matrix.
   */
  readonly against: string | undefined;
  /**
   * Whether to treat all risky changes as confirmed, even if the config does not list them under `confirm`.
   */
  readonly yes: boolean;
  /** Whether to query the registries again, so that a tag that now points to a different image counts as a change. */
  readonly refresh?: boolean;
  readonly onProgress: (line: string) => void;
  readonly signal: AbortSignal;
}

const deployed = "deployed";

/**
 * Reports what a config would change, compared with the deployed cluster, a git revision or another file. Nothing
 * is modified. Problems in the config are included in the report.
 * @throws PreconditionError if a prerequisite is missing
 * @throws Error if Pulumi's own preview contradicts the report
 */
export async function preview(request: PreviewRequest): Promise<PreviewReport> {
  const { file, against = deployed, signal } = request;
  const missing = against === deployed ? undefined : await missingConfig(file, against, signal);
  if (missing !== undefined && "movedTo" in missing)
    return preview({ ...request, file: missing.movedTo, stack: undefined });
  const report = missing === undefined ? await previewExisting(request) : previewDeleted(file, missing);
  return (request.stack ?? stackOfFile(file)) === undefined ? report : { ...report, isStack: true };
}

function previewDeleted(
  file: string,
  { against, was }: Extract<MissingConfig, { against: string }>,
): PreviewReport {
  const matrix =
    was?.kind === "Matrix" ? compareMatrices(was.matrix, { ...was.matrix, cells: [] }) : undefined;
  return withFileAnnotations({ ...emptyReport(file, against), deleted: true, matrix }, file);
}

async function previewExisting(request: PreviewRequest): Promise<PreviewReport> {
  const { file } = request;
  const stack = request.stack ?? stackOfFile(file);
  let subject = file;
  let base = baseOf(request, "Cluster");
  try {
    const project = stack === undefined ? undefined : ownProject(file, request.stack !== undefined);
    if (stack !== undefined && project !== undefined) {
      if (!describesCluster(file)) subject = `stack ${stack}`;
      const report = await previewOwnProgram({ stack, project, subject }, request);
      if (report !== undefined) return report;
    }
    const text = readConfigText(file);
    const written = await parsed(text, request);
    base = baseOf(request, written.kind);
    if (written.kind !== "Cluster" || base !== deployed)
      return annotated(await previewEarlier(written, base, request), file);
    const spec = withNameSource(written.cluster, text, file);
    const report = await previewDeployed(withFiles(spec, diskFiles(file), file), request);
    const notRun = `the program was not run, so this shows only the config; create its stack: ${advise("pulumi", "stack", "init", stack ?? "STACK")}`;
    return annotated(
      project === undefined ? report : { ...report, doubts: [notRun, ...report.doubts] },
      file,
    );
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error;
    const shown = withoutHiddenValues(error);
    return {
      ...emptyReport(subject, base),
      problems: shown.problems.map(formatProblem),
      annotations: subject === file ? annotateProblems(shown) : [],
    };
  }
}

function annotated(report: PreviewReport, file: string): PreviewReport {
  const remarks = report.cluster === undefined ? [] : remarksOf(report.cluster);
  return withFileAnnotations({ ...report, annotations: annotate(readConfigText(file), file, remarks) }, file);
}

/** A matrix is never deployed, so by default it is compared with the last commit. */
function baseOf({ against }: PreviewRequest, kind: AnyFile["kind"]): string {
  return against ?? (kind === "Cluster" ? deployed : "HEAD");
}

/** The job that previews a pull request lacks the env files that git ignores. Each side checks later that it may. */
async function parsed(text: string, request: PreviewRequest): Promise<AnyFile> {
  const { file, signal } = request;
  try {
    return parseWithoutFiles(text, file);
  } catch (error) {
    if (!(error instanceof MissingFileError)) throw error;
    const side = { tree: diskTree(signal), file: resolve(file), cwd: process.cwd(), top: process.cwd() };
    const written = await parsedAmong(side, text, file, () => Promise.resolve(true));
    if (written.kind === "Cluster" && baseOf(request, written.kind) === deployed) throw error;
    return written;
  }
}

function emptyReport(subject: string, against: string): PreviewReport {
  return {
    schema: previewSchema,
    subject,
    against,
    doubts: [],
    problems: [],
    cluster: undefined,
    matrix: undefined,
    annotations: [],
  };
}

/** Compares a cluster with what is deployed under its name. */
export async function previewDeployed(spec: ClusterSpec, request: PreviewRequest): Promise<PreviewReport> {
  // Import this lazily, because it loads Pulumi's SDK, which the other bases do not need.
  const { againstDeployed } = await import("./against-deployed.js");
  const compared = await againstDeployed(spec, request);
  return {
    ...emptyReport(request.file, compared.against),
    doubts: compared.doubts,
    ...(compared.missingBase && { missingBase: compared.missingBase }),
    cluster: clusterPreview(spec, compared, request.yes),
  };
}

/**
 * Runs a stack's program, which may do anything with its config. Returns undefined if it cannot run, because the stack
 * does not exist or the base is not what is deployed, but the config has a cluster that can be compared instead.
 */
async function previewOwnProgram(
  { stack, project, subject }: Readonly<Record<"stack" | "project" | "subject", string>>,
  request: PreviewRequest,
): Promise<PreviewReport | undefined> {
  const { file, signal } = request;
  const hasCluster = describesCluster(file);
  if (baseOf(request, "Cluster") !== deployed) {
    if (hasCluster) return undefined;
    const message = "its program declares the clusters, so it can only be compared with what is deployed";
    const remedy = `leave out --against; in the GitHub Action, set stack: ${stack}`;
    throw fileError(subject, message, remedy);
  }
  const [{ previewProgram }, { deployedLabel }] = await Promise.all([
    import("./own-program.js"),
    import("./against-deployed.js"),
  ]);
  const found = await previewProgram(stack, dirname(project), request).catch(async (error: unknown) => {
    // If the config is invalid, report its problems with their lines.
    if (hasCluster && !signal.aborted && !(error instanceof ConfigError)) {
      const written = await parsed(readConfigText(file), request);
      if (written.kind === "Cluster") withFiles(written.cluster, diskFiles(file), file);
    }
    throw error;
  });
  if (found === undefined) {
    if (hasCluster) return undefined;
    throw new PreconditionError(
      `this project has no stack ${stack}\ncheck the name and the backend, or create it: ${advise("pulumi", "stack", "init", stack)}`,
    );
  }
  const report = { ...emptyReport(subject, deployedLabel), ...found };
  return hasCluster ? annotated(report, file) : withFileAnnotations(report, relative(".", project));
}

async function previewEarlier(
  config: AnyFile,
  base: string,
  request: PreviewRequest,
): Promise<PreviewReport> {
  const { file, yes, signal } = request;
  const versions = await readVersions(file, config, base, signal);
  const { before, after, doubts, movedFrom, notCompared, changedProgram, behind, stacksGone = [] } = versions;
  const notRun =
    `the program's files changed (${list(changedProgram, 4)}), and only the configs were compared; ` +
    "to run the program, use `preview --stack` without `--against`, or the GitHub Action's input `stack`";
  const report = {
    ...(changedProgram.length === 0 ? {} : { changedProgram }),
    ...emptyReport(file, versions.against),
    doubts: changedProgram.length === 0 ? doubts : [notRun, ...doubts],
    ...(before === "unreadable" ? { unreadable: { confirmed: yes } } : {}),
    ...(movedFrom === undefined ? {} : { movedFrom }),
    ...(behind === undefined ? {} : { behind }),
    ...(stacksGone.length === 0 ? {} : { stacksGone }),
    ...(notCompared.length === 0 ? {} : { notCompared }),
  };
  if (after.kind === "Cluster")
    return {
      ...report,
      ...(before === "absent" && { missingBase: "config" }),
      cluster: clusterPreview(
        after.cluster,
        compareClusters(after.cluster, versions, stackOfFile(file) !== undefined),
        yes,
      ),
    };
  const old = typeof before === "object" && before.kind === "Matrix" ? before.matrix : undefined;
  const matrix = compareMatrices(old, after.matrix, versions.matrixFiles);
  return { ...report, matrix: before === "unreadable" ? { ...matrix, cells: [] } : matrix };
}

type Compared = Omit<ClusterComparison, "against" | "doubts">;

function compareClusters(
  spec: ClusterSpec,
  { against, before, kind, clusterFiles }: ConfigVersions,
  isStack: boolean,
): Compared {
  const old = typeof before === "object" && before.kind === "Cluster" ? before.cluster : undefined;
  // A copy such as old.yaml gets its default name from its file name, but still describes the same cluster.
  const isCopy = kind === "file" && old?.name === (stackOfFile(against) ?? stemOf(against));
  const compared = againstSpec(isCopy ? { ...old, name: spec.name } : old, spec, clusterFiles, { isStack });
  if (before === "unreadable") return { ...compared, changes: [], steps: [] };
  if (old === undefined) {
    // The cluster may run already, from a file that we did not find.
    const brief = "If this cluster already runs, the effects are unknown.";
    const consequences = [{ about: "tasks", text: "unknown, if this cluster already runs", brief } as const];
    return { ...compared, changes: compared.changes.map((change) => ({ ...change, consequences })) };
  }
  return compared;
}

function clusterPreview(spec: ClusterSpec, compared: Compared, yes: boolean): ClusterPreview {
  const { changes, review, tasksAtRisk = [], cautions = [] } = compared;
  return {
    name: spec.name,
    changes,
    steps: compared.steps,
    dangers: dangersOf(changes).map((danger) => ({
      ...danger,
      confirmed: yes || spec.confirm.includes(danger.id),
    })),
    notes: [...review.refused, ...review.warnings],
    remarks: [...buildNotes(spec), ...billingNotes(spec), ...compared.remarks],
    ...(tasksAtRisk.length === 0 ? {} : { tasksAtRisk }),
    ...(cautions.length === 0 ? {} : { cautions }),
    pulumi: compared.pulumi,
  };
}

function remarksOf({ changes, dangers, notes }: ClusterPreview): Remark[] {
  const open = new Set(dangers.filter(({ confirmed }) => !confirmed).map(({ id }) => id));
  const marks = (change: Change): string =>
    dangers
      .filter(({ id }) => open.has(id) && change.dangers.includes(id))
      .map(({ title }) => title)
      .join(", ");
  return [
    ...changes.flatMap((change) =>
      change.reasons.map(({ key, what }): Remark => {
        const danger = marks(change);
        return danger === ""
          ? { key, level: "notice", message: what }
          : { key, level: "warning", message: `${what}: ${danger}` };
      }),
    ),
    ...notes.map((note): Remark => ({
      key: note.path,
      level: note.allowed ? "notice" : "warning",
      message: noteLine(note),
    })),
  ];
}
