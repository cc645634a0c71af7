import { count } from "../base/text";

/** An entry of `/v2/queue`: an app that has tasks to launch. Releases before 1.4 do not say why offers were declined. */
export interface QueueEntry {
  readonly app?: { readonly id?: string };
  readonly delay?: { readonly overdue?: boolean; readonly timeLeftSeconds?: number };
  readonly processedOffersSummary?: {
    readonly rejectSummaryLastOffers?: readonly { readonly reason: string; readonly declined: number }[];
  };
}

/** Explains why Marathon is not launching an app's tasks. */
export interface LaunchObstacle {
  /** The reason shown in the progress line. It must not contain numbers that keep changing. */
  readonly reason: string | undefined;
  /** The remedy shown in the error if the deployment times out. */
  readonly remedy: string;
}

/**
 * Human-readable descriptions of Marathon's reasons for declining an offer. Source: mesosphere/marathon
 * src/main/scala/mesosphere/mesos/NoOfferMatchReason.scala.
 */
const REASONS: Readonly<Record<string, string>> = {
  UnfulfilledRole: "no resources of an accepted role",
  UnfulfilledConstraint: "constraints not met",
  NoCorrespondingReservationFound: "its reservation is missing",
  AgentMaintenance: "maintenance is scheduled",
  InsufficientCpus: "too few CPUs",
  InsufficientMemory: "too little memory",
  InsufficientDisk: "too little disk",
  InsufficientGpus: "too few GPUs",
  InsufficientPorts: "its ports are not free",
  DeclinedScarceResources: "GPUs are kept for apps that need them",
};

interface AppSituation {
  /** Whether tasks of the app's previous definition are still running and holding resources. */
  readonly isReplacing: boolean;
  /** Whether a task of the current definition has failed. */
  readonly hasFailed: boolean;
}

export function obstacleOf(
  { delay, processedOffersSummary }: QueueEntry,
  { isReplacing, hasFailed }: AppSituation,
): LaunchObstacle | undefined {
  if (delay?.overdue === false) {
    const time = delay.timeLeftSeconds === undefined ? "" : ` by ${delay.timeLeftSeconds} s`;
    const remedy = `Marathon delays the next launch${time} (backoffSeconds)`;
    return { reason: undefined, remedy };
  }
  const declines = (processedOffersSummary?.rejectSummaryLastOffers ?? []).filter(
    ({ declined }) => declined > 0,
  );
  // An app that keeps failing is briefly in the queue before each launch, although offers fit it.
  if (hasFailed && declines.length === 0) return undefined;
  const reasons = declines.map(
    ({ reason, declined }) => `${REASONS[reason] ?? reason} on ${count(declined, "agent")}`,
  );
  const isShortage =
    declines.length === 0 || declines.some(({ reason }) => reason.startsWith("Insufficient"));
  return {
    reason:
      reasons.length === 0
        ? "Marathon waits for an offer that fits"
        : `Marathon declines offers: ${reasons.join(", ")}`,
    remedy: !isShortage
      ? "check the app's constraints and acceptedResourceRoles, or add agents that meet them"
      : isReplacing
        ? "new tasks start before old ones stop: give the agents room for both, or write upgradeStrategy: { minimumHealthCapacity: 0, maximumOverCapacity: 0 }"
        : "ask for less in the app, or give the agents more (agents[].resources)",
  };
}
