import { writeFileSync } from "node:fs";
import { isIPv4 } from "node:net";
import { listNetworks } from "../../engine/docker-queries";
import { httpGet } from "../../engine/http-get";
import { type ConnectedMachine, machineFile, type RemoteMachine } from "../../system/machine-selection";
import { engineProblem, forwardingProblem } from "../../ssh/forwarding";
import type { SshLink } from "../../ssh/link";
import { overlaps, type UsedRange } from "../../model/subnet-choice";
import { routesOf } from "../../system/routes";

/** How long a machine that seems lost may take to prove otherwise. ssh gives up on a silent host sooner. */
const answerSeconds = 45;

/** A reading of a machine's counters. */
export interface MachineSample {
  /** The clock ticks of all its processors since it booted, and those in which they were idle. */
  readonly ticks: { readonly all: number; readonly idle: number };
  /** In bytes. */
  readonly freeMemory: number;
}

/** A login to a machine that runs whole clusters. It carries all the traffic of all the clusters there. */
export class MachineConnection implements AsyncDisposable {
  readonly #lost = new AbortController();
  #closing: Promise<void> | undefined;

  private constructor(
    readonly machine: ConnectedMachine,
    private readonly link: SshLink,
  ) {
    void link.ended.then(() => this.#lose("the ssh connection ended"));
  }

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
      const machine = { ...about, login: link.host.login, ...link.sockets };
      const ranges = await withoutDockerNetworks(rangesIn(network.stdout), link.engine);
      writeFileSync(machineFile(machine, "ranges"), JSON.stringify(ranges));
      return new MachineConnection(machine, link);
    } catch (error) {
      await link.close();
      throw error;
    }
  }

  /** Aborts when the machine or its engine stops answering. The reason is a phrase that says which. */
  get lost(): AbortSignal {
    return this.#lost.signal;
  }

  /** Whether the machine's engine answers now. If it does not, the machine is lost. */
  async answers(): Promise<boolean> {
    const deadline = AbortSignal.any([this.lost, AbortSignal.timeout(answerSeconds * 1000)]);
    const answer = await httpGet({ socketPath: this.link.engineSocket }, "/_ping", {}, deadline).catch(
      () => undefined,
    );
    if (answer?.status !== 200) this.#lose("it stopped answering");
    return !this.lost.aborted;
  }

  /** Returns undefined if the machine is lost, or is not Linux. */
  async sample(): Promise<MachineSample | undefined> {
    // An upload may delay the answer for long, and a timeout would end the login.
    const answer = await this.link.shell(sampleScript, { timeout: 1800 }).catch(() => undefined);
    return answer && sampleIn(answer.stdout);
  }

  [Symbol.asyncDispose](): Promise<void> {
    this.#closing ??= this.link.close();
    return this.#closing;
  }

  #lose(why: string): void {
    if (this.#closing !== undefined) return;
    this.#lost.abort(why);
    // Whatever still waits for the machine then fails at once.
    void this[Symbol.asyncDispose]();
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
