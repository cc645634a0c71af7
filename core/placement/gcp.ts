import { createHash } from "node:crypto";
import type { GcpTargetSpec, SshHostSpec } from "../model/spec/spec";
import { placements } from "../model/spec/agent-placement";
import { ipNumber, ipText } from "../model/subnet";
import type { Deployed } from "../model/cluster-change";
import type { Ownership } from "../model/inputs";
import { plural } from "../base/text";
import { numbers } from "../base/collections";

/**
 * The plan for a set of Google Cloud machines, made before any of them is created. Resource names start with the value
 * of `network`, plus a random suffix in a new stack (see `nameOn`).
 */
export interface GcpPlan {
  readonly project: string | undefined;
  readonly region: string;
  readonly network: string;
  readonly subnetwork: { readonly name: string; readonly range: string };
  /** The allowed incoming traffic. The network denies everything else. */
  readonly firewalls: readonly GcpFirewallPlan[];
  /** The id of the machines' service account, which has no permissions. */
  readonly account: string;
  /** The machines' network tag, which the firewall rules target. */
  readonly tag: string;
  readonly labels: Readonly<Record<string, string>>;
  /** The owner and expiry to record in the descriptions of the network, the rules and the account. Default: none. */
  readonly ownership?: Ownership;
  readonly machines: readonly GcpMachinePlan[];
  /** Whether new machines reboot once to switch to cgroup v1. Defaults to true. */
  readonly cgroupV1?: boolean;
}

interface GcpFirewallPlan {
  /** The Pulumi resource name. */
  readonly key: string;
  readonly name: string;
  readonly description: string;
  /** IPv4 ranges in CIDR notation. */
  readonly sources: readonly string[];
  readonly allow: readonly { readonly protocol: string; readonly ports?: readonly string[] }[];
}

export interface GcpMachinePlan {
  /** The host's key, such as `h1`. */
  readonly key: string;
  readonly name: string;
  readonly zone: string;
  /** The machine's private IP address, which is chosen before the machine is created. */
  readonly ip: string;
  readonly machineType: string;
  readonly image: string;
  readonly disk: GcpTargetSpec["disk"];
  readonly spot: boolean;
  /** The machine's lifetime in seconds. Undefined if it has no limit. */
  readonly ttl: number | undefined;
}

/** The keys of the firewall rules, which end their names. */
export const firewallKeys = ["ssh", "inside"];

/** The login user on the machines. */
export const gcpUser = "mesos";

/** Describes the planned machines as hosts of an `ssh` target. Their SSH addresses and host keys are not known yet. */
export function gcpHosts({ count }: GcpTargetSpec): SshHostSpec[] {
  const login = { address: "", port: 22, user: gcpUser, identity: undefined };
  return numbers(count).map((n) => ({
    name: `h${n}`,
    login: { ...login, hostKey: undefined, knownHosts: undefined },
    privateAddress: machineAddress(n),
    roles: placements,
  }));
}

/** Returns the private IP address of the nth machine, counting from 1. */
function machineAddress(n: number): string {
  return ipText(ipNumber(range.split("/")[0] ?? "") + firstAddress + n - 1);
}

/** The subnet of the machines' VPC network. Each network is isolated, so they can all use the same range. */
const range = "10.201.0.0/20";

/**
 * The offset of the first machine's address. Google reserves four addresses in each range
 * (https://cloud.google.com/vpc/docs/subnets#unusable-ip-addresses-in-every-subnet).
 */
const firstAddress = 11;

/**
 * Plans all machines of a stack.
 * @param name the name of the cluster or run
 * @param sshFrom the IPv4 ranges that may connect over SSH
 * @param cgroupV1 whether the machines need cgroup v1; defaults to true, in case a cluster added later needs it
 */
export function planGcp(
  name: string,
  target: GcpTargetSpec,
  sshFrom: readonly string[],
  ownership: Ownership,
  cgroupV1 = true,
): GcpPlan {
  const { project, region, count, machineType, image, disk, spot } = target;
  const prefix = `${namePrefix}${name}`;
  return {
    project,
    region,
    network: prefix,
    subnetwork: { name: prefix, range },
    firewalls: [
      {
        key: "ssh",
        name: `${prefix}-ssh`,
        description: "ssh from where the cluster is worked with",
        sources: sshFrom,
        allow: [{ protocol: "tcp", ports: ["22"] }],
      },
      {
        key: "inside",
        name: `${prefix}-inside`,
        description: "everything between the machines of the cluster",
        sources: [range],
        allow: [{ protocol: "all" }],
      },
    ],
    account: accountId(prefix),
    tag: prefix,
    labels: { ...target.labels, ...ownLabels(name, ownership) },
    ownership,
    machines: numbers(count).map((n) => ({
      key: `h${n}`,
      name: `${prefix}-h${n}`,
      zone: zoneOf(target, n),
      ip: machineAddress(n),
      machineType,
      image,
      disk,
      spot,
      ttl: ownership.owner === undefined ? lastingLimit(target, n) : target.ttl,
    })),
    cgroupV1,
  };
}

/** The prefix for Google Cloud resource names. It ensures that they start with a letter, as Google requires. */
export const namePrefix = "mesos-";

/**
 * Derives a service account id by hashing the network's name. The name itself may be too long, because Google limits
 * the id to 30 characters.
 */
export function accountId(network: string): string {
  const hash = createHash("sha256").update(network.slice(namePrefix.length)).digest("hex");
  return `${namePrefix}${hash.slice(0, 16)}`;
}

/** Returns the name of the cluster or pool that a network was created for, if the network has our prefix and suffix. */
export function ownerOfNetwork(network: string): string | undefined {
  const name = /^(.+)-[\da-f]{6}$/.exec(network.slice(namePrefix.length))?.[1];
  return network.startsWith(namePrefix) ? name : undefined;
}

/** Maps a name in the plan to its name in Google Cloud, given the actual name of the stack's network. */
export function nameOn(network: string, plan: GcpPlan, planned: string): string {
  if (network === plan.network) return planned;
  if (planned === plan.account) return accountId(network);
  return planned.startsWith(plan.network) ? `${network}${planned.slice(plan.network.length)}` : planned;
}

/** Summarises what Google will charge for, in one line for previews. */
export function billingNote(target: GcpTargetSpec, isLasting = false): string {
  const { count, machineType, spot, disk } = target;
  const ttl = isLasting && target.isDefaultTtl === true ? undefined : target.ttl;
  const hours = (seconds: number): number => Math.round(seconds / 360) / 10;
  const machines = `${count} ${machineType}${spot ? " spot" : ""} ${plural(count, "machine")}`;
  const parts = `a ${disk.size} GB ${disk.type} disk and an external address`;
  const time = ttl === undefined ? "until you remove the cluster" : `for at most ${hours(ttl)} h (ttl)`;
  return `Google bills ${machines}${count === 1 ? "" : ", each"} with ${parts}, ${time}`;
}

/** Whether machines of an image get Secure Boot. */
export function hasSecureBoot(image: string): boolean {
  return image.startsWith("debian-cloud/");
}

/** Describes the immutable settings of the nth machine, counting from 1. */
export function machineDescription(target: GcpTargetSpec, n: number): string {
  const { project, region, machineType, image, disk, spot } = target;
  const ttl = lastingLimit(target, n);
  const place = [zoneOf(target, n), region, ...(project === undefined ? [] : [project])];
  const kind = [machineType, image, `${disk.size} GB ${disk.type}`, ...(spot ? ["spot"] : [])];
  return [ttl === undefined ? "no time limit" : `${ttl} s`, ...kind, ...place].join(", ");
}

function lastingLimit(
  { ttl, isDefaultTtl, limitedMachines = [] }: GcpTargetSpec,
  n: number,
): number | undefined {
  return isDefaultTtl === true && !limitedMachines.includes(`h${n}`) ? undefined : ttl;
}

/** Makes the default time limit apply to all machines of a temporary cluster, and to old ones that the update keeps. */
export function withTimeLimits(
  target: GcpTargetSpec,
  { owner }: Ownership,
  deployed?: Deployed,
): GcpTargetSpec {
  const { isDefaultTtl: _, ...limited } = target;
  if (owner !== undefined) return limited;
  const limitedMachines = Object.keys(deployed?.oldMachines ?? {}).filter((key) => {
    const n = Number(key.slice(1));
    const host = deployed?.plan?.hosts.find((one) => one.key === key);
    // After a failed first update, no plan describes the machine.
    return n <= target.count && (host?.kind !== "ssh" || host.machine === machineDescription(limited, n));
  });
  return limitedMachines.length === 0 ? target : { ...target, limitedMachines };
}

/** Returns the usual zone of the nth machine, counting from 1. */
export function zoneOf({ zones }: GcpTargetSpec, n: number): string {
  return zones[(n - 1) % zones.length] ?? "";
}

/** Our labels, restricted to what Google allows: at most 63 characters from a-z, 0-9, `_` and `-`. */
function ownLabels(name: string, { id, run, cell, expires }: Ownership): Record<string, string> {
  const labels = {
    "mesos-matrix-run": run,
    "mesos-matrix-cluster": name,
    "mesos-matrix-cell": cell,
    ...(id === undefined ? {} : { "mesos-matrix-id": id }),
    ...(expires === undefined ? {} : { "mesos-matrix-expires": expires }),
  };
  return Object.fromEntries(Object.entries(labels).map(([key, value]) => [key, labelValue(value)]));
}

function labelValue(text: string): string {
  return text
    .toLowerCase()
    .replace(/[^a-z0-9_-]+/g, "-")
    .slice(0, 63);
}
