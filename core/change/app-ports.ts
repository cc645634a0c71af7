import { withRemedy } from "../base/text";
import { waitUntil } from "../base/wait";
import { type HostLinks, withHosts } from "../connection/host-links";
import { plannedServicePorts, type ServicePort } from "../placement/service-ports";
import type { ClusterPlan } from "../model/plan";
import { askNode } from "../observation/ask";
import { observeContainers } from "../observation/observe";

/** The part of our load balancer's `/status` that is read here (images/load-balancer/bridge/bridge.ts). */
export interface BalancerStatus {
  readonly services: readonly ServicePort[];
  readonly refused: readonly { readonly app: string; readonly why: string }[];
}

interface PortCheckOptions {
  readonly onProgress: (line: string) => void;
  readonly signal: AbortSignal;
  readonly timeoutSeconds?: number | undefined;
}

/** Enough for one more full sync with Marathon, which happens at least every 10 s. */
const syncSeconds = 15;

/**
 * Checks that our HAProxy could bind the service ports of the file's apps. On a shared host, whatever has such a port
 * would answer in the app's place.
 * @returns the problem, or undefined if there is none
 */
export async function servicePortProblem(
  plan: ClusterPlan,
  options: PortCheckOptions,
): Promise<string | undefined> {
  const unbound = await unboundServicePorts(plan, options);
  if (unbound.length === 0) return undefined;
  const ports = unbound.map(({ app, port }) => `port ${port} for ${app}`).join(", ");
  return withRemedy(
    `the load balancer cannot bind ${ports}, which is in use on its host`,
    "give the app another service port, or stop the process that listens there",
  );
}

/** Lists the service ports of the file's apps that our HAProxy finds in use. Other load balancers do not report this. */
export async function unboundServicePorts(
  plan: ClusterPlan,
  { onProgress, signal, timeoutSeconds = Infinity }: PortCheckOptions,
): Promise<ServicePort[]> {
  const balancer = plan.containers.find(({ role }) => role === "load-balancer");
  // Only our bridge has a settings file, and only on a host's network can a port be taken.
  if (balancer?.network !== "host" || balancer.uploads.length === 0) return [];
  const wanted = plannedServicePorts(plan, balancer);
  if (wanted.length === 0) return [];
  const hosts = plan.readiness.hosts.filter(({ key }) => key === balancer.host);
  const nodes = plan.readiness.nodes.filter(({ key }) => key === balancer.key);
  const isGood = (now: BalancerStatus | undefined): boolean => now !== undefined && isSettled(wanted, now);
  const settledStatus = async (links: HostLinks): Promise<BalancerStatus | undefined> => {
    const [seen] = await observeContainers({ ...plan.readiness, hosts, nodes }, links, signal);
    const read = async (): Promise<BalancerStatus | undefined> =>
      seen && (await askNode<BalancerStatus>(seen, "/status", links, signal)).value;
    const first = await read();
    if (isGood(first) || timeoutSeconds <= 0) return first;
    onProgress("waiting for the load balancer to serve the apps");
    const limits = { timeoutSeconds: Math.min(syncSeconds, timeoutSeconds), pauseMilliseconds: 250, signal };
    return (await waitUntil(read, isGood, limits)).value;
  };
  const status = await withHosts(hosts, settledStatus, signal);
  return status === undefined ? [] : takenPorts(wanted, status);
}

/** Lists the wanted ports that the load balancer has found in use. */
function takenPorts(wanted: readonly ServicePort[], { refused }: BalancerStatus): ServicePort[] {
  return refused.flatMap(({ app, why }) => {
    const port = Number(/^port (\d+) is in use/.exec(why)?.[1]);
    return port > 0 && wanted.some((one) => isPortOf(one, { app, port })) ? { app, port } : [];
  });
}

/** Whether the load balancer knows all the apps, and no port is in use. A port may be free by its next sync. */
function isSettled(wanted: readonly ServicePort[], status: BalancerStatus): boolean {
  const isKnown = (one: ServicePort): boolean =>
    status.services.some((served) => isPortOf(one, served)) ||
    status.refused.some(({ app }) => app === one.app);
  return wanted.every(isKnown) && takenPorts(wanted, status).length === 0;
}

function isPortOf(wanted: ServicePort, { app, port }: ServicePort): boolean {
  return wanted.app === app && (wanted.port === 0 || wanted.port === port);
}
