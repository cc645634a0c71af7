// The load balancer serves each app on its service ports, at the address of its host.
import type { Range } from "../model/spec/port-ranges";
import { placedApps } from "../model/spec/placed-apps";
import { isMapping, type Mapping, valueAt } from "../base/json";
import { appDefinitions } from "../model/spec/app-definition";
import type { ClusterSpec } from "../model/spec/spec";
import { list } from "../base/text";
import type { ClusterPlan, ContainerPlan, SshHostPlan } from "../model/plan";
import { anyPorts } from "./firewall";
import { balancerGroups } from "../model/node-settings";

/** A port of an app that the load balancer serves. It is 0 if Marathon has yet to choose it. */
export interface ServicePort {
  readonly app: string;
  readonly port: number;
}

/** A load balancer on a host where our firewall is the only one that we know of. */
export interface ExposedBalancer {
  readonly host: SshHostPlan;
  /** The values of HAPROXY_GROUP that it serves. */
  readonly groups: readonly string[];
  readonly closed: readonly Range[];
  readonly isStrict: boolean;
}

/** The defaults of Marathon's `local_port_min` and `local_port_max`. Source: mesosphere/marathon MarathonConf.scala. */
const chosenByMarathon: Range = [10_000, 20_000];

/** Returns the range from which Marathon chooses service ports. */
export function chosenServicePorts(flag: (name: string) => unknown): Range {
  return [
    Number(flag("local_port_min") ?? chosenByMarathon[0]),
    Number(flag("local_port_max") ?? chosenByMarathon[1]),
  ];
}

/** Lists the load balancer's service ports: the range that Marathon chooses from, and the ports that the file's apps name. */
export function servicePortRanges(spec: ClusterSpec): Range[] {
  const { marathon, loadBalancer } = spec;
  const groups = loadBalancer?.command === undefined ? (loadBalancer?.groups ?? []) : ["*"];
  const named = placedApps(spec).flatMap(({ id, app }) => servicePorts({ ...app, id }, groups));
  return [
    chosenServicePorts((name) => marathon?.flags[name]),
    ...named.flatMap(({ port }): Range[] => (port === 0 ? [] : [[port, port]])),
  ];
}

/** Lists the service ports of a plan's apps that its load balancer serves. */
export function plannedServicePorts({ apps }: ClusterPlan, balancer: ContainerPlan): ServicePort[] {
  return apps
    .flatMap(({ definition }) => appDefinitions(definition))
    .flatMap(([id, app]) => servicePorts({ ...app, id }, balancerGroups(balancer)));
}

/** Finds the load balancer, unless it is local, behind Google's firewall, or on a host whose firewall is unmanaged. */
export function exposedBalancer({ containers, hosts, setups }: ClusterPlan): ExposedBalancer | undefined {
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
export function openPorts(
  { groups, closed, isStrict }: ExposedBalancer,
  apps: readonly Mapping[],
): ServicePort[] {
  return apps
    .flatMap((app) => servicePorts(app, groups))
    .filter(({ port }) =>
      port === 0 ? !isStrict : closed.every(([first, last]) => port < first || port > last),
    )
    .toSorted((a, b) => a.port - b.port);
}

/** Names the open ports, and says how to close them. Returns no lines if there are none. */
export function openPortLines({ host, isStrict }: ExposedBalancer, open: readonly ServicePort[]): string[] {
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

/** The labels are those of mesosphere/marathon-lb (Longhelp.md), which our own bridge reads too. */
function servicePorts(app: Mapping, groups: readonly string[]): ServicePort[] {
  const labels = isMapping(app.labels) ? app.labels : {};
  const label = (name: string): string | undefined => {
    const value = labels[`HAPROXY_${name}`];
    return typeof value === "string" || typeof value === "number" || typeof value === "boolean"
      ? String(value)
      : undefined;
  };
  return declaredPorts(app).flatMap((declared, n) => {
    const own = (label(`${n}_GROUP`) ?? label("GROUP") ?? "").split(",").map((group) => group.trim());
    const isServed = groups.includes("*") || own.some((group) => group === "*" || groups.includes(group));
    const port = Number(label(`${n}_PORT`) ?? declared ?? 0);
    const isValid = Number.isInteger(port) && port >= 0 && port <= 65_535;
    return isServed && isValid && label(`${n}_ENABLED`)?.toLowerCase() !== "false"
      ? [{ app: String(app.id), port }]
      : [];
  });
}

function declaredPorts(app: Mapping): unknown[] {
  const mappings =
    valueAt(app, ["container", "portMappings"]) ?? valueAt(app, ["container", "docker", "portMappings"]);
  if (Array.isArray(mappings) && mappings.length > 0)
    return mappings.map((one) => valueAt(one, ["servicePort"]));
  if (Array.isArray(app.portDefinitions)) return app.portDefinitions.map((one) => valueAt(one, ["port"]));
  // Marathon gives one port to an app that lists none.
  return Array.isArray(app.ports) ? app.ports : [0];
}
