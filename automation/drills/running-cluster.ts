import * as path from "node:path";
import type { DrillSpec } from "../../config/drills/drill-spec";
import { withHosts } from "../../engine/hosts";
import { PreconditionError } from "../../engine/precondition";
import type { ClusterPlan } from "../../plan/types";
import type { Registry } from "../images/registry/login";
import { type Lock, LockedError, takeLock } from "../system/lock-file";
import type { DrillOutcome } from "../worker/protocol";
import { journalFolder } from "./journal";
import type { FaultSite } from "./network-tools";
import { performDrill, type PerformOptions } from "./perform";
import { prepareSite } from "./prepare";

/** How many seconds to wait for a framework that the user starts separately. */
export const momentSeconds = 300;

export interface SiteOptions extends Pick<PerformOptions, "signal"> {
  readonly say: (text: string) => void;
  /** The registry from which to pull the base image for the network tools. Defaults to Docker Hub. */
  readonly registry?: Registry | undefined;
}

/**
 * Performs a drill on a cluster whose frameworks were started by the user. The fault is injected as soon as any
 * task is running.
 */
export function drillCluster(
  plan: ClusterPlan,
  drill: DrillSpec,
  options: SiteOptions & Pick<PerformOptions, "onStep" | "onWaiting">,
): Promise<DrillOutcome> {
  const testEnded = new AbortController().signal;
  return withSite(plan, drill, options, (site) =>
    performDrill(plan, drill, site, {
      ...options,
      testEnded,
      earlier: new Set(),
      needsFramework: false,
      momentSeconds,
    }),
  );
}

/**
 * Prepares a cluster for a drill and runs `work`. Other drills are locked out in the meantime, because the
 * cluster may not survive two faults at once.
 * @throws PreconditionError if the drill is currently impossible on this cluster
 */
export async function withSite<T>(
  plan: ClusterPlan,
  drill: DrillSpec,
  { signal, say, registry }: SiteOptions,
  work: (site: FaultSite) => Promise<T>,
): Promise<T> {
  const lock = lockDrills(plan.cluster, drill);
  try {
    return await withHosts(
      plan.hosts,
      async (links) => work(await prepareSite(plan, drill, links, { signal, say, registry, refresh: false })),
      signal,
    );
  } finally {
    lock.release();
  }
}

function lockDrills(cluster: string, { name }: DrillSpec): Lock {
  try {
    return takeLock(path.join(journalFolder(cluster), "lock"), name);
  } catch (error) {
    if (!(error instanceof LockedError)) throw error;
    const message = `${cluster} is in another drill: ${error.message}\nwait until that drill is over`;
    throw new PreconditionError(message, { cause: error });
  }
}
