import { shortDigest } from "../base/short-digest";

/**
 * The prefix length of a cluster's subnet: 16 blocks of 256 addresses. ZooKeeper and the masters use the first block.
 */
export const subnetBits = 20;

/**
 * Assigns each container a fixed address that does not change when other containers are added. This matters because
 * Mesos uses an agent's address as its hostname, and treats an agent whose hostname changes as a new agent. Node and
 * group numbers start at 1.
 */
export class Addresses {
  readonly #base: number;

  /** @param subnet a /20 in CIDR notation */
  constructor(readonly subnet: string) {
    const [address = "", bits] = subnet.split("/");
    if (Number(bits) !== subnetBits) throw new Error(`subnet ${subnet} must be a /${subnetBits}`);
    this.#base = ipNumber(address);
  }

  gateway(): string {
    return ipText(this.#base + 1);
  }

  /** The address of the test's container. */
  test(): string {
    return ipText(this.#base + 2);
  }

  zookeeper(n: number): string {
    return ipText(this.#base + 10 + n);
  }

  master(n: number): string {
    return ipText(this.#base + 20 + n);
  }

  leaderProxy(): string {
    return ipText(this.#base + 20);
  }

  marathon(n: number): string {
    return ipText(this.#base + 30 + n);
  }

  mesosDns(): string {
    return ipText(this.#base + 41);
  }

  resolver(): string {
    return ipText(this.#base + 42);
  }

  loadBalancer(): string {
    return ipText(this.#base + 51);
  }

  /** The addresses for the user's own containers. */
  users(): string[] {
    return Array.from({ length: 40 }, (_, i) => ipText(this.#base + 60 + i));
  }

  agent(group: number, n: number): string {
    return ipText(this.#base + group * 256 + n);
  }
}

/** Whether an address belongs to an agent or to a BRIDGE task. Its Docker proxy takes those from the subnet's end. */
export function isAgentOrTask(gateway: string, address: string): boolean {
  const offset = ipNumber(address) - ipNumber(gateway) + 1;
  return offset >= 256 && offset < 2 ** (32 - subnetBits);
}

/** Lists the addresses that are reserved for relay containers. They are never assigned to a planned container. */
export function relayAddresses(gateway: string): string[] {
  return Array.from({ length: 150 }, (_, i) => ipText(ipNumber(gateway) + 99 + i));
}

/** Converts a dotted IPv4 address such as `10.192.16.0` to a number. */
export function ipNumber(address: string): number {
  return address.split(".").reduce((sum, part) => sum * 256 + Number(part), 0);
}

/** Converts a number to a dotted IPv4 address. */
export function ipText(value: number): string {
  return [24, 16, 8, 0].map((shift) => Math.floor(value / 2 ** shift) % 256).join(".");
}

/**
 * Returns the empty Docker network that gives a cluster's resolver an address of its own on a host. Containers on any of
 * the host's networks reach its gateway, and other machines do not, because it is link-local. It is one of 8,192 subnets
 * below those of the clouds' metadata servers. If two clusters' names lead to the same subnet, Docker refuses the second
 * network. The host's firewall must let containers reach the gateway on port 53.
 */
export function resolverNetwork(cluster: string): { readonly subnet: string; readonly gateway: string } {
  const base = ipNumber("169.254.32.0") + (Number.parseInt(shortDigest(cluster), 16) % 8192) * 4;
  return { subnet: `${ipText(base)}/30`, gateway: ipText(base + 1) };
}
