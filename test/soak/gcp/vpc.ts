import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { networkInterfaces } from "node:os";
import * as path from "node:path";
import { run, tolerant } from "../../lab/run";

/** The IP addresses that exist in the test's network namespace. */
export const addresses = {
  user: "203.0.113.7",
  /** An unrelated client on the internet. */
  stranger: "192.0.2.9",
  metadata: "169.254.169.254",
};

export const gateway = "10.201.0.1";

/** A firewall rule in the API's format. */
export interface FirewallRule {
  readonly sourceRanges?: readonly string[];
  readonly sourceTags?: readonly string[];
  readonly targetTags?: readonly string[];
  readonly allowed?: readonly { readonly IPProtocol: string; readonly ports?: readonly string[] }[];
}

/** A machine's attachment to a network. */
export interface Port {
  /** The name of the machine's network device in the router's namespace. */
  readonly device: string;
  readonly internal: string;
  readonly external: string;
  readonly tags: readonly string[];
  /** Whether `external` serves only the machine's own connections, as with Cloud NAT. */
  readonly isPrivate?: boolean;
}

/**
 * Returns the run's temporary folder. Throws if it is called outside the namespaces that run.ts creates, so
 * that no test can run with internet access.
 */
export function rigFolder(): string {
  const { GCP_RIG_FOLDER: folder } = process.env;
  const devices = Object.keys(networkInterfaces()).filter((name) => !/^(?:lo|vpc\d+)$/.test(name));
  const isolated = devices.length === 0 && run("ip", "route", "show", "default") === "";
  assert.ok(folder !== undefined && isolated, "these tests run only through npm run test:soak gcp");
  for (const address of Object.values(addresses)) run("ip", "addr", "replace", `${address}/32`, "dev", "lo");
  return folder;
}

let networks = 0;

/**
 * A VPC network, implemented as a router in a network namespace. As on Google Cloud, each machine has a /32
 * address and sends all packets to the router. The router translates external addresses and drops traffic
 * that no firewall rule allows, even between machines.
 */
export class Vpc {
  readonly #n = ++networks;
  /**
   * The name of the router's network namespace. It must be unique, because each host's cgroup is named after
   * its namespace, and cgroups are shared with other runs.
   */
  readonly router = `${path.basename(rigFolder())}-${this.#n}`;
  readonly #ports = new Set<Port>();
  #rules: readonly FirewallRule[] = [];

  constructor(readonly mtu = 1460) {
    const link = `vpc${this.#n}`;
    const transit = `100.64.${this.#n}`;
    run("ip", "netns", "add", this.router);
    run("ip", "link", "add", link, "type", "veth", "peer", "name", "uplink", "netns", this.router);
    run("ip", "addr", "add", `${transit}.1/30`, "dev", link);
    run("ip", "link", "set", link, "up");
    this.ip("addr", "add", `${transit}.2/30`, "dev", "uplink");
    this.ip("link", "set", "uplink", "up");
    this.ip("route", "add", "default", "via", `${transit}.1`);
    run("ip", "netns", "exec", this.router, "sysctl", "-qw", "net.ipv4.ip_forward=1");
  }

  ip(...args: readonly string[]): void {
    run("ip", "-n", this.router, ...args);
  }

  /** Adds routes to a machine whose network device is already in the router's namespace. */
  attach(port: Port): void {
    this.ip("addr", "add", `${gateway}/32`, "dev", port.device);
    this.ip("link", "set", port.device, "mtu", String(this.mtu), "up");
    this.ip("route", "add", `${port.internal}/32`, "dev", port.device);
    run("ip", "route", "add", `${port.external}/32`, "via", `100.64.${this.#n}.2`, "src", addresses.user);
    this.#ports.add(port);
    this.enforce();
  }

  detach(port: Port): void {
    this.#ports.delete(port);
    tolerant("ip", "-n", this.router, "link", "del", port.device);
    this.enforce();
  }

  enforce(rules = this.#rules): void {
    this.#rules = rules;
    const ports = [...this.#ports];
    const input = [
      ...["*filter", ":FORWARD DROP [0:0]"],
      "-A FORWARD -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT",
      "-A FORWARD -o uplink -j ACCEPT",
      ...ports.flatMap((port) => rules.flatMap((rule) => accepted(rule, port, ports))),
      ...["COMMIT", "*nat"],
      ...ports.flatMap(({ internal, external, isPrivate = false }) => [
        ...(isPrivate ? [] : [`-A PREROUTING -d ${external} -j DNAT --to-destination ${internal}`]),
        `-A POSTROUTING -s ${internal} -o uplink -j SNAT --to-source ${external}`,
      ]),
      "COMMIT\n",
    ].join("\n");
    execFileSync("ip", ["netns", "exec", this.router, "iptables-restore", "-w"], { input });
  }

  remove(): void {
    run("ip", "netns", "del", this.router);
  }
}

function accepted(rule: FirewallRule, port: Port, all: readonly Port[]): string[] {
  const { sourceRanges = [], sourceTags = [], targetTags, allowed = [] } = rule;
  const tagged = all.filter(({ tags }) => tags.some((tag) => sourceTags.includes(tag)));
  if (targetTags?.some((tag) => port.tags.includes(tag)) === false) return [];
  const matches = allowed.flatMap(({ IPProtocol, ports = [] }) =>
    ports.length === 0
      ? [`-p ${IPProtocol}`]
      : ports.map((range) => `-p ${IPProtocol} --dport ${range.replace("-", ":")}`),
  );
  return [...sourceRanges, ...tagged.map(({ internal }) => internal)].flatMap((source) =>
    matches.map((match) => `-A FORWARD -s ${source} -d ${port.internal} ${match} -j ACCEPT`),
  );
}
