// Reads Google's machines in a stack's state.
import { valueAt } from "../base/json";
import type { Deployed } from "../model/cluster-change";
import type { GcpMachinePlan } from "../placement/gcp";
import { typeAndName } from "../model/logical-names";
import type { OwnResource } from "../pulumi/program-state";

/** Up to 0.10, a lasting cluster's machines had this time limit by default. They keep it, since only a replacement lifts it. */
export const oldMachineTtl = 8 * 3600;

/**
 * Finds out whether a cluster or pool still has such machines. Unlike those of later releases, they have no description.
 * Once their time is over, their successors get no limit.
 */
export function oldMachines(
  name: string | undefined,
  resources: readonly OwnResource[] = [],
  now = new Date(),
): Pick<Deployed, "oldMachinesEnd"> {
  const end = instancesOf(name, resources)
    .filter(
      ({ outputs = {} }) =>
        (outputs.description ?? "") === "" &&
        Number(valueAt(outputs, ["scheduling", "maxRunDuration", "seconds"])) === oldMachineTtl,
    )
    .map(({ outputs }) => Date.parse(String(outputs?.creationTimestamp)) + oldMachineTtl * 1000)
    .filter((time) => time > now.getTime());
  return end.length === 0 ? {} : { oldMachinesEnd: new Date(Math.min(...end)).toISOString() };
}

/** Lists the machines that a plan would replace, because it gives them another type, zone, disk, image, `spot` or `ttl`. */
export function replacedMachines(
  name: string,
  resources: readonly OwnResource[],
  planned: readonly GcpMachinePlan[],
): { readonly key: string; readonly id: unknown }[] {
  const keptTtl = oldMachines(name, resources).oldMachinesEnd === undefined ? 0 : oldMachineTtl;
  return instancesOf(name, resources).flatMap(({ urn, outputs = {} }) => {
    const wanted = planned.find(({ key }) => key === typeAndName(urn)[1]);
    if (wanted === undefined) return [];
    const ttl = Number(valueAt(outputs, ["scheduling", "maxRunDuration", "seconds"]) ?? 0);
    // Google has already deleted a machine whose time is over.
    const isGone = ttl > 0 && Date.parse(String(outputs.creationTimestamp)) + ttl * 1000 < Date.now();
    const disk = (key: string): unknown => valueAt(outputs, ["bootDisk", "initializeParams", key]);
    const stays =
      outputs.machineType === wanted.machineType &&
      outputs.zone === wanted.zone &&
      disk("size") === wanted.disk.size &&
      disk("type") === wanted.disk.type &&
      !isOtherImage(String(disk("image")), wanted.image) &&
      (valueAt(outputs, ["scheduling", "preemptible"]) === true) === wanted.spot &&
      ttl === (wanted.ttl ?? keptTtl);
    return stays || isGone ? [] : { key: wanted.key, id: outputs.instanceId };
  });
}

/** Google stores an image's link instead of its family. The link shows the project, and in Debian's own names the release. */
function isOtherImage(link: string, family: string): boolean {
  const [, project, name = ""] = /projects\/([^/]+)\/global\/images\/([^/]+)$/.exec(link) ?? [];
  const [wantedProject, wantedName = ""] = family.split("/");
  if (project === undefined) return false;
  const release = (text: string): string | undefined => /^debian-\d+/.exec(text)?.[0];
  return project !== wantedProject || (project === "debian-cloud" && release(name) !== release(wantedName));
}

export function instancesOf(name: string | undefined, resources: readonly OwnResource[]): OwnResource[] {
  return resources.filter(
    ({ type, outputs }) =>
      type === "gcp:compute/instance:Instance" &&
      valueAt(outputs, ["labels", "mesos-matrix-cluster"]) === name,
  );
}
