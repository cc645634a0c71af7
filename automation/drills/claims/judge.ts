import { recoveryChanges } from "../../../core/mesos/changes/recovery";
import type { ClaimId } from "../../../core/model/spec/drill-spec";
import type { ReadinessNode } from "../../../core/model/plan";
import { isAboutCluster } from "../../report/claims";
import type { Claim } from "../../report/run-report";
import { clip } from "../../../core/base/text";
import {
  clusterFailed,
  everyMaster,
  type Facts,
  type ClaimResult,
  notChecked,
  passed,
  sinceFault,
} from "./facts";
import { straysClaim } from "./strays";
import { subscriptionClaim } from "./subscription";
import { tasksClaim } from "./tasks";
import { hasLateAcknowledgement, updatesClaim } from "./updates";

/** Checks the claims of a drill. A claim is an assertion about recovery, such as "no task was lost". */
export function judgeClaims(facts: Facts): Claim[] {
  const { nodes, waive } = facts;
  const fromState = (judge: (facts: Facts) => ClaimResult): ClaimResult =>
    reportsRecovery(nodes) ? judge(facts) : tooOld;
  const claims: Claim[] = [
    { id: "leader", title: "a master leads", ...leaderClaim(facts) },
    {
      id: "subscription",
      title: "the framework is subscribed with its old id",
      ...fromState(subscriptionClaim),
    },
    { id: "tasks", title: "no task that should have survived is lost", ...fromState(tasksClaim) },
    { id: "updates", title: "every status update is acknowledged", ...fromState(updatesClaim) },
    { id: "strays", title: "no task runs without an owner", ...fromState(straysClaim) },
    { id: "whole", title: "the cluster is ready again", ...wholeClaim(facts) },
  ];
  return claims.map((claim) => (waive.includes(claim.id) ? waived(claim) : claim));
}

const tooOld = notChecked("masters before Mesos 1.2 report too little");

/** Completes the one claim that is judged only after the test. */
export function judgeOutcome(finding: ClaimResult, { nodes, waive }: Pick<Facts, "nodes" | "waive">): Claim {
  const claim: Claim = {
    id: "outcome",
    title: "the framework has the same tasks as without the fault",
    ...(reportsRecovery(nodes) ? finding : tooOld),
  };
  return waive.includes(claim.id) ? waived(claim) : claim;
}

/** A waived claim counts neither as held nor as failed, but still reports what was observed. */
function waived({ id, title, outcome, message }: Claim): Claim {
  const result = { passed: "it held", failed: "it did not hold", skipped: "it was not checked" }[outcome];
  return { id, title, outcome: "skipped", waived: true, message: `waived; ${result}: ${message}` };
}

/**
 * Returns a failed claim that is worth waiting for, if there is one. After the test has ended, only the cluster can
 * still recover.
 */
export function awaitedClaim(facts: Facts, testEnded: boolean): Claim | undefined {
  // Wait for the cluster even if its claims are waived, because the other claims depend on it.
  const waive = facts.waive.filter((id) => id !== "leader" && id !== "whole");
  // Waiting cannot bring a lost task back, or make an acknowledgement earlier.
  const isFinal = (id: ClaimId): boolean =>
    id === "tasks" || (id === "updates" && hasLateAcknowledgement(facts));
  return judgeClaims({ ...facts, waive }).find(
    (claim) => claim.outcome === "failed" && !isFinal(claim.id) && (isAboutCluster(claim) || !testEnded),
  );
}

/**
 * Whether every master runs a Mesos version that reports enough detail to check that frameworks and tasks
 * recovered.
 */
export function reportsRecovery(nodes: readonly ReadinessNode[]): boolean {
  return everyMaster(nodes, (version) => recoveryChanges.has("reportsRecovery", version));
}

function leaderClaim(facts: Facts): ClaimResult {
  const { leader, at } = facts.after;
  if (leader === undefined)
    return clusterFailed(
      `no master was found to be the only leader ${sinceFault(at, facts)} after the fault began; see the logs of the masters`,
    );
  const last = facts.history.leaders.at(-1);
  const elected = facts.history.leaders.find(({ term }) => term === last?.term);
  // Without the current leader's state, the other claims would be judged on an outdated one.
  if (elected === undefined || last?.master !== leader)
    return reportsRecovery(facts.nodes)
      ? clusterFailed(`${leader} leads, but has not answered GET_STATE; see its log`)
      : passed(`${leader} leads`);
  return elected.term === facts.before.leaders.at(-1)?.term
    ? passed(`${leader} remained the leader`)
    : passed(`${leader} took over ${sinceFault(elected.at, facts)} after the fault began`);
}

function wholeClaim({ after }: Facts): ClaimResult {
  const [condition] = after.missing;
  if (condition !== undefined)
    return clusterFailed(`timed out waiting until ${clip(condition, 120)}; see the logs of the nodes`);
  return passed("every node is ready");
}
