import type { PreparedCluster } from "../../../core/model/cluster-change";
import type { CellResult } from "../../report/run-report";

/** Lists a cell's images, and marks those that contain the simulator instead of Mesos. */
export function cellImages({ spec, plan }: PreparedCluster): CellResult["images"] {
  const parts: Readonly<
    Record<string, { readonly image: { readonly kind: string }; readonly version: string } | undefined>
  > = {
    marathon: spec.marathon,
    masters: spec.masters,
    ...Object.fromEntries(spec.agents.map((group, g) => [`agents[${g}]`, group])),
  };
  return Object.entries(plan.images).map(([role, { reference, id, sameCommitAs }]) => ({
    role,
    reference,
    id,
    simulated: parts[role]?.image.kind === "simulator",
    ...(sameCommitAs === undefined
      ? {}
      : { sameCommit: { version: parts[role]?.version ?? "", as: sameCommitAs } }),
  }));
}
