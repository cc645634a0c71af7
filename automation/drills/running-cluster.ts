import type { DrillSpec } from "../../config/drills/drill-spec";
import { withHosts } from "../../engine/hosts";
import type { ClusterPlan } from "../../plan/types";
import { reportsRecovery } from "../claims/judge";
import { witnessOf } from "../claims/witness";
import { recordExchange } from "../cluster/recording";
import type { Registry } from "../images/registry/login";
import { prepareRecorder } from "../images/sources/recorder";
import { holdCluster } from "../inventory/hold";
import { requireOwnEngine } from "../inventory/own-engine";
import type { DrillOutcome } from "../worker/protocol";
import type { FaultSite } from "./network-tools";
import { performDrill, type PerformOptions } from "./perform";
import { prepareSite, toolsPlatform } from "./prepare";

/** How many seconds to wait for a framework that the user starts separately. */
export const momentSeconds = 300;

export interface SiteOptions extends Pick<PerformOptions, "signal"> {
  readonly say: (text: string) => void;
  /** The registry from which to pull the base image for the network tools. Defaults to Docker Hub. */
  readonly registry?: Registry | undefined;
}

/** Performs a drill on a cluster whose frameworks were started by the user. */
export function drillCluster(
  plan: ClusterPlan,
  drill: DrillSpec,
  options: SiteOptions & Pick<PerformOptions, "onStep" | "onWaiting">,
): Promise<DrillOutcome> {
  const testEnded = new AbortController().signal;
  return withSite(plan, drill, options, async (site) => {
    const { signal, say, registry } = options;
    // Older masters get no claim that reads the record.
    const recorder = reportsRecovery(plan.readiness.nodes)
      ? await prepareRecorder(undefined, { signal, say, registry, platform: toolsPlatform(plan) })
      : undefined;
    signal.throwIfAborted();
    await using recording = recorder && recordExchange(plan, { recorder, secrets: [], signal });
    using witness = witnessOf(recording, testEnded);
    await recording?.begin();
    return await performDrill(plan, drill, site, {
      ...options,
      testEnded,
      witness,
      needsFramework: false,
      momentSeconds,
    });
  });
}

/**
 * Prepares a cluster for a drill and runs `work`. It holds the cluster in the meantime, because the cluster may not
 * survive a second fault or an update.
 * @throws PreconditionError if the drill is currently impossible on this cluster
 */
export async function withSite<T>(
  plan: ClusterPlan,
  drill: DrillSpec,
  { signal, say, registry }: SiteOptions,
  work: (site: FaultSite) => Promise<T>,
): Promise<T> {
  using _hold = holdCluster(plan.cluster, "fault", { work: `drill ${drill.name}` });
  await requireOwnEngine(plan.cluster);
  return await withHosts(
    plan.hosts,
    async (links) => work(await prepareSite(plan, drill, links, { signal, say, registry, refresh: false })),
    signal,
  );
}
