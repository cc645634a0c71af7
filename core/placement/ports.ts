import type { ClusterSpec } from "../model/spec/spec";
import { numbers } from "../base/collections";
import { overlap, type Range } from "../model/spec/port-ranges";
import type { PortsOf, RemoteHost, RemoteInputs } from "../model/inputs";
import { hostIdOf } from "../model/host-moves";
import { asDeployed, hostsOf, placeNodes } from "./placed-nodes";
import { type ClaimingNode, claimingNodes } from "./port-claims";
import { LABEL } from "../model/labels";
import type { ClusterPlan, ContainerPlan } from "../model/plan";
import { hostId } from "../model/logical-names";

/** The ports already in use on a host. */
export interface TakenPorts {
  /** Whether a port is reserved by another mesos-matrix cluster, even if that cluster is not running. */
  readonly ours: (port: number) => boolean;
  /** Whether a program that is not part of this cluster is listening on a port. */
  readonly foreign: (port: number) => boolean;
}

/** A port that the cluster needs, but that another program is using. */
export interface PortTaken {
  readonly host: string;
  readonly container: string;
  readonly port: number;
}

interface ChosenPorts {
  readonly ports: Readonly<Record<string, PortsOf>>;
  readonly taken: readonly PortTaken[];
}

/** Each additional cluster or node on a host gets ports that are 100 higher than those of the previous one. */
const step = 100;
/** Task port ranges for agents that share a host, all below the ephemeral range. */
export const taskBlocks = [...blocks(31_000, 32_700), ...blocks(21_000, 30_900)];

/**
 * Chooses ports for containers that use host networking. Existing containers keep their ports. New containers get the
 * default ports, or higher ones if another of our clusters uses the defaults. If an unrelated program uses a port, the
 * function reports the conflict instead of choosing another port. So it does for a port that cannot move.
 */
export function choosePorts(
  containers: readonly ClaimingNode[],
  takenOn: (host: string) => TakenPorts,
  keptOn: (host: string, container: string) => PortsOf | undefined,
): ChosenPorts {
  const used = new Set<string>();
  const use = (host: string, { listen, tasks }: PortsOf): void => {
    for (const port of [...listen, ...(tasks ?? [])]) used.add(`${host} ${port}`);
  };
  const ports: Record<string, PortsOf> = {};
  const taken: PortTaken[] = [];
  for (const { key, host } of containers) {
    const own = keptOn(host, key);
    if (own !== undefined) use(host, own);
  }
  for (const { key, host, role, listen, claims, isPinned = false } of containers) {
    const { ours, foreign } = takenOn(host);
    const mine = (port: number): boolean => ours(port) || used.has(`${host} ${port}`);
    // An agent with claims does not offer its block, so that block may overlap them.
    const neighbours = claims === undefined ? containers.filter((one) => one.host === host) : [];
    const claimed = neighbours.flatMap((one) => one.claims ?? []);
    const isFree = (block: Range): boolean =>
      overlap([block], claimed) === undefined && !numbers(step).some((n) => mine(block[0] + n - 1));
    // The ports of the user's containers are forwarded, so any free ones will do.
    const isForwarded = role === "user";
    const earlier = keptOn(host, key);
    const kept = isForwarded && earlier?.listen.length !== listen.length ? undefined : earlier;
    const chosen = kept ?? {
      listen: shifted(
        listen,
        (port, shift) => !isPinned && (mine(port) || ((shift > 0 || isForwarded) && foreign(port))),
      ),
      tasks: role === "agent" ? taskBlocks.find(isFree) : undefined,
    };
    if (kept === undefined)
      for (const port of chosen.listen.filter(foreign)) taken.push({ host, container: key, port });
    use(host, chosen);
    ports[key] = chosen;
  }
  return { ports, taken };
}

/** Chooses hosts and ports as if nothing but the deployed cluster were running on the hosts. */
export function onEmptyHosts(
  spec: ClusterSpec,
  listed: Omit<RemoteInputs, "ports">,
  deployed?: ClusterPlan,
): RemoteInputs {
  // Google's machines are numbered from 1, whatever the cluster ran on before.
  const hosts = spec.target.kind === "gcp" ? listed.hosts : asDeployed(listed.hosts, deployed);
  const machines = placeNodes(spec, { ...listed, hosts }, deployed);
  const free = { ours: () => false, foreign: () => false };
  const { ports } = choosePorts(
    claimingNodes(spec, machines),
    () => free,
    (host, key) =>
      deployedPorts(
        deployed,
        key,
        machines.hosts.find(({ name }) => name === host),
      ),
  );
  return { ...machines, ports };
}

/**
 * Chooses ports for machines that do not exist yet. There is no need to inspect the machines, because all of their
 * ports will be free and mesos-matrix chooses their addresses.
 */
export function gcpPorts(spec: ClusterSpec, deployed?: ClusterPlan): RemoteInputs {
  const hosts = hostsOf(spec.target).map(({ name, roles, login, privateAddress = "" }) => ({
    name,
    roles,
    ip: privateAddress,
    login,
  }));
  return onEmptyHosts(spec, { hosts, callerIp: "" }, deployed);
}

/** Returns a node's ports if it is deployed on this host. */
export function deployedPorts(
  plan: ClusterPlan | undefined,
  key: string,
  host: RemoteHost | undefined,
): PortsOf | undefined {
  const own = plan?.containers.find(
    (one) => one.key === key && hostIdOf(plan, one) === (host && hostId(host)),
  );
  return portsFrom(own?.labels[LABEL.ports] ?? "");
}

/** Formats ports for a container label: `5051 31000-31099`. */
export function portsText({ listen, tasks }: Pick<ContainerPlan, "listen" | "tasks">): string {
  return [...listen, ...(tasks === undefined ? [] : [tasks.join("-")])].join(" ");
}

/** Parses the ports in a container label, such as `5051 31000-31099`. Undefined if the text is invalid. */
export function portsFrom(text: string): PortsOf | undefined {
  const words = text.split(" ");
  const [first, ...rest] = words.filter((word) => /^\d+$/.test(word)).map(Number);
  if (first === undefined) return undefined;
  const [from, to] =
    words
      .find((word) => /^\d+-\d+$/.test(word))
      ?.split("-")
      .map(Number) ?? [];
  const tasks = from === undefined || to === undefined ? undefined : ([from, to] as const);
  return { listen: [first, ...rest], tasks };
}

function shifted(
  usual: ContainerPlan["listen"],
  isTaken: (port: number, shift: number) => boolean,
): PortsOf["listen"] {
  for (let shift = 0; shift < 60_000; shift += step) {
    const [first = 0, ...rest] = usual.map((port) => port + shift);
    if ([first, ...rest].every((port) => port < 65_536 && !isTaken(port, shift))) return [first, ...rest];
  }
  throw new Error(`no ports are free above ${usual.join(", ")}`);
}

function blocks(first: number, last: number): (readonly [from: number, to: number])[] {
  return Array.from({ length: (last - first) / step + 1 }, (_, i) => [
    first + i * step,
    first + i * step + step - 1,
  ]);
}
