import type { ClusterSpec, TestSpec } from "../../../core/model/spec/spec";
import { writableMounts } from "../../../core/config/containers/shared-folders";
import { upgradedCluster } from "../../../core/config/matrix/upgrade";
import type { PreparedCluster } from "../../../core/model/cluster-change";
import { targetPlatform } from "../../../core/hosts/platform";
import { resolveImages } from "../../../core/images/resolve";
import type { CellJob, ClusterUpgrade, Keep, VerdictPolicy } from "../../worker/protocol";
import type { PreparedRun } from "../prepare/prepare-run";
import { type AttemptCluster, copiesFor } from "./cluster";
import type { Attempt } from "./context";

/** Puts all that a worker needs into a plain value. */
export async function jobOf(attempt: Attempt, { change, checkout }: AttemptCluster): Promise<CellJob> {
  const { run, cell, about, source, signal } = attempt;
  const { test, images, options } = run;
  return {
    kind: "cell",
    change,
    test,
    out: attempt.folder,
    key: run.key,
    policy: { ...policyOf(run), allow: change.after.spec.allow },
    testImage: images.testImages.get(source),
    copies: await copiesFor(attempt, change.after.spec),
    taskImages: images.taskImages,
    keptWriter: keptWriterOf(run),
    libmesos: images.libmesos.get(source),
    recorder: images.recorder,
    drill: cell.drill,
    isBaseline: cell.isBaseline,
    expected: cell.expected,
    isSecondBaseline: cell.isSecondBaseline,
    ...(test.upgrade && { upgrade: await upgradeOf(change.after, test.upgrade, signal) }),
    names: [about.name, cell.displayName],
    keep: keepPolicy(options, attempt.number),
    warm: checkout && { leader: checkout.leader },
    isAhead: attempt.turn.isAhead,
  };
}

/** Taking turns does not stop a cluster that is kept. */
function keptWriterOf({ sharedFolders, cells, records, test }: PreparedRun): string | undefined {
  // The test's own container has ended.
  const keepsWriting = ({ containers = [], ...cluster }: ClusterSpec): boolean =>
    writableMounts({ ...cluster, containers: containers.filter(({ name }) => name !== test.service?.name) })
      .length > 0;
  if (sharedFolders.length === 0 || !cells.some(({ cell }) => keepsWriting(cell.cluster))) return undefined;
  return records.flatMap((record) => record.results()).find(({ kept }) => kept)?.displayName;
}

/** A failed cluster is not kept if a retry follows, because the retry needs the same resources. */
function keepPolicy(
  { keep, retries }: Pick<PreparedRun["options"], "keep" | "retries">,
  attempt: number,
): Keep {
  return { passed: keep === "always", failed: keep !== "never" && attempt > retries };
}

export function policyOf({ test, options }: PreparedRun): VerdictPolicy {
  return { ...test, strict: options.strict };
}

/** Plans the cell's upgrade. The required images were already fetched with the cell's own. */
async function upgradeOf(
  { spec: cluster, plan }: PreparedCluster,
  upgrade: NonNullable<TestSpec["upgrade"]>,
  signal: AbortSignal,
): Promise<ClusterUpgrade> {
  const spec = upgradedCluster(cluster, upgrade);
  const platform = await targetPlatform(spec, signal);
  const images = await resolveImages(spec, {
    onProgress: () => undefined,
    signal,
    platform,
    kept: plan.images,
  });
  return { spec, to: upgrade.to, after: upgrade.after, images };
}
