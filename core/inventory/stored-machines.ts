// Reads Google's machines in a stack's state.
import { valueAt } from "../base/json";
import type { Deployed } from "../model/cluster-change";
import type { GcpPlan } from "../placement/gcp";
import { typeAndName } from "../model/logical-names";
import type { OwnResource } from "../pulumi/program-state";

/** Up to 0.10, a lasting cluster's machines had this time limit by default. They keep it, since only a replacement lifts it. */
const oldTtl = 8 * 3600;

/** Finds the machines of a cluster or pool that still run with that limit. Unlike later ones, they have no description. */
export function oldMachines(
  name: string | undefined,
  resources: readonly OwnResource[] = [],
): Pick<Deployed, "oldMachines"> {
  const ends = instancesOf(name, resources)
    .filter((one) => (one.outputs?.description ?? "") === "" && ttlOf(one) === oldTtl && !isOver(one))
    .map((one) => [keyOf(one), new Date(endOf(one)).toISOString()] as const);
  return ends.length === 0 ? {} : { oldMachines: Object.fromEntries(ends) };
}

/** Keeps that limit on the machines of a pool that its plan does not replace for another reason. */
export function withOldLimits(name: string, resources: readonly OwnResource[], plan: GcpPlan): GcpPlan {
  const old = oldMachines(name, resources).oldMachines ?? {};
  const limiting = (keys: readonly string[]): GcpPlan => ({
    ...plan,
    machines: plan.machines.map((one) => (keys.includes(one.key) ? { ...one, ttl: one.ttl ?? oldTtl } : one)),
  });
  const lost = lostMachines(name, resources, limiting(Object.keys(old)));
  return limiting(Object.keys(old).filter((key) => lost.every((one) => one.key !== key)));
}

/** Lists the machines of a pool that its plan drops or replaces. */
export function lostMachines(
  name: string,
  resources: readonly OwnResource[],
  { project, machines }: Pick<GcpPlan, "project" | "machines">,
): { readonly key: string; readonly id: unknown }[] {
  return instancesOf(name, resources).flatMap((instance) => {
    const { outputs = {} } = instance;
    const wanted = machines.find(({ key }) => key === keyOf(instance));
    const disk = (key: string): unknown => valueAt(outputs, ["bootDisk", "initializeParams", key]);
    const stays =
      wanted !== undefined &&
      // `checkProject` refuses another project that only the provider names.
      (project === undefined || outputs.project === project) &&
      outputs.machineType === wanted.machineType &&
      outputs.zone === wanted.zone &&
      disk("size") === wanted.disk.size &&
      disk("type") === wanted.disk.type &&
      isOfFamily(String(disk("image")), wanted.image) &&
      (valueAt(outputs, ["scheduling", "preemptible"]) === true) === wanted.spot &&
      ttlOf(instance) === wanted.ttl;
    return stays || isOver(instance) ? [] : { key: keyOf(instance), id: outputs.instanceId };
  });
}

/** Google stores an image's link instead of its family. Its provider keeps a machine if the image is named after the family. */
function isOfFamily(link: string, image: string): boolean {
  const [, project, name = ""] = /projects\/([^/]+)\/global\/images\/([^/]+)$/.exec(link) ?? [];
  const [wantedProject, family = ""] = image.split("/");
  return project === undefined || (project === wantedProject && name.includes(family.replace(/-arm64$/, "")));
}

export function instancesOf(name: string | undefined, resources: readonly OwnResource[]): OwnResource[] {
  return resources.filter((one) => name !== undefined && poolOf(one) === name);
}

/** Returns the name of the cluster or pool that has a machine. Undefined for other resources. */
export function poolOf({ type, outputs }: OwnResource): string | undefined {
  const name = valueAt(outputs, ["labels", "mesos-matrix-cluster"]) as string | undefined;
  return type === "gcp:compute/instance:Instance" ? name : undefined;
}

function keyOf({ urn }: OwnResource): string {
  return typeAndName(urn)[1];
}

function ttlOf({ outputs }: OwnResource): number | undefined {
  return Number(valueAt(outputs, ["scheduling", "maxRunDuration", "seconds"])) || undefined;
}

function endOf(instance: OwnResource): number {
  return Date.parse(String(instance.outputs?.creationTimestamp)) + (ttlOf(instance) ?? Infinity) * 1000;
}

/** Whether Google has already deleted a machine. */
function isOver(instance: OwnResource): boolean {
  return endOf(instance) <= Date.now();
}
