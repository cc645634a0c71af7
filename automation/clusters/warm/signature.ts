// After a reset, a cluster may sit idle for half an hour before its next test. The cluster's signature is a
// fingerprint that shows whether anything used or changed it during that time.
import { statSync } from "node:fs";
import { inspectContainers } from "../../../core/engine/docker-queries";
import { withHosts } from "../../../core/connection/host-links";
import type { ClusterPlan } from "../../../core/model/plan";
import { judge } from "../../../core/readiness/judge";
import type { NodeObservation } from "../../../core/observation/observation";
import { observe } from "../../../core/observation/observe";
import { waitUntil } from "../../../core/base/wait";

export interface ClusterSignature {
  readonly signature: string;
  /** The key of the leading master. */
  readonly leader: string;
  /** The number of frameworks known to the leader, including disconnected ones. */
  readonly frameworks: number;
}

/**
 * Computes a ready cluster's signature from its containers' start times, the number of frameworks that have
 * contacted it, and its mounted files. Returns undefined if the cluster is not ready.
 */
export async function signatureOf(
  plan: ClusterPlan,
  mounted = mountedFiles(plan),
): Promise<ClusterSignature | undefined> {
  return signatureFrom(await withHosts(plan.hosts, (links) => observe(plan.readiness, links)), plan, mounted);
}

/** Like `signatureOf`, but from an observation that was just made. */
export async function signatureFrom(
  seen: readonly NodeObservation[],
  plan: ClusterPlan,
  mounted: string[],
): Promise<ClusterSignature | undefined> {
  const { missing, wrongVersions, leader } = judge(seen);
  if (missing.length > 0 || wrongVersions.length > 0 || leader === undefined) return undefined;
  const containers = await inspectContainers(plan.containers.map(({ name }) => name));
  const started = containers.map(({ State }) => State.StartedAt);
  const contacts = seen.flatMap(({ metrics }) =>
    ["register", "reregister"].flatMap((kind) => metrics[`master/messages_${kind}_framework`] ?? []),
  );
  const { metrics = {} } = seen.find(({ node }) => node === leader) ?? {};
  return {
    leader: leader.key,
    frameworks: (metrics["master/frameworks_active"] ?? 0) + (metrics["master/frameworks_inactive"] ?? 0),
    // Earlier releases deployed the apps during a reset. The extra key gets such a cluster reset again.
    signature: JSON.stringify({ started, contacts, mounted, ...(plan.apps.length > 0 && { apps: "later" }) }),
  };
}

/** Like `signatureOf`, but waits if the leader has just changed. Use this for a cluster that was ready a moment ago. */
export async function awaitSignature(
  plan: ClusterPlan,
  signal: AbortSignal | undefined,
  mounted?: string[],
): Promise<ClusterSignature> {
  const { value } = await waitUntil(
    () => signatureOf(plan, mounted),
    (signed) => signed !== undefined,
    { timeoutSeconds: plan.readiness.timeoutSeconds, pauseMilliseconds: 200, signal },
  );
  if (value === undefined) throw new Error(`${plan.cluster} did not stay ready`);
  return value;
}

/**
 * Identifies the mounted files and folders by inode. If a build deletes and recreates one of them, a running
 * container still sees the old one.
 */
export function mountedFiles({ containers, volumes }: ClusterPlan): string[] {
  return containers
    .flatMap(({ hostMounts }) => hostMounts.map(({ source }) => source))
    .filter((source) => !volumes.some(({ name }) => source.includes(`/volumes/${name}/`)))
    .map((source) => {
      try {
        const stats = statSync(source);
        // Include a file's modification time, because Mesos reads some files only at startup.
        return `${stats.ino}${stats.isFile() ? `@${stats.mtimeMs}` : ""}`;
      } catch {
        // The path exists only on the engine's machine, so it cannot be checked here.
        return "";
      }
    });
}
