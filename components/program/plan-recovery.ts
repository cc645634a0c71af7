// Pure.
import { migrate } from "../../legacy/data/migrate";
import { advise } from "../../core/base/advice";
import { printableLines } from "../../core/base/text";
import type { DangerId } from "../../core/mesos/dangers";
import type { ClusterChange, Deployed, Snapshot } from "../../core/model/cluster-change";
import { logicalName } from "../../core/model/logical-names";
import { recoveredPlan } from "../../core/update/existing/recovered-plan";
import type { ClusterPlan, Role } from "../../core/model/plan";
import { ownershipIn } from "../../core/model/identity";

/** What the user accepts by letting a container be replaced or removed without the usual precautions. */
const dangersByRole: Readonly<Partial<Record<Role, readonly DangerId[]>>> = {
  zookeeper: ["quorum-loss", "zookeeper-data-loss"],
  master: ["quorum-loss", "registry-loss"],
  agent: ["tasks-lost"],
  "docker-proxy": ["tasks-lost"],
};

/**
 * Describes a cluster whose plan is missing from the state. If it was never ready, it has no applied plan. Its
 * losses are then measured against its resources alone, also if this returns undefined.
 * @param wanted the plan for a new cluster with the current settings
 */
export function recovered(wanted: ClusterPlan, snapshot: Snapshot): Deployed | undefined {
  // The wanted settings are not those that the containers came from.
  const { format: _, ...unknown } = recoveredPlan(wanted, snapshot);
  const plan = migrate(unknown);
  const { wasReady } = snapshot;
  // New masters and ZooKeeper servers would wait to be let in by a cluster that never worked.
  const isWhole = [snapshot.containers.size, wanted.containers.length].every(
    (n) => n === plan.containers.length,
  );
  if (!wasReady && !isWhole) return undefined;
  return {
    plan,
    applied: wasReady ? plan : undefined,
    attempted: wasReady ? undefined : plan,
    ownership: ownershipIn(plan),
    unknown: [],
    doubts: ["the plan was rebuilt from the stack's resources"],
    interrupted: false,
  };
}

/**
 * Returns the reason to refuse an update of a recovered cluster, or undefined if it may go ahead. A recovered plan is
 * exact only for the containers that stay, so it cannot tell how to replace or remove the others safely.
 * @param failing the keys of the containers that do not respond, and so may be replaced
 */
export function recoveryRefusal(
  { after, diff }: Pick<ClusterChange, "after" | "diff">,
  snapshot: Snapshot,
  failing: ReadonlySet<string>,
): string | undefined {
  if (!snapshot.wasReady) return undefined;
  const { plan, spec } = after;
  const planned = new Set(plan.containers.map((container) => logicalName(plan, container)));
  const broken = plan.containers.filter(({ key }) => failing.has(key)).map((one) => logicalName(plan, one));
  const risks = [...snapshot.containers].flatMap(([name, { role }]) => {
    const open = (dangersByRole[role] ?? []).filter((id) => !spec.confirm.includes(id));
    if (open.length === 0 || broken.includes(name)) return [];
    if (!planned.has(name)) return [{ open, line: `${name} would be removed` }];
    const change = diff.changes.find(({ touched }) =>
      touched.some(({ key, operation }) => key === name && operation === "replace"),
    );
    const reasons = change?.reasons.map(({ what }) => `\n    ${what}`).join("");
    return reasons === undefined ? [] : [{ open, line: `${name} would be replaced${reasons}` }];
  });
  if (risks.length === 0) return undefined;
  const ids = [...new Set(risks.flatMap(({ open }) => open))].join(", ");
  return printableLines(
    [
      `nothing changed: a failed update lost the plan of ${spec.name}, and without it`,
      ...risks.map(({ line }) => `  ${line}`),
      `run \`${advise("pulumi", "up")}\` once with the earlier settings, which restores the plan,`,
      `or accept the loss with confirm: [${ids}]`,
    ].join("\n"),
  );
}
