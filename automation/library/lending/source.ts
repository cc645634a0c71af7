// Where a lent cluster comes from, and what happens to it afterwards.
import type { ClusterSpec } from "../../../core/model/spec/spec";
import type { ClusterChange } from "../../../core/model/cluster-change";
import type { Ownership } from "../../../core/model/inputs";
import type { ClusterPlan } from "../../../core/model/plan";
import { planChange } from "../../../core/change/change";
import { holdCluster } from "../../../core/records/holds/hold";
import { newOwnership } from "../../../core/lifetime/ownership";
import { installPlugins } from "../../../core/pulumi/plugins";
import { changeWarm } from "../../../core/records/warm-record";
import { machineCapacity } from "../../../core/checks/capacity";
import { saveBlueprint } from "../../clusters/warm/blueprint";
import { WarmClusters } from "../../clusters/warm/warm-clusters";
import { awaitSignature } from "../../clusters/warm/signature";
import { clusterNotes } from "../../../core/change/notes";
import { cellName } from "../../../core/system/names";

/** A cluster that this process holds for a test. It may not exist yet. */
export interface HeldCluster {
  readonly change: ClusterChange;
  /** The key of the leading master if the cluster is warm. Undefined if the cluster has yet to be created. */
  readonly leader: string | undefined;
  /**
   * Call this once the cluster is ready, and before the test begins.
   * @returns whether the cluster is to stay warm afterwards
   */
  prepareReuse(plan: ClusterPlan): Promise<boolean>;
  /** Releases the hold. A cluster that is still warm is then reset in the background. */
  release(warm: boolean): void;
}

export interface Reuse {
  /** Loans share a warm cluster only if they name the same folder. */
  readonly folder: string;
  /** How many seconds an unused cluster is kept. */
  readonly idleTimeout: number;
}

interface Progress {
  readonly onProgress: (text: string) => void;
  readonly signal: AbortSignal;
}

/** A loan has no timeout. A warm cluster is lent only if it will not expire within this many seconds. */
const expectedSeconds = 600;

/** Plans a new cluster with a unique name, which belongs to this process. */
export async function holdNew(spec: ClusterSpec, progress: Progress): Promise<HeldCluster> {
  const ownership = newOwnership(spec, { kind: "process" });
  const name = cellName("cluster", spec.name, ownership.run);
  const change = await planner(spec, progress)(name, ownership);
  const hold = holdCluster(name, "test");
  return {
    change,
    leader: undefined,
    prepareReuse: () => Promise.resolve(false),
    release: () => hold.release(),
  };
}

/** Takes a matching warm cluster, or plans a new one that will stay warm. */
export async function holdWarm(spec: ClusterSpec, reuse: Reuse, progress: Progress): Promise<HeldCluster> {
  const { onProgress, signal } = progress;
  const clusters = await WarmClusters.open({
    ...reuse,
    // An outdated cluster is replaced only by its own matrix, so each version keeps a warm cluster.
    matrix: `lend ${spec.masters.version}`,
    test: { timeout: expectedSeconds },
    freeMemory: machineCapacity("auto").memory,
    onNote: onProgress,
  });
  const cell = { coordinates: {}, displayName: spec.name, cluster: spec, refused: [], warnings: [] };
  const checkout = await clusters.checkOut(cell, planner(spec, progress), {
    signal,
    onProgress: (_phase, text) => onProgress(text),
  });
  const { change, leader } = checkout;
  return {
    change,
    leader,
    prepareReuse: async (plan) => {
      if (leader === undefined) await saveBlueprint(plan, (await awaitSignature(plan, signal)).frameworks);
      // Ask for the reset in advance. It cannot start during our hold, and if this process is killed, as by an
      // IDE's stop button, the cluster stays warm.
      changeWarm(plan.cluster, { state: "used", resetAt: new Date().toISOString() });
      return true;
    },
    release: (warm) => {
      checkout.end({ kept: false, ...(warm ? { warm } : {}) });
      clusters.close();
    },
  };
}

function planner(
  spec: ClusterSpec,
  { onProgress, signal }: Progress,
): (name: string, ownership: Ownership) => Promise<ClusterChange> {
  // The cluster is planned once for each warm candidate, but its notes are always the same.
  let noted = false;
  return async (name, ownership) => {
    const change = await planChange(
      { ...spec, name },
      {
        deployed: undefined,
        ownership,
        onReview: (review) => {
          if (!noted) clusterNotes(spec, review, false).forEach(onProgress);
          noted = true;
        },
        onProgress,
        signal,
      },
    );
    await installPlugins([spec.target.kind], { onProgress, signal });
    return change;
  };
}
