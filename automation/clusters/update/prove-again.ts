import type { PreparedCluster } from "../../../core/model/cluster-change";
import { type NotReady, proveReady, proveUserContainers } from "../../../core/readiness/prove";
import { located } from "../../../core/records/host-addresses";
import type { UpFailure, UpOutcome } from "../../../core/pulumi/up-outcome";
import { waitForNames } from "../../../core/change/app-names";
import { servicePortProblem } from "../../../core/change/app-ports";
import { deployApps, keepApps } from "../../../core/change/apps";
import { withHosts } from "../../../core/connection/host-links";
import type { ClusterPlan } from "../../../core/model/plan";

/** Reports the progress of `up`: image uploads, container counts, and then the unmet readiness conditions. */
export type OnCreation = (phase: "images" | "create" | "ready", text: string) => void;

export interface UpProgress {
  readonly signal: AbortSignal;
  readonly onProgress: OnCreation;
  /** Set if the caller starts the user's containers itself, with `startUserContainers`. */
  readonly startsContainers?: true | undefined;
}

/**
 * The last step of `up`: waits for the cluster's apps, and returns the outcome.
 * @param leader the leading master when the cluster became ready; it is left out of the outcome if the
 * cluster has apps, because the leader may change while they deploy
 */
export async function readyWithApps(
  prepared: PreparedCluster,
  leader: string | undefined,
  { signal, onProgress }: UpProgress,
): Promise<UpOutcome> {
  if (prepared.plan.apps.length === 0) return { kind: "ready", leader };
  const report = (line: string): void => onProgress("ready", line);
  const plan = located(prepared.plan);
  const problem = await servicePortProblem(plan, { onProgress: report, signal });
  if (problem !== undefined)
    return { kind: "not-ready", message: `${plan.cluster} is not ready: ${problem}` };
  await waitForNames(plan, { onProgress: report, signal });
  return { kind: "ready" };
}

/** Checks that an existing cluster is ready, and that its apps match its config file. */
export async function proveAgain(prepared: PreparedCluster, options: UpProgress): Promise<UpOutcome> {
  const { signal, onProgress } = options;
  const plan = located(prepared.plan);
  const starts = options.startsContainers === true ? "before-apps" : "all";
  const proof = await proveReady(plan.readiness, { signal, starts, onProgress: () => undefined });
  if (!("ready" in proof)) return notReady(proof, plan.cluster);
  const problem = await keepApps(prepared, (line) => onProgress("ready", line));
  if (problem !== undefined)
    return { kind: "not-ready", message: `${plan.cluster} is not ready: ${problem}` };
  return readyWithApps(prepared, proof.leader.key, options);
}

/**
 * Finishes a cluster that has been reset: starts the containers that its apps need, and then the apps. A reset leaves
 * both out, because it may happen before the build that they are to run.
 */
export async function startApps(
  prepared: PreparedCluster,
  leader: string,
  options: UpProgress,
): Promise<UpOutcome> {
  const { plan } = prepared;
  if (plan.apps.length === 0) return { kind: "ready", leader };
  const onProgress = (line: string): void => options.onProgress("ready", line);
  const failure = await startUserContainers(plan, options.signal, onProgress, "before-apps");
  if (failure !== undefined) return failure;
  const problem = await deployApps(prepared, onProgress);
  if (problem !== undefined)
    return { kind: "not-ready", message: `${plan.cluster} is not ready: ${problem}` };
  return readyWithApps(prepared, leader, options);
}

/** Starts the user's containers in a cluster whose Mesos is ready. Returns an outcome only if they fail. */
export async function startUserContainers(
  { cluster, readiness }: ClusterPlan,
  signal: AbortSignal,
  onProgress: (text: string) => void,
  starts: "new" | "before-apps" = "new",
): Promise<UpFailure | undefined> {
  if (readiness.nodes.every(({ user }) => user === undefined)) return undefined;
  const options = { signal, onProgress, starts };
  const failure = await withHosts(
    readiness.hosts,
    (links) => proveUserContainers(readiness, links, options),
    signal,
  );
  return failure && notReady(failure, cluster);
}

/** Converts a readiness failure to the outcome of `up`. */
export function notReady({ kind, message, needsSubject, blame }: NotReady, name: string): UpFailure {
  if (kind !== "not-ready") return { kind, message };
  return {
    kind,
    message: needsSubject === true ? `${name} is ${message}` : `${name}: ${message}`,
    ...(blame && { quotedContainer: blame.container }),
  };
}
