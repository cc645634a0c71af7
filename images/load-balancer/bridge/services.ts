import { type LabelFault, portLabels, type PortLabels, unknownLabels } from "./labels";
import type { MarathonApp, MarathonState, MarathonTask } from "./marathon-model";

/** A backend server: the host and port of one task. */
export interface Server {
  readonly host: string;
  readonly port: number;
}

/** An app port that HAProxy serves. */
export interface Service {
  readonly app: string;
  /** The port that the load balancer listens on for this service. */
  readonly port: number;
  readonly labels: PortLabels;
  /** The servers, sorted by host and port so that the same tasks always produce the same configuration. */
  readonly servers: readonly Server[];
}

/** An app port or route that is not served, with the reason. */
export interface Refusal {
  readonly app: string;
  readonly why: string;
}

export interface Services {
  readonly services: readonly Service[];
  readonly refused: readonly Refusal[];
  /** Notes about app labels that have no effect. */
  readonly notes: readonly Refusal[];
  /** Tasks that have passed their health checks. Pass this to the next call as `wasHealthy`. */
  readonly healthy: ReadonlySet<string>;
}

export interface ServiceOptions {
  /** The HAPROXY_GROUP values to serve. `*` matches every app. */
  readonly groups: readonly string[];
  /** Ports that the load balancer itself needs. */
  readonly reserved: readonly number[];
  /** The value of `healthy` from the previous call. */
  readonly wasHealthy: ReadonlySet<string>;
}

/** Matches agent host names that are safe to put into HAProxy's configuration. */
const safeHost = /^[a-z0-9][a-z0-9.:-]{0,252}$/i;

/**
 * Derives the services from Marathon's state. A misconfigured app loses its routes, but other apps are not affected.
 */
export function servicesOf(state: MarathonState, options: ServiceOptions): Services {
  const refused: Refusal[] = state.unreadable.map(({ id, why }) => ({ app: id, why }));
  const healthy = new Set(
    state.tasks.filter((task) => isHealthy(task, options.wasHealthy)).map((task) => task.id),
  );
  const candidates = [...state.apps].sort(byId).flatMap((app) => servicesOfApp(app, state, options, healthy));
  const services: Service[] = [];
  const owners = new Map(options.reserved.map((port) => [port, "the load balancer itself"]));
  for (const candidate of candidates) {
    if ("why" in candidate) {
      refused.push(candidate);
      continue;
    }
    const owner = owners.get(candidate.port);
    if (owner !== undefined) {
      refused.push({ app: candidate.app, why: `port ${candidate.port} is already used by ${owner}` });
      continue;
    }
    owners.set(candidate.port, candidate.app);
    services.push(candidate);
  }
  const notes = state.apps.flatMap((app) =>
    unknownLabels(app.labels).map((label) => ({ app: app.id, why: `the label ${label} has no effect here` })),
  );
  return { services, refused: [...refused, ...sharedHosts(services)], notes, healthy };
}

function servicesOfApp(
  app: MarathonApp,
  state: MarathonState,
  { groups }: ServiceOptions,
  healthy: ReadonlySet<string>,
): (Service | Refusal)[] {
  const tasks = state.tasks.filter((task) => task.appId === app.id && isRunning(task));
  const usable = (app.healthChecks ?? []).length === 0 ? tasks : tasks.filter(({ id }) => healthy.has(id));
  return servicePorts(app).flatMap(({ port, containerPort }, n): (Service | Refusal)[] => {
    const { parsed, faults } = portLabels(app.labels, n);
    if (!isInGroup(parsed.groups, groups) || !parsed.enabled) return [];
    if (faults.length > 0) return faults.map((fault) => refusal(app, fault));
    const servicePort = parsed.port ?? port;
    if (servicePort === undefined || servicePort === 0)
      return [{ app: app.id, why: `its port ${n} has no service port` }];
    const servers = usable.flatMap((task) => serverOf(task, n, containerPort) ?? []);
    return [{ app: app.id, port: servicePort, labels: parsed, servers: [...servers].sort(byAddress) }];
  });
}

/** Returns the app's service ports, in the order that the `HAPROXY_n_` labels refer to them. */
function servicePorts(app: MarathonApp): { port: number | undefined; containerPort: number | undefined }[] {
  const mappings = app.container?.portMappings ?? app.container?.docker?.portMappings;
  if (mappings !== undefined && mappings !== null && mappings.length > 0) {
    return mappings.map(({ servicePort, containerPort }) => ({
      port: servicePort,
      containerPort: containerPort ?? undefined,
    }));
  }
  const definitions = app.portDefinitions?.map(({ port }) => port);
  return (definitions ?? app.ports ?? []).map((port) => ({ port, containerPort: undefined }));
}

/** Returns the address of a task's `n`th port. If there is no host port, uses the task's own IP address. */
function serverOf(task: MarathonTask, n: number, containerPort: number | undefined): Server | undefined {
  const hostPort = task.ports?.[n] ?? 0;
  const taskIp = task.ipAddresses?.[0]?.ipAddress;
  const server =
    hostPort > 0
      ? { host: task.host, port: hostPort }
      : taskIp !== undefined && containerPort !== undefined && containerPort > 0
        ? { host: taskIp, port: containerPort }
        : undefined;
  return server !== undefined && safeHost.test(server.host) ? server : undefined;
}

function isRunning({ state }: MarathonTask): boolean {
  return state === undefined || state === "TASK_RUNNING";
}

/**
 * Whether a task is healthy. A task with no health results keeps its previous status, because a newly elected Marathon
 * leader starts without any results.
 */
function isHealthy(task: MarathonTask, wasHealthy: ReadonlySet<string>): boolean {
  const results = (task.healthCheckResults ?? []).filter((result) => result !== null);
  return results.length === 0 ? wasHealthy.has(task.id) : results.every(({ alive }) => alive);
}

function isInGroup(appGroups: readonly string[], served: readonly string[]): boolean {
  return served.includes("*") || appGroups.some((group) => group === "*" || served.includes(group));
}

/**
 * Reports apps that claim the same host and path. The app whose id sorts first gets the route, and the others are
 * served only on their own ports.
 */
function sharedHosts(services: readonly Service[]): Refusal[] {
  const owners = new Map<string, string>();
  return services.flatMap(({ app, labels }) =>
    labels.vhosts.flatMap((host) => {
      const route = `${host}${labels.path}`;
      const owner = owners.get(route);
      if (owner === undefined) owners.set(route, app);
      return owner === undefined ? [] : [{ app, why: `${route} is already used by ${owner}` }];
    }),
  );
}

function refusal(app: MarathonApp, { label, why }: LabelFault): Refusal {
  return { app: app.id, why: `label ${label}: ${why}` };
}

function byId(a: MarathonApp, b: MarathonApp): number {
  return a.id < b.id ? -1 : 1;
}

function byAddress(a: Server, b: Server): number {
  return a.host === b.host ? a.port - b.port : a.host < b.host ? -1 : 1;
}
