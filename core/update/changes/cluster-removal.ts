import type { ClusterPlan } from "../../model/plan";
import { lossesOfRemoval, withImpact } from "../losses/impacts";
import type { Change, Edit } from "../../model/changes";

/** Describes a cluster that its stack's program no longer declares. */
export function removalFromStack(old: ClusterPlan): Change {
  const reasons = [
    {
      what: "the cluster is removed or renamed",
      key: "the program",
      edit: { action: `Remove the cluster ${old.cluster}` },
    },
  ];
  return withImpact(
    { subject: old.cluster, reasons, touched: [], consequences: [], dangers: [] },
    { losses: lossesOfRemoval(old, `the cluster ${old.cluster} is deleted`), kept: [] },
  );
}

/** Describes a stack's cluster that gets a new name. Its resources are named after it, so Pulumi replaces them all. */
export function renamingInStack(old: ClusterPlan, name: string): Change {
  const text = `Pulumi creates an empty cluster, and deletes ${old.cluster}; to keep it, set name: ${old.cluster}`;
  return {
    ...removalFromStack(old),
    subject: "name",
    reasons: [
      {
        what: `${old.cluster} -> ${name}`,
        key: "name",
        edit: {
          ...renameEdit(old.cluster, name),
          note: `This replaces the whole cluster; to keep it, set name: ${old.cluster}`,
        },
      },
    ],
    consequences: [{ about: "order", text }],
  };
}

export function renameEdit(from: string, to: string): Edit {
  return { action: "Rename the cluster", settings: [{ key: "name", from, to }] };
}
