import type { DrillName, DrillSpec } from "../../config/drills/drill-spec";
import type { ClusterSpec, GcpTargetSpec, TestSpec } from "../../config/spec";
import type { Learned } from "../../plan/hidden/filter";
import type { Ownership, PlanInputs } from "../../plan/inputs";
import type { TestLibmesos } from "../../plan/test-libmesos";
import type { PreparedCluster } from "../../plan/prepared-cluster";
import type { ClusterChange } from "../../plan/cluster-change";
import type { ExpectedTasks } from "../claims/facts";
import type { Reach, Recorder } from "../exchange/recording";
import type {
  Build,
  CellEvent,
  CellResult,
  CellTests,
  Contact,
  DrillResult,
  UnreadFile,
} from "../report/run-report";
import type { BaselineFacts } from "../claims/baseline-facts";
import type { Warning } from "../report/warnings";

/** A worker job that runs a whole cell: it creates the cluster, runs the test and removes the cluster. */
export interface CellJob {
  readonly kind: "cell";
  readonly change: ClusterChange;
  readonly test: TestSpec;
  /** The id of the image that the test runs in. Undefined if it runs directly on this machine. */
  readonly testImage: string | undefined;
  /** The libmesos that the test uses. Undefined if the cluster config does not set `libmesos`. */
  readonly libmesos?: TestLibmesos | undefined;
  /** The recorder of the test's exchange with Mesos. Undefined if `test.record` is false. */
  readonly recorder?: Recorder | undefined;
  /** The folder for the cell's evidence. */
  readonly out: string;
  /** The key for the marks of hidden values, which all cells of a run share. It must never be written. */
  readonly key: string;
  /** The cell's names in the reports. They are not hidden, even if a variable has the same value. */
  readonly names: readonly string[];
  readonly policy: VerdictPolicy;
  readonly keep: Keep;
  /** Whether the cell starts ahead of its turn. Its test then waits for the message `turn`. */
  readonly isAhead?: boolean;
  /** Set only if the run uses `--reuse`. If `leader` is defined, the cluster already exists and is ready. */
  readonly warm?: { readonly leader: string | undefined } | undefined;
  /** The upgrade to perform while the test runs, if any. */
  readonly upgrade?: ClusterUpgrade;
  readonly drill?: DrillSpec | undefined;
  /** Set for a baseline, whose test runs without the drill's fault. */
  readonly isBaseline?: true | undefined;
  readonly expected?: Expectation | undefined;
}

/** What the baseline of a drill at a message has shown. */
export interface Expectation {
  readonly tasks: ExpectedTasks;
  /** How long the test took. */
  readonly seconds?: number | undefined;
}

/** An upgrade of a running cluster to another release. */
export interface ClusterUpgrade {
  readonly spec: ClusterSpec;
  readonly images: PlanInputs["images"];
  /** The delay in seconds between the start of the test and the start of the upgrade. */
  readonly after: number;
}

/** When to keep a cell's cluster after the cell has finished. */
export interface Keep {
  readonly passed: boolean;
  readonly failed: boolean;
}

/** A worker job that starts a cluster and leaves it running. */
export interface UpJob {
  readonly kind: "up";
  readonly change: ClusterChange;
  /** Whether to keep a cluster that does not become ready, so that the user can inspect it. */
  readonly keepFailed: boolean;
  /** Set if the caller starts the user's containers itself. */
  readonly startsContainers?: true;
}

/** A worker job that creates Google Cloud machines. To use them, a cluster sets `hostsFrom` to the job's stack. */
export interface HostsJob extends HostsOrder {
  readonly kind: "hosts";
  /** The module that exports `makeHosts`, which declares the machines' resources. */
  readonly program: string;
}

export interface DownJob {
  readonly kind: "down";
  readonly name: string;
  /** The keys of hosts that no longer exist, so the removal should skip them. */
  readonly forget: readonly string[];
  /** Whether to also remove the user's containers that are attached to the cluster's network. */
  readonly removeAttached?: boolean | undefined;
}

export type Job = CellJob | UpJob | HostsJob | DownJob;

/** The name of a job's stack. */
export function stackOf(job: Job): string {
  return job.kind === "cell" || job.kind === "up" ? job.change.after.spec.name : job.name;
}

/** Asks a worker to stop, clean up and report. */
export interface Abort {
  readonly kind: "abort";
}

/**
 * The abort reason that is used if the parent process has died. The worker then exits without removing the
 * cluster. `ls` still lists the cluster, and `down` can remove it.
 */
export const runnerDiedReason = "the runner is gone";

/**
 * The phases of a job. `images` uploads images to the cluster's hosts, `create` creates the containers, and
 * `ready` waits until the cluster is ready. In `turn`, a cell that started ahead waits for other cells' tests.
 */
export type Phase = "images" | "create" | "ready" | "turn" | "test" | "destroy";

/** A progress message from a worker. */
export interface Progress {
  readonly kind: "progress";
  readonly phase: Phase;
  /** One human-readable line, which may be empty. */
  readonly text: string;
  /** Marks a problem, which is shown even in quiet mode. */
  readonly warning?: true;
  /** The lines that the test printed since the previous message. */
  readonly output?: LineBatch;
}

/** The settings of a run that decide what an attempt's facts mean. */
export interface VerdictPolicy extends Pick<
  TestSpec,
  "timeout" | "junit" | "framework" | "record" | "untested"
> {
  readonly strict: boolean;
}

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
  /** Absent unless the cluster has containers of the user's, and the test exited with 0. */
  readonly containers?: ContainersAfterTest | undefined;
}

/** The user's containers that were down or unwell after a test, or why that is not known. */
export type ContainersAfterTest =
  | { readonly troubled: readonly TroubledContainer[] }
  | { readonly gap: string };

export interface TroubledContainer {
  readonly key: string;
  /** What is wrong, to continue a sentence that begins with its name. */
  readonly trouble: string;
  readonly lastLines: readonly string[];
}

/** A verdict, with its reason and exit code. */
export type Judged = Pick<CellResult, "verdict" | "reason" | "exitCode" | "untested" | "unverified">;

/** How an attempt at a cell ended. */
export interface CellOutcome extends Cleanup {
  readonly facts: AttemptFacts;
  readonly judged: Judged;
  /** The builds of Mesos that the masters and agents reported. */
  readonly builds: readonly Build[];
  /** Set for a baseline whose exchange was recorded. */
  readonly baseline?: BaselineFacts | undefined;
  /** The evidence that was collected to diagnose a failure. Undefined if the cell passed. */
  readonly evidence: KeptEvidence | undefined;
  /** Problems that do not affect the verdict, such as a log that could not be saved. */
  readonly warnings: readonly Warning[];
}

/** Whether a cell's cluster was kept or removed after the verdict, and any problems in doing so. */
export interface Cleanup {
  /** Whether the cluster was left running on purpose. */
  readonly kept: boolean;
  /** Set if the cluster was left running for the next run to reuse. */
  readonly warm?: true;
  /** Descriptions of what could not be removed. */
  readonly left: readonly string[];
  /** Set if the removal failed because a Docker engine had stopped. */
  readonly engineStop?: EngineStop | undefined;
  /** Whether the user interrupted the run during the removal. */
  readonly interrupted?: boolean;
}

/** The local engine no longer responds, any engine has restarted, or the engine on a host cannot be reached. */
export type EngineStop =
  | { readonly kind: "stopped" | "restarted" }
  | { readonly kind: "host"; readonly why: string };

/** The outcome of a drill. Exactly one of `result`, `missed` and `error` is set, unless it has no fault. */
export interface DrillOutcome {
  readonly name: DrillName;
  /** For a drill at a message: its `when`, as the user would write it. */
  readonly when?: string;
  /** The results of the recovery checks, if the fault was injected and undone. */
  readonly result?: DrillResult;
  /** Why the drill was never triggered. */
  readonly missed?: string;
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
}

export type UpOutcome =
  | {
      readonly kind: "ready";
      /** The key of the master that was the leader at the most recent check. */
      readonly leader?: string | undefined;
      /** The cluster as it runs, if it had to be planned again because its subnet was taken. */
      readonly moved?: PreparedCluster;
    }
  | {
      /** `locked` means that another process is working on the stack, so it must not be touched. */
      readonly kind: "not-ready" | "wrong-version" | "precondition" | "locked" | "error";
      readonly message: string;
    };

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
  readonly warnings: readonly Warning[];
}

export interface Removal {
  /** Descriptions of what could not be removed. */
  readonly left: readonly string[];
}

/** The type of the worker's response for each kind of job. */
export interface Answers {
  readonly cell: CellOutcome;
  readonly up: UpOutcome;
  readonly hosts: UpOutcome;
  readonly down: Removal;
}

export interface Answer {
  readonly kind: "answer";
  readonly value: Answers[keyof Answers];
}

/** The response of a worker that failed with an internal error. */
export interface Failure {
  readonly kind: "failure";
  readonly message: string;
}

/** A worker sends `accepted` before it acts on a job, and `idle` after its answer if it can take another job. */
export interface Availability {
  readonly kind: "accepted" | "idle";
}

/** The values that a cell's filter has learned since its last such message. */
export interface Sharing {
  readonly kind: "learned";
  readonly learned: Learned;
}

/** A cell has its verdict and its evidence, and only the removal of its cluster remains. */
export interface TurnEnd {
  readonly kind: "judged";
  readonly judged: Judged;
}

/** The test has had a framework. A worker reports this, and the runner passes it on to the others. */
export interface FrameworkSeen {
  readonly kind: "framework-seen";
}

export type FromWorker = Progress | Sharing | FrameworkSeen | TurnEnd | Answer | Failure | Availability;

export interface Assignment {
  readonly kind: "job";
  readonly job: Job;
  /** The id of the process that started the worker. */
  readonly parent: string;
  /** Set for a worker of a pool: the file that the output of the worker and of Pulumi is appended to. */
  readonly log?: string;
}

export type ToWorker =
  | Assignment
  | Abort
  | FrameworkSeen
  | { readonly kind: "preload" }
  | { readonly kind: "turn" };

/** The lines that a test printed during one interval. */
export interface LineBatch {
  /** The most recent lines of the interval. */
  readonly lines: readonly string[];
  /** The number of older lines that were dropped. */
  readonly leftOut: number;
}

/** A request for machines. */
export interface HostsOrder {
  /** The name of the stack. */
  readonly name: string;
  readonly target: GcpTargetSpec;
  readonly ownership: Ownership;
  /** Whether a cluster on these machines needs cgroup v1. Defaults to true. */
  readonly cgroupV1?: boolean;
}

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
  readonly story: readonly CellEvent[];
  readonly warnings: readonly string[];
}
