import { setTimeout } from "node:timers/promises";
import { errorMessage } from "../../../engine/error-message";
import { LABEL } from "../../../plan/labels";
import { docker } from "../../../engine/docker";
import {
  engineVersion,
  listContainers,
  listNetworks,
  listVolumes,
  liveStates,
} from "../../../engine/docker-queries";
import type { Labels } from "../../../engine/docker-types";
import { hasEndpointCountBug, networkRemovalFailure } from "../../../engine/networks";
import { isPodman } from "../../../engine/podman";
import { type AgentObjects, cleanAfterAgents } from "../../../engine/host-cleanup";
import { taskContainers } from "../../../engine/task-containers";
import type { ClusterPlan } from "../../../plan/types";
import { kindOfImage, type MesosKind } from "../../../plan/mesos-kind";

/** A container, network or volume that has a cluster's label. */
export interface Leftover {
  readonly kind: "container" | "network" | "volume";
  readonly name: string;
}

/** Lists the cluster's Docker objects, starting with its task containers. Uses the local engine by default. */
export async function leftoversOf(cluster: string, engine?: string): Promise<Leftover[]> {
  const [tasks, own] = await Promise.all([
    taskContainers(cluster, engine),
    listClusterObjects(cluster, engine),
  ]);
  const all: readonly (readonly [Leftover["kind"], readonly string[]])[] = [
    ["container", [...new Set([...tasks, ...own.container])]],
    ["network", own.network],
    ["volume", own.volume],
  ];
  return all.flatMap(([kind, found]) => found.map((name) => ({ kind, name })));
}

/** The names of all Docker objects that have a cluster's label, grouped by kind. The agents are listed separately. */
interface ClusterObjects extends Readonly<Record<Leftover["kind"], readonly string[]>> {
  readonly agents: AgentObjects;
}

async function listClusterObjects(cluster: string, engine: string | undefined): Promise<ClusterObjects> {
  const filters = { label: [`${LABEL.cluster}=${cluster}`] };
  const [containers, networks, volumes] = await Promise.all([
    listContainers(filters, { engine }),
    listNetworks(filters, { engine }),
    listVolumes(filters, { engine }),
  ]);
  return {
    container: containers.map(({ name }) => name),
    network: networks.map(({ Name }) => Name),
    volume: volumes.map(({ Name }) => Name),
    agents: {
      ids: containers.filter(({ labels }) => labels[LABEL.role] === "agent").map(({ id }) => id),
      volumes: volumes.filter(({ Labels }) => Labels?.[LABEL.role] === "agent"),
    },
  };
}

/** The time limit for removing one object, in seconds. */
const removalTimeoutSeconds = 30;

/** The docker options that force the removal of each kind of object. */
const forced: Readonly<Record<Leftover["kind"], readonly string[]>> = {
  container: ["--force", "--volumes"],
  network: [],
  volume: ["--force"],
};

/** Whether every Docker object in the plan exists on the local engine, and every container is running. */
export async function isFullyRunning({
  cluster,
  containers,
  network,
  volumes,
}: ClusterPlan): Promise<boolean> {
  const [own, running] = await Promise.all([
    listClusterObjects(cluster, undefined),
    listContainers({ label: [`${LABEL.cluster}=${cluster}`], status: liveStates }),
  ]);
  const lacks = (there: readonly string[], wanted: readonly { readonly name: string }[]): boolean =>
    wanted.some(({ name }) => !there.includes(name));
  return !(
    lacks(
      running.map(({ name }) => name),
      containers,
    ) ||
    lacks(own.network, network === undefined ? [] : [network]) ||
    lacks(own.volume, volumes)
  );
}

/** Removes what is left of the cluster, and returns descriptions of what could not be removed. */
export async function removeLeftovers(
  cluster: string,
  engine?: string,
  { keepNetwork = false } = {},
): Promise<string[]> {
  const own = await listClusterObjects(cluster, engine);
  const failures = await cleanAfterAgents(cluster, own.agents, engine);
  await removeByKind(cluster, own, engine, keepNetwork);
  // Retry the remaining objects one by one, to get an error message for each.
  for (const { kind, name } of await leftoversOf(cluster, engine)) {
    if (kind === "network" && keepNetwork) continue;
    await removeOne(kind, name, engine).catch(async (error: unknown) => {
      const errorText = errorMessage(error);
      const why = kind === "network" ? await networkRemovalFailure(name, errorText, engine) : errorText;
      failures.push(`${kind} ${name} (${why})`);
    });
  }
  return failures;
}

/**
 * Removes one Docker object, or waits if the engine is already removing it. An earlier removal may still be in
 * progress, because the engine completes a request even after the client has exited.
 */
async function removeOne(kind: Leftover["kind"], name: string, engine: string | undefined): Promise<void> {
  const started = performance.now();
  for (;;) {
    try {
      await docker([kind, "rm", ...forced[kind], name], {
        engine,
        ignoreError: /no such (?:container|volume)/i,
      });
      return;
    } catch (error) {
      // Podman keeps a container until those that share its network, such as a recorder, are gone.
      const removing = /already in progress|has dependent containers/.test(String(error));
      if (!removing || performance.now() - started > removalTimeoutSeconds * 1000) throw error;
    }
    await setTimeout(200);
  }
}

/**
 * Removes objects in bulk, one kind at a time. Agents go first, because a running agent would start new
 * tasks.
 */
async function removeByKind(
  cluster: string,
  own: ClusterObjects,
  engine: string | undefined,
  keepNetwork: boolean,
): Promise<void> {
  const remove = async (
    kind: Leftover["kind"],
    things: readonly string[],
    oneByOne = false,
  ): Promise<void> => {
    if (things.length === 0) return;
    try {
      for (const group of oneByOne ? things.map((thing) => [thing]) : [things])
        await docker([kind, "rm", ...forced[kind], ...group], {
          engine,
          timeout: removalTimeoutSeconds + group.length,
        });
    } catch {
      // Ignore the error. The caller retries each remaining object, and reports any that still cannot be removed.
    }
  };
  const version = own.network.length > 0 ? await engineVersion({ engine }) : undefined;
  // Podman's forced removal sends SIGTERM first, and waits ten seconds for a process that ignores it.
  if (version !== undefined && isPodman(version) && own.container.length > 0)
    await docker(["kill", ...own.container], { engine }).catch(() => undefined);
  await remove("container", own.container, version !== undefined && hasEndpointCountBug(version));
  await remove("container", await taskContainers(cluster, engine));
  await Promise.all([remove("network", keepNetwork ? [] : own.network), remove("volume", own.volume)]);
}

/** A cluster as described by the labels of its Docker objects. */
export interface LabelledCluster {
  readonly name: string;
  readonly run: string;
  readonly cell: string;
  /**
   * The process that created the cluster and will remove it. Undefined if the user must remove the cluster
   * manually.
   */
  readonly owner: string | undefined;
  /** The latest expiry among the cluster's objects, as an ISO time. */
  readonly expires: string | undefined;
  /** The expiry that was set at creation. Container labels are immutable, so it never changes. */
  readonly plannedExpiry: string | undefined;
  /** Whether a run deliberately left the cluster running. */
  readonly kept: boolean;
  /** Whether a user has extended the cluster's lifetime. */
  readonly extended: boolean;
  /** The creation time in ISO format, or an empty string if unknown. */
  readonly created: string;
  /**
   * Whether the cluster runs real Mesos or the simulator. Undefined if the cluster has no master or agent on
   * this engine.
   */
  readonly kind: MesosKind | undefined;
  readonly containers: number;
  readonly running: number;
}

interface Row {
  readonly role: string;
  readonly image: string;
  readonly cluster: string;
  readonly run: string;
  readonly cell: string;
  readonly owner: string;
  readonly expires: string;
  readonly lease: string;
  readonly created: string;
  readonly state: string;
}

/** Lists all clusters that have objects on an engine (by default the local one), sorted by name. */
export async function labelledClusters(engine?: string): Promise<LabelledCluster[]> {
  const filters = { label: [LABEL.cluster] };
  const [containers, networks, volumes] = await Promise.all([
    listContainers(filters, { engine }),
    listNetworks(filters, { engine }),
    listVolumes(filters, { engine }),
  ]);
  const rows = [
    ...containers.map(({ labels, created, state }) => rowOf(labels, created, state)),
    ...networks.map(({ Labels, Created }) => rowOf(Labels, inWholeSeconds(Created))),
    ...volumes.map(({ Labels }) => rowOf(Labels)),
  ];
  return [...new Set(rows.map((row) => row.cluster))].sort().map((name) => {
    const own = rows.filter((row) => row.cluster === name);
    // Do not count recorder containers, because they exist only while a test runs.
    const made = own.filter((row) => row.state !== "" && row.role !== "recorder");
    const planned = own.filter((row) => row.lease === "");
    const first = (values: readonly string[]): string | undefined => values.filter(Boolean).sort()[0];
    return {
      name,
      run: first(own.map((row) => row.run)) ?? "",
      cell: first(own.map((row) => row.cell)) ?? "",
      owner: first(own.map((row) => row.owner)),
      expires: own
        .map((row) => row.expires)
        .filter(Boolean)
        .sort()
        .at(-1),
      plannedExpiry: first(planned.map((row) => row.expires)),
      kept: own.some((row) => row.lease === "kept"),
      extended: own.some((row) => row.lease === "extended"),
      created: first(planned.map((row) => row.created)) ?? "",
      kind: kindOf(made),
      containers: made.length,
      running: made.filter((row) => row.state === "running").length,
    };
  });
}

function kindOf(rows: readonly Row[]): MesosKind | undefined {
  const kinds = rows
    .filter(({ role }) => role === "master" || role === "agent")
    .map(({ image }) => kindOfImage(image));
  return kinds.includes("simulated") ? "simulated" : kinds[0];
}

function rowOf(labels: Labels | null, created = "", state = ""): Row {
  const label = (name: string): string => labels?.[name] ?? "";
  return {
    cluster: label(LABEL.cluster),
    run: label(LABEL.run),
    cell: label(LABEL.cell),
    owner: label(LABEL.owner),
    expires: label(LABEL.expires),
    lease: label(LABEL.lease),
    role: label(LABEL.role),
    image: label(LABEL.image),
    created,
    state,
  };
}

function inWholeSeconds(time: string): string {
  return new Date(Math.floor(Date.parse(time) / 1000) * 1000).toISOString();
}
