/**
 * The names of the drills (faults that are injected during a test). Never change these names, because they appear in
 * users' config files.
 */
export const drillNames = [
  "leader-dies",
  "leader-freezes",
  "agent-restarts",
  "agent-lost",
  "agent-partitioned",
  "zookeeper-quorum-lost",
  "connection-cut",
] as const;

export type DrillName = (typeof drillNames)[number];

/** When a drill can start: once a task is running, once a framework has subscribed, or immediately (`now`). */
export const drillMoments = ["task", "framework", "now"] as const;

export type DrillMoment = (typeof drillMoments)[number];

/** The ids of the claims that every drill checks. They appear in reports and in users' config files. */
export const claimIds = ["leader", "subscription", "tasks", "updates", "strays", "whole"] as const;

export type ClaimId = (typeof claimIds)[number];

/** The validated settings of a drill, which injects a fault while a test runs. All times are in seconds. */
export interface DrillSpec {
  readonly name: DrillName;
  readonly when: DrillMoment;
  /** The delay between the event named by `when` and the start of the fault. */
  readonly after: number;
  /** How long the fault lasts. If undefined, the fault is undone as soon as it has taken effect. */
  readonly for: number | undefined;
  /** How long the cluster and its frameworks get to recover once the fault is undone. */
  readonly recovery: number;
  /** The claims that cannot fail the drill. Absent if there are none, so that older fingerprints still match. */
  readonly waive?: readonly ClaimId[];
}
