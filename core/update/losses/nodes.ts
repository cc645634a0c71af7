// Derives what each container and volume loses and keeps from the operations on it.
import type { DangerId } from "../../mesos/dangers";
import { recoveryFlags } from "../../mesos/agent-recovery";
import { atLeast, isVersion } from "../../mesos/versions";
import { couldKeepId, idResetOf, offeredBy } from "../../plan/agent-identity";
import { disksOf } from "../../model/agent-resources";
import { hostName, movesBetween, readdressedHosts } from "../../model/host-moves";
import { changingPrograms, getsOtherAddresses } from "../../plan/living-containers";
import { logicalName, type ResourceKind, workDirKey } from "../../model/logical-names";
import type { ClusterPlan, ContainerPlan, VolumePlan } from "../../model/plan";
import { differences } from "../../model/differences";
import { renewedHosts } from "../changes/operations";
import {
  type Change,
  changesMesos,
  type Operation,
  ownerName,
  type ResourceOperation,
} from "../../model/changes";
import { list } from "../../base/text";
import { heldIn, heldInVolume, type StoragePlace } from "./holdings";
import type { Held, Holding, Impact, Loss } from "../../model/losses";
import { placeOfFolder } from "../../model/volume-names";

/** Two plans, and the operations that lead from one to the other. */
export interface Transition {
  readonly before: ClusterPlan;
  readonly after: ClusterPlan;
  readonly operations: readonly ResourceOperation[];
  /** The keys of the nodes whose data is gone already. */
  readonly lost: readonly string[];
}

/** A container that the update restarts, recreates, moves or removes. */
interface Affected {
  readonly old: ContainerPlan;
  readonly now: ContainerPlan | undefined;
  readonly step: "restart" | "recreate" | "move" | "remove";
}

export const whyOf: Readonly<Record<Affected["step"], string>> = {
  restart: "Mesos restarts in its container",
  recreate: "the container is recreated",
  move: "the node moves to another host",
  remove: "the node is removed",
};

const dangerOf: Readonly<Partial<Record<Holding, DangerId>>> = {
  tasks: "tasks-lost",
  volume: "data-deleted",
};

/** Returns the impact on each container and volume, with the config section that it belongs to. */
export function impactsOnNodes(transition: Transition): (Impact & { readonly subject: string })[] {
  const { before, after, operations, lost } = transition;
  const operationOn = indexOf(before, operations);
  const restarted = changingPrograms(before, after);
  const successors = new Map(after.containers.map((container) => [container.key, container]));
  const affected = before.containers.flatMap((old): Affected[] => {
    const now = successors.get(old.key);
    const operation = operationOn("container", old);
    if (operation === "delete") return [{ old, now, step: now === undefined ? "remove" : "move" }];
    if (operation === "replace") return [{ old, now, step: "recreate" }];
    return restarted.has(old.key) ? [{ old, now, step: "restart" }] : [];
  });
  const deleted = before.volumes.filter((volume) => {
    const operation = operationOn("volume", volume);
    return operation === "delete" || operation === "replace";
  });
  const isSideEffect = sideEffects(transition);
  return [
    ...affected.map((node) => ({
      subject: ownerName(node.old),
      ...impactOf(node, lost.includes(node.old.key) ? before.volumes : deleted, transition, isSideEffect),
    })),
    ...deleted.flatMap((volume) => {
      const holder = holderOf(volume, transition);
      if (lost.includes(holder.key)) return [];
      const { disk } = volume;
      // The loss of a work_dir includes the persistent volumes on all of the agent's disks.
      if (disk !== undefined && deleted.some(({ key }) => key === workDirKey(holder.key))) return [];
      const why = whyDeleted(volume, transition);
      // The name of one of the user's volumes does not show which container had it.
      const isOrphan = volume.role === "user" && holder.key === volume.key;
      const losses = contentsOf(volume, holder, before).map(({ node, ...held }) => ({
        ...lossOf(isOrphan || node === undefined ? held : { ...held, node }, why),
        ...(disk && { disk }),
      }));
      return [{ subject: isOrphan ? "containers" : ownerName(holder), losses, kept: [] }];
    }),
  ];
}

function impactOf(
  node: Affected,
  deleted: readonly VolumePlan[],
  transition: Transition,
  isSideEffect: (node: Affected) => boolean,
): Impact {
  const { old, now, step } = node;
  const { before } = transition;
  const at = (place: StoragePlace): Held[] =>
    heldIn(old.role, place).map((what) => heldBy(what, old, before));
  const inVolumes = before.volumes
    .filter((volume) => !deleted.includes(volume) && old.mounts.some((one) => one.volume === volume.key))
    // The work_dir stands for the persistent volumes on the disks too.
    .filter(({ disk }) => disk === undefined)
    .flatMap((volume) => contentsOf(volume, old, before));
  if (step === "restart") {
    const doubt = now && recoveryDoubt(old, now, transition);
    const ended = at("process").map((held): Loss => ({ ...held, certainty: "if-any", why: whyOf.restart }));
    if (doubt === undefined) return { losses: ended, kept: [...at("container"), ...inVolumes] };
    const unknown = at("container").map((held): Loss => ({ ...held, certainty: "possible", why: doubt }));
    return { losses: [...ended, ...unknown], kept: inVolumes };
  }
  const ended = [...at("container"), ...at("process")].map((held): Loss => {
    const loss = lossOf(held, whyOf[step]);
    if (held.what === "files" && isSideEffect(node)) return { ...loss, danger: "container-data-loss" };
    const mayOutlive = held.what === "tasks" && tasksMayOutlive(node, deleted);
    return mayOutlive ? { ...loss, certainty: "possible" } : loss;
  });
  const further = [...idLoss(node, inVolumes, transition), ...lossOnOwnDisks(node, inVolumes, before)];
  return {
    losses: [...ended, ...further],
    kept: inVolumes.filter(({ what }) => further.every((loss) => loss.what !== what)),
  };
}

/** Only an inspection of the cluster shows whether an agent has persistent volumes, so their danger is added then. */
function lossOf(held: Held, why: string): Loss {
  const danger = dangerOf[held.what];
  const certainty = held.what === "persistent-volumes" ? "if-any" : "certain";
  return { ...held, certainty, why, ...(danger && { danger }) };
}

/** Tasks in Docker containers or in cgroups of their own do not end with the agent's container, and it may recover them. */
function tasksMayOutlive({ old, now }: Affected, deleted: readonly VolumePlan[]): boolean {
  const keepsWorkDir = deleted.every(({ key }) => key !== old.mounts[0]?.volume);
  return old.hostProcesses && keepsWorkDir && now !== undefined && idResetOf(now) === undefined;
}

/** Says why an agent that restarts may not find its tasks again. Undefined if agent recovery promises that it does. */
function recoveryDoubt(
  old: ContainerPlan,
  now: ContainerPlan,
  { before, after }: Transition,
): string | undefined {
  const flags = differences(old, now)
    .filter(({ aspect, name }) => aspect === "flag" && recoveryFlags.pattern.test(name))
    .map(({ name }) => `--${name}`);
  if (flags.length > 0) return `it is not known whether Mesos recovers them when ${list(flags)} changes`;
  const [was = "", is = ""] = [before, after].map(
    ({ readiness }) => readiness.nodes.find(({ key }) => key === old.key)?.version,
  );
  const isBackToZero = isVersion(was) && isVersion(is) && !atLeast(is, was) && !atLeast(is, "1.0.0-rc1");
  return isBackToZero ? `it is not known whether Mesos ${is} reads the checkpoints of ${was}` : undefined;
}

function idLoss({ old, now }: Affected, inVolumes: readonly Held[], { before, after }: Transition): Loss[] {
  if (now === undefined || idResetOf(now) === undefined || inVolumes.length === 0) return [];
  const why =
    idResetOf(now) === idResetOf(old)
      ? whyOf.recreate
      : couldKeepId(old, now, after)
        ? "Mesos accepts more resources or attributes under the old id only with the flag reconfiguration_policy: additive"
        : "Mesos refuses the new settings under the old id";
  return [lossOf(heldBy("agent-id", old, before), why)];
}

/**
 * Finds the disks that start empty although no volume is deleted: one whose mount is dropped, and one that an earlier
 * release left in the container.
 */
function lossOnOwnDisks(
  { old, now, step }: Affected,
  inVolumes: readonly Held[],
  before: ClusterPlan,
): Loss[] {
  if (old.role !== "agent" || inVolumes.length === 0) return [];
  const held = heldBy("persistent-volumes", old, before);
  return disksOf(offeredBy(old)).flatMap(({ root: disk }) => {
    const [was, is] = [old, now ?? old].map((agent) => placeOfFolder(disk, agent));
    if (was === "container")
      return { ...lossOf(held, `${whyOf[step]}, and no mount provides the disk ${disk}`), disk };
    const why = `an empty volume takes the place of your mount for the disk ${disk}`;
    return was === undefined && is === "volume" ? { ...lossOf(held, why), disk } : [];
  });
}

/** A user who changes the version of Mesos or a host does not expect a container of theirs to start over. */
function sideEffects({ before, after }: Transition): (node: Affected) => boolean {
  const isUpgrade = changesMesos(before, after);
  const movesNodes = movesBetween(before, after).length > 0;
  const hasNewAddresses = readdressedHosts([before], after).length > 0;
  return ({ old, now, step }) =>
    isUpgrade ||
    hasNewAddresses ||
    step === "move" ||
    (movesNodes && now !== undefined && getsOtherAddresses(old, now));
}

type Holder = Pick<ContainerPlan, "key" | "role" | "host" | "privateNames">;

/** A volume outlives a container that was removed by hand, so it may be mounted in neither plan. */
function holderOf(volume: VolumePlan, { before, after }: Pick<Transition, "before" | "after">): Holder {
  const holder = [...before.containers, ...after.containers].find(({ mounts }) =>
    mounts.some((mount) => mount.volume === volume.key),
  );
  const { key = volume.key.replace(/-(?:work|data|disk-\w+)$/, ""), privateNames = [] } = holder ?? {};
  return { key, privateNames, role: volume.role, host: volume.host };
}

/** Lists the resource names of the earlier plan's volumes whose contents are among the losses of some changes. */
export function volumesNamedBy(
  changes: readonly Change[],
  plans: Pick<Transition, "before" | "after">,
): string[] {
  const losses = changes.flatMap((change) => change.losses);
  return plans.before.volumes.flatMap((volume) => {
    const holder = holderOf(volume, plans);
    const isNamed = losses.some(({ what, node, volume: name, disk }) => {
      if (volume.role === "user") return what === "volume" && name === shownVolume(volume.key, holder);
      // An agent can lose its id and its reservations in other ways too, but not its sandboxes.
      const telling: Holding = volume.disk === undefined ? "sandboxes" : "persistent-volumes";
      return what === telling && node === holder.key && (disk === undefined || disk === volume.disk);
    });
    return isNamed ? logicalName(plans.before, volume) : [];
  });
}

/**
 * Lists the resource names of the earlier plan's volumes that have something of their own to lose. replicas.ts judges those of
 * the masters and of ZooKeeper together.
 */
export function volumesAtStake(plans: Pick<Transition, "before" | "after" | "lost">): string[] {
  return plans.before.volumes
    .filter((volume) => heldInVolume(volume).length > 0 && !plans.lost.includes(holderOf(volume, plans).key))
    .map((volume) => logicalName(plans.before, volume));
}

function whyDeleted(volume: VolumePlan, { before, after }: Transition): string {
  const now = after.volumes.find(({ key }) => key === volume.key);
  if (now === undefined && volume.disk !== undefined)
    return `the disk ${volume.disk} is removed, or one of your mounts takes its place`;
  if (now === undefined) return volume.role === "user" ? "no container mounts it any more" : whyOf.remove;
  if (logicalName(after, now) !== logicalName(before, volume)) return whyOf.move;
  if (renewedHosts(before, after).has(now.host)) return "the machine is replaced";
  if (now.name === volume.name) return "the cluster's labels change, so its volumes are recreated";
  return "the work_dir is emptied, because its reservations do not fit in the new resources";
}

function contentsOf(volume: VolumePlan, holder: Holder, plan: ClusterPlan): Held[] {
  return heldInVolume(volume).map((what) => ({
    ...heldBy(what, holder, plan),
    ...(what === "volume" && { volume: shownVolume(volume.key, holder) }),
  }));
}

/** Returns the name of one of the user's volumes as the config has it, unless it contains a secret. */
export function shownVolume(key: string, { privateNames = [] }: Pick<Holder, "privateNames">): string {
  return privateNames.includes(key) ? "[secret]" : key.replace(/^volume-/, "");
}

/** The tasks of an agent, with and without checkpoints. */
export function tasksOn(agent: ContainerPlan, plan: ClusterPlan): Held[] {
  return [...heldIn("agent", "container"), ...heldIn("agent", "process")].map((what) =>
    heldBy(what, agent, plan),
  );
}

export function heldBy(what: Holding, { key, host }: Pick<Holder, "key" | "host">, plan: ClusterPlan): Held {
  const found = plan.hosts.find((one) => one.key === host);
  return { what, node: key, host: found?.kind === "ssh" ? hostName(found) : host };
}

function indexOf(
  plan: ClusterPlan,
  operations: readonly ResourceOperation[],
): (kind: ResourceKind, resource: ContainerPlan | VolumePlan) => Operation | undefined {
  const index = new Map(operations.map(({ kind, key, operation }) => [`${kind} ${key}`, operation]));
  return (kind, resource) => index.get(`${kind} ${logicalName(plan, resource)}`);
}
