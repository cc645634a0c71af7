import { type Fault, show, type View, viewAt } from "../../validation/fault";
import { destinationOf } from "../../model/spec/destination";
import { buildGcp } from "./gcp-schema";
import { placements } from "../../model/spec/agent-placement";
import { targetSchema, type TargetInput } from "./target-schema";
import type { Placement, SshHostSpec, TargetSpec } from "../../model/spec/spec";
import { valueAt } from "../../base/json";

type Settings = Exclude<TargetInput, string>;
type HostInput = NonNullable<Settings["hosts"]>[number];
type LoginInput = Partial<Pick<Settings, "user" | "port" | "identity" | "knownHosts">>;

/**
 * The node types that need a host. An entry with a `key` is an optional service, which needs a host only if the cluster
 * config contains that key.
 */
const NODES: readonly { readonly role: Placement; readonly name: string; readonly key?: string }[] = [
  { role: "zookeeper", name: "a ZooKeeper server" },
  { role: "master", name: "a master" },
  { role: "agent", name: "an agent" },
  { role: "marathon", name: "Marathon", key: "marathon" },
  { role: "mesos-dns", name: "Mesos-DNS", key: "mesosDns" },
  { role: "load-balancer", name: "the load balancer", key: "loadBalancer" },
];

/**
 * Builds a validated target, filling in defaults.
 * @param needed the default number of machines for a target that creates them
 */
export function buildTarget(input: TargetInput = "local", needed = 1): TargetSpec {
  const target: Settings = typeof input === "string" ? { kind: input } : input;
  if (target.kind === "local")
    return { kind: "local", ...(target.subnet === undefined ? {} : { subnet: target.subnet }) };
  if (target.kind === "gcp") return buildGcp(target, needed);
  const hosts = (target.hosts ?? []).map((host, i) => buildHost(host, i, target));
  return {
    kind: "ssh",
    hosts,
    hostsFrom: target.hostsFrom,
    prepare: target.prepare ?? false,
    firewall: target.firewall !== "unmanaged",
    ...((target.firewall ?? "strict") === "strict" && { strictFirewall: true }),
    ...(target.spread === true && { spread: true }),
  };
}

/**
 * Builds the spec of a validated host, filling in defaults.
 * @param common the login settings that the target specifies for all hosts
 */
export function buildHost(input: HostInput, index: number, common: LoginInput = {}): SshHostSpec {
  const host = typeof input === "string" ? { address: input } : input;
  const written = destinationOf(host.address);
  const port = host.port ?? written.port ?? common.port;
  const user = host.user ?? written.user ?? common.user;
  const omitted = (["port", "user"] as const).filter((key) => ({ port, user })[key] === undefined);
  return {
    name: host.name ?? `h${index + 1}`,
    ...(host.name !== undefined && { writtenName: host.name }),
    login: {
      address: written.address,
      port: port ?? 22,
      user: user ?? "root",
      identity: host.identity ?? common.identity,
      hostKey: host.hostKey,
      knownHosts: host.knownHosts ?? common.knownHosts,
    },
    ...(omitted.length === 0 ? {} : { omitted }),
    privateAddress: host.privateAddress,
    roles: (host.roles ?? placements) as readonly Placement[],
  };
}

/** Checks the hosts in a cluster config for conflicts, such as duplicates. An invalid target is skipped. */
export function targetFaults(view: View): Fault[] {
  const written = viewAt(view, ["target"]);
  const hosts = listedHosts(written);
  const unplaced = NODES.filter(({ key }) => key === undefined || valueAt(view.value, [key]) !== undefined)
    .filter(({ role }) => hosts.length > 0 && hosts.every(({ spec }) => !spec.roles.includes(role)))
    .map(({ role, name }): Fault => {
      const remedy = `add ${role} to the roles of a host, or give a host without roles`;
      return { path: written.toDocument(["hosts"]), at: "value", message: `no host may run ${name}`, remedy };
    });
  return [...hostConflicts(written), ...unplaced];
}

/** Finds the hosts of a target that contradict themselves or repeat another. An invalid target is skipped. */
export function hostConflicts(target: View): Fault[] {
  const hosts = listedHosts(target);
  const pathOf = (i: number): Fault["path"] => [...target.toDocument(["hosts"]), i];
  const twice = (what: string, of: (host: SshHostSpec) => string): Fault[] => {
    const firsts = new Map<string, number>();
    return hosts.flatMap(({ spec }, i) => {
      const first = firsts.getOrInsert(of(spec), i);
      if (first === i) return [];
      const message = `hosts[${first}] and hosts[${i}] have the same ${what}, ${show(of(spec))}`;
      return [{ path: pathOf(i), at: "value" as const, message, remedy: `give every host its own ${what}` }];
    });
  };
  return [
    ...hosts.flatMap(({ input }, i) => contradictions(input, pathOf(i))),
    ...twice("name", ({ name }) => name),
    ...twice("address", ({ login }) => `${login.address}:${login.port}`),
  ];
}

function listedHosts({ value }: View): { readonly input: HostInput; readonly spec: SshHostSpec }[] {
  const { data } = targetSchema.safeParse(value);
  if (typeof data !== "object") return [];
  return (data.hosts ?? []).map((input, i) => ({ input, spec: buildHost(input, i, data) }));
}

/** Finds a user or port that a host has both in its address and as a key, with different values. */
function contradictions(host: HostInput, path: Fault["path"]): Fault[] {
  if (typeof host === "string") return [];
  const written = destinationOf(host.address);
  return (["user", "port"] as const)
    .filter((key) => host[key] !== undefined && written[key] !== undefined && host[key] !== written[key])
    .map((key) => ({
      path: [...path, key],
      at: "value",
      message: `${show(host.address)} already has another ${key}`,
      remedy: `remove the ${key} here or from the address`,
    }));
}
