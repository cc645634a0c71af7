// The facts of an attempt at a cell, as plain values for the judge and the known causes.
import type { BaselineFacts } from "../../drills/claims/baseline-facts";
import type { DrillName } from "../../../core/model/spec/drill-spec";
import type { Crash } from "../exchange/delivery";
import type { Reach } from "../exchange/recording";
import type { Differences } from "../../../core/images/copies/differences";
import type { OtherImage } from "../../../core/images/task-images";
import type { UpOutcome } from "../../../core/model/cluster-change";
import type {
  CellAgent,
  CellEvent,
  CellTests,
  FailedTask,
  Contact,
  DrillResult,
  UnreadFile,
} from "../../report/report-types.generated";
import type { Warning } from "../../report/warnings";

/** The facts of one attempt at a cell, up to the end of its test. `judgeAttempt` turns them into a verdict. */
export interface AttemptFacts {
  readonly up: UpOutcome;
  /** Absent if the test never started. */
  readonly test?: TestOutcome | undefined;
  readonly interrupted: boolean;
  /** How far the upgrade got while the test ran. Absent if the cell has no upgrade. */
  readonly upgrade?: UpgradeOutcome | undefined;
  /** Absent if the cell has no drill, or its test never started. */
  readonly drill?: (DrillOutcome & { readonly steps: readonly CellEvent[] }) | undefined;
  /** Whether the same test has had a framework in another cell or attempt. */
  readonly frameworkSeen?: boolean;
  /** Set if a Docker engine stopped under the cluster. */
  readonly engineStop?: EngineStop | undefined;
  /** The first crash of one of our own programs in the cluster. */
  readonly ownCrash?: OwnCrash | undefined;
  /** Absent unless the cluster has containers of the user's, and the test exited with 0. */
  readonly containers?: ContainersAfterTest | undefined;
  /** The agents that the masters knew during the test. Absent if the cluster was not ready for one. */
  readonly agents?: readonly CellAgent[] | undefined;
  /** Set if the test ran on this machine, and its cluster had copies of its mounts on another one. */
  readonly splitFiles?: SplitFiles | undefined;
  /** Set if Docker tasks could run on another machine. An agent without a Docker proxy uses its host's tags. */
  readonly otherImages?:
    | { readonly found: readonly OtherImage[]; readonly usesHostTags: boolean }
    | { readonly gap: string }
    | undefined;
  /** An earlier cell whose cluster was kept, and can write to folders that the cells share. */
  readonly keptWriter?: string | undefined;
}

/** The files in which the two sides differed, with paths as the user would write them, or why that is not known. */
export type SplitFiles = Differences | { readonly gap: string };

export interface OwnCrash {
  /** Such as `mesos-fetcher`, or `proxy` and a node's key. */
  readonly program: string;
  /** The exception, which may quote a task's values. */
  readonly error: string;
}

export interface TestOutcome {
  /** The exit code. Undefined if a signal or the timeout ended the test. */
  readonly code: number | undefined;
  readonly timedOut: boolean;
  /** The name of the signal that ended the test. */
  readonly signal: string | undefined;
  /** The test's failure message, or an empty string if there is none. */
  readonly message: string;
  /** The failure message without the names of the failed tests. */
  readonly complaint?: string;
  /** The results from the test's JUnit files. They are complete only if `unread` is empty. */
  readonly tests: CellTests | undefined;
  readonly unread: readonly UnreadFile[];
  /** Whether a framework contacted Mesos during the test. Undefined if the test declares that it has none. */
  readonly contact?: Contact | undefined;
  /** The same since the command began, if the user's containers were started before it. */
  readonly commandContact?: Contact | undefined;
  /** Whether the test sent any request to Mesos. */
  readonly reach: Reach;
  /** Absent unless the cluster has containers of the user's. */
  readonly otherMasters?: OtherMasters;
  readonly warnings: readonly Warning[];
}

/** The user's containers that ran a Mesos master of their own. */
export interface OtherMasters {
  readonly names: readonly string[];
  /** Why one may have been missed. */
  readonly gap?: string | undefined;
}

/** The outcome of a drill. Exactly one of `result`, `missed` and `error` is set, unless it has no fault. */
export interface DrillOutcome {
  readonly name: DrillName;
  /** For a drill at a message: its `when`, as the user would write it. */
  readonly when?: string;
  /** The results of the recovery checks, if the fault was injected and undone. */
  readonly result?: DrillResult;
  /** Set if it killed the scheduler. */
  readonly crash?: Crash;
  /** Why the drill was never triggered. */
  readonly missed?: string;
  /** Like `missed`, for a message that a sweep chose. Whether it comes may depend on timing, so the framework is not to blame. */
  readonly absent?: string;
  /** `partial`: the step's sweep leaves out launches or kills. `waived`: the user accepts that, and an absent message. */
  readonly coverage?: "partial" | "waived";
  /** The results of a run without the fault. They are unfiltered, so they must not be written. */
  readonly baseline?: BaselineFacts | undefined;
  /** Why the fault could not be injected or undone. */
  readonly error?: string;
  /** Whether the test ended before the drill's recovery checks were complete. */
  readonly cutShort?: boolean;
  /** Set if Mesos did not react to the fault. Describes the expected effect that never occurred. */
  readonly ineffective?: string;
}

export interface UpgradeOutcome {
  readonly to: string;
  readonly steps: readonly CellEvent[];
  /** Whether every node ran the new release before the test ended. */
  readonly over: boolean;
  /** Why the upgrade failed. Undefined if it succeeded, or the test ended first. */
  readonly failure: string | undefined;
  /** Set if it stopped because the framework's own executors did not survive. `failure` then lists their tasks. */
  readonly byOwnExecutors?: true;
  /** Set if it began to replace containers, which a warm cluster's reset cannot undo. */
  readonly replaced?: true;
}

/** The user's containers that were down or unwell after a test, or why that is not known. */
export type ContainersAfterTest =
  | {
      readonly troubled: readonly TroubledContainer[];
      /** The keys of those that exited with 0. */
      readonly finished?: readonly string[];
    }
  | { readonly gap: string };

export interface TroubledContainer {
  readonly key: string;
  /** The problem, worded to follow the container's name in a sentence. */
  readonly trouble: string;
  readonly lastLines: readonly string[];
}

/** The local engine no longer responds, any engine has restarted, or the engine on a host cannot be reached. */
export type EngineStop =
  | { readonly kind: "stopped" | "restarted" }
  | { readonly kind: "host"; readonly why: string };

/** The likely cause of a cell's failure. */
export interface LikelyCause {
  /** The id of a known cause, or `unknown`. */
  readonly id: string;
  /** The cause in one sentence, with its remedy on a second line. */
  readonly text: string;
}

/** The part of a cell's evidence that goes into the report. The rest is in files. */
export interface KeptEvidence {
  readonly cause: LikelyCause;
  readonly failedTasks?: readonly FailedTask[];
  readonly story: readonly CellEvent[];
  readonly warnings: readonly string[];
}
