import { hasLeaderProxy } from "../model/spec/leader-address";
import type { ClusterSpec, ImageSource, SshHostSpec } from "../model/spec/spec";
import { isPortable } from "../config/images/image-source";
import { referencesFor } from "../model/spec/image-references";
import { placements } from "../model/spec/agent-placement";
import { vendorImage } from "../mesos/images/images";
import { javaEnvironment } from "../mesos/images/java";
import type { MesosRole } from "../mesos/flags/flags";
import { defaultZookeeper } from "../mesos/services/zookeeper";
import type { PlanInputs, RemoteInputs, ResolvedImage } from "../model/inputs";
import { hostsOf } from "../placement/placed-nodes";
import { onEmptyHosts } from "../placement/ports";
import type { ClusterPlan } from "../model/plan";
import { subnetBits } from "../model/subnet";
import { usesTaskImage } from "../model/spec/app-definition";
import { wantsDockerProxy } from "../model/spec/nodes";
import { sectionOf } from "../model/logical-names";

/** A placeholder for the free subnet that is chosen when the cluster is created. */
const sampleSubnet = "10.192.0.0/20";

/**
 * Builds inputs for a plan that is only displayed, without contacting any engine, registry or host. The inputs use the
 * requested image names, an example subnet, and the host addresses from the config.
 * @param before the cluster that is changed into this one, if any
 * @param deployed its plan, whose nodes stay on their hosts
 */
export function unresolvedInputs(
  spec: ClusterSpec,
  before?: ClusterSpec,
  deployed?: ClusterPlan,
): PlanInputs {
  return {
    images: Object.fromEntries(
      Object.entries(wantedImages(spec)).map(([owner, name]) => {
        const image = unresolved(mirroredReference(name, spec));
        const nodes = nodesOf(spec, owner);
        if (nodes !== undefined && isPortable(nodes) && before !== undefined && hasKeeper(before, owner))
          return [owner, { ...image, keeper: true, carries: image.id }];
        if (!hasKeeper(spec, owner)) return [owner, image];
        const java = nodes?.java;
        return [owner, { ...image, keeper: true, env: java === undefined ? {} : javaEnvironment(java) }];
      }),
    ),
    ...(spec.target.kind === "local"
      ? { subnet: spec.target.subnet?.replace(/\d+$/, String(subnetBits)) ?? sampleSubnet, remote: undefined }
      : { subnet: undefined, remote: remote(spec, deployed) }),
    ownership: { run: "planned", cell: spec.name, expires: undefined },
  };
}

/** Predicts whether an image includes our supervisor, which in-place upgrades need, without resolving the image. */
function hasKeeper(spec: ClusterSpec, owner: string): boolean {
  const nodes = nodesOf(spec, owner);
  return nodes?.image.kind === "apache" && nodes.install === undefined;
}

function nodesOf(
  { masters, agents }: ClusterSpec,
  owner: string,
): Parameters<typeof isPortable>[0] | undefined {
  return owner === "masters" ? masters : agents.find((_, g) => owner === `agents[${g}]`);
}

function wantedImages(spec: ClusterSpec): Readonly<Record<string, string>> {
  const { zookeeper, masters, agents } = spec;
  const server = zookeeper.version ?? defaultZookeeper;
  const wanted: Record<string, string> = {
    zookeeper: zookeeper.image === undefined ? `zookeeper:${server}` : otherImage(zookeeper.image, server),
    masters: wantedImage(masters.image, "master", masters.version),
  };
  for (const [g, { image, version, java, install }] of agents.entries()) {
    const bare = wantedImage(image, "agent", version);
    const name =
      java === undefined
        ? bare
        : `${mirroredReference(bare, spec)} with Java${java === true ? "" : ` ${java}`}`;
    wanted[`agents[${g}]`] =
      install === undefined ? name : `${mirroredReference(name, spec)} with install: ${install.trim()}`;
  }
  if (agents.some((group) => wantsDockerProxy(spec, group))) wanted.dockerProxy = "docker-proxy";
  if (hasLeaderProxy(spec)) wanted.leaderAddress = "leader";
  if (spec.mesosDns !== undefined) wanted.resolver = "resolver";
  if (usesTaskImage(spec)) wanted.apps = "task";
  for (const owner of ["marathon", "mesosDns", "loadBalancer"] as const) {
    const service = spec[owner];
    if (service === undefined) continue;
    const version = service.version ?? "the version that this machine can have";
    wanted[owner] = otherImage(service.image ?? { kind: owner }, version);
  }
  for (const { name, image } of spec.containers ?? [])
    wanted[sectionOf(name)] = otherImage(image, masters.version);
  return wanted;
}

/** The readable name of the image that a source provides for a role and version. */
function wantedImage(source: ImageSource, role: MesosRole, version: string): string {
  if (source.kind === "clusterd") return `clusterd of ${version}`;
  if (source.kind !== "mesosphere" && source.kind !== "redjack" && source.kind !== "mesos") {
    return otherImage(source, version);
  }
  const image = vendorImage(source.kind, role, version);
  return image === undefined ? `${source.kind} (no tag is known)` : `${image.repository}:${image.tag}`;
}

/**
 * Formats a non-vendor image source for display. The result is `repository:tag` if the source has both. Otherwise it is
 * the source's kind, followed by its settings or the version.
 */
function otherImage(source: { readonly kind: string }, version: string): string {
  const { kind, repository, tag, ...rest } = source as Readonly<Record<string, unknown>> & { kind: string };
  if (typeof repository === "string" && typeof tag === "string") return `${repository}:${tag}`;
  const parts = Object.values(rest).filter((part) => part !== undefined && JSON.stringify(part) !== "{}");
  const of = parts.map((part) => (typeof part === "string" ? part : JSON.stringify(part)));
  return [kind, ...(of.length === 0 ? [`of ${version}`] : of)].join(" ");
}

/** Rewrites an image reference to point to the cluster's registry mirror, if it has one. */
function mirroredReference(name: string, { registry }: ClusterSpec): string {
  const isReference = /^[^\s]+:[^:/\s]+$/.test(name);
  if (registry === undefined || !isReference) return name;
  return referencesFor(name, registry)[0] ?? name;
}

function remote(spec: ClusterSpec, deployed: ClusterPlan | undefined): RemoteInputs {
  const hosts = hostsOf(spec.target);
  // Use a single placeholder if another stack creates the hosts, because their number is not known yet.
  const named = hosts.length > 0 ? hosts : [{ ...unknownHost, privateAddress: undefined }];
  const machines = {
    hosts: named.map(({ name, login, roles, privateAddress }) => ({
      name,
      ip: privateAddress ?? login.address,
      login,
      roles,
    })),
    callerIp: "192.0.2.254",
  };
  return onEmptyHosts(spec, machines, deployed);
}

function unresolved(reference: string): ResolvedImage {
  const placeholders = { asked: "", digest: undefined, platform: "unknown", source: "unresolved" } as const;
  return { reference, id: reference, ...placeholders, env: {} };
}

/**
 * A placeholder for a host that is not known yet. Its address is in the range reserved for documentation (RFC 5737).
 */
const unknownHost: Pick<SshHostSpec, "name" | "login" | "roles"> = {
  name: "host",
  login: {
    address: "192.0.2.1",
    port: 22,
    user: "root",
    identity: undefined,
    hostKey: undefined,
    knownHosts: undefined,
  },
  roles: placements,
};
