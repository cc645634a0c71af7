import { existsSync } from "node:fs";
import { dirname, relative } from "node:path";
import { advise } from "../../core/base/advice";
import { readSource } from "../../core/config/yaml/source";
import {
  diskFiles,
  isCluster,
  parseWithoutFiles,
  readConfigText,
  stackOfFile,
  withFiles,
} from "../../core/config/files/load";
import { stemOf } from "../../core/config/cluster/cluster-file";
import { ConfigError, fileError, formatProblem } from "../../core/validation/problem";
import type { ClusterSpec } from "../../core/model/spec/spec";
import { PreconditionError } from "../../core/base/errors";
import { dangersOf } from "../../core/update/changes/dangers";
import type { Change } from "../../core/model/changes";
import { nonEmpty } from "../../core/base/json";
import { planCluster } from "../../core/plan/cluster";
import { unresolvedInputs } from "../../core/plan/sample-inputs";
import { removalFromStack } from "../../core/update/changes/cluster-removal";
import { billingNotes, buildNotes } from "../../core/change/notes";
import type { ClusterComparison } from "./against-deployed";
import { readVersions, type ConfigVersions, type FileVersions } from "./against-earlier";
import { againstSpec } from "./against-spec";
import type { Base } from "./base";
import { otherChanges } from "./programs";
import { compareMatrices } from "./matrix";
import { type MissingConfig, missingConfig } from "./missing-config";
import { annotate, annotateProblems, type Remark, withFileAnnotations } from "./annotate";
import { withoutHiddenValues } from "./problems";
import { type ClusterPreview, previewSchema, type PreviewReport } from "./report";
import { shownPath } from "./side";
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
  let base = request.against ?? deployed;
  try {
    const project = stack === undefined ? undefined : ownProject(file, request.stack !== undefined);
    if (stack !== undefined && project !== undefined && !describesCluster(file)) subject = `stack ${stack}`;
    if (stack !== undefined && project !== undefined && base === deployed) {
      const report = await previewOwnProgram({ stack, project, subject }, request);
      if (report !== undefined) return report;
    }
    // A matrix is never deployed, so by default it is compared with the last commit.
    if (stack === undefined && !isCluster(readSource(readConfigText(file), file).value))
      base = request.against ?? "HEAD";
    if (base !== deployed) {
      if (project === undefined) readConfigText(file);
      const report = { ...(await previewEarlier(base, request)), subject };
      return existsSync(file)
        ? annotated(report, file)
        : withFileAnnotations(report, relative(".", project ?? file));
    }
    const report = await previewDeployed(writtenCluster(file), request);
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

function writtenCluster(file: string): ClusterSpec {
  const text = readConfigText(file);
  const written = parseWithoutFiles(text, file);
  if (written.kind !== "Cluster")
    throw fileError(file, "a matrix is never deployed", "compare it with a git revision: --against HEAD");
  return withFiles(written.cluster, diskFiles(file), file);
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
 * does not exist, but the config has a cluster that can be compared instead.
 */
async function previewOwnProgram(
  { stack, project, subject }: Readonly<Record<"stack" | "project" | "subject", string>>,
  request: PreviewRequest,
): Promise<PreviewReport | undefined> {
  const { file, signal } = request;
  const hasCluster = describesCluster(file);
  const [{ previewProgram }, { deployedLabel }] = await Promise.all([
    import("./own-program.js"),
    import("./against-deployed.js"),
  ]);
  const found = await previewProgram(stack, dirname(project), request).catch((error: unknown) => {
    // If the config is invalid, report its problems with their lines.
    if (hasCluster && !signal.aborted && !(error instanceof ConfigError)) writtenCluster(file);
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
  against: string,
  { file, yes, signal }: PreviewRequest,
): Promise<PreviewReport> {
  const versions = await readVersions(file, against, signal);
  const { base, configs, notEvaluated } = versions;
  const { name, kind, before, after, behind } = base;
  const all = (key: "doubts" | "notCompared"): string[] => [
    ...new Set([versions, ...configs].flatMap((one) => one[key])),
  ];
  const earlierPath = before && shownPath(before, before.file);
  const onlyConfigs =
    notEvaluated === undefined
      ? []
      : [
          `${configs.length === 0 ? "nothing was" : "only the configs were"} compared, because the program could not be evaluated: ${notEvaluated}`,
        ];
  const isBefore = (state: ConfigVersions["before"]): boolean => configs.some((one) => one.before === state);
  const report = {
    ...(notEvaluated === undefined ? {} : { notEvaluated }),
    ...emptyReport(file, name),
    doubts: [...onlyConfigs, ...all("doubts")],
    ...(isBefore("unreadable") ? { unreadable: { confirmed: yes } } : {}),
    ...(kind === "file" || earlierPath === undefined || earlierPath === shownPath(after, after.file)
      ? {}
      : { movedFrom: earlierPath }),
    ...(behind === undefined ? {} : { behind }),
    ...nonEmpty({
      stacksGone: base.stacksGone?.map((one) => shownPath(after, one)),
      notCompared: all("notCompared").sort(),
    }),
  };
  const [first] = configs;
  if (first?.after.kind !== "Matrix")
    return {
      ...report,
      ...(isBefore("absent") && { missingBase: "config" }),
      cluster: clustersPreview(versions, yes),
    };
  const old =
    typeof first.before === "object" && first.before.kind === "Matrix" ? first.before.matrix : undefined;
  const matrix = compareMatrices(old, first.after.matrix, first.matrixFiles);
  return { ...report, matrix: first.before === "unreadable" ? { ...matrix, cells: [] } : matrix };
}

/** Combines the clusters of a stack's program with its other resources. If it has several, each line names its cluster. */
function clustersPreview(
  { base, configs, removed = [], programs }: FileVersions,
  yes: boolean,
): ClusterPreview | undefined {
  const nothing = { steps: [], review: { refused: [], warnings: [] }, remarks: [], pulumi: undefined };
  const clusters = [
    ...configs.flatMap((one) =>
      one.after.kind === "Cluster"
        ? clusterPreview(one.after.cluster, compareClusters(one.after.cluster, one, base), yes)
        : [],
    ),
    ...removed.map((spec) => {
      const changes = [removalFromStack(planCluster(spec, unresolvedInputs(spec)))];
      // An update no longer has the `confirm` of a removed cluster, so it must not count here.
      return { ...clusterPreview({ ...spec, confirm: [] }, { ...nothing, changes }, yes), remarks: [] };
    }),
  ];
  const changed = clusters.filter(({ changes }) => changes.length > 0).map(({ name }) => name);
  const others = programs === undefined ? [] : otherChanges(...programs, changed);
  const [first] = clusters;
  if (first === undefined || clusters.length === 1)
    return first && { ...first, changes: [...first.changes, ...others] };
  const named = (key: "steps" | "remarks" | "cautions"): string[] =>
    clusters.flatMap((one) => one[key]?.map((line) => `${one.name}: ${line}`) ?? []);
  const changes = clusters.flatMap(({ name, changes: own }) =>
    own.map((change) => ({ ...change, cluster: name, subject: `${name}: ${change.subject}` })),
  );
  // Rows name their cluster only if several have changes.
  const only = changed.length === 1 ? [`of the program's clusters, only ${changed.join("")} changes`] : [];
  const open = clusters.flatMap(({ dangers }) => dangers.filter(({ confirmed }) => !confirmed));
  return {
    name: clusters.map(({ name }) => name).join(", "),
    changes: [...changes, ...others],
    steps: named("steps"),
    dangers: dangersOf(changes).map((danger) => ({
      ...danger,
      confirmed: open.every(({ id }) => id !== danger.id),
    })),
    notes: clusters.flatMap(({ name, notes }) =>
      notes.map((note) => ({ ...note, path: `${name}: ${note.path}` })),
    ),
    remarks: [...only, ...named("remarks")],
    ...nonEmpty({ cautions: [...only, ...named("cautions")] }),
    pulumi: undefined,
  };
}

type Compared = Omit<ClusterComparison, "against" | "doubts">;

function compareClusters(
  spec: ClusterSpec,
  { before, clusterFiles }: ConfigVersions,
  { name: against, kind, after }: Base,
): Compared {
  const isStack = stackOfFile(after.file) !== undefined;
  const old = typeof before === "object" && before.kind === "Cluster" ? before.cluster : undefined;
  // A copy such as old.yaml gets its default name from its file name, but still describes the same cluster.
  const isCopy = kind === "file" && old?.name === (stackOfFile(against) ?? stemOf(against));
  const compared = againstSpec(isCopy ? { ...old, name: spec.name } : old, spec, clusterFiles, { isStack });
  if (before === "unreadable") return { ...compared, changes: [], steps: [] };
  if (before === "absent") {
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
