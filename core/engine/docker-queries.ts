import { setMaxListeners } from "node:events";
import { docker, type DockerOptions } from "./docker";
import { clientSocket } from "./docker-address";
import type {
  DockerContainer,
  DockerContainerRow,
  DockerImage,
  DockerImageStep,
  DockerInfo,
  DockerNetwork,
  DockerVersion,
  DockerVolume,
} from "./docker-types";
import { httpGet } from "./http-get";
import { dockerState, PodmanClientError, withShortNames, runsOnPodman } from "./podman";
import type { Labels } from "../model/labels";

export type QueryOptions = Pick<DockerOptions, "engine" | "signal" | "timeout">;

/** Docker's list filters. An object matches if it has all of the labels, any of the names and any of the states. */
export interface Filters {
  /** Label filters, each of the form `key` or `key=value`. */
  readonly label?: readonly string[];
  /** Regular expressions that are matched against the name. */
  readonly name?: readonly string[];
  /** The container states to match, such as `created`, `running` or `exited`. Applies only to containers. */
  readonly status?: readonly string[];
  /** The names of volumes, of which a container must mount one. Applies only to containers. */
  readonly volume?: readonly string[];
}

export interface ContainerSummary {
  readonly id: string;
  readonly name: string;
  readonly imageId: string;
  readonly state: string;
  /** The creation time in ISO format, in whole seconds. */
  readonly created: string;
  readonly labels: Labels;
  readonly networks: readonly string[];
}

/** The states in which a container is considered live and is listed by `docker ps`. */
export const liveStates = ["running", "restarting", "paused"];

/** Lists containers, including stopped ones, newest first. */
export async function listContainers(
  { status, ...filters }: Filters,
  options: QueryOptions = {},
): Promise<ContainerSummary[]> {
  const rows = await query(
    options,
    async (get) => (await get(listPath("/containers/json", filters) + "&all=1")) as DockerContainerRow[],
    async () => (await listByClient("container", filters, options)).map(rowOf),
  );
  // Engines differ in their order, and refuse to filter by a state that they do not have.
  return rows
    .toSorted((a, b) => b.Created - a.Created)
    .map(summaryOf)
    .filter(({ state }) => status?.includes(state) ?? true);
}

export async function listNetworks(filters: Filters, options: QueryOptions = {}): Promise<DockerNetwork[]> {
  const networks = await query(
    options,
    async (get) => (await get(listPath("/networks", filters))) as DockerNetwork[],
    () => listByClient("network", filters, options),
  );
  return networks.sort(byName);
}

export async function listVolumes(filters: Filters, options: QueryOptions = {}): Promise<DockerVolume[]> {
  const volumes = await query(
    options,
    async (get) =>
      ((await get(listPath("/volumes", filters))) as { Volumes: DockerVolume[] | null }).Volumes ?? [],
    () => listByClient("volume", filters, options),
  );
  return volumes.sort(byName);
}

/** Inspects containers by name or id, and skips any that do not exist. */
export async function inspectContainers(
  names: readonly string[],
  options: QueryOptions = {},
): Promise<DockerContainer[]> {
  const containers = await inspect("container", names, options);
  return Promise.all(
    containers.map(async (one) => {
      const Status = (await awaitsRestart(one, options)) ? "restarting" : dockerState(one.State.Status);
      return { ...one, State: { ...one.State, Status } };
    }),
  );
}

/** Lists the command lines of a container's processes. The image needs no `ps` for this. */
export async function containerProcesses(name: string, options: QueryOptions = {}): Promise<string[]> {
  const [container] = await inspect("container", [name], options);
  if (container?.State.Status !== "running") return [];
  return query(
    options,
    async (get) => {
      const top = (await get(`/containers/${name}/top`)) as { Processes?: string[][] | null } | undefined;
      return (top?.Processes ?? []).map((row) => row.at(-1) ?? "");
    },
    async () => {
      const [titles = "", ...rows] = (await docker(["top", name], options)).split("\n");
      return rows.map((row) => row.slice(titles.search(/\S+\s*$/)));
    },
  );
}

/**
 * Podman has no state `restarting`, and says `exited` until its cleanup has restarted the container. Only its own API
 * shows that the cleanup is still to come, and whether a deliberate kill has cancelled the restart.
 */
async function awaitsRestart(
  { Id, State, HostConfig }: Pick<DockerContainer, "Id" | "State"> & Partial<DockerContainer>,
  options: QueryOptions,
): Promise<boolean> {
  if (dockerState(State.Status) !== "exited" || State.ExitCode === 0) return false;
  if (HostConfig?.RestartPolicy?.Name !== "on-failure" || !runsOnPodman(HostConfig)) return false;
  const own = (await query(
    options,
    (get) => get(`/v4.0.0/libpod/containers/${Id}/json`),
    () => Promise.resolve(undefined),
  )) as { readonly State: { readonly Status: string; readonly StoppedByUser?: boolean } } | undefined;
  return own !== undefined && own.State.Status !== "exited" && own.State.StoppedByUser !== true;
}

export async function inspectImages(
  names: readonly string[],
  options: QueryOptions = {},
): Promise<DockerImage[]> {
  return (await inspect("image", names, options)).map(withShortNames);
}

/** Lists the steps that built an image, newest first. Empty if the image does not exist. */
export function imageHistory(id: string, options: QueryOptions = {}): Promise<DockerImageStep[]> {
  return query(
    options,
    async (get) => ((await get(`/images/${id}/history`)) ?? []) as DockerImageStep[],
    async () => {
      const args = ["image", "history", "--no-trunc", "--human=false", "--format", "{{json .}}", id];
      const lines = (await docker(args, { ...options, ignoreError: /no such image/i })).match(/^.+$/gm) ?? [];
      return lines.map((line) => {
        const step = JSON.parse(line) as Record<"CreatedAt" | "CreatedBy" | "Size", string>;
        return {
          Created: Date.parse(step.CreatedAt) / 1000,
          CreatedBy: step.CreatedBy,
          Size: Number(step.Size),
        };
      });
    },
  );
}

/** Returns the log driver that a container gets unless it names another. */
export async function defaultLogDriver(options: QueryOptions = {}): Promise<string | undefined> {
  return (await serverInfo(options)).LoggingDriver;
}

/** Like `engineInfo`, but it need not start the client. */
export function serverInfo(options: QueryOptions = {}): Promise<DockerInfo> {
  return query(
    options,
    async (get) => (await get("/info")) as DockerInfo,
    () => engineInfo(options),
  );
}

export function inspectNetworks(
  names: readonly string[],
  options: QueryOptions = {},
): Promise<DockerNetwork[]> {
  return inspect("network", names, options);
}

export function engineVersion(options: QueryOptions = {}): Promise<DockerVersion> {
  return query(
    options,
    async (get) => (await get("/version")) as DockerVersion,
    async () =>
      JSON.parse(await docker(["version", "--format", "{{json .Server}}"], options)) as DockerVersion,
  );
}

/** Whether the local engine's socket answers a ping. Podman needs much longer for its version, as it asks dpkg or rpm. */
export async function answersPing(signal: AbortSignal): Promise<boolean> {
  try {
    const socketPath = await clientSocket();
    return (
      socketPath !== undefined && (await httpGet({ socketPath }, "/_ping", userAgent, signal)).status === 200
    );
  } catch {
    return false;
  }
}

/**
 * Runs `docker info`. This always uses the docker client rather than the socket, so that a broken client is noticed
 * before a cluster is changed.
 * @throws PodmanClientError
 */
export async function engineInfo(options: QueryOptions = {}): Promise<DockerInfo> {
  const info = JSON.parse(await docker(["info", "--format", "{{json .}}"], options)) as DockerInfo;
  if (info.host?.buildahVersion !== undefined) throw new PodmanClientError();
  return info;
}

/** Sends a GET to the Docker Engine API. Resolves to undefined on 404. */
type Get = (path: string) => Promise<unknown>;

/**
 * Queries the engine over its Unix socket, because starting the docker client costs 20 ms of CPU time. If that is not
 * possible, falls back to the client, which supports TLS and ssh and gives better error messages.
 */
async function query<T>(
  { engine, signal, timeout = 30 }: QueryOptions,
  overSocket: (get: Get) => Promise<T>,
  byClient: () => Promise<T>,
): Promise<T> {
  try {
    const socketPath = await clientSocket(engine);
    if (socketPath !== undefined) {
      const deadline = AbortSignal.any([AbortSignal.timeout(timeout * 1000), ...(signal ? [signal] : [])]);
      // Lift the listener limit, because one call may send many requests in parallel and each listens to this signal.
      setMaxListeners(0, deadline);
      return await overSocket(async (path) => {
        const { status, body } = await httpGet({ socketPath }, path, userAgent, deadline);
        if (status !== 200 && status !== 404) throw new Error(`HTTP ${status}`);
        return status === 404 ? undefined : (JSON.parse(body) as unknown);
      });
    }
  } catch {
    // Ignore the error and fall back to the docker client. The client will hit the same problem, but reports it
    // more clearly.
  }
  return byClient();
}

const userAgent = { "User-Agent": "mesos-matrix" };

interface Kinds {
  readonly container: DockerContainer;
  readonly image: DockerImage;
  readonly network: DockerNetwork;
  readonly volume: DockerVolume;
}

async function inspect<Kind extends Exclude<keyof Kinds, "volume">>(
  kind: Kind,
  names: readonly string[],
  options: QueryOptions,
): Promise<Kinds[Kind][]> {
  if (names.length === 0) return [];
  // The API expects the slashes in an image name to be unescaped.
  const pathOf = (name: string): string =>
    `/${kind}s/${name.split("/").map(encodeURIComponent).join("/")}${kind === "network" ? "" : "/json"}`;
  return query(
    options,
    async (get) =>
      (await Promise.all(names.map(pathOf).map(get))).filter((one) => one !== undefined) as Kinds[Kind][],
    () => inspectByClient(kind, names, options),
  );
}

async function inspectByClient<Kind extends keyof Kinds>(
  kind: Kind,
  names: readonly string[],
  options: QueryOptions,
): Promise<Kinds[Kind][]> {
  // Ignore "not found" errors, because `docker inspect` still prints the objects that do exist.
  const ignoreError = /no such (?:container|image|volume|network)|network \S+ not found/i;
  return JSON.parse(await docker([kind, "inspect", ...names], { ...options, ignoreError })) as Kinds[Kind][];
}

/**
 * Lists ids with the docker client and then inspects them. The client's list output cannot be parsed reliably, because
 * it joins labels with commas.
 */
async function listByClient<Kind extends Exclude<keyof Kinds, "image">>(
  kind: Kind,
  filters: Filters,
  options: QueryOptions,
): Promise<Kinds[Kind][]> {
  const flags = { container: ["--all", "--no-trunc"], network: ["--no-trunc"], volume: [] }[kind];
  const filterArgs = (["label", "name", "volume"] as const).flatMap((key) =>
    (filters[key] ?? []).flatMap((value) => ["--filter", `${key}=${value}`]),
  );
  const listed = await docker([kind, "ls", "--quiet", ...flags, ...filterArgs], options);
  const ids = listed.split("\n").filter((id) => id !== "");
  return ids.length === 0 ? [] : inspectByClient(kind, ids, options);
}

function listPath(path: string, filters: Filters): string {
  return `${path}?filters=${encodeURIComponent(JSON.stringify(filters))}`;
}

function rowOf({
  Id,
  Name,
  Image,
  State,
  Created,
  Config,
  NetworkSettings,
}: DockerContainer): DockerContainerRow {
  return {
    Id,
    Names: [Name],
    ImageID: Image,
    State: State.Status,
    Created: Math.floor(Date.parse(Created) / 1000),
    Labels: Config.Labels ?? null,
    NetworkSettings,
  };
}

function summaryOf(row: DockerContainerRow): ContainerSummary {
  return {
    id: row.Id,
    // Pick the container's own name. A container that is the target of a `--link` also has names like /other/alias.
    name: row.Names.find((name) => name.lastIndexOf("/") === 0)?.slice(1) ?? row.Id,
    imageId: row.ImageID,
    state: dockerState(row.State),
    created: new Date(row.Created * 1000).toISOString(),
    labels: row.Labels ?? {},
    networks: Object.keys(row.NetworkSettings?.Networks ?? {}),
  };
}

function byName(a: { readonly Name: string }, b: { readonly Name: string }): number {
  return a.Name < b.Name ? -1 : 1;
}
