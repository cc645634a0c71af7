// Reads Google's machines in a stack's state.
import { valueAt } from "../base/json";
import type { GcpPlan } from "../placement/gcp";
import { typeAndName } from "../model/logical-names";
import type { OwnResource } from "../pulumi/program-state";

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

export function keyOf({ urn }: OwnResource): string {
  return typeAndName(urn)[1];
}

export function ttlOf({ outputs }: OwnResource): number | undefined {
  return Number(valueAt(outputs, ["scheduling", "maxRunDuration", "seconds"])) || undefined;
}

export function endOf(instance: OwnResource): number {
  return Date.parse(String(instance.outputs?.creationTimestamp)) + (ttlOf(instance) ?? Infinity) * 1000;
}

/** Whether Google has already deleted a machine. */
export function isOver(instance: OwnResource): boolean {
  return endOf(instance) <= Date.now();
}
