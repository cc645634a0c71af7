import { appDefinitions } from "../model/spec/app-definition";
import type { Mapping } from "../base/json";
import { type ServicePort, servicePorts } from "../placement/service-ports";
import type { ClusterPlan, SshHostPlan } from "../model/plan";
import { askEach, askNode } from "../observation/ask";
import { anyPorts, type Range } from "../model/spec/port-ranges";
import { list } from "../base/text";
import { balancerGroups } from "../model/node-settings";

/** The service ports that a cluster's firewall leaves open, and the lines that tell the user. */
export interface OpenPorts {
  readonly ports: readonly (ServicePort & { readonly host: string })[];
  readonly lines: readonly string[];
}

/** A load balancer on a host where our firewall is the only one that we know of. */
interface ExposedBalancer {
  readonly host: SshHostPlan;
  /** The values of HAPROXY_GROUP that it serves. */
  readonly groups: readonly string[];
  readonly closed: readonly Range[];
  readonly isStrict: boolean;
}

/** Queries Marathon, which chooses most ports and also has the apps that were deployed by hand. Never rejects. */
export async function findOpenPorts(plan: ClusterPlan): Promise<OpenPorts> {
  if (exposedBalancer(plan) === undefined) return { ports: [], lines: [] };
  const marathons = plan.readiness.nodes.filter(({ role }) => role === "marathon");
  const answers = await askEach(plan.readiness, marathons, (seen, links) =>
    askNode<{ apps?: Mapping[] }>(seen, "/v2/apps", links),
  );
  // Without Marathon, the load balancer goes on serving its last routes.
  return openPortsOf(plan, answers.find(({ value }) => value !== undefined)?.value?.apps);
}

/** @param apps by default, those of the plan */
export function openPortsOf(plan: ClusterPlan, apps?: readonly Mapping[]): OpenPorts {
  const balancer = exposedBalancer(plan);
  if (balancer === undefined) return { ports: [], lines: [] };
  const planned = plan.apps.flatMap(({ definition }) => appDefinitions(definition)).map(([, app]) => app);
  const open = openPorts(balancer, apps ?? planned);
  return {
    ports: open.map((one) => ({ ...one, host: balancer.host.key })),
    lines: openPortLines(balancer, open),
  };
}

/** Finds the load balancer, unless it is local, behind Google's firewall, or on a host whose firewall is unmanaged. */
function exposedBalancer({ containers, hosts, setups }: ClusterPlan): ExposedBalancer | undefined {
  const balancer = containers.find(({ role }) => role === "load-balancer");
  const host = hosts.find(({ key }) => key === balancer?.host);
  const firewall = setups.find((setup) => setup.host === host?.key)?.firewall;
  if (balancer === undefined || firewall === undefined || host?.kind !== "ssh" || host.machine !== undefined)
    return undefined;
  const { ports, servicePorts: strict } = firewall;
  return {
    host,
    groups: balancerGroups(balancer),
    closed: [...ports, anyPorts, ...(strict ?? [])],
    isStrict: strict !== undefined,
  };
}

/** Lists the service ports that the firewall leaves open. The apps are as in the file, or as Marathon shows them. */
function openPorts({ groups, closed, isStrict }: ExposedBalancer, apps: readonly Mapping[]): ServicePort[] {
  return apps
    .flatMap((app) => servicePorts(app, groups))
    .filter(({ port }) =>
      port === 0 ? !isStrict : closed.every(([first, last]) => port < first || port > last),
    )
    .toSorted((a, b) => a.port - b.port);
}

/** Names the open ports, and says how to close them. Returns no lines if there are none. */
function openPortLines({ host, isStrict }: ExposedBalancer, open: readonly ServicePort[]): string[] {
  if (open.length === 0) return [];
  const ports = open.map(({ app, port }) =>
    port === 0 ? `one that Marathon chooses (${app})` : `${port} (${app})`,
  );
  return [
    `the firewall leaves service ports open on ${host.key} (${host.ip}): ${list([...new Set(ports)])}`,
    isStrict
      ? "  to close them, list these apps in the file, or let Marathon choose their ports"
      : "  to close them, write firewall: strict under target, and update the cluster",
  ];
}
