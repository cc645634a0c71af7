// A cluster is ready only if the apps of its file are. Unlike `up`, the commands that use this file never restore an app.
import { checkApps, type AppsCheck } from "../apps/check";
import { marathonOf } from "../apps/client";
import type { ClusterPlan } from "../model/plan";
import { appDefinitions } from "../model/spec/app-definition";
import { type HostLinks, withHosts } from "../connection/host-links";
import type { NodeObservation } from "../observation/observation";
import type { VisibleDeployment } from "../inventory/deployed";
import { waitForNames } from "./app-names";
import { servicePortProblem } from "./app-ports";

interface AwaitOptions {
  readonly signal: AbortSignal;
  /** Gets a note for each app that someone has scaled down or deleted. */
  readonly onProgress: (line: string) => void;
  readonly working: (line: string) => void;
  /** Default: `appsTimeout`. */
  readonly timeoutSeconds?: number | undefined;
}

/** Returns the current state of the apps. It is empty if no Marathon responds, which the nodes' state shows already. */
export async function appStatuses(
  { plan, undeployed }: VisibleDeployment,
  seen: readonly NodeObservation[],
  links: HostLinks,
  signal: AbortSignal,
): Promise<AppsCheck> {
  const marathons = seen.filter(({ marathon }) => marathon !== undefined);
  const entries = marathons.length === 0 ? [] : plan.apps;
  const nodes = [...marathons, ...seen.filter(({ node }) => node.role === "master")].map(({ node }) => node);
  return checkApps(marathonOf({ ...plan.readiness, nodes }, links), entries, {
    timeoutSeconds: 0,
    undeployed,
    signal,
  });
}

/**
 * Waits until the apps of a cluster whose nodes are ready are healthy, and have their names.
 * @returns the message for the user if they do not become healthy
 */
export async function awaitApps(
  { plan, undeployed }: VisibleDeployment,
  { signal, onProgress, working, timeoutSeconds: given }: AwaitOptions,
): Promise<string | undefined> {
  const { cluster, readiness, apps: entries } = plan;
  if (entries.length === 0) return undefined;
  const timeoutSeconds = given ?? Math.max(...entries.map((entry) => entry.timeoutSeconds));
  const options = { timeoutSeconds, undeployed, signal, onProgress: working };
  const { apps, explanations, seconds } = await withHosts(
    readiness.hosts,
    (links) => checkApps(marathonOf(readiness, links), entries, options),
    signal,
  );
  const failing = apps.filter(({ ready }) => !ready).map(({ text }) => `  - ${text}`);
  if (failing.length > 0) {
    const deadline = given === undefined ? ` (deadline ${timeoutSeconds} s: appsTimeout)` : "";
    const headline = `${cluster} is not ready after waiting ${seconds.toFixed(1)} s for its apps${deadline}:`;
    return [headline, ...failing, ...explanations].join("\n");
  }
  const changed = apps.filter((app) => app.changed !== undefined);
  for (const { text } of changed) onProgress(text);
  const unchanged = entries.flatMap((entry) =>
    appDefinitions(entry.definition)
      .filter(([id]) => changed.every((app) => app.id !== id))
      .map(([, definition]) => ({ ...entry, definition })),
  );
  const left = given === undefined ? undefined : given - seconds;
  return awaitServices({ ...plan, apps: unchanged }, { onProgress: working, signal, timeoutSeconds: left });
}

/**
 * Waits until the load balancer and Mesos-DNS know the apps, which are healthy.
 * @returns the message for the user if a service port is in use
 */
export async function awaitServices(
  plan: ClusterPlan,
  options: Omit<AwaitOptions, "working">,
): Promise<string | undefined> {
  const unbound = await servicePortProblem(plan, options);
  if (unbound !== undefined) return `${plan.cluster} is not ready: ${unbound}`;
  await waitForNames(plan, options);
  return undefined;
}
