// Decides the plan for a request. A draft comes first, because only the running cluster can tell whether the draft's
// agents fit their reservations, and whether the containers that it keeps still work.
import { withoutIdResets } from "../plan/agent-identity";
import { withAppRevisions } from "./app-revisions";
import { type HeldBack, holdingBack } from "./changes/stages";
import { planCluster } from "../plan/cluster";
import type { Deployed } from "../model/cluster-change";
import { withFixedPorts } from "../placement/fixed-ports";
import { hostIdOf, moveRefusal, movesBetween, successionOf } from "../model/host-moves";
import type { PlanInputs, RemoteInputs } from "../model/inputs";
import { freshPlan, planUpdate } from "./plan-update";
import { withSurvivingContainers } from "../plan/living-containers";
import { hostId } from "../model/logical-names";
import type { ChangeRequest } from "./request";
import type { ClusterPlan } from "../model/plan";
import { existingWorkDirs, withEmptyWorkDirs, withIdResets } from "./work-dirs";

/** The keys of the running cluster's nodes that cannot keep what they have. */
export interface Obstacles {
  /** The nodes whose data is gone, with their host or with its disk. */
  readonly lost: readonly string[];
  /** The agents whose reservations no longer fit, so that Mesos would not start on their work_dirs. */
  readonly outgrown?: readonly string[];
  /** The nodes whose Mesos process does not respond, so that it cannot be changed inside its container. */
  readonly failing?: ReadonlySet<string>;
}

/**
 * Plans the cluster, and keeps as many of its containers and volumes as the obstacles allow.
 * @returns that plan, and the one with only new containers from which it came
 */
export function draftPlan(
  request: ChangeRequest,
  inputs: PlanInputs,
  { lost, outgrown = [], failing }: Obstacles,
): { readonly plan: ClusterPlan; readonly fresh: ClusterPlan } {
  const { spec, deployed, running, fixedPorts } = request;
  if (deployed?.plan === undefined) {
    const fresh = planCluster(spec, inputs);
    return { plan: fixedPorts === true ? withFixedPorts(fresh) : fresh, fresh };
  }
  const before = withoutIdResets(deployed.plan);
  const workDirs = running && { workDirs: withEmptyWorkDirs(existingWorkDirs(running), outgrown) };
  const fresh = freshPlan(before, spec, { ...inputs, ...workDirs });
  const plan = planUpdate(before, spec, inputs, request, fresh);
  if (reusablePlan(request, plan) !== undefined) {
    const containers = before.containers.filter(({ key }) => failing?.has(key) !== true);
    return { plan: withSurvivingContainers(plan, { ...before, containers }, lost), fresh };
  }
  // Servers that stay must not start over because others move.
  if (running === undefined || successionOf("zookeeper", before, plan, lost).kind !== "rolling")
    return { plan, fresh };
  const servers = before.containers.filter(({ role }) => role === "zookeeper");
  return { plan: withSurvivingContainers(plan, { ...before, containers: servers }, lost), fresh };
}

/** Returns the deployed plan whose containers a draft keeps if it can, or undefined if they are all created anew. */
export function reusablePlan(
  { deployed, running, refresh }: ChangeRequest,
  draft: ClusterPlan,
): ClusterPlan | undefined {
  if (deployed?.plan === undefined || refresh === true) return undefined;
  // If nothing is left of the cluster, a node on another host has no others to join.
  if (running === undefined && movesBetween(deployed.plan, draft).length > 0) return undefined;
  return withoutIdResets(deployed.plan);
}

/** Lists the nodes whose data is gone, with their host or with its disk. */
export function lostNodes(running: Deployed | undefined, remote: RemoteInputs | undefined): string[] {
  if (running?.applied === undefined) return [];
  const { applied, hosts } = running;
  const lost = applied.readiness.nodes.filter((node) => {
    if (node.role !== "zookeeper" && node.role !== "master" && node.role !== "agent") return false;
    const id = hostIdOf(applied, node);
    const volumes = remote?.hosts.find((host) => hostId(host) === id)?.volumes;
    const isOwn = (name: string): boolean =>
      ["data", "work"].some((end) => name.startsWith(`${node.container}-${end}`));
    return volumes === undefined ? id !== undefined && hosts?.includes(id) === false : !volumes.some(isOwn);
  });
  return lost.map(({ key }) => key);
}

/** Returns the reason to refuse a draft in which too few ZooKeeper servers or masters would keep their data. */
export function draftRefusal(
  running: Deployed | undefined,
  draft: ClusterPlan,
  lost: readonly string[],
): string | undefined {
  if (running?.plan === undefined) return undefined;
  if (running.applied !== undefined) return moveRefusal(running.applied, draft, lost);
  const votes = (role: string): boolean =>
    (role === "zookeeper" || role === "master") &&
    draft.containers.filter((one) => one.role === role).length > 1;
  if (!movesBetween(running.plan, draft).some(({ role }) => votes(role))) return undefined;
  return `nothing changed: ${draft.cluster} never became ready, so its masters and ZooKeeper servers cannot move\nremove the cluster, and create it again`;
}

/** Holds back the nodes whose turn has not come, and gives new ids to the agents and apps that need them. */
export function finishPlan(
  {
    deployed,
    heldBack,
  }: { readonly deployed: Pick<Deployed, "plan" | "applied"> | undefined; readonly heldBack?: HeldBack },
  draft: ClusterPlan,
): ClusterPlan {
  const staged = heldBack === undefined ? draft : holdingBack(draft, heldBack);
  if (deployed?.plan === undefined) return staged;
  return withAppRevisions(withIdResets(staged, deployed.plan, deployed.applied), deployed.plan);
}
