import { setTimeout } from "node:timers/promises";
import { errorMessage } from "../base/errors";
import { LABEL } from "../model/labels";
import { docker, NoEngineError } from "../engine/docker";
import {
  engineVersion,
  listContainers,
  listNetworks,
  listVolumes,
  liveStates,
} from "../engine/docker-queries";
import type { DockerVolume } from "../engine/docker-types";
import { hasEndpointCountBug, networkRemovalFailure } from "../engine/networks";
import { removeGuards } from "../engine/network-guard";
import { isPodman } from "../engine/podman";
import { type AgentObjects, cleanAfterAgents } from "../engine/host-cleanup";
import { taskContainers } from "../engine/task-containers";
import type { ClusterPlan } from "../model/plan";
import { byOwner, type Labelled, type OwnIds } from "../model/identity";

/** A container, network or volume that has a cluster's label. */
export interface Leftover {
  readonly kind: "container" | "network" | "volume";
  readonly name: string;
}

/** A Docker object with a cluster's label. */
export interface ClusterObject extends Leftover, Labelled {
  /** An ISO time, or empty for a volume. */
  readonly created: string;
  /** Empty unless it is a container. */
  readonly state: string;
  readonly volume?: DockerVolume;
}

/** Lists the objects that have this cluster name, or any, no matter which stack they belong to. */
export async function listObjects(cluster: string | undefined, engine?: string): Promise<ClusterObject[]> {
  const filters = { label: [cluster === undefined ? LABEL.cluster : `${LABEL.cluster}=${cluster}`] };
  const [containers, networks, volumes] = await Promise.all([
    listContainers(filters, { engine }),
    listNetworks(filters, { engine }),
    listVolumes(filters, { engine }),
  ]);
  return [
    ...containers.map((container): ClusterObject => ({ ...container, kind: "container" })),
    ...networks.map(({ Id, Name, Labels, Created }): ClusterObject => {
      return { kind: "network", id: Id, name: Name, labels: Labels ?? {}, created: Created, state: "" };
    }),
    ...volumes.map(asObject),
  ];
}

export async function listClusterVolumes(cluster: string, engine?: string): Promise<ClusterObject[]> {
  return (await listVolumes({ label: [`${LABEL.cluster}=${cluster}`] }, { engine })).map(asObject);
}

function asObject(volume: DockerVolume): ClusterObject {
  const { Name, Labels } = volume;
  return { kind: "volume", id: Name, name: Name, labels: Labels ?? {}, created: "", state: "", volume };
}

/**
 * Lists the cluster's Docker objects, starting with its task containers. Uses the local engine by default.
 * @param ownIds leaves out the objects of other stacks
 */
export async function leftoversOf(cluster: string, engine?: string, ownIds?: OwnIds): Promise<Leftover[]> {
  const [tasks, own] = await Promise.all([
    taskContainers(cluster, engine),
    listObjects(cluster, engine).then((all) => byKind(all, ownIds)),
  ]);
  const names = { ...own, container: [...new Set([...(own.hasName ? tasks : []), ...own.container])] };
  const kinds = ["container", "network", "volume"] as const;
  return kinds.flatMap((kind) => names[kind].map((name) => ({ kind, name })));
}

/** The names of all Docker objects that have a cluster's label, grouped by kind. The agents are listed separately. */
interface ClusterObjects extends Readonly<Record<Leftover["kind"], readonly string[]>> {
  readonly agents: AgentObjects;
  readonly recorders: readonly string[];
  /** False if another stack uses the name on this engine. The task containers, which have no labels, are then its. */
  readonly hasName: boolean;
}

function byKind(all: readonly ClusterObject[], ownIds: OwnIds | undefined): ClusterObjects {
  const { own, others } = ownIds === undefined ? { own: all, others: [] } : byOwner(all, ownIds);
  const names = (kind: Leftover["kind"]): string[] =>
    own.filter((one) => one.kind === kind).map(({ name }) => name);
  const hasName = others.length === 0;
  const agents = own.filter(({ labels }) => labels[LABEL.role] === "agent");
  return {
    container: names("container"),
    network: names("network"),
    volume: names("volume"),
    agents: {
      ids: agents.filter(({ kind }) => kind === "container").map(({ id }) => id),
      volumes: hasName ? agents.flatMap(({ volume }) => volume ?? []) : [],
    },
    recorders: own.filter(({ labels }) => labels[LABEL.role] === "recorder").map(({ name }) => name),
    hasName,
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
export async function isFullyRunning(plan: ClusterPlan): Promise<boolean> {
  const all = await listObjects(plan.cluster);
  const has = (kind: Leftover["kind"], wanted: readonly { readonly name: string }[]): boolean => {
    const live = all.filter(
      (one) => one.kind === kind && (one.state === "" || liveStates.includes(one.state)),
    );
    return wanted.every(({ name }) => live.some((one) => one.name === name));
  };
  const networks = plan.network === undefined ? [] : [plan.network];
  return has("container", plan.containers) && has("network", networks) && has("volume", plan.volumes);
}

interface LeftoverOptions {
  readonly keepNetwork?: boolean;
  /** The names of containers and volumes to keep. */
  readonly spared?: readonly string[];
  readonly ownIds?: OwnIds | undefined;
  /** The result of `listObjects`, if the caller has it. Objects that are newer are still removed. */
  readonly listed?: readonly ClusterObject[] | undefined;
}

/** Removes what is left of the cluster, and returns descriptions of what could not be removed. */
export async function removeLeftovers(
  cluster: string,
  engine?: string,
  { keepNetwork = false, spared = [], ownIds, listed }: LeftoverOptions = {},
): Promise<string[]> {
  const all = listed ?? (await listObjects(cluster, engine));
  const own = byKind(
    all.filter(({ name }) => !spared.includes(name)),
    ownIds,
  );
  const failures = await cleanAfterAgents(cluster, own.agents, engine);
  await removeByKind(cluster, own, engine, keepNetwork);
  // Retry the remaining objects one by one, to get an error message for each.
  for (const { kind, name } of await leftoversOf(cluster, engine, ownIds)) {
    if ((kind === "network" && keepNetwork) || spared.includes(name)) continue;
    await removeOne(kind, name, engine).catch(async (error: unknown) => {
      if (error instanceof NoEngineError) throw error;
      const errorText = errorMessage(error);
      const why = kind === "network" ? await networkRemovalFailure(name, errorText, engine) : errorText;
      failures.push(`${kind} ${name} (${why})`);
    });
  }
  await removeGuards(engine);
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
  const oneByOne = version !== undefined && hasEndpointCountBug(version);
  // A recorder has no endpoint in the network, so it need not wait its turn.
  const alongside = oneByOne ? own.recorders : [];
  const others = own.container.filter((name) => !alongside.includes(name));
  await Promise.all([remove("container", others, oneByOne), remove("container", alongside)]);
  if (own.hasName) await remove("container", await taskContainers(cluster, engine));
  await Promise.all([remove("network", keepNetwork ? [] : own.network), remove("volume", own.volume)]);
}
