// Finds a cluster's containers through Docker, and reaches their ports, on this machine or on lab hosts.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { type AddressInfo, createServer, type Server } from "node:net";
import type { LabHost } from "../../lab/host";
import { finish } from "../../lab/run";
import { succeeds } from "../harness";

/** A running container of the cluster. */
export interface Node {
  /** Such as `agent-1` or `db`. */
  readonly key: string;
  readonly role: string;
  /** The host's name in the spec, or `local`. */
  readonly host: string;
  /** The paths at which it has the user's volumes, by their names in the file. */
  readonly volumes: Readonly<Record<string, string>>;
  /** The arguments and variables with which the container was created. */
  readonly settings: readonly string[];
  /** Runs a shell script in the container, and returns its output. */
  sh(script: string, ...args: string[]): Promise<string>;
  /** Returns a `host:port` at which this process reaches the node's main port. */
  address(): Promise<string>;
}

interface Inspected {
  readonly Id: string;
  readonly Args: readonly string[];
  readonly Config: {
    readonly Labels: Readonly<Record<string, string>>;
    readonly Env: readonly string[] | null;
  };
  readonly Mounts: readonly { readonly Name?: string; readonly Destination: string }[];
  readonly NetworkSettings: { readonly Networks: Readonly<Record<string, Endpoint>> };
}

interface Endpoint {
  /** Empty while Docker restarts the container, as it does with a Marathon that has lost its master. */
  readonly IPAddress: string;
  readonly IPAMConfig: { readonly IPv4Address?: string } | null;
}

const usualPorts: Readonly<Record<string, number>> = {
  zookeeper: 2181,
  master: 5050,
  agent: 5051,
  marathon: 8080,
};

/** Copies its input to a TCP port and the answer to its output, until either side closes. */
const relay = 'exec 3<>"/dev/tcp/$0/$1" || exit; cat <&3 & exec >&-; cat >&3; kill $!';

export class Site implements Disposable {
  readonly #tunnels = new Map<string, Promise<Server>>();

  /** @param hosts the lab's hosts by their names in the spec. Without them, the cluster is on this machine. */
  constructor(
    private readonly cluster: string,
    private readonly hosts?: Readonly<Record<string, LabHost>>,
  ) {}

  async nodes(): Promise<Node[]> {
    const engines = Object.entries<LabHost | undefined>(this.hosts ?? { local: undefined });
    const found = await Promise.all(engines.map(([name, host]) => this.#nodesOn(name, host)));
    return found.flat().toSorted((a, b) => a.key.localeCompare(b.key));
  }

  [Symbol.dispose](): void {
    for (const tunnel of this.#tunnels.values()) void tunnel.then((server) => server.close());
  }

  async #nodesOn(name: string, host: LabHost | undefined): Promise<Node[]> {
    const docker = (...args: string[]): Promise<string> =>
      succeeds(finish(host?.command(["docker", ...args]) ?? ["docker", ...args]));
    const listed = await docker("ps", "--quiet", "--filter", `label=mesos-matrix.cluster=${this.cluster}`);
    if (listed === "") return [];
    const containers = JSON.parse(await docker("inspect", ...listed.trim().split("\n"))) as Inspected[];
    const prefix = `${this.cluster}-volume-`;
    return containers.map(({ Id, Args, Config: { Labels, Env }, Mounts, NetworkSettings }) => {
      const role = Labels["mesos-matrix.role"] ?? "";
      const volumes = Mounts.flatMap(({ Name = "", Destination }) =>
        Name.startsWith(prefix) ? [[Name.slice(prefix.length), Destination] as const] : [],
      );
      const [endpoint] = Object.values(NetworkSettings.Networks);
      // An agent with Docker tasks may share another container's network.
      const ip = flagIn(Args, "ip") ?? endpoint?.IPAMConfig?.IPv4Address ?? endpoint?.IPAddress;
      return {
        key: Labels["mesos-matrix.node"] ?? "",
        role,
        host: name,
        volumes: Object.fromEntries(volumes),
        settings: [...Args, ...(Env ?? [])],
        sh: (script, ...args) => docker("exec", "--user", "0", Id, "sh", "-c", script, "sh", ...args),
        address: async () =>
          host === undefined
            ? `${ip}:${usualPorts[role]}`
            : await this.#tunnel(host, Number.parseInt(Labels["mesos-matrix.ports"] ?? "")),
      };
    });
  }

  /** The hosts' firewall keeps this machine out, so each connection is made from the host's own network. */
  async #tunnel(host: LabHost, port: number): Promise<string> {
    const key = `${host.address}:${port}`;
    const tunnel = this.#tunnels.get(key) ?? openTunnel(host, port);
    this.#tunnels.set(key, tunnel);
    return `127.0.0.1:${((await tunnel).address() as AddressInfo).port}`;
  }
}

export function flagIn(settings: readonly string[], name: string): string | undefined {
  return settings.find((one) => one.startsWith(`--${name}=`))?.slice(name.length + 3);
}

/** The path is another one on an agent with Docker tasks. */
export function workDirOf(agent: Node): string {
  return flagIn(agent.settings, "work_dir") ?? "/var/lib/mesos";
}

async function openTunnel(host: LabHost, port: number): Promise<Server> {
  const server = createServer((socket) => {
    const [program = "", ...args] = host.command(["bash", "-c", relay, host.address, String(port)]);
    const child = spawn(program, args, { stdio: ["pipe", "pipe", "ignore"] });
    socket.pipe(child.stdin).on("error", () => socket.destroy());
    child.stdout.pipe(socket).on("error", () => socket.destroy());
    socket.on("close", () => child.stdin.end());
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return server;
}
