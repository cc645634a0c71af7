// Up to 0.9, a volume that only an image declares was anonymous, and Docker deletes such a volume with its container.
import { anonymousVolumes, firstEntry } from "../engine/container-files";
import { together, withImpact } from "../update/losses/impacts";
import type { Held, Impact, Loss } from "../model/losses";
import type { Change } from "../model/changes";
import type { ClusterPlan } from "../model/plan";
import { inEachContainer } from "./on-engines";
import { successorVolume } from "../model/volume-names";

/** Adds each anonymous volume of a container that ends: as kept if its successor takes it over, or else as lost. */
export async function withImageVolumes(
  changes: readonly Change[],
  before: ClusterPlan,
  after: ClusterPlan,
): Promise<Change[]> {
  const ending = changes.flatMap(({ losses }) => losses).filter(({ what }) => what === "files");
  const inspected = before.containers.flatMap((container) =>
    ending.filter(({ node }) => node === container.key).map((files) => ({ container, files })),
  );
  const found = new Map<Loss, Impact>();
  await inEachContainer(before, inspected, async ({ container, files }, engine) => {
    const losses: Loss[] = [];
    const kept: Held[] = [];
    for (const [path] of await anonymousVolumes(container.name, engine)) {
      const held = { what: "volume", node: container.key, host: files.host, volume: path } as const;
      if (successorVolume(container, path, before, after) !== undefined) kept.push(held);
      // One that cannot be read may hold anything.
      else if ((await firstEntry(container.name, path, 1, engine).catch(() => path)) !== undefined)
        losses.push({ ...files, ...held, danger: "data-deleted" });
    }
    found.set(files, { losses, kept });
  });
  return changes.map((change) => {
    const impacts = [change, ...change.losses.flatMap((loss) => found.get(loss) ?? [])];
    return withImpact(change, together(impacts));
  });
}
