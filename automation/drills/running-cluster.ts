import { drillMoments, type DrillSpec, schedulerContainer } from "../../core/model/spec/drill-spec";
import { show } from "../../core/validation/fault";
import { withHosts } from "../../core/connection/host-links";
import { PreconditionError } from "../../core/base/errors";
import { schedulerAppOf, schedulerOf } from "../../core/drills/faults";
import { usesTls } from "../../core/model/scheme";
import type { ClusterPlan } from "../../core/model/plan";
import { reportsRecovery } from "./claims/judge";
import { witnessOf } from "./claims/witness";
import { recordExchange } from "../observation/recorder/recording";
import { prepareRecorder } from "../observation/recorder/image";
import { type Hold, holdCluster } from "../../core/records/holds/hold";
import { requireOwnEngine } from "../../core/inventory/own-engine";
import type { Registry } from "../../core/model/spec/image-references";
import type { DrillOutcome } from "../observation/evidence/facts";
import type { FaultSite } from "./network-tools";
import { performDrill, type PerformOptions } from "./perform";
import { prepareSite, toolsPlatform } from "./prepare";

/** How many seconds to wait for a framework that the user starts separately. */
export const momentSeconds = 300;

export interface SiteOptions extends Pick<PerformOptions, "signal"> {
  readonly onProgress: (text: string) => void;
  /** The registry from which to pull the base image for the network tools. Defaults to Docker Hub. */
  readonly registry?: Registry | undefined;
}

/** Performs a drill on a cluster whose frameworks were started by the user. */
export function drillCluster(
  plan: ClusterPlan,
  drill: DrillSpec,
  options: SiteOptions & Pick<PerformOptions, "onStep" | "onWaiting">,
): Promise<DrillOutcome> {
  const obstacle = obstacleOutsideCell(plan, drill);
  if (obstacle !== undefined) return Promise.reject(new PreconditionError(obstacle));
  const testEnded = new AbortController().signal;
  return withSite(plan, drill, options, async (site) => {
    const { signal, onProgress, registry } = options;
    // Older masters get no claim that reads the record. A TLS connection can be read only from its beginning.
    const recorder =
      reportsRecovery(plan.readiness.nodes) && !usesTls(plan)
        ? await prepareRecorder(undefined, { signal, onProgress, registry, platform: toolsPlatform(plan) })
        : undefined;
    signal.throwIfAborted();
    await using recording = recorder && recordExchange(plan, { recorder, signal });
    const whyOff = usesTls(plan)
      ? "a running cluster's TLS cannot be decrypted"
      : "the exchange is not recorded";
    using witness = witnessOf(recording, testEnded, whyOff);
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

function obstacleOutsideCell(plan: ClusterPlan, drill: DrillSpec): string | undefined {
  const { name, when, container = schedulerContainer } = drill;
  if (name === "message-lost" || !drillMoments.some((moment) => moment === when))
    return "a drill at a message must be in place before the scheduler connects\nwrite it under test.drill in a matrix file";
  if (name !== "scheduler-dies" || (schedulerOf(plan, drill) ?? schedulerAppOf(plan, drill)) !== undefined)
    return undefined;
  return `${plan.cluster} has no container ${show(container)} for ${name} to kill\nname one of the cluster's containers as the drill's container`;
}

/**
 * Prepares a cluster for a drill and runs `work`. It holds the cluster in the meantime, because the cluster may not
 * survive a second fault or an update.
 * @throws PreconditionError if the drill is currently impossible on this cluster
 */
export async function withSite<T>(
  plan: ClusterPlan,
  drill: DrillSpec,
  { signal, onProgress, registry, beforeTest }: SiteOptions & { readonly beforeTest?: true },
  work: (site: FaultSite, hold: Pick<Hold, "release">) => Promise<T>,
): Promise<T> {
  using hold = holdCluster(plan.cluster, "fault", { work: `drill ${drill.name}` });
  await requireOwnEngine(plan.cluster);
  return await withHosts(
    plan.hosts,
    async (links) =>
      work(
        await prepareSite(plan, drill, links, { signal, onProgress, registry, beforeTest, refresh: false }),
        hold,
      ),
    signal,
  );
}
