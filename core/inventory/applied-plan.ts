// Pure.
import { differences } from "../model/differences";
import { same } from "../base/same";
import type { ResourceOperation } from "../model/changes";
import { asCreated, asRecreated } from "../plan/living-containers";
import { logicalName } from "../model/logical-names";
import { asStored } from "../update/existing/recovered-plan";
import type { ClusterPlan, ContainerPlan, ReadinessNode } from "../model/plan";
import type { Snapshot } from "../model/cluster-change";

/** The type of the Pulumi component that keeps a program's plan. Changing it would lose that plan. */
export const storedPlanType = "mesos:cluster:StoredPlan";

/** The last plan that a Pulumi program applied completely. */
export interface AppliedPlan {
  readonly plan: ClusterPlan;
  /** The ids that its containers had then, by key. Earlier releases stored none. */
  readonly containerIds?: Readonly<Record<string, string>>;
  /** The number of the update that applied it. */
  readonly update?: number;
}

/** The outputs of a cluster's resources during an update. A resource that Pulumi left out reports its old state. */
export interface Outcome {
  /** The containers' ids by key. A container that does not exist has none. */
  readonly containerIds: Readonly<Record<string, string | undefined>>;
  /** The nodes that the last readiness check covered. */
  readonly checked: readonly ReadinessNode[] | undefined;
}

/** The stored plan of one cluster component. */
export interface StoredForComponent {
  readonly applied: AppliedPlan | undefined;
  /** Set if the plan is only in a component's outputs, as earlier releases stored it. */
  readonly inherited: ClusterPlan | undefined;
  readonly hasDigest: boolean;
}

/**
 * Returns what to store after an update, or undefined if the update left out a part of the plan.
 * @param operations the operations that the plan needs
 * @param snapshot the cluster's resources before the update
 */
export function appliedPlan(
  plan: ClusterPlan,
  operations: readonly ResourceOperation[],
  snapshot: Snapshot | undefined,
  { containerIds, checked }: Outcome,
): AppliedPlan | undefined {
  if (!same(checked, plan.readiness.nodes)) return undefined;
  const ids: Record<string, string> = {};
  const containers: ContainerPlan[] = [];
  for (const container of plan.containers) {
    const name = logicalName(plan, container);
    const id = containerIds[container.key];
    if (id === undefined) return undefined;
    const old = snapshot?.containers.get(name);
    const stays = old?.id === id;
    const isDue = operations.some(({ kind, key }) => kind === "container" && key === name);
    // An earlier update may have replaced the container already, without storing its plan.
    const wanted = asCreated(container);
    if (stays && isDue && differences(asStored(wanted, old), wanted).length > 0) return undefined;
    ids[container.key] = id;
    containers.push(stays ? container : asRecreated(container));
  }
  return { plan: { ...plan, containers }, containerIds: ids };
}

/** Corrects a stored plan for the containers that a targeted, failed or killed update has replaced since. */
export function withReplacements(
  { plan, containerIds = {} }: AppliedPlan,
  snapshot: Snapshot | undefined,
): ClusterPlan {
  const replaced = new Map(
    plan.containers.flatMap((container) => {
      const { madeWith: _, ...current } = container;
      const now = snapshot?.containers.get(logicalName(plan, container));
      const id = containerIds[container.key];
      return now === undefined || id === undefined || now.id === id
        ? []
        : [[container.key, asStored(current, now)] as const];
    }),
  );
  const mounted = [...replaced.values()].flatMap(({ mounts }) => mounts.map(({ volume }) => volume));
  return {
    ...plan,
    containers: plan.containers.map((container) => replaced.get(container.key) ?? container),
    volumes: plan.volumes.map((volume) => {
      const name = mounted.includes(volume.key)
        ? snapshot?.volumes.get(logicalName(plan, volume))
        : undefined;
      return { ...volume, name: name ?? volume.name };
    }),
  };
}
