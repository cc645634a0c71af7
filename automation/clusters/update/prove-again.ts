import type {
  ClusterChange,
  PreparedCluster,
  UpFailure,
  UpOutcome,
} from "../../../core/model/cluster-change";
import { type NotReady, proveUserContainers } from "../../../core/readiness/prove";
import { located } from "../../../core/records/host-record";
import { awaitServices } from "../../../core/change/app-readiness";
import type { UpdateOptions } from "../../../core/change/apply";
import { deployApps } from "../../../core/change/apps";
import { withHosts } from "../../../core/connection/host-links";
import type { ClusterPlan } from "../../../core/model/plan";

/** Reports the progress of `up`: image uploads, container counts, and then the unmet readiness conditions. */
export type OnCreation = (phase: "images" | "create" | "ready", text: string) => void;

export interface UpProgress {
  readonly signal: AbortSignal;
  readonly onProgress: OnCreation;
  /** Set if the caller starts the user's containers itself, with `startUserContainers`. */
  readonly startsContainers?: true | undefined;
  readonly refreshesApps?: UpdateOptions["refreshesApps"];
}

/** Returns the options with which the CLI, scripts and cells take the steps of an update. */
export function stepOptions(
  { before }: ClusterChange,
  { onProgress, ...options }: UpProgress,
  phase: Parameters<OnCreation>[0] = "ready",
): UpdateOptions {
  const isRetry = before?.attempted !== undefined;
  return { ...options, isRetry, restoresApps: true, onProgress: (line) => onProgress(phase, line) };
}

/** Waits for the load balancer and Mesos-DNS in a cluster whose apps are healthy, and returns the outcome. */
export async function readyWithApps(
  { plan }: PreparedCluster,
  leader: string | undefined,
  { signal, onProgress }: UpProgress,
): Promise<UpOutcome> {
  const options = { signal, onProgress: (line: string) => onProgress("ready", line) };
  return outcomeOf(plan, leader, await awaitServices(located(plan), options));
}

/**
 * The last steps of `up`: checks the nodes and the apps.
 * @param created set if Pulumi has just created the cluster, and has found its nodes ready
 */
export async function proveAgain(
  change: ClusterChange,
  progress: UpProgress,
  created?: { readonly leader: string | undefined },
): Promise<UpOutcome> {
  const { plan } = change.after;
  const options = stepOptions(change, progress);
  // A cell on a warm cluster loads this file too, and takes no step of an update.
  const { checkNodes, finishApps } = await import("../../../core/change/apply.js");
  let leader = created?.leader;
  if (created === undefined) {
    const proof = await checkNodes(change, { ...options, onProgress: () => undefined });
    if (!("ready" in proof)) return notReady(proof, plan.cluster);
    leader = proof.leader.key;
  }
  return outcomeOf(plan, leader, await finishApps(change, options));
}

/** Leaves out the leader of a cluster with apps, because it may change while they deploy. */
function outcomeOf(
  { apps }: ClusterPlan,
  leader: string | undefined,
  problem: string | undefined,
): UpOutcome {
  if (problem !== undefined) return { kind: "not-ready", message: problem };
  return apps.length === 0 ? { kind: "ready", leader } : { kind: "ready" };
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
  if (problem !== undefined) return { kind: "not-ready", message: problem };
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
