import { advise } from "../base/advice";
import { listFirst } from "../base/text";
import { advisedCluster } from "../inventory/advised-cluster";
import type { ClusterSpec } from "../model/spec/spec";
import { networkName } from "../model/logical-names";
import { subnetBits } from "../model/subnet";
import { candidates, obstacles, overlaps, privateRanges, type UsedRange } from "../model/subnet-choice";
import { listNetworks } from "../engine/docker-queries";
import { PreconditionError } from "../base/errors";
import { blockResource, reserve } from "../system/reservation";
import { machineRanges } from "../system/routes";
import { lastingAddress, selectedMachine } from "../system/machine-selection";
import { shortDigest } from "../base/short-digest";

const reservations = "subnets";
const maxNamed = 3;

/** Thrown if all subnets that a cluster could use are taken. */
export class NoSubnetError extends PreconditionError {}

/**
 * Returns the subnet of the cluster's existing network, or else picks a free one. A new subnet is reserved
 * for a while, so that clusters that start concurrently do not pick the same one.
 * @throws PreconditionError if no subnet is free, or if the cluster is running outside its configured subnet
 */
export async function chooseSubnet({ name, target }: Pick<ClusterSpec, "name" | "target">): Promise<string> {
  const wanted = target.kind === "local" ? target.subnet : undefined;
  const networks = await engineNetworks();
  const own = networks.find(({ network }) => network === networkName(name))?.cidr;
  if (own !== undefined) {
    if (wanted === undefined || overlaps(own, wanted)) return own;
    throw new PreconditionError(
      `${name} is running in ${own} and cannot move to target.subnet ${wanted}\n` +
        `remove it first (${advise("down", advisedCluster(name))}), or write subnet: ${own}`,
    );
  }
  const used = [...networks, ...machineRanges()];
  // Skip the reservation if only one subnet is possible, because a stale reservation would then block the cluster.
  const only = wanted?.endsWith(`/${subnetBits}`) === true;
  const chosen = candidates(wanted === undefined ? privateRanges : [wanted], used, name).find(
    ({ subnet }) => only || reserve(reservations, fileName(subnet), name),
  );
  if (chosen === undefined) throw noFreeSubnetError(wanted, used);
  return chosen.subnet;
}

/** Keeps clusters out of a subnet that the engine has refused. The network that uses it may not be listed yet. */
export function avoidSubnet(subnet: string): void {
  blockResource(reservations, fileName(subnet));
}

function fileName(subnet: string): string {
  const machine = selectedMachine();
  const suffix = machine === undefined ? "" : `-${shortDigest(lastingAddress(machine))}`;
  return subnet.replace("/", "_") + suffix;
}

/**
 * Returns how many more clusters fit into the target's configured subnet, or Infinity if no subnet is
 * configured.
 * @param reclaimable subnets that are taken, but that the caller can free
 * @throws PreconditionError if no further cluster fits
 */
export async function subnetCapacity(
  target: ClusterSpec["target"] | undefined,
  reclaimable: readonly string[] = [],
): Promise<number> {
  if (target?.kind !== "local" || target.subnet === undefined) return Infinity;
  const used = [...(await engineNetworks()), ...machineRanges()];
  const range = target.subnet;
  const room =
    candidates([range], used, "").length + reclaimable.filter((one) => overlaps(one, range)).length;
  if (room === 0) throw noFreeSubnetError(range, used);
  return room;
}

/**
 * If this machine's routes cover every private address range, returns the route that a new cluster's subnet would
 * overlap.
 */
export function coveringRoute(): string | undefined {
  return candidates(privateRanges, machineRanges(), "")[0]?.inside?.name;
}

function noFreeSubnetError(wanted: string | undefined, used: readonly UsedRange[]): PreconditionError {
  // Drop overlapping ranges, because each Docker network also appears as a local route and address.
  const found = obstacles(wanted === undefined ? privateRanges : [wanted], used).filter(
    (range, i, all) => !all.slice(0, i).some(({ cidr }) => overlaps(cidr, range.cidr)),
  );
  const names = found.map(({ name }) => name);
  const by = found.length === 0 ? "clusters that are starting" : listFirst(names, maxNamed);
  const where = wanted === undefined ? privateRanges.join(", ") : `target.subnet ${wanted}`;
  const other =
    wanted === undefined ? "name an unused range as target.subnet" : "name a larger or another range";
  return new NoSubnetError(
    `no /${subnetBits} is free in ${where}: it is taken by ${by}\n` +
      `${other}, or remove clusters (${advise("ls")}) or networks (docker network ls) that you no longer need`,
  );
}

/**
 * Lists all of the engine's networks, whatever their driver. Docker refuses a subnet that overlaps any network,
 * including macvlan and overlay networks.
 */
async function engineNetworks(): Promise<(UsedRange & { readonly network: string })[]> {
  return (await listNetworks({})).flatMap(({ Name: network, IPAM: { Config } }) =>
    (Config ?? [])
      .map(({ Subnet = "" }) => Subnet)
      .filter((cidr) => cidr.includes("."))
      .map((cidr) => ({
        network,
        cidr,
        name: `the Docker network ${network} (${cidr})`,
        kind: "fixed" as const,
      })),
  );
}
