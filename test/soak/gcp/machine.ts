import { rm } from "node:fs/promises";
import * as path from "node:path";
import { LabHost } from "../../lab/host";
import { run } from "../../lab/run";
import { installGuest } from "./guest";
import { tools } from "./tools";
import { gateway, type Port, rigFolder, type Vpc } from "./vpc";

let machines = 0;

/**
 * A fake Compute Engine instance. It is an emulated host on a VPC network, and runs a minimal Debian 12 with
 * only cgroup v2.
 */
export class Machine {
  readonly port: Port;
  readonly host: LabHost;
  readonly #namespace: string;

  constructor(
    readonly name: string,
    readonly vpc: Vpc,
    { internal, ...port }: Pick<Port, "internal" | "tags" | "isPrivate">,
    preload?: string,
  ) {
    const n = ++machines;
    this.port = { device: `m${n}`, internal, external: `198.51.100.${n}`, ...port };
    this.#namespace = `${vpc.router}-m${n}`;
    const network = {
      address: () => internal,
      hostNamespace: () => this.#namespace,
      plug: () => this.#plug(),
      cable: (_n: number, state: string) => vpc.ip("link", "set", this.port.device, state),
    };
    const shared = preload === undefined ? {} : { "/preload": preload };
    const options = { shared, docker: false, cgroupV2: true, layer: tools.image, waitForBoot: false };
    this.host = new LabHost(n, network, path.join(rigFolder(), `m${n}`), options);
  }

  async start(beforeBoot?: (host: LabHost) => void): Promise<void> {
    await this.host.build("/dev/null");
    installGuest(this.host.root, this.name, this.port.internal);
    beforeBoot?.(this.host);
    await this.host.powerOn();
  }

  /** Removes the machine abruptly. As with a deleted instance, its open connections are not closed. */
  async remove(): Promise<void> {
    this.vpc.detach(this.port);
    await this.host.powerOff();
    this.host.dismantle();
    run("ip", "netns", "del", this.#namespace);
    await rm(this.host.folder, { recursive: true, force: true, maxRetries: 10 });
  }

  #plug(): string {
    const ip = (...args: string[]): string => run("ip", "-n", this.#namespace, ...args);
    run("ip", "netns", "add", this.#namespace);
    this.vpc.ip(
      "link",
      "add",
      this.port.device,
      "type",
      "veth",
      "peer",
      "name",
      "ens4",
      "netns",
      this.#namespace,
    );
    ip("link", "set", "lo", "up");
    ip("addr", "add", `${this.port.internal}/32`, "dev", "ens4");
    // A real machine learns the MTU by DHCP.
    ip("link", "set", "ens4", "mtu", String(this.vpc.mtu), "up");
    ip("route", "add", "default", "via", gateway, "dev", "ens4", "onlink");
    this.vpc.attach(this.port);
    return this.#namespace;
  }
}
