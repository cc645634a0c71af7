import type { Danger } from "../../core/mesos/dangers";
import type { Change } from "../../core/model/changes";
import type { RuleNote } from "../../core/model/spec/spec";
import type { PulumiOperation } from "./pulumi";

/** The JSON format version. Increment it when an older reader would misread a preview. */
export const previewSchema = 1;

/** The data from which every preview format is rendered. The same input always produces the same report. */
export interface PreviewReport {
  readonly schema: typeof previewSchema;
  /** Why only the configs were compared, although the stack has a Pulumi program. */
  readonly notEvaluated?: string;
  /** The previewed file or stack, as the user named it. */
  readonly subject: string;
  /** The base: `what is deployed`, `main (1a2b3c4)`, or a file. */
  readonly against: string;
  /** Reasons why the previous state of the cluster could not be fully determined. */
  readonly doubts: readonly string[];
  /** Set if the earlier config cannot be read. The report then lists no changes, and any danger is possible. */
  readonly unreadable?: { readonly confirmed: boolean };
  /** Set if the base lacks the cluster's stack or config, so that the cluster is shown as new although it may exist. */
  readonly missingBase?: "stack" | "config";
  /** The config's path in the base, if it has moved since. */
  readonly movedFrom?: string;
  /** Set if only the base has the config. Deleting it removes no cluster, but the next step usually does. */
  readonly deleted?: true;
  /** The configs of the project's other stacks that only the base has. Their own previews may have gone with them. */
  readonly stacksGone?: readonly string[];
  /** Set if the revision has commits that HEAD lacks. Unless `showsOwnChanges`, their changes appear as undone. */
  readonly behind?: { readonly branch: string; readonly commits: number; readonly showsOwnChanges: boolean };
  /** Set if `pulumi up` applies the config, which refuses only to delete stored data. */
  readonly isStack?: true;
  /** The paths that the config names, but that have no earlier version to compare with. Each has its reason. */
  readonly notCompared?: readonly string[];
  /** The formatted config problems. If there are any, the report lists no changes. */
  readonly problems: readonly string[];
  /** Set if the config describes a cluster. For a user's own program, it combines all of its clusters. */
  readonly cluster: ClusterPreview | undefined;
  /** Set if the config describes a matrix. */
  readonly matrix: MatrixPreview | undefined;
  /** Messages attached to lines of the config. */
  readonly annotations: readonly Annotation[];
}

export interface ClusterPreview {
  readonly name: string;
  readonly changes: readonly Change[];
  readonly steps: readonly string[];
  /** The risks that the changes carry, such as losing tasks or data. They are ordered as in core/mesos/dangers.ts. */
  readonly dangers: readonly (Danger & { readonly confirmed: boolean })[];
  /** The results of checking the changed cluster against the compatibility rules. */
  readonly notes: readonly RuleNote[];
  /** Other notes, such as flags that some nodes do not receive. */
  readonly remarks: readonly string[];
  /** The remarks about running tasks that would be lost although their agents stay. Absent if there are none. */
  readonly tasksAtRisk?: readonly string[];
  /** The other remarks that may decide whether to apply the change. Absent if there are none. */
  readonly cautions?: readonly string[];
  /** The resource names of a program's clusters whose inputs are unknown until the update. Absent if there are none. */
  readonly unknown?: readonly string[];
  /** The operations in Pulumi's preview, or undefined if it was not run. */
  readonly pulumi: readonly PulumiOperation[] | undefined;
}

export interface MatrixPreview {
  readonly name: string;
  /** The number of cells after the change. */
  readonly total: number;
  readonly cells: readonly CellChange[];
}

/**
 * A matrix cell that was added, removed or changed. A cell also counts as changed if the compatibility rules now
 * give a different result for it.
 */
export interface CellChange {
  readonly cell: string;
  readonly change: "added" | "removed" | "refused" | "no longer refused" | "changed";
  /** Human-readable reasons. May be empty for an added or removed cell. */
  readonly why: readonly string[];
}

export interface Annotation {
  readonly file: string;
  /** The line number, starting at 1. */
  readonly line: number;
  readonly level: "notice" | "warning" | "error";
  readonly message: string;
}

/** Whether the preview found no changes, no config problems, and no uncertainty about what is deployed. */
export function isEmpty({ cluster, matrix, doubts, problems, deleted }: PreviewReport): boolean {
  const changes = (cluster?.changes.length ?? 0) + (matrix?.cells.length ?? 0);
  return changes === 0 && doubts.length === 0 && problems.length === 0 && deleted === undefined;
}

/**
 * Returns a preview's exit code: 2 for an invalid config, and otherwise 0. If `detailed` is set, returns 10
 * when there are changes and 11 when a risky change has not been confirmed, in both cases also if that cannot be
 * ruled out.
 */
export function previewExitCode(report: PreviewReport, detailed: boolean): number {
  if (report.problems.length > 0) return 2;
  if (!detailed || (isEmpty(report) && (report.notCompared ?? []).length === 0)) return 0;
  if (report.cluster !== undefined && report.unreadable?.confirmed === false) return 11;
  return report.cluster?.dangers.some(({ confirmed }) => !confirmed) === true ? 11 : 10;
}
