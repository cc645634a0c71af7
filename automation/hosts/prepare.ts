import { LABEL } from "../../plan/labels";
import { lookup } from "node:dns/promises";
import { isIPv4 } from "node:net";
import type { ClusterSpec, SshHostSpec } from "../../config/spec";
import { wantedPorts } from "../../plan/addresses-and-ports";
import type { PortsOf, RemoteHost, RemoteInputs } from "../../plan/inputs";
import { hostNeeds } from "../../plan/hosts/preparation";
import { trafficOf } from "../../plan/hosts/traffic";
import { choosePorts, covers, portsFrom, type PortTaken, type TakenPorts } from "../../plan/ports";
import { listContainers } from "../../engine/docker-queries";
import { throwCombined, withLinks } from "../../engine/hosts";
import { HostError, type SshLink } from "../../engine/ssh/link";
import { where } from "../../engine/ssh/login";
import { reserve, reservedByOther } from "../system/reservation";
import type { WorkOptions } from "../../engine/docker-stream";
import { checkPortsBetweenHosts } from "./between-hosts";
import { checkHost, type HostCheck } from "./check";
import { mountProblems } from "./mounts";
import { usableLogin } from "./logins";
import { poolHosts } from "./hosts-of-stack";
import { remoteShell } from "./provider-login";
import { addressProblems, survey, type Survey } from "./survey";

/** The result of inspecting a reachable host. */
interface InspectedHost {
  readonly link: SshLink;
  readonly host: RemoteHost;
  readonly survey: Survey;
  readonly check: HostCheck;
  readonly containers: readonly Existing[];
}

/** An existing mesos-matrix container on a host. */
interface Existing {
  readonly cluster: string;
  readonly key: string;
  readonly ports: PortsOf;
}

/**
 * Inspects each host in the cluster's target, and chooses the ports to use on that host.
 * @throws HostError listing the problems of all hosts
 */
export async function prepareRemote(spec: ClusterSpec, { say, signal }: WorkOptions): Promise<RemoteInputs> {
  const { target } = spec;
  if (target.kind !== "ssh") throw new Error("a target on this machine has no hosts");
  const hosts = target.hostsFrom === undefined ? target.hosts : await poolHosts(target.hostsFrom);
  return withLinks(
    hosts.map((host) => ({ key: host.name, login: usableLogin(host) })),
    async (links) => {
      const tries = await Promise.allSettled(
        hosts.flatMap((host, i) => {
          const link = links[i];
          return link === undefined ? [] : [inspectHost(link, spec, host)];
        }),
      );
      const seen = tries.flatMap((one) => (one.status === "fulfilled" ? [one.value] : []));
      throwCombined([
        ...tries.flatMap((one) => (one.status === "rejected" ? [one.reason as unknown] : [])),
        ...seen.flatMap(({ link, host, survey: found, check }) => [
          ...check.problems,
          ...addressProblems(link, host.ip, found),
        ]),
      ]);
      for (const { check } of seen) for (const plan of check.plans) say(plan);
      const inputs = reservePorts(spec, seen);
      // Do not test connections to hosts that are already part of the cluster, because their firewalls do not yet
      // accept traffic from newly added hosts.
      const alreadyRunning = seen.filter(({ containers }) =>
        containers.some(({ cluster }) => cluster === spec.name),
      );
      const traffic = trafficOf(wantedPorts(spec, inputs), inputs.ports).filter(({ to }) =>
        alreadyRunning.every(({ link }) => link.host.key !== to),
      );
      throwCombined(
        await checkPortsBetweenHosts(
          seen.map(({ link, host }) => ({ link, ip: host.ip })),
          traffic,
        ),
      );
      return inputs;
    },
    signal,
  );
}

/** Chooses ports and reserves them, so that clusters created at the same time do not pick the same ports. */
function reservePorts(spec: ClusterSpec, seen: readonly InspectedHost[]): RemoteInputs {
  const machines = {
    hosts: seen.map(({ host }) => host),
    callerIp: seen[0]?.survey.caller ?? "",
  };
  const containers = wantedPorts(spec, machines);
  const of = (key: string): InspectedHost => {
    const found = seen.find(({ link }) => link.host.key === key);
    if (found === undefined) throw new Error(`nothing is known of host ${key}`);
    return found;
  };
  for (;;) {
    const { ports, taken } = choosePorts(
      containers,
      (key) => takenPortsOn(of(key), spec.name),
      (host, key) => of(host).containers.find((one) => one.cluster === spec.name && one.key === key)?.ports,
    );
    throwCombined(taken.map((one) => portTaken(one, of(one.host))));
    // If another process has already reserved one of these ports, the loop runs again and picks different ports.
    const won = containers.map(({ key, host }) => {
      const chosen = ports[key];
      const folder = reservations(of(host).host.ip);
      return (
        chosen === undefined ||
        [...chosen.listen, ...(chosen.tasks ?? [])].every((port) => reserve(folder, String(port), spec.name))
      );
    });
    if (won.every(Boolean)) return { ...machines, ports };
  }
}

function takenPortsOn({ host, survey: found, containers }: InspectedHost, cluster: string): TakenPorts {
  const others = containers.filter((one) => one.cluster !== cluster);
  const folder = reservations(host.ip);
  return {
    ours: (port) =>
      others.some(({ ports }) => covers(ports, port)) || reservedByOther(folder, String(port), cluster),
    foreign: (port) => found.listening.has(port) && !containers.some(({ ports }) => covers(ports, port)),
  };
}

function reservations(ip: string): string {
  return `ports-${ip}`;
}

function portTaken({ container, port }: PortTaken, { link }: InspectedHost): HostError {
  return new HostError(
    `${where(link.host)}: port ${port}, which ${container} needs, is already in use\n  stop the process that listens on it, or run ${container} on another host (roles:)`,
  );
}

async function inspectHost(
  link: SshLink,
  spec: ClusterSpec,
  { name, roles, privateAddress }: SshHostSpec,
): Promise<InspectedHost> {
  const [found, lacks, unmounted] = await Promise.all([
    survey(link),
    checkHost(link, spec),
    mountProblems(link, spec, { roles }),
    // Check that Pulumi can log in too. Pulumi has its own SSH client, which supports fewer features than the ssh
    // command.
    remoteShell(link.host),
  ]);
  const check = { ...lacks, problems: [...lacks.problems, ...unmounted] };
  // Ignore a Docker error if the host failed its check or needs preparing, because Docker may be missing.
  const hostIsReady = check.problems.length + check.plans.length === 0;
  const containers = await existing(link.engine).catch((error: unknown) => {
    if (hostIsReady) throw error;
    return [];
  });
  const ip = privateAddress ?? (await addressOf(link));
  // If the cluster needs cgroup v1, treat the host as a cgroup v1 host. This is safe, because a cgroup v2 host will
  // either be rebooted with cgroup v1 or be rejected.
  const cgroupV2 = found.cgroupV2 && !hostNeeds(spec).cgroupV1;
  const host = { name, roles, ip, login: link.host.login, cgroupV2, hostsFile: found.hostsFile };
  return { link, host, survey: found, check, containers };
}

async function addressOf({ host }: SshLink): Promise<string> {
  const { address } = host.login;
  if (isIPv4(address)) return address;
  try {
    return (await lookup(address, { family: 4 })).address;
  } catch (error) {
    // The name does not resolve on this machine, yet ssh connected, so ssh must have used a jump host or a
    // config alias.
    const remedy = "set privateAddress: to the IPv4 address that the other hosts use to reach it";
    throw new HostError(`${where(host)}: ${address} does not resolve to an IPv4 address\n  ${remedy}`, {
      cause: error,
    });
  }
}

async function existing(engine: string): Promise<Existing[]> {
  const containers = await listContainers({ label: [LABEL.ports] }, { engine });
  return containers.flatMap(({ labels }) => {
    const { [LABEL.cluster]: cluster = "", [LABEL.node]: key = "", [LABEL.ports]: text = "" } = labels;
    const ports = portsFrom(text);
    return ports === undefined ? [] : [{ cluster, key, ports }];
  });
}
