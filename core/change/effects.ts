// Finds out what exists of a cluster, so that `planChange` measures an update against that rather than against a plan.
import { orUndefined } from "../base/errors";
import { inspectEngines, unlessUnexpected } from "../checks/on-engines";
import { inspectLosses } from "../checks/holdings";
import { remainingPlan } from "../inventory/deployed";
import { isFullyRunning } from "../inventory/engine-labels";
import { snapshotOfCli } from "../inventory/stack-remains";
import { diffWithStack, type Inspection, settledPlan } from "../update/assessment";
import { volumesNamedBy } from "../update/losses/nodes";
import type { Change, ResourceOperation } from "../model/changes";
import { absentVolumes, droppedSuccessors, repairs, restoredVolumes } from "../update/changes/unplanned";
import type { Deployed, PreparedCluster } from "../model/cluster-change";
import { contentsOf } from "../plan/contents";
import { type Existing, existingCluster, mayDiffer, withRunningPrograms } from "../update/existing/existing";
import { earlierCredentials } from "../security/earlier-credentials";
import { logicalName } from "../model/logical-names";
import type { ChangeRequest } from "../update/request";
import type { InStack } from "../update/existing/stored-contents";
import type { ClusterPlan } from "../model/plan";
import { readContents } from "../system/secrets";

/** Reads the cluster's resources from its stack, and the present contents of its secrets and files. */
export async function readInStack(request: ChangeRequest): Promise<InStack> {
  const { spec, deployed } = request;
  const sources = contentsOf(spec);
  const snapshot = !isOfCli(request)
    ? request.snapshot
    : await snapshotOfCli(spec.name, (found) => sources.length > 0 || mayDiffer(deployed, found));
  if (snapshot === undefined) return { contents: {} };
  // An update refuses to begin if one of them cannot be read.
  const { secrets = {}, files = {} } = orUndefined(() => readContents(sources)) ?? {};
  const plan = deployed?.plan;
  return {
    snapshot,
    contents: { ...files, ...secrets, ...(plan && earlierCredentials({ spec, plan }, secrets, snapshot)) },
  };
}

/** Lists what a plan changes, and asks the engines, Mesos and Marathon which of the possible losses are real. */
export async function inspectEffects(
  request: ChangeRequest,
  after: PreparedCluster,
  inStack: InStack,
): Promise<Omit<Inspection, "after" | "review">> {
  const { deployed, running } = request;
  const existing = await findExisting(request, after.plan, inStack);
  const diff = diffWithStack(deployed, after, existing);
  const settled = settledPlan(request);
  const needsRefresh = settled === undefined || !(await isFullyRunning(settled));
  const exists = deployed?.plan === undefined ? inStack.snapshot !== undefined : running !== undefined;
  const found = { plan: deployed?.plan ?? existing.plan, applied: existing.plan, hosts: deployed?.hosts };
  if (!exists) {
    const { changes, emptyVolumes } = await inspectUnlabelled(existing, found, after.plan);
    const all = { ...diff, changes: [...diff.changes, ...changes] };
    return { existing, diff: all, tasksAtRisk: [], needsRefresh, emptyVolumes };
  }

  const feared = [
    ...diff.changes,
    ...(await findRepairs(request, after.plan, diff.operations, needsRefresh)),
  ];
  const inspected = await inspectLosses(found, after.plan, feared);
  const { successors } = existing;
  const leftovers = successors === undefined ? [] : droppedSuccessors(successors, after.plan);
  const dropped =
    successors && (await inspectLosses({ ...found, applied: successors }, after.plan, leftovers));
  const changes = [...inspected.changes, ...(dropped?.changes ?? [])];
  const withApps = await inspectMarathon(request, after, found, { ...diff, changes }, inStack);
  return {
    existing,
    diff: { ...diff, changes: withApps },
    tasksAtRisk: inspected.tasksAtRisk,
    needsRefresh,
    emptyVolumes: seenEmpty(existing, after.plan, [...feared, ...leftovers], changes),
  };
}

async function findRepairs(
  request: ChangeRequest,
  plan: ClusterPlan,
  planned: readonly ResourceOperation[],
  needsRefresh: boolean,
): Promise<Change[]> {
  const { deployed, skipsRefresh = false } = request;
  // A program's user can ask for a refresh although we see no need for one.
  if (!needsRefresh && isOfCli(request)) return [];
  const engines = await inspectEngines(plan, deployed?.hosts);
  return needsRefresh && !skipsRefresh
    ? repairs(plan, planned, engines, isOfCli(request))
    : restoredVolumes(plan, planned, engines, skipsRefresh);
}

/** Finds the state's volumes on engines that have nothing with the cluster's labels. Someone may have restored them. */
async function inspectUnlabelled(
  existing: Existing,
  found: Pick<Deployed, "plan" | "applied" | "hosts">,
  after: ClusterPlan,
): Promise<{ changes: Change[]; emptyVolumes: string[] }> {
  const changes: Change[] = [];
  const emptyVolumes: string[] = [];
  for (const plan of [existing.plan, existing.successors]) {
    if (plan === undefined || plan.volumes.length === 0) continue;
    const engines = await inspectEngines(plan, found.hosts);
    emptyVolumes.push(...absentVolumes(plan, engines));
    const feared = restoredVolumes(plan, [], engines);
    if (feared.length === 0) continue;
    const inspected = await inspectLosses({ ...found, applied: plan }, after, feared);
    changes.push(...inspected.changes);
    emptyVolumes.push(...seenEmpty(existing, after, feared, inspected.changes));
  }
  return { changes, emptyVolumes };
}

/** An inspection drops the losses of a volume only if it has seen that there is nothing to lose. */
function seenEmpty(
  { plan, successors }: Existing,
  after: ClusterPlan,
  feared: readonly Change[],
  inspected: readonly Change[],
): string[] {
  const namedBy = (changes: readonly Change[]): string[] =>
    [plan, successors].flatMap((before) => (before ? volumesNamedBy(changes, { before, after }) : []));
  const remaining = namedBy(inspected);
  return namedBy(feared).filter((name) => !remaining.includes(name));
}

/** Only the agents know which flags an unfinished update has left them with. */
async function findExisting(
  { deployed, running }: ChangeRequest,
  after: ClusterPlan,
  inStack: InStack,
): Promise<Existing> {
  const existing = existingCluster(deployed, after, inStack);
  const { snapshot } = inStack;
  const plan = running && remainingPlan({ plan: after, hosts: running.hosts });
  if (plan === undefined || snapshot === undefined || !mayDiffer(deployed, snapshot)) return existing;
  const { pendingAgents } = await import("../readiness/rollout/rollout.js");
  const programs = await pendingAgents(plan.readiness).catch(unlessUnexpected);
  return programs === undefined ? existing : withRunningPrograms(existing, programs, after);
}

async function inspectMarathon(
  request: ChangeRequest,
  after: PreparedCluster,
  found: Pick<Deployed, "plan" | "applied" | "hosts">,
  { changes, operations }: Inspection["diff"],
  { snapshot }: InStack,
): Promise<readonly Change[]> {
  const { deployed } = request;
  const running = remainingPlan(found);
  if (running?.readiness.nodes.some(({ role }) => role === "marathon") !== true) return changes;
  // Most clusters have no Marathon, and an unchanged `up` spends most of its time loading modules.
  const { inspectApps } = await import("./changed-apps.js");
  const holders = after.plan.containers.flatMap((one) =>
    one.role === "marathon" || one.role === "zookeeper" ? logicalName(after.plan, one) : [],
  );
  const update = {
    applied: found.applied?.apps ?? [],
    attempted: [...(deployed?.attempted?.apps ?? []), ...(deployed?.untrackedApps ?? [])],
    wanted: after.plan.apps,
    operations: operations.filter(({ kind }) => kind === "app"),
    restores: isOfCli(request),
    // Mirrors the inputs of the command in components/marathon-app.ts, and `finishApps`.
    resends:
      snapshot?.isUnfinished === true ||
      operations.some(({ kind, key }) => kind === "app" || (kind === "container" && holders.includes(key))),
  };
  return inspectApps(running, after, update, changes);
}

/** Only the stacks that the CLI manages have a backend of their own. */
function isOfCli({ deployed }: ChangeRequest): boolean {
  return deployed?.backend !== undefined;
}
