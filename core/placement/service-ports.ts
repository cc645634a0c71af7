// The load balancer serves each app on its service ports, at the address of its host.
import type { Range } from "../model/spec/port-ranges";
import { placedApps } from "../model/spec/placed-apps";
import { isMapping, type Mapping, valueAt } from "../base/json";
import { appDefinitions } from "../model/spec/app-definition";
import type { ClusterSpec } from "../model/spec/spec";
import type { ClusterPlan, ContainerPlan } from "../model/plan";
import { balancerGroups } from "../model/node-settings";

/** A port of an app that the load balancer serves. It is 0 if Marathon has yet to choose it. */
export interface ServicePort {
  readonly app: string;
  readonly port: number;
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

/** The labels are those of mesosphere/marathon-lb (Longhelp.md), which our own bridge reads too. */
export function servicePorts(app: Mapping, groups: readonly string[]): ServicePort[] {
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
