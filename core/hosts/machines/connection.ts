import { writeFileSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { isIPv4 } from "node:net";
import { listNetworks } from "../../engine/docker-queries";
import { type ConnectedMachine, machineFile, type RemoteMachine } from "../../system/machine-selection";
import { engineProblem, forwardingProblem } from "../../ssh/forwarding";
import type { SshLink } from "../../ssh/link";
import { overlaps, type UsedRange } from "../../model/subnet-choice";
import { routesOf } from "../../system/routes";

/** A reading of a machine's counters. */
export interface MachineSample {
  /** The clock ticks of all its processors since it booted, and those in which they were idle. */
  readonly ticks: { readonly all: number; readonly idle: number };
  /** In bytes. */
  readonly freeMemory: number;
}

/** A login to a machine that runs whole clusters. It carries all the traffic of all the clusters there. */
export class MachineConnection implements AsyncDisposable {
  private constructor(
    readonly machine: ConnectedMachine,
    readonly link: SshLink,
  ) {}

  /**
   * Takes over a login.
   * @throws HostError if it cannot use the machine's engine
   */
  static async over(link: SshLink, about: Omit<RemoteMachine, "login">): Promise<MachineConnection> {
    try {
      const [problem, refusal, network] = await Promise.all([
        engineProblem(link),
        // Nothing listens on the discard port, so the answer comes at once.
        forwardingProblem(link, "127.0.0.1", 9),
        link.shell(networkScript, { timeout: 60 }),
      ]);
      const obstacle = refusal ?? problem;
      if (obstacle !== undefined) throw obstacle;
      const callerIp = callerIpIn(network.stdout);
      const machine = { ...about, login: link.host.login, ...link.sockets, callerIp };
      const ranges = await withoutDockerNetworks(rangesIn(network.stdout), link.engine);
      writeFileSync(machineFile(machine, "ranges"), JSON.stringify(ranges));
      return new MachineConnection(machine, link);
    } catch (error) {
      await link.close();
      throw error;
    }
  }

  /** Returns undefined if the machine is lost, or is not Linux. */
  async sample(): Promise<MachineSample | undefined> {
    // An upload may delay the answer for long, and a timeout would end the login.
    const answer = await this.link.shell(sampleScript, { timeout: 1800 }).catch(() => undefined);
    return answer && sampleIn(answer.stdout);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.link.close();
  }
}

const networkScript = 'echo "client ${SSH_CONNECTION%% *}"; cat /etc/resolv.conf /proc/net/fib_trie';
const sampleScript = "grep -hE '^(cpu |MemAvailable:)' /proc/stat /proc/meminfo";

/** A cluster's subnet must hide neither the machine's own networks nor the way back to this machine. */
export function rangesIn(output: string): UsedRange[] {
  const names = { client: "the ssh client's address", nameserver: "the name server" };
  const addresses = [...output.matchAll(/^(client|nameserver)\s+(\S+)/gm)].flatMap(
    ([, kind, ip = ""]): UsedRange[] =>
      isIPv4(ip)
        ? [{ cidr: `${ip}/32`, name: `${names[kind as keyof typeof names]} ${ip}`, kind: "fixed" }]
        : [],
  );
  return [...routesOf(output), ...addresses];
}

/** A machine that sees ssh come from one of this machine's own addresses has a route back. Otherwise a router is between. */
export function callerIpIn(output: string, interfaces = networkInterfaces()): string {
  const client = /^client (\S+)/m.exec(output)?.[1];
  const own = Object.values(interfaces).flatMap((addresses = []) => addresses);
  return (
    own.find(({ address, family, internal }) => address === client && family === "IPv4" && !internal)
      ?.address ?? ""
  );
}

/** The engine's networks come and go, so each cluster lists them anew. */
async function withoutDockerNetworks(ranges: readonly UsedRange[], engine: string): Promise<UsedRange[]> {
  const subnets = (await listNetworks({}, { engine }))
    .flatMap(({ IPAM }) => IPAM.Config ?? [])
    .flatMap(({ Subnet = "" }) => (Subnet.includes(".") ? Subnet : []));
  const isOfDocker = ({ cidr, kind }: UsedRange): boolean =>
    kind === "route" &&
    subnets.some((subnet) => cidr === subnet || (cidr.endsWith("/32") && overlaps(cidr, subnet)));
  return ranges.filter((range) => !isOfDocker(range));
}

export function sampleIn(output: string): MachineSample | undefined {
  // The two columns after these count guests, which are part of the first two already.
  const ticks = /^cpu +(.*)$/m.exec(output)?.[1]?.split(" ").slice(0, 8).map(Number);
  const kibibytes = /^MemAvailable: +(\d+)/m.exec(output)?.[1];
  if (ticks === undefined || kibibytes === undefined) return undefined;
  const all = ticks.reduce((sum, one) => sum + one, 0);
  return { ticks: { all, idle: ticks[3] ?? 0 }, freeMemory: Number(kibibytes) * 1024 };
}
