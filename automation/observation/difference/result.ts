import type { TracedChange } from "../../../core/mesos/changes/traces";
import type { Action, RecordEntry } from "./action";

/** One way in which Mesos treated the test differently in two records, before we know whether it mattered. */
export interface RecordDifference {
  /**
   * - `outcome`: an action ended differently.
   * - `missing`: a reply never came.
   * - `state`: a task went through other states.
   * - `content`: a reply differed in a way that is likely to trouble its reader.
   * - `detail`: a reply differed as nearly all replies of two releases do.
   * - `field`: the test sent a field that one release does not know.
   * - `transient`: an action failed, but a retry succeeded, or chance decided which task was hit.
   * - `own`: an action failed that the other test did not ask for, so Mesos may have done the same there.
   */
  readonly kind: "outcome" | "missing" | "state" | "content" | "detail" | "field" | "transient" | "own";
  /** The same for every occurrence of this difference, also in another attempt. */
  readonly identity: string;
  readonly text: string;
  /** Sentences that name every field, if `text` sums up several. */
  readonly listing?: readonly string[] | undefined;
  /** The index in this record at which it takes effect. */
  readonly position: number;
  readonly action: Action;
  readonly entry?: RecordEntry | undefined;
  readonly counterpart?: RecordEntry | undefined;
  readonly change?: TracedChange | undefined;
  /** The states, statuses or fields by which a failure message may refer to it. */
  readonly names: readonly string[];
  /** Ordinary words that refer to it if the message has all of them. */
  readonly words?: readonly string[] | undefined;
  /** Whether timing alone can produce it, so that two runs on one release may differ in it. */
  readonly racy?: boolean;
}

/** A difference, as reports show it. */
export interface ReportedDifference {
  /** One sentence. It quotes text from the wire, so a report must escape it. */
  readonly text: string;
  /** The id of the message in the failed cell's record. Absent if the finding is that it was never sent. */
  readonly message?: number | undefined;
  /** The id of the corresponding message in the passing cell's record. */
  readonly counterpart?: number | undefined;
  /** The id of the call or request with which the framework reacted, in the failed cell's record. */
  readonly reaction?: number | undefined;
  /** The change between the two releases that accounts for the finding: a row of the tables in `core/mesos/`. */
  readonly change?: Pick<TracedChange, "since" | "fact" | "source"> | undefined;
  /** Its link to the failure: the test stopped at it, or its failure names it. Absent if it has none. */
  readonly tie?: "stopped" | "named" | undefined;
  /** The failed test case that it is tied to. */
  readonly case?: string | undefined;
  /** Whether an earlier attempt failed at the same difference. That makes it a cause rather than a lead. */
  readonly confirmed?: true | undefined;
}

/** The result of comparing two records. */
export interface RecordComparison {
  /**
   * `found`: the first finding is tied to the failure. `minor`: there are findings, but none is. `none`: both records
   * are complete, and nothing differs. `unknown`: there is no finding, but a record is missing or incomplete.
   */
  readonly outcome: "found" | "minor" | "none" | "unknown";
  /** Those that are tied to the failure come first. */
  readonly findings: readonly ReportedDifference[];
  /** How many further findings were left out. */
  readonly omitted?: number | undefined;
  /** Further lines for a report: what the records lack, and how the framework's own calls differed. */
  readonly notes: readonly string[];
}
