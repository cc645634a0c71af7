// Plans say what an update would destroy, but not whether it exists. This settles that with what the cluster showed.
import { diskRoot, isDynamic, type Resource } from "../../model/agent-resources";
import type { ClusterPlan, ContainerPlan, SshHostPlan } from "../../model/plan";
import type { Change } from "../../model/changes";
import { revised } from "./impacts";
import type { Loss } from "../../model/losses";
import { placeOfFolder } from "../../model/volume-names";
import { hostName } from "../../model/host-moves";
import { shownVolume } from "./nodes";

/** What a running cluster holds. A node that is missing from a map could not be inspected. */
export interface Findings {
  /** Each agent's reserved resources, with its persistent volumes among them. */
  readonly reserved: ReadonlyMap<string, readonly Resource[]>;
  /** Whether each agent runs tasks of frameworks that do not checkpoint. */
  readonly unprotected: ReadonlyMap<string, boolean>;
  /** Whether an agent that is missing from `unprotected` may run such tasks, although the cluster has a leader. */
  readonly hasUnplacedTasks?: boolean;
  /** Why an agent that restarts may also end the tasks with checkpoints, if it may. */
  readonly threat?: string | undefined;
  /** The losses whose volume or container was seen to be empty. */
  readonly empty: ReadonlySet<Loss>;
}

/** Drops the losses of what does not exist, and names each persistent volume that does. */
export function withFindings(changes: readonly Change[], plan: ClusterPlan, found: Findings): Change[] {
  return changes.map((change) => revised(change, (loss) => settled(loss, plan, found)));
}

function settled(loss: Loss, plan: ClusterPlan, found: Findings): Loss[] {
  const { what, node = "", certainty } = loss;
  if (found.empty.has(loss)) return [];
  const reserved = found.reserved.get(node);
  if (what === "tasks-without-checkpoints" && certainty === "if-any") return onRestart(loss, found);
  if (what === "reservations" && reserved?.some(isDynamic) === false) return [];
  if (what !== "persistent-volumes") return [loss];
  // An agent that could not be inspected may have some.
  if (reserved === undefined) return [{ ...loss, danger: "data-deleted" }];
  const agent = plan.containers.find(({ key }) => key === node);
  return reserved.flatMap((resource): Loss[] => {
    const volume = resource.disk?.persistence?.id;
    const root = diskRoot(resource);
    const place = root === undefined || agent === undefined ? "volume" : placeOfFolder(root, agent);
    if (volume === undefined || (loss.disk !== undefined && loss.disk !== root)) return [];
    const named = { ...loss, volume, certainty: "certain" } as const;
    if (place !== undefined) return [{ ...named, danger: "data-deleted" }];
    const forgotten = loss.disk === undefined ? ", so Mesos forgets it" : "";
    return [{ ...named, why: `${loss.why}${forgotten}, but its files stay in the folder that you mounted` }];
  });
}

/** A cluster without a leader needs no consent, because the update may be what repairs it. */
function onRestart(loss: Loss, { unprotected, hasUnplacedTasks, threat }: Findings): Loss[] {
  const danger = "tasks-lost";
  const others: Loss[] =
    threat === undefined ? [] : [{ ...loss, what: "tasks", certainty: "possible", why: threat, danger }];
  const isUnprotected = unprotected.get(loss.node ?? "");
  if (isUnprotected === undefined) return [hasUnplacedTasks === true ? { ...loss, danger } : loss, ...others];
  return isUnprotected ? [{ ...loss, certainty: "certain", danger }, ...others] : others;
}

/** A volume of an agent, or one of the user's, on a host that has left the stack. */
export interface FormerVolume {
  /** Its name on the engine. */
  readonly name: string;
  readonly isAgents: boolean;
  /** The key of a container that mounts it, if one is left. */
  readonly node: string | undefined;
  /** Its top entries, and the paths of the persistent volumes in it. Undefined if it could not be read. */
  readonly entries: readonly string[] | undefined;
}

/** Returns the data that is deleted with a former host's volumes. One that could not be read may hold anything. */
export function lossesOnFormerHost(
  volumes: readonly FormerVolume[],
  { cluster, host, containers }: { cluster: string; host: SshHostPlan; containers: readonly ContainerPlan[] },
): Loss[] {
  const common = {
    host: hostName(host),
    why: "the host is cleaned",
    danger: "data-deleted",
    certainty: "certain",
  } as const;
  const privateNames = containers.flatMap((container) => container.privateNames ?? []);
  return volumes.flatMap(({ name, isAgents, node, entries }): Loss[] => {
    const key = name.slice(`${cluster}-`.length);
    if (entries?.length === 0) return [];
    if (!isAgents)
      return [
        {
          ...common,
          what: "volume",
          volume: shownVolume(key, { privateNames }),
          ...(node !== undefined && { node }),
        },
      ];
    const [, agent = key, kind] = /^(agent[\d-]*)-(work|disk)\b/.exec(key) ?? [];
    const loss = { ...common, what: "persistent-volumes", node: agent } as const;
    if (entries === undefined) return [{ ...loss, certainty: "if-any" }];
    const ids = entries.flatMap((entry) => /^volumes\/roles\/[^/]+\/(.+)/.exec(entry)?.[1] ?? []);
    // A MOUNT disk is itself the persistent volume, whose id only Mesos knows.
    const isMountDisk = kind === "disk" && !entries.includes("volumes");
    return isMountDisk ? [loss] : ids.map((volume) => ({ ...loss, volume }));
  });
}
