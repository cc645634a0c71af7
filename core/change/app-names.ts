import { appDefinitions } from "../model/spec/app-definition";
import { withHosts } from "../connection/host-links";
import type { ClusterPlan } from "../model/plan";
import { observe } from "../observation/observe";
import { waitUntil } from "../base/wait";
import { dnsSettings, marathonFrameworkName } from "../model/node-settings";

/** The default refresh interval of Mesos-DNS and an extra grace period, both in seconds. */
const defaultRefresh = 60;
const grace = 30;
/** The maximum length of a DNS label (RFC 1123). Mesos-DNS truncates longer labels. */
const longest = 63;

/**
 * Returns the names that Mesos-DNS should give the cluster's apps. For example, `/shop/web` becomes
 * `web-shop.marathon.mesos`.
 */
function appNames(plan: ClusterPlan): string[] {
  const dns = dnsSettings(plan);
  if (dns === undefined) return [];
  const marathon = plan.containers.find(({ role }) => role === "marathon");
  const framework = marathonFrameworkName(marathon);
  return plan.apps
    .flatMap(({ definition }) => appDefinitions(definition))
    .filter(([, { instances }]) => instances !== 0)
    .map(([id]) => id.split("/").filter(Boolean).reverse().join("-").replaceAll(".", "-"))
    .filter((label) => label.length <= longest)
    .map((label) => `${label}.${framework.toLowerCase()}.${dns.domain}`);
}

interface NameOptions {
  readonly onProgress: (line: string) => void;
  readonly signal: AbortSignal;
  /** The longest wait. By default, Mesos-DNS gets time for one more poll. */
  readonly timeoutSeconds?: number | undefined;
}

/** Waits until Mesos-DNS resolves the apps' names. This takes time, because it polls the master at intervals. */
export async function waitForNames(
  plan: ClusterPlan,
  { onProgress, signal, timeoutSeconds = Infinity }: NameOptions,
): Promise<void> {
  const { readiness } = plan;
  const nodes = readiness.nodes.flatMap((node) => {
    const { dns } = node;
    return dns === undefined ? [] : appNames(plan).map((name) => ({ ...node, dns: { ...dns, name } }));
  });
  if (nodes.length === 0) return;
  const refresh = Number(dnsSettings(plan)?.refreshSeconds ?? defaultRefresh);
  onProgress(
    `waiting for Mesos-DNS, which polls for apps every ${refresh} s (mesosDns.config.refreshSeconds)`,
  );
  const outcome = await withHosts(readiness.hosts, (links) =>
    waitUntil(
      async () => (await observe({ ...readiness, nodes }, links, signal)).flatMap((one) => one.unmet),
      (unmet) => unmet.length === 0,
      { timeoutSeconds: Math.min(refresh + grace, timeoutSeconds), pauseMilliseconds: 500, signal },
    ),
  );
  // Do not fail if a name is missing, because the user's Mesos-DNS config may change how names are formed.
  if (outcome.ended !== "ready") onProgress(`not yet: ${outcome.value.join("; ")}`);
}
