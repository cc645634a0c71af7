// Up to 0.9, a volume that only an image declares was anonymous, and Docker deletes such a volume with its container.
import { anonymousVolumes, firstEntry } from "../engine/container-files";
import { revised } from "../plan/changes/losses/impacts";
import type { Loss } from "../plan/changes/losses/types";
import type { Change } from "../plan/changes/types";
import { successorVolume } from "../plan/kept/image-volumes";
import type { ClusterPlan } from "../plan/types";
import { inEachContainer } from "./on-engines";

/** Adds the loss of each anonymous volume with data that its container's successor does not take over. */
export async function withImageVolumes(
  changes: readonly Change[],
  before: ClusterPlan,
  after: ClusterPlan,
): Promise<Change[]> {
  const ending = changes.flatMap(({ losses }) => losses).filter(({ what }) => what === "files");
  const inspected = before.containers.flatMap((container) =>
    ending.filter(({ node }) => node === container.key).map((loss) => ({ container, loss })),
  );
  const lost = new Map<Loss, Loss[]>();
  await inEachContainer(before, inspected, async ({ container, loss }, engine) => {
    const own: Loss[] = [];
    for (const [path] of await anonymousVolumes(container.name, engine)) {
      if (successorVolume(container, path, before, after) !== undefined) continue;
      const isEmpty = await firstEntry(container.name, path, 1, engine).then(
        (entry) => entry === undefined,
        () => false,
      );
      if (!isEmpty) own.push({ ...loss, what: "volume", volume: path, danger: "data-deleted" });
    }
    lost.set(loss, own);
  });
  return changes.map((change) => revised(change, (loss) => [loss, ...(lost.get(loss) ?? [])]));
}
