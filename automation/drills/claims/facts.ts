// Pure.
import type { ClaimId } from "../../../core/model/spec/drill-spec";
import { isVersion } from "../../../core/mesos/versions";
import { type Earlier, isOwnFramework } from "../../../core/drills/earlier";
import type { ReadinessNode } from "../../../core/model/plan";
import type { OperatorTask } from "../../../core/observation/operator-state";
import { outcomeWord } from "../../report/claims";
import type { Claim } from "../../report/report-types.generated";
import type { FrameworkHistory, History, TaskHistory } from "./history";
import type { PerformedDrill } from "./performed";
import type { Testimony } from "./witness";

/** The state of the cluster at the end of a drill (a fault injection), when recovery is checked. */
export interface Aftermath {
  readonly at: number;
  /** The node key of the leading master. Undefined unless there is exactly one leader. */
  readonly leader: string | undefined;
  /** The readiness conditions that are not met. */
  readonly missing: readonly string[];
  /** Maps the key of each agent that responded to the tasks that the agent itself reports. */
  readonly agentTasks: ReadonlyMap<string, readonly OperatorTask[]>;
  /** How many more status updates the leader has forwarded than it has seen acknowledged, if its metrics show that. */
  readonly unacknowledged?: number | undefined;
}

/**
 * All the data needed to check a drill's claims. A claim is an assertion about recovery, such as "no task was
 * lost".
 */
export interface Facts {
  readonly drill: PerformedDrill;
  readonly nodes: readonly ReadinessNode[];
  /** The cluster's history up to the start of the fault. */
  readonly before: History;
  readonly history: History;
  /** The value of `after.unacknowledged` before the fault. Only a drill without a record needs it. */
  readonly unacknowledgedBefore?: number | undefined;
  /** The ids of frameworks that use the scheduler driver, not the HTTP API. */
  readonly drivers: ReadonlySet<string>;
  /** The ids of the frameworks whose driver is stuck in a callback. */
  readonly stuck?: readonly string[];
  readonly after: Aftermath;
  /** The frameworks' calls and events. They cover at least the time that `history` does. */
  readonly testimony: Testimony;
  /** The frameworks and tasks that the claims ignore, because they are not the test's. */
  readonly earlier: Earlier;
  readonly waive: readonly ClaimId[];
}

/** The result of one recovery check (a claim), either overall or for a single framework or task. */
export type ClaimResult = Pick<Claim, "outcome" | "message" | "blame" | "unverified" | "remedy">;

export const passed = (message: string): ClaimResult => ({ outcome: "passed", message });
export const failed = (message: string): ClaimResult => ({ outcome: "failed", message });
/** A failure that the framework did not cause, as far as Mesos shows. */
export const clusterFailed = (message: string): ClaimResult => ({
  outcome: "failed",
  message,
  blame: "cluster",
});
/** The claim does not apply, so nothing can be wrong. */
export const skipped = (message: string): ClaimResult => ({ outcome: "skipped", message });
/** The claim applies, but the evidence for it is missing. */
export const notChecked = (why: string, remedy?: string): ClaimResult => ({
  ...skipped(`could not be checked: ${why}${remedy === undefined ? "" : `\n${remedy}`}`),
  unverified: true,
  ...(remedy !== undefined && { remedy }),
});

/**
 * Combines findings into the most serious one, and counts the others of its kind. A failure of the cluster comes
 * first, because it may have caused the framework's. Returns `otherwise` if there are no findings.
 */
export function worstOf(findings: readonly ClaimResult[], otherwise: ClaimResult): ClaimResult {
  const rank = (finding: ClaimResult): number =>
    finding.blame === "cluster"
      ? 0
      : ["failed", "unverified", "skipped", "passed"].indexOf(outcomeWord(finding)) + 1;
  const [first = otherwise, ...others] = findings.toSorted((a, b) => rank(a) - rank(b));
  const more = others.filter(({ outcome }) => outcome === first.outcome).length;
  return more === 0 ? first : { ...first, message: `${first.message} (and ${more} more)` };
}

/** Returns the test's own frameworks, each with its full history. */
export function ownFrameworks({ history, earlier }: Pick<Facts, "history" | "earlier">): FrameworkHistory[] {
  return [...history.frameworks.values()].filter(({ id }) => isOwnFramework(id, earlier));
}

/** Returns the test's own frameworks that were subscribed and active when the fault began. */
export function drilledFrameworks(facts: Pick<Facts, "before" | "history" | "earlier">): FrameworkHistory[] {
  return ownFrameworks(facts).filter(({ id }) => {
    const before = facts.before.frameworks.get(id);
    return isSubscribed(before) && before?.inactiveSince === undefined;
  });
}

export function isSubscribed(framework: FrameworkHistory | undefined): boolean {
  return framework?.changes.at(-1)?.state === "subscribed";
}

/** Returns the node key of the agent that a task was launched on. */
export function agentOf({ agent }: TaskHistory, { history, nodes }: Facts): string | undefined {
  return nodes.find(({ address, port }) => `${address}:${port}` === history.agents.get(agent))?.key;
}

/**
 * Whether the Mesos version of every master satisfies the predicate `has`. An untagged build is treated as the
 * newest version.
 */
export function everyMaster(nodes: readonly ReadinessNode[], has: (version: string) => boolean): boolean {
  return nodes.every(
    ({ role, version }) => role !== "master" || version === undefined || !isVersion(version) || has(version),
  );
}

/** Formats the time since the fault began, such as `2.3 s`. */
export function sinceFault(at: number, { drill }: Facts): string {
  return `${(Math.max(0, at - Date.parse(drill.started)) / 1000).toFixed(1)} s`;
}
