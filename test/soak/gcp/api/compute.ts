import { groupBy } from "../../../../core/base/collections";
import { Vpc } from "../vpc";
import { alreadyExists, ApiError, inUse, notFound, violated } from "./errors";
import { cpusInUse, cpusOf, createInstance, deleteInstance, type Instance } from "./instances";
import {
  type Call,
  type Handlers,
  identity,
  linkTo,
  nameOf,
  parentOf,
  pathOf,
  type Project,
  projectId,
  type Resource,
} from "./project";

/** The page size is small so that every list has several pages. */
const pageSize = 2;

function page(
  items: readonly Resource[],
  query: URLSearchParams,
): { items: Resource[]; nextPageToken?: string } {
  const end = Number(query.get("pageToken") ?? 0) + pageSize;
  return {
    items: items.slice(end - pageSize, end),
    ...(end < items.length ? { nextPageToken: String(end) } : {}),
  };
}

/** Implements the Compute Engine methods that the provider and mesos-matrix call, keyed by method id. */
export function computeHandlers(project: Project): Handlers {
  const { resources, vpcs } = project;
  const operations = new Map<string, { readonly started: Resource; readonly done: Promise<Resource> }>();

  /**
   * Starts a long-running operation. If `work` fails, the error is reported in the operation rather than in
   * the HTTP response.
   */
  const operation = (target: string, work: () => unknown): Resource => {
    const scope = parentOf(parentOf(target));
    const [kind] = /(?<=\/)(?:zone|region)(?=s\/)/.exec(scope) ?? [];
    const path = `${scope}/operations/operation-${operations.size}`;
    const started = {
      ...{ name: nameOf(path), selfLink: linkTo(path), targetLink: linkTo(target), status: "RUNNING" },
      ...(kind === undefined ? {} : { [kind]: linkTo(scope) }),
    };
    const done = Promise.resolve()
      .then(work)
      .then(
        () => ({ ...started, status: "DONE" }),
        (error: unknown) => {
          if (!(error instanceof ApiError)) throw error;
          const errors = [{ code: error.reason, message: error.message }];
          return { ...started, status: "DONE", httpErrorStatusCode: error.code, error: { errors } };
        },
      );
    operations.set(path, { started, done });
    return started;
  };
  // Handles a request for an operation's status. Delay the response until the operation is done, because the
  // provider polls only every ten seconds. Tests that simulate slow instance creation get an immediate
  // response.
  const poll = ({ path }: Call): Resource | Promise<Resource> => {
    const found = operations.get(path);
    if (found === undefined) throw notFound(path);
    return project.slowInstances !== undefined && path.includes("/zones/") ? found.started : found.done;
  };
  const insert =
    (create: (path: string, body: Resource) => unknown) =>
    ({ path, body }: Call): Resource => {
      const target = `${path}/${String(body.name)}`;
      if (resources.has(target)) throw alreadyExists(target);
      return operation(target, () => create(target, body));
    };
  const remove =
    (after: (path: string) => unknown = () => undefined) =>
    ({ path }: Call): Resource => {
      const link = JSON.stringify(project.get(path).selfLink);
      const [user] =
        [...resources].find(([other, one]) => other !== path && JSON.stringify(one).includes(link)) ?? [];
      if (user !== undefined) throw inUse(path, user);
      return operation(path, () => resources.delete(path) && after(path));
    };
  const change = (path: string, fields: Resource): Resource => {
    const now = { ...project.get(path), ...fields };
    return operation(path, () => store(path, now));
  };
  const enforce = (): void => {
    for (const [path, vpc] of vpcs)
      vpc.enforce(project.all("firewalls").filter(({ network }) => pathOf(network) === path));
  };
  const store = (path: string, resource: Resource): void => {
    resources.set(path, resource);
    enforce();
  };
  const inNetwork = (path: string, body: Resource): Resource => ({
    ...{ ...body, ...identity(path) },
    network: project.get(String(body.network)).selfLink,
  });
  const get = ({ path }: Call): Resource => project.get(path);
  const list = ({ path, query }: Call): object => {
    const items = [...resources].filter(([one]) => parentOf(one) === path).map(([, one]) => one);
    return page(items, query);
  };

  const aggregatedList = ({ path, query }: Call): object => {
    const collection = nameOf(path);
    const { items, ...more } = page(project.all(collection), query);
    const scopes = groupBy(items, ({ selfLink }) => pathOf(selfLink).split("/").slice(2, 4).join("/"));
    const empty = { "zones/us-east1-b": { warning: { code: "NO_RESULTS_ON_PAGE" } } };
    const found = [...scopes].map(([scope, all]) => [scope, { [collection]: all }] as const);
    return { items: { ...empty, ...Object.fromEntries(found) }, ...more };
  };

  return {
    "compute.instances.aggregatedList": aggregatedList,
    "compute.subnetworks.aggregatedList": aggregatedList,
    ...Object.fromEntries(
      ["networks", "subnetworks", "firewalls", "instances", "disks"].flatMap((collection) => [
        [`compute.${collection}.get`, get],
        [`compute.${collection}.list`, list],
      ]),
    ),
    "compute.globalOperations.get": poll,
    "compute.regionOperations.get": poll,
    "compute.zoneOperations.get": poll,

    "compute.projects.get": () => ({
      name: projectId,
      quotas: [{ metric: "NETWORKS", limit: 5, usage: vpcs.size }],
    }),
    "compute.regions.get": ({ path }) => ({
      ...identity(path),
      quotas: [{ metric: "CPUS", limit: project.restrictions.cpuQuota ?? 24, usage: cpusInUse(project) }],
    }),
    "compute.zones.get": ({ path }) => ({
      ...identity(path),
      region: linkTo(path.replace(/zones(.*)-.$/, "regions$1")),
    }),
    "compute.machineTypes.get": ({ path }) => ({ ...identity(path), guestCpus: cpusOf(path) }),
    "compute.images.get": ({ path }) => Promise.reject(notFound(path)),
    "compute.images.getFromFamily": ({ path }) =>
      path === "projects/debian-cloud/global/images/family/debian-12"
        ? identity(`${path.replace("family/", "")}-bookworm-v20260101`)
        : Promise.reject(notFound(path)),

    "compute.networks.insert": insert((path, body) => {
      const mtu = Number(body.mtu ?? 1460);
      resources.set(path, { ...body, ...identity(path), mtu, routingConfig: { routingMode: "REGIONAL" } });
      vpcs.set(path, new Vpc(mtu));
    }),
    "compute.networks.delete": remove((path) => {
      vpcs.get(path)?.remove();
      vpcs.delete(path);
    }),
    "compute.subnetworks.insert": insert((path, body) =>
      resources.set(path, { ...inNetwork(path, body), region: linkTo(parentOf(parentOf(path))) }),
    ),
    "compute.subnetworks.delete": remove(),
    "compute.firewalls.insert": insert((path, body) => store(path, inNetwork(path, body))),
    "compute.firewalls.patch": ({ path, body }) =>
      change(path, { ...body, network: project.get(path).network }),
    "compute.firewalls.delete": remove(enforce),
    "compute.instances.insert": (call) => {
      const constraint = project.restrictions.constraints?.find((name) => name.startsWith("compute."));
      if (constraint !== undefined) throw violated(constraint, projectId);
      return insert((path, body) => createInstance(project, path, body as Instance))(call);
    },
    "compute.instances.setMetadata": ({ path, body }) => change(parentOf(path), { metadata: body }),
    "compute.instances.setLabels": ({ path, body }) => change(parentOf(path), { labels: body.labels }),
    "compute.instances.delete": remove((path) => deleteInstance(project, path)),
  };
}
