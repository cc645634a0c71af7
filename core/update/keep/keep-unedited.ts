// The one rule for what a running cluster keeps: a node whose settings did not change keeps its container, even if we
// would create a different one today. It gets our present choices once it is replaced for another reason.
import { changesInPlace, differences } from "../../model/differences";
import type { ClusterPlan, ContainerPlan, ReadinessNode, VolumePlan } from "../../model/plan";
import { asCreated, withSurvivingContainers } from "../../plan/living-containers";
import { lastingChoices, renewableChoices } from "./own-choices";

/**
 * Gives each node of a plan its deployed container, unless its settings need another.
 * @param renews whether the user has asked for new containers, as with `--refresh-images`
 */
export function keepUnedited(deployed: ClusterPlan, plan: ClusterPlan, renews = false): ClusterPlan {
  const choices = renews ? lastingChoices : [...lastingChoices, ...renewableChoices];
  const asDeployed = plan.containers.map((now) => {
    const old = deployed.containers.find(({ key }) => key === now.key);
    return old === undefined
      ? now
      : choices.reduce((one, choice) => choice(one, old, { deployed, plan }), now);
  });
  const staying = stayingKeys(deployed, { ...plan, containers: asDeployed });
  const containers = plan.containers.map(
    (now) => asDeployed.find(({ key }) => key === now.key && staying.includes(key)) ?? now,
  );
  const isMounted = ({ key }: VolumePlan): boolean =>
    containers.some(({ mounts }) => mounts.some(({ volume }) => volume === key));
  const nodes = plan.readiness.nodes.map((node) => withProgramOf(node, containers));
  return {
    ...plan,
    containers,
    volumes: plan.volumes.filter(isMounted),
    readiness: { ...plan.readiness, nodes },
  };
}

/** Lists the deployed containers that a plan does not replace. */
function stayingKeys(deployed: ClusterPlan, plan: ClusterPlan): string[] {
  const { containers } = withSurvivingContainers(plan, deployed);
  const unchanged = deployed.containers.filter((old) =>
    containers.some(
      (now) => now.key === old.key && differences(asCreated(old), asCreated(now)).every(changesInPlace),
    ),
  );
  // An agent is replaced with its Docker proxy, whose network it shares.
  return unchanged
    .filter(({ networkOf }) => networkOf === undefined || unchanged.some(({ key }) => key === networkOf))
    .map(({ key }) => key);
}

/** The readiness check restarts a node that runs with other arguments than it expects. */
function withProgramOf(node: ReadinessNode, containers: readonly ContainerPlan[]): ReadinessNode {
  const container = containers.find(({ key }) => key === node.key);
  if (node.program === undefined || container === undefined) return node;
  return {
    ...node,
    program: { ...node.program, words: [...container.entrypoint.slice(1), ...container.argv] },
  };
}
