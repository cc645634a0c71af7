// The jobs of a worker process, and the messages between it and its parent.
import type { DrillSpec } from "../../core/model/spec/drill-spec";
import type { ClusterSpec, TestSpec } from "../../core/model/spec/spec";
import type { ClusterChange, UpFailure, UpOutcome } from "../../core/model/cluster-change";
import type { Learned } from "../../core/redaction/filter";
import type { PlanInputs } from "../../core/model/inputs";
import type { TestLibmesos } from "../../core/model/test-libmesos";
import type { Expectation } from "../drills/claims/outcome/claim";
import type { StackOfCluster } from "../../core/inventory/find-stack";
import type { Removal, RemoveOptions } from "../clusters/removal/remove-cluster";
import type { AttemptFacts, EngineStop, KeptEvidence } from "../observation/evidence/facts";
import type { Recorder } from "../observation/exchange/recording";
import type { PoolOrder } from "../clusters/machines/machines-stack";
import type { Build } from "../report/report-types.generated";
import type { Warning } from "../report/warnings";
import type { ConnectedMachine } from "../../core/system/machine-selection";
import type { PlannedCopy } from "../../core/images/copies/cluster-copy";
import type { TaskImage } from "../../core/images/task-images";
import type { Judged } from "../report/judged-cell";

/** A worker job that runs a whole cell: it creates the cluster, runs the test and removes the cluster. */
export interface CellJob {
  readonly kind: "cell";
  readonly change: ClusterChange;
  readonly test: TestSpec;
  /** The id of the image that the test runs in. Undefined if it runs directly on this machine. */
  readonly testImage: string | undefined;
  /** Set on a machine of `runOn`: the copies that the cluster and the test's container mount. */
  readonly copies?: readonly PlannedCopy[] | undefined;
  /** This machine's images. Set if Docker tasks can run on another machine. */
  readonly taskImages?: readonly TaskImage[] | undefined;
  /** An earlier cell whose cluster was kept, and can write to folders that the cells share. */
  readonly keptWriter?: string | undefined;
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
  /** Set for a warm or shared cluster. If `leader` is defined, the cluster already exists and is ready. */
  readonly warm?: { readonly leader: string | undefined } | undefined;
  /** The upgrade to perform while the test runs, if any. */
  readonly upgrade?: ClusterUpgrade;
  readonly drill?: DrillSpec | undefined;
  /** Set for a baseline, whose test runs without the drill's fault. */
  readonly isBaseline?: true | undefined;
  readonly isSecondBaseline?: true | undefined;
  readonly expected?: Expectation | undefined;
}

/** An upgrade of a running cluster to another release. */
export interface ClusterUpgrade {
  /** The target's name in messages. */
  readonly to: string;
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
  /** The stack, if the caller has just read it while holding the cluster. */
  readonly found?: StackOfCluster | undefined;
  /** Whether to keep a cluster that does not become ready, so that the user can inspect it. */
  readonly keepFailed: boolean;
  /** Set if the caller starts the user's containers itself. */
  readonly startsContainers?: true;
  /** Whether to pull the apps' images again, and restart the apps that run an older one. */
  readonly refreshesApps?: boolean | undefined;
}

/** A worker job that creates Google Cloud machines. To use them, a cluster sets `hostsFrom` to the job's stack. */
export interface HostsJob extends PoolOrder {
  readonly kind: "hosts";
}

export interface DownJob extends RemoveOptions {
  readonly kind: "down";
  readonly name: string;
}

export type Job = CellJob | UpJob | HostsJob | DownJob;

/** The name of a job's stack. */
export function stackNameOf(job: Job): string {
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

/** Whether a worker removes what its failed job has created. A locked stack is another process's, and has not changed. */
export function removesAfter({ kind }: UpFailure, keepFailed: boolean, abortReason: unknown): boolean {
  return kind !== "locked" && !keepFailed && abortReason !== runnerDiedReason;
}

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
  /** Marks the first part of the phase `test`, in which the user's containers start. */
  readonly startsContainers?: boolean;
}

/** The settings of a run that decide what an attempt's facts mean. */
export interface VerdictPolicy extends Pick<
  TestSpec,
  "timeout" | "junit" | "framework" | "untested" | "service"
> {
  readonly strict: boolean;
  /** The rules that the cell's cluster waives. */
  readonly allow?: readonly string[];
}

/** How an attempt at a cell ended. */
export type CellOutcome = JudgedAttempt & Cleanup;

/** A verdict, and the facts that led to it. */
export interface Judgement {
  readonly facts: AttemptFacts;
  readonly judged: Judged;
}

/** All that is known of an attempt before its cluster is kept or removed. */
export interface JudgedAttempt extends Judgement {
  /** The builds of Mesos that the masters and agents reported. */
  readonly builds: readonly Build[];
  /** The evidence that was collected to diagnose a failure. Undefined if the cell passed. */
  readonly evidence: KeptEvidence | undefined;
  /** Problems that do not affect the verdict, such as a log that could not be saved. */
  readonly warnings: readonly Warning[];
}

/** Whether a cell's cluster was kept or removed after the verdict, and any problems in doing so. */
export interface Cleanup {
  /** Whether the cluster was left running on purpose. */
  readonly kept: boolean;
  /** Set if the cluster was left running for the next cell or run to reuse. */
  readonly warm?: true;
  /** Descriptions of what could not be removed. */
  readonly left: readonly string[];
  /** Set if the removal failed because a Docker engine had stopped. */
  readonly engineStop?: EngineStop | undefined;
  /** Whether the user interrupted the run during the removal. */
  readonly interrupted?: boolean;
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

/** A cell has its verdict, which can be shown while its evidence is saved and its cluster is removed. */
export interface Announcement {
  readonly kind: "judged";
  readonly judged: Judged;
}

/** A cell has its verdict and its evidence, and only the removal of its cluster remains. */
export interface TurnEnd {
  readonly kind: "turn-end";
  readonly attempt: JudgedAttempt;
}

/** The test has had a framework. A worker reports this, and the runner passes it on to the others. */
export interface FrameworkSeen {
  readonly kind: "framework-seen";
}

export type FromWorker =
  | Progress
  | Sharing
  | FrameworkSeen
  | Announcement
  | TurnEnd
  | Answer
  | Failure
  | Availability;

export interface Assignment {
  readonly kind: "job";
  readonly job: Job;
  /** The id of the process that started the worker. */
  readonly parent: string;
  /** The machine whose engine the job uses, if that is not this one. */
  readonly machine?: ConnectedMachine | undefined;
  /** Set for a worker of a pool: the file that the output of the worker and of Pulumi is appended to. */
  readonly log?: string;
}

/** Asks an idle worker to load the modules for a cell. Only a new cluster needs Pulumi's SDK. */
export interface Preload {
  readonly kind: "preload";
  readonly cluster: "new" | "warm";
}

export type ToWorker = Assignment | Abort | FrameworkSeen | Preload | { readonly kind: "turn" };

/** The lines that a test printed during one interval. */
export interface LineBatch {
  /** The most recent lines of the interval. */
  readonly lines: readonly string[];
  /** The number of older lines that were dropped. */
  readonly leftOut: number;
}
