// Logging in to the machines of `runOn`, and to the machine of a cluster that a run has left there.
import { existsSync, writeFileSync } from "node:fs";
import { isIPv4 } from "node:net";
import { networkInterfaces } from "node:os";
import { advise } from "../../base/advice";
import { shellQuoted } from "../../base/shell";
import type { ClusterSpec, SshHostSpec, SshTarget } from "../../model/spec/spec";
import type { WorkOptions } from "../../engine/docker";
import { listNetworks } from "../../engine/docker-queries";
import { overlaps, type UsedRange } from "../../model/subnet-choice";
import { usesCopiedKey } from "../../records/login-files";
import { engineProblem, forwardingProblem } from "../../ssh/forwarding";
import { type ConnectedMachine, machineFile, type RemoteMachine } from "../../system/machine-selection";
import { HostError, SshLink } from "../../ssh/link";
import { loginText, where } from "../../ssh/login";
import { routesOf } from "../../system/routes";
import { poolHosts } from "../hosts-of-stack";
import { logIn } from "../log-in";
import { usableLogin } from "../logins";
import { asRoot, prepareVariables, script } from "../script";

/** A machine of `runOn`, before its login. */
export interface ListedMachine extends Pick<RemoteMachine, "name" | "pool"> {
  readonly host: SshHostSpec;
}

/**
 * Lists a target's hosts, under the names by which their user knows them.
 * @throws PreconditionError if its pool does not exist
 */
export async function listMachines({
  hosts,
  hostsFrom: pool,
}: Pick<SshTarget, "hosts" | "hostsFrom">): Promise<ListedMachine[]> {
  const all = pool === undefined ? hosts : await poolHosts(pool);
  const byAddress = Map.groupBy(all, ({ login }) => login.address);
  return all.map((host) => {
    const { address, port } = host.login;
    const isAmbiguous = byAddress.get(address)?.length !== 1;
    return { name: host.writtenName ?? (isAmbiguous ? `${address}:${port}` : address), host, pool };
  });
}

/**
 * @param cluster one of the clusters that the machine will run, which decides between the users that could log in
 * @throws HostError
 */
export async function connectMachine(
  listed: ListedMachine,
  cluster: ClusterSpec,
  options: WorkOptions & { readonly prepare: boolean },
): Promise<MachineConnection> {
  return connectOver(await logIn({ ...listed.host, name: listed.name }, cluster, options), listed, options);
}

/** Like `connectMachine`, with a login that it takes over. */
export async function connectOver(
  link: SshLink,
  { name, pool }: ListedMachine,
  options: WorkOptions & { readonly prepare: boolean },
): Promise<MachineConnection> {
  if (!options.prepare || (await link.isUsable(options.signal)))
    return MachineConnection.over(link, { name, pool });
  await installDocker(link, options).finally(() => link.close());
  // Only a new login is in Docker's group.
  return MachineConnection.over(await SshLink.open(link.host, options.signal), { name, pool });
}

/** Logs in to a machine that a record names. @throws HostError */
export async function reconnect({ name, login, pool }: RemoteMachine): Promise<MachineConnection> {
  // The files with a pool's key and with a pinned host key last only as long as the process that wrote them.
  const needsKey = pool !== undefined && login.identity !== undefined && !existsSync(login.identity);
  const listed = needsKey ? await poolHosts(pool) : [];
  const { identity } = listed.find((host) => host.login.address === login.address)?.login ?? login;
  const link = await SshLink.open({ key: name, login: usableLogin({ login: { ...login, identity } }) });
  return MachineConnection.over(link, { name, pool });
}

/** Returns the command that removes what runs have left on a machine. */
export function gcCommandFor(machine: RemoteMachine): string {
  return advise("gc", "--on", onOptionFor(machine));
}

/** Writes the value of `--on` with which another command can log in to a machine. */
export function onOptionFor({ login, pool }: RemoteMachine): string {
  if (pool !== undefined) return JSON.stringify({ kind: "ssh", hostsFrom: pool });
  const { address, port, user, hostKey } = login;
  // Our own files with keys are gone by then.
  const identity = usesCopiedKey(login) ? undefined : login.identity;
  const knownHosts = hostKey === undefined ? login.knownHosts : undefined;
  if ((identity ?? hostKey ?? knownHosts) === undefined) return loginText(login);
  return JSON.stringify({ kind: "ssh", hosts: [{ address, port, user, identity, hostKey, knownHosts }] });
}

async function installDocker(link: SshLink, { onProgress, signal }: WorkOptions): Promise<void> {
  const { key, login } = link.host;
  onProgress(`${key}: installing Docker`);
  const host = {
    name: where(link.host),
    user: login.user,
    needs: { cgroupV1: false, engineBelow: undefined },
  };
  const text = shellQuoted(script(["prepare"], prepareVariables(host, "run")));
  // The second step restores sshd's limits, which one login does not reach.
  const steps = ["prepare", "undo"].map((step) => `printf %s "$text" | { ${asRoot(step)}; }`);
  const { code, stderr } = await link.shell(`text=${text}; ${steps.join(" && ")}`, { timeout: 1800, signal });
  if (code !== 0)
    throw new HostError(`${key}: Docker could not be installed: ${stderr.trim().split("\n").at(-1) ?? ""}`);
}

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
function rangesIn(output: string): UsedRange[] {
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
function callerIpIn(output: string): string {
  const client = /^client (\S+)/m.exec(output)?.[1];
  const own = Object.values(networkInterfaces()).flatMap((addresses = []) => addresses);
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

function sampleIn(output: string): MachineSample | undefined {
  // The two columns after these count guests, which are part of the first two already.
  const ticks = /^cpu +(.*)$/m.exec(output)?.[1]?.split(" ").slice(0, 8).map(Number);
  const kibibytes = /^MemAvailable: +(\d+)/m.exec(output)?.[1];
  if (ticks === undefined || kibibytes === undefined) return undefined;
  const all = ticks.reduce((sum, one) => sum + one, 0);
  return { ticks: { all, idle: ticks[3] ?? 0 }, freeMemory: Number(kibibytes) * 1024 };
}
