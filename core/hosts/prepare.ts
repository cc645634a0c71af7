import { lookup } from "node:dns/promises";
import type { ClusterSpec, SshHostSpec } from "../model/spec/spec";
import { wantedPorts } from "../placement/addresses-and-ports";
import type { RemoteInputs } from "../model/inputs";
import { hostNeeds } from "../placement/needs";
import { sshHostsOf } from "../model/host-moves";
import { asDeployed, placeNodes } from "../placement/placed-nodes";
import type { ClusterPlan } from "../model/plan";
import { recordedHosts } from "../records/host-record";
import { trafficOf } from "./traffic";
import { defaultLogDriver, listVolumes } from "../engine/docker-queries";
import { throwCombined, withOpenedLinks } from "../connection/host-links";
import { engineProblem, forwardingProblem } from "../ssh/forwarding";
import { HostError, type SshLink } from "../ssh/link";
import { sshDestination, sshSettings, where } from "../ssh/login";
import { ownAddress } from "../ssh/own-address";
import type { WorkOptions } from "../engine/docker";
import { checkPortsBetweenHosts } from "./between-hosts";
import { checkHost, type HostCheck } from "./check";
import { mountProblems } from "./mounts";
import { logIn } from "./log-in";
import { listedHosts } from "./hosts-of-stack";
import { announcedPorts, hostedNodes } from "./neighbours";
import { type HostPorts, type PortOptions, reservePorts } from "./reserve-ports";
import { addressProblems, portsInUse, survey, type Survey } from "./survey";
import { isSameHost } from "../model/logical-names";
import { identifyHosts } from "./new-addresses";
import type { SeenHost } from "./recognition";
import type { Deployed } from "../model/cluster-change";

/** The port with which forwarding is tried. */
export const masterPort = 5050;

/** The result of inspecting a reachable host. */
interface InspectedHost extends HostPorts {
  readonly link: SshLink;
  readonly listed: SshHostSpec;
  readonly survey: Survey;
  readonly check: HostCheck;
}

/**
 * Inspects each host in the cluster's target, and chooses the ports to use on that host.
 * @param deployed the cluster's newest plan, whose nodes keep their hosts
 * @param running the cluster, if anything is left of it
 * @throws HostError listing the problems of all hosts
 */
export async function prepareRemote(
  spec: ClusterSpec,
  work: WorkOptions & PortOptions,
  deployed?: ClusterPlan,
  running?: Deployed,
): Promise<RemoteInputs> {
  const { onProgress } = work;
  const { target } = spec;
  if (target.kind !== "ssh") throw new Error("a target on this machine has no hosts");
  const hosts = asDeployed(await listedHosts(target), deployed);
  const listed = {
    hosts: hosts.map((host) => ({ ...host, ip: knownAddress(host.name, deployed) })),
    callerIp: "",
  };
  const ofContainers = wantedPorts(spec, placeNodes(spec, listed, deployed)).find(
    ({ role }) => role === "user",
  )?.host;
  return withOpenedLinks(
    hosts.map((host) => logIn(host, spec, work)),
    async (links) => {
      const tries = await Promise.allSettled(
        hosts.flatMap((host, i) => {
          const link = links[i];
          return link === undefined ? [] : [inspectHost(link, spec, host, host.name === ofContainers)];
        }),
      );
      const inspected = tries.flatMap((one) => (one.status === "fulfilled" ? [one.value] : []));
      throwCombined([
        ...tries.flatMap((one) => (one.status === "rejected" ? [one.reason as unknown] : [])),
        ...inspected.flatMap(({ link, host, survey: found, check }) => [
          ...check.problems,
          ...addressProblems(link, host.ip, found),
        ]),
        ...duplicates(inspected),
      ]);
      // Only now is it known which names in the file lead to hosts that the cluster has.
      const known = await identifyHosts(
        spec.name,
        inspected.map((one) => asSeen(one, spec.name)),
        running,
      );
      const seen = asDeployed(
        inspected.map((one, i) => ({ ...one.host, ...known[i], one })),
        deployed,
      ).map(({ one, ...host }): InspectedHost => ({ ...one, host }));
      for (const { check } of seen) for (const plan of check.plans) onProgress(plan);
      const caller = await ownAddress(
        seen.map(({ link }) => link),
        seen.map(({ host }) => host.ip),
      );
      if (!caller.reached) {
        const value = caller.address === "" ? "is empty" : `(${caller.address}) may not work`;
        onProgress(`the hosts cannot connect to this machine, so MESOS_MATRIX_HOST_IP ${value}`);
      }
      const machines = { hosts: seen.map(({ host }) => host), callerIp: caller.address };
      const inputs = reservePorts(spec, placeNodes(spec, machines, deployed), seen, deployed, work);
      // Do not test connections to hosts that are already part of the cluster, because their firewalls do not yet
      // accept traffic from newly added hosts.
      const alreadyRunning = seen.filter(
        ({ host, containers }) =>
          containers.some(({ cluster }) => cluster === spec.name) ||
          sshHostsOf(deployed).some((one) => isSameHost(one, host)),
      );
      const traffic = trafficOf(wantedPorts(spec, inputs), inputs.ports).filter(({ to }) =>
        alreadyRunning.every(({ host }) => host.name !== to),
      );
      throwCombined(
        await checkPortsBetweenHosts(
          seen.map(({ link, host }) => ({ link, ip: host.ip })),
          traffic,
        ),
      );
      return inputs;
    },
  );
}

function asSeen(
  { listed, host, survey: { addresses }, containers }: InspectedHost,
  cluster: string,
): SeenHost {
  const { writtenName, privateAddress } = listed;
  const containerIds = containers.filter((one) => one.cluster === cluster).map(({ id }) => id);
  return { ...host, writtenName, privateAddress, addresses, containerIds };
}

function knownAddress(name: string, deployed: ClusterPlan | undefined): string {
  return sshHostsOf(deployed).find(({ key }) => key === name)?.ip ?? "";
}

/** Finds hosts that are one machine under two names, or that have the same address in different networks. */
function duplicates(seen: readonly InspectedHost[]): HostError[] {
  return seen.flatMap(({ link, host, survey: { addresses } }) => {
    const isSame = (other: InspectedHost): boolean =>
      other.host.ip === host.ip ||
      (addresses.includes(other.host.ip) && other.survey.addresses.includes(host.ip));
    const first = seen.find(isSame)?.link ?? link;
    if (first === link) return [];
    return new HostError(
      `${where(link.host)}: its address ${host.ip} is also that of ${where(first.host)}\n  list each machine once, or set privateAddress: to an address of its own`,
    );
  });
}

async function inspectHost(
  link: SshLink,
  spec: ClusterSpec,
  listed: SshHostSpec,
  runsContainers: boolean,
): Promise<InspectedHost> {
  const { name, roles, privateAddress } = listed;
  const [found, lacks, unmounted, logDriver] = await Promise.all([
    survey(link),
    checkHost(link, spec),
    mountProblems(link, spec, { roles, runsContainers }),
    // The check reports an engine that is missing or does not answer.
    defaultLogDriver({ engine: link.engine }).catch(() => undefined),
  ]);
  const ip = privateAddress ?? (await hostAddress(link, spec.name, found));
  const expectsEngine = lacks.problems.length + lacks.plans.length === 0;
  const blocked =
    (await forwardingProblem(link, ip, masterPort)) ??
    (expectsEngine ? await engineProblem(link) : undefined);
  const check = {
    ...lacks,
    problems: [...lacks.problems, ...unmounted, ...(blocked === undefined ? [] : [blocked])],
  };
  // Ignore a Docker error if the host failed its check or needs preparing, because Docker may be missing.
  const hostIsReady = check.problems.length + check.plans.length === 0;
  const unlessReady = (error: unknown): undefined => {
    if (hostIsReady) throw error;
  };
  const [containers = [], volumes] = await Promise.all([
    hostedNodes(link.engine, spec.name).catch(unlessReady),
    // Docker itself recreates a missing volume without its labels.
    listVolumes({ name: [spec.name] }, { engine: link.engine }).catch(unlessReady),
  ]);
  // In any other order, a cluster that is being created or removed could pass for another program.
  const listening = await portsInUse(link);
  const announced = await announcedPorts(link, spec.name);
  // If the cluster needs cgroup v1, treat the host as a cgroup v1 host. This is safe, because a cgroup v2 host will
  // either be rebooted with cgroup v1 or be rejected.
  const cgroupV2 = found.cgroupV2 && !hostNeeds(spec).cgroupV1;
  const host = { name, roles, ip, login: link.host.login, cgroupV2, logDriver, hostsFile: found.hostsFile };
  const kept = volumes && { volumes: volumes.map(({ Name }) => Name) };
  return { link, listed, host: { ...host, ...kept }, survey: found, check, containers, listening, announced };
}

/**
 * Chooses the IPv4 address on which a host's nodes listen, if the file gives no `privateAddress`. The name in the file
 * may be an alias, resolve only behind a jump host, or lead to a router, so the first candidate that the host really
 * has is taken. Resources are named after this address, so the order must not change.
 * @throws HostError if there is no such candidate
 */
async function hostAddress(link: SshLink, cluster: string, found: Survey): Promise<string> {
  const { login } = link.host;
  const recorded = recordedHosts(cluster).find(
    (one) => one.login.address === login.address && one.login.port === login.port,
  );
  const candidates = [
    () => resolved(login.address),
    () => recorded?.ip,
    async () => resolved((await sshSettings(sshDestination(login))).get("hostname") ?? login.address),
    () => found.called,
    async () => /\bsrc (\S+)/.exec((await link.try("ip", "-4", "route", "get", "192.0.2.1")).stdout)?.[1],
  ];
  for (const candidate of candidates) {
    const address = await candidate();
    if (address !== undefined && (found.addresses.length === 0 || found.addresses.includes(address)))
      return address;
  }
  throw new HostError(
    `${where(link.host)}: it is not clear which of its IPv4 addresses (${found.addresses.join(", ")}) Mesos should use\n  set privateAddress: to the address that the other hosts use to reach it`,
  );
}

function resolved(name: string): Promise<string | undefined> {
  return lookup(name, { family: 4 }).then(
    ({ address }) => address,
    () => undefined,
  );
}
