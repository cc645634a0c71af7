// A cluster is ready only if the apps of its file are. Unlike `up`, the commands that use this file never restore an app.
import { checkApps, type AppsCheck } from "../apps/check";
import { marathonOf } from "../apps/client";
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
  const rest = { onProgress: working, signal, timeoutSeconds: left };
  const unbound = await servicePortProblem({ ...plan, apps: unchanged }, rest);
  if (unbound !== undefined) return `${cluster} is not ready: ${unbound}`;
  await waitForNames({ ...plan, apps: unchanged }, rest);
  return undefined;
}
