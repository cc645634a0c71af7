import { run, tolerant } from "./run";

/**
 * The network 10.77.<n>.0/24 that connects the emulated hosts of lab `n`. Its switch is in a separate
 * namespace, out of reach of the local Docker firewall. The real machine is the hosts' gateway at .254, and
 * the switch has its own router at .253.
 */
export class LabNetwork {
  readonly #switch: string;
  readonly #outside: string;
  readonly #station: string;

  constructor(readonly n: number) {
    this.#switch = `mmlab${n}-switch`;
    this.#outside = `mmlab${n}-outside`;
    this.#station = `mmlab${n}`;
  }

  /** Returns the IP address with this last octet. Hosts are numbered from 1. */
  address(station: number): string {
    return `10.77.${this.n}.${station}`;
  }

  /** This machine's IP address on the lab network. */
  get caller(): string {
    return this.address(254);
  }

  create(): void {
    run("ip", "netns", "add", this.#switch);
    this.#inSwitch("link", "add", "br0", "type", "bridge");
    this.#inSwitch("addr", "add", `${this.address(253)}/24`, "dev", "br0");
    this.#inSwitch("link", "set", "br0", "up");
    run("ip", "netns", "exec", this.#switch, "sysctl", "-qw", "net.ipv4.ip_forward=1");
    run("ip", "link", "add", this.#station, "type", "veth", "peer", "name", "uplink", "netns", this.#switch);
    this.#inSwitch("link", "set", "uplink", "master", "br0", "up");
    run("ip", "addr", "add", `${this.caller}/24`, "dev", this.#station);
    run("ip", "link", "set", this.#station, "up");
    for (const { table, words } of this.#rules()) run("iptables", "-w", "-t", table, "-I", ...words);
  }

  /** Connects host `n` to the switch, and returns the name of its network namespace. */
  plug(n: number): string {
    const host = this.hostNamespace(n);
    run("ip", "netns", "add", host);
    this.#inSwitch("link", "add", `h${n}`, "type", "veth", "peer", "name", "eth0", "netns", host);
    this.#inSwitch("link", "set", `h${n}`, "master", "br0", "up");
    run("ip", "-n", host, "link", "set", "lo", "up");
    run("ip", "-n", host, "addr", "add", `${this.address(n)}/24`, "dev", "eth0");
    run("ip", "-n", host, "link", "set", "eth0", "up");
    run("ip", "-n", host, "route", "add", "default", "via", this.caller);
    run("ip", "-n", host, "route", "add", `10.78.${this.n}.0/24`, "via", this.address(253));
    return host;
  }

  /** Takes host `n`'s network link down or brings it back up. */
  cable(n: number, state: "up" | "down"): void {
    this.#inSwitch("link", "set", `h${n}`, state);
  }

  /** Limits the traffic to host `n` to a rate such as `4mbit`, until the end of the scope. */
  throttle(n: number, rate: string): Disposable {
    const queue = (verb: string, ...args: string[]): void =>
      void run("tc", "-n", this.#switch, "qdisc", verb, "dev", `h${n}`, "root", ...args);
    queue("add", "tbf", "rate", rate, "burst", "128kb", "latency", "400ms");
    return { [Symbol.dispose]: () => queue("del") };
  }

  /** Creates a network namespace that acts as an outside machine on another subnet, and returns its name. */
  outsider(): string {
    const out = this.#outside;
    run("ip", "netns", "add", out);
    this.#inSwitch("link", "add", "outside", "type", "veth", "peer", "name", "eth0", "netns", out);
    this.#inSwitch("addr", "add", `10.78.${this.n}.1/24`, "dev", "outside");
    this.#inSwitch("link", "set", "outside", "up");
    run("ip", "-n", out, "link", "set", "lo", "up");
    run("ip", "-n", out, "addr", "add", `10.78.${this.n}.2/24`, "dev", "eth0");
    run("ip", "-n", out, "link", "set", "eth0", "up");
    run("ip", "-n", out, "route", "add", "default", "via", `10.78.${this.n}.1`);
    return out;
  }

  /** Has the switch's router send the outsider's packets for an address to host `n`, as any neighbour of that host could. */
  route(address: string, n: number): void {
    this.#inSwitch("route", "add", `${address}/32`, "via", this.address(n));
  }

  /** Removes the network, even if a crash has left only parts of it. */
  remove(hosts: number): void {
    for (let n = 1; n <= hosts; n++) tolerant("ip", "netns", "del", this.hostNamespace(n));
    tolerant("ip", "netns", "del", this.#outside);
    tolerant("ip", "netns", "del", this.#switch);
    tolerant("ip", "link", "del", this.#station);
    for (const { table, words } of this.#rules()) tolerant("iptables", "-w", "-t", table, "-D", ...words);
  }

  hostNamespace(n: number): string {
    return `mmlab${this.n}-h${n}`;
  }

  /**
   * Returns the iptables rules that let hosts download packages. They are needed because Docker blocks packet
   * forwarding on this machine.
   */
  #rules(): { table: string; words: string[] }[] {
    const net = `10.77.${this.n}.0/24`;
    const answers = ["-m", "conntrack", "--ctstate", "RELATED,ESTABLISHED"];
    return [
      { table: "filter", words: ["FORWARD", "-i", this.#station, "-j", "ACCEPT"] },
      { table: "filter", words: ["FORWARD", "-o", this.#station, ...answers, "-j", "ACCEPT"] },
      { table: "nat", words: ["POSTROUTING", "-s", net, "!", "-d", net, "-j", "MASQUERADE"] },
    ];
  }

  #inSwitch(...words: readonly string[]): void {
    run("ip", "-n", this.#switch, ...words);
  }
}
