/** The drills whose fault hits Mesos, ZooKeeper or the network. */
export const clusterDrills = [
  "leader-dies",
  "leader-freezes",
  "agent-restarts",
  "agent-lost",
  "agent-partitioned",
  "zookeeper-quorum-lost",
  "connection-cut",
] as const;

/**
 * The names of the drills (faults that are injected during a test). Never change these names, because they appear in
 * users' config files.
 */
export const drillNames = [...clusterDrills, "scheduler-dies", "message-lost"] as const;

/**
 * The fault that a drill injects (docs/drills.md).
 * @useDeclaredType
 */
export type DrillName = (typeof drillNames)[number];

/** When a drill can start: once a task is running, once a framework has subscribed, or immediately (`now`). */
export const drillMoments = ["task", "framework", "now"] as const;

/**
 * What a drill waits for before its fault.
 * @useDeclaredType
 */
export type DrillMoment = (typeof drillMoments)[number];

/** A kind of message of the scheduler API. */
export interface Step {
  readonly kind: "call" | "event";
  readonly type: string;
  /** The task's state in an UPDATE, or in the update that an ACKNOWLEDGE answers. */
  readonly state?: string;
}

/** The moment just before or just after a message is delivered. */
export interface MessageMoment extends Step {
  /** Counted from 1. */
  readonly occurrence: number;
  readonly delivery: "before" | "after";
}

/** The ids of the claims, which appear in reports and in users' config files. Only a drill at a message has `outcome`. */
export const claimIds = ["leader", "subscription", "tasks", "updates", "strays", "whole", "outcome"] as const;

/**
 * A check that follows a drill (docs/drills.md).
 * @useDeclaredType
 */
export type ClaimId = (typeof claimIds)[number];

/** The ways in which a step can differ from its baselines. Each can be waived without the rest of the claim `outcome`. */
export const differenceKinds = [
  "repeats",
  "omissions",
  "kills",
  "leftovers",
  "reservations",
  "volumes",
  "offers",
] as const;

/**
 * A way in which a drilled test can differ from its baselines.
 * @useDeclaredType
 */
export type DifferenceKind = (typeof differenceKinds)[number];

/** How often a scheduler promises to run each piece of work. */
export const guarantees = ["exactly-once", "at-least-once", "at-most-once"] as const;

/**
 * A scheduler's promise about repeated work.
 * @useDeclaredType
 */
export type Guarantee = (typeof guarantees)[number];

/** The validated settings of a drill, which injects a fault while a test runs. All times are in seconds. */
export interface DrillSpec {
  readonly name: DrillName;
  /** A run replaces `every` with one cell for each step. */
  readonly when: DrillMoment | MessageMoment | "every";
  /** The delay between the event named by `when` and the start of the fault. */
  readonly after: number;
  /** How long the fault lasts. If undefined, the fault is undone as soon as it has taken effect. */
  readonly for: number | undefined;
  /** How long the cluster and its frameworks get to recover once the fault is undone. */
  readonly recovery: number;
  /** How long the framework's work takes from its first call, if the user has said so. No baseline is shorter. */
  readonly work?: number;
  /** Set by `waive: [coverage]`, which accepts that a sweep leaves out launches, kills or faults, and work that was not compared. */
  readonly waivesCoverage?: true;
  /** The claims that cannot fail the drill. Absent if there are none, so that older fingerprints still match. */
  readonly waive?: readonly ClaimId[];
  /** The kinds of difference that the user has listed under `waive`. Absent if there are none. */
  readonly waivedDifferences?: readonly DifferenceKind[];
  /** Absent for the default, `exactly-once`. */
  readonly guarantee?: Guarantee;
  /** The container that `scheduler-dies` kills, if the user named one. */
  readonly container?: string;
  /** The absolute id of the Marathon app that is the scheduler, if the user named one. */
  readonly app?: string;
  /** Set by `app: none`: no app is the scheduler under test. */
  readonly ignoresApps?: true;
}

/** The container that `scheduler-dies` kills by default. */
export const schedulerContainer = "scheduler";

export function isAtMessage(when: DrillSpec["when"]): when is MessageMoment {
  return typeof when === "object";
}

/** The name of the axis that selects which fault to inject (the drill). All other axes set cluster fields. */
export const drillAxis = "drill";

/** The axis that a run adds for the steps of a drill with `when: every`. Users cannot write it under `axes`. */
export const stepAxis = "when";

/** Returns the name of the sweep that a cell is a step of, or else the cell's own name. */
export function withoutStep(displayName: string): string {
  return displayName.split(` ${stepAxis}=`, 1).join("");
}
