import { appDefinitions } from "../../../components/apps/definition";
import { withHosts } from "../../../engine/hosts";
import type { PreparedCluster } from "../../../plan/prepared-cluster";
import { observe } from "../../../readiness/observe";
import { waitFor } from "../../../readiness/wait";

/** The default refresh interval of Mesos-DNS and an extra grace period, both in seconds. */
const defaultRefresh = 60;
const grace = 30;
/** The maximum length of a DNS label (RFC 1123). Mesos-DNS truncates longer labels. */
const longest = 63;

/**
 * Returns the names that Mesos-DNS should give the cluster's apps. For example, `/shop/web` becomes
 * `web-shop.marathon.mesos`.
 */
export function appNames({ spec, plan }: Pick<PreparedCluster, "spec" | "plan">): string[] {
  const { mesosDns: dns, marathon } = spec;
  if (dns === undefined) return [];
  const { framework_name: named } = marathon?.flags ?? {};
  const framework = typeof named === "string" ? named : "marathon";
  return plan.apps
    .flatMap(({ definition }) => appDefinitions(definition))
    .filter(([, { instances }]) => instances !== 0)
    .map(([id]) => id.split("/").filter(Boolean).reverse().join("-").replaceAll(".", "-"))
    .filter((label) => label.length <= longest)
    .map((label) => `${label}.${framework.toLowerCase()}.${dns.domain}`);
}

/** Waits until Mesos-DNS resolves the apps' names. This takes time, because it polls the master at intervals. */
export async function waitForNames(
  cluster: PreparedCluster,
  { say, signal }: { readonly say: (line: string) => void; readonly signal: AbortSignal },
): Promise<void> {
  const { readiness } = cluster.plan;
  const nodes = readiness.nodes.flatMap((node) => {
    const { dns } = node;
    return dns === undefined ? [] : appNames(cluster).map((name) => ({ ...node, dns: { ...dns, name } }));
  });
  if (nodes.length === 0) return;
  const { mesosDns, timings } = cluster.spec;
  const refresh = Number(mesosDns?.config.refreshSeconds ?? (timings === "fast" ? 1 : defaultRefresh));
  say(`waiting for Mesos-DNS, which polls for apps every ${refresh} s (mesosDns.config.refreshSeconds)`);
  const outcome = await withHosts(readiness.hosts, (links) =>
    waitFor(
      async () => {
        const unmet = (await observe({ ...readiness, nodes }, links, signal)).flatMap((one) => one.unmet);
        return { state: unmet.length === 0 ? "ready" : "waiting", value: unmet };
      },
      { timeoutSeconds: refresh + grace, pauseMilliseconds: 500, signal },
    ),
  );
  // Do not fail if a name is missing, because the user's Mesos-DNS config may change how names are formed.
  if (outcome.ended !== "ready") say(`not yet: ${outcome.value.join("; ")}`);
}
