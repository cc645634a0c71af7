import { Machine } from "../machine";
import { quotaExceeded, stockOut } from "./errors";
import { identity, linkTo, nameOf, parentOf, pathOf, type Project, region, type Resource } from "./project";

/** The instance fields that the fake API uses. */
export interface Instance extends Resource {
  readonly id: string;
  readonly name: string;
  readonly selfLink: string;
  readonly machineType: string;
  readonly tags: { readonly items?: string[] };
  readonly metadata: { readonly items?: { key: string; value: string }[] };
  readonly serviceAccounts?: { email: string }[];
  readonly disks: {
    initializeParams: { sourceImage: string; diskSizeGb: string; diskType?: string; labels: object };
  }[];
  readonly networkInterfaces: {
    subnetwork: string;
    networkIP?: string;
    accessConfigs?: { natIP?: string }[];
  }[];
}

export const cpusOf = (machineType: string): number => Number(machineType.split("-").at(-1)) || 2;

export const cpusInUse = (project: Project): number =>
  (project.all("instances") as Instance[]).reduce((sum, { machineType }) => sum + cpusOf(machineType), 0);

/** Creates an instance with a boot disk, and starts the instance. */
export async function createInstance(project: Project, path: string, asked: Instance): Promise<void> {
  await project.slowInstances;
  const { cpuQuota = Infinity, exhaustedZones = [] } = project.restrictions;
  if (exhaustedZones.includes(nameOf(parentOf(parentOf(path))))) throw stockOut(parentOf(parentOf(path)));
  if (cpusInUse(project) + cpusOf(asked.machineType) > cpuQuota)
    throw quotaExceeded("CPUS", cpuQuota, region);
  const [card] = asked.networkInterfaces;
  const [boot] = asked.disks;
  for (const { email } of asked.serviceAccounts ?? [])
    project.get(`${path.split("/zones/")[0] ?? ""}/serviceAccounts/${email}`);
  const { network } = project.get(card?.subnetwork ?? "");
  const vpc = project.vpcs.get(pathOf(network));
  if (card === undefined || boot === undefined || vpc === undefined) throw new Error(`${path} is incomplete`);

  const { networkIP = `10.201.0.${100 + project.machines.size}`, accessConfigs = [] } = card;
  const port = { internal: networkIP, tags: asked.tags.items ?? [], isPrivate: accessConfigs.length === 0 };
  const machine = new Machine(asked.name, vpc, port, project.preload);
  const zone = linkTo(parentOf(parentOf(path)));
  const disk = diskOf(path);
  const { initializeParams, ...attached } = boot;
  const {
    sourceImage,
    diskSizeGb,
    diskType = `${parentOf(parentOf(path))}/diskTypes/pd-standard`,
    labels,
  } = initializeParams;
  project.resources.set(disk, {
    ...{ ...identity(disk), zone, labels, sizeGb: diskSizeGb, type: linkTo(diskType) },
    sourceImage: linkTo(sourceImage.replace(/family\/(.*)/, "$1-bookworm-v20260101")),
  });
  // Drop `params`, which is an input-only field.
  const kept = Object.fromEntries(Object.entries(asked).filter(([key]) => key !== "params"));
  project.resources.set(path, {
    ...{ ...kept, ...identity(path), zone, status: "RUNNING", labelFingerprint: "AAAA" },
    machineType: linkTo(asked.machineType),
    metadata: { ...asked.metadata, fingerprint: "AAAA" },
    disks: [
      { ...attached, source: linkTo(disk), deviceName: "persistent-disk-0", mode: "READ_WRITE", diskSizeGb },
    ],
    networkInterfaces: [
      {
        ...{
          ...card,
          networkIP,
          name: "nic0",
          network,
          subnetwork: linkTo(card.subnetwork),
          stackType: "IPV4_ONLY",
        },
        accessConfigs: accessConfigs.map((one) => ({
          ...one,
          natIP: machine.port.external,
          networkTier: "PREMIUM",
        })),
      },
    ],
  });
  project.machines.set(path, machine);
  await machine.start(project.beforeBoot);
}

/**
 * Deletes an instance. Tests also call this to simulate Google reclaiming a spot machine or deleting an
 * expired machine.
 */
export async function deleteInstance(project: Project, path: string): Promise<void> {
  const machine = project.machines.get(path);
  project.machines.delete(path);
  project.resources.delete(path);
  project.resources.delete(diskOf(path));
  await machine?.remove();
}

const diskOf = (instance: string): string => `${parentOf(parentOf(instance))}/disks/${nameOf(instance)}`;
