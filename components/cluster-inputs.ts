// Pure.
import { hasLeaderAddress } from "../core/model/spec/leader-address";
import { hasPrivateValue } from "../core/model/spec/private-values";
import type { AgentGroupSpec, ClusterSpec, Flags, MastersSpec, TargetSpec } from "../core/model/spec/spec";

/** The inputs of a `Cluster` in a Pulumi program, which policies check. Users rely on these keys. */
export interface ClusterInputs {
  /** The masters' version. */
  readonly version: string;
  readonly settings: Readonly<Record<string, unknown>>;
}

/**
 * Describes a cluster's settings with their defaults. It leaves out whatever may be secret or may differ between two
 * machines: variables, the contents of apps, paths and logins.
 */
export function clusterInputs(spec: ClusterSpec): ClusterInputs {
  const { name, zookeeper, masters, agents, marathon, mesosDns, loadBalancer, timings, ttl } = spec;
  const node = ({ count, version, commit, image, flags }: MastersSpec | AgentGroupSpec): object => ({
    ...{ count, version, commit },
    image: imageOf(image),
    flags: shownFlags({ ...spec.flags, ...flags }),
  });
  const settings = {
    ...{ name, timings, ttl, allow: spec.allow, confirm: spec.confirm },
    tls: spec.tls === true,
    authentication: spec.authentication === true,
    ...(hasLeaderAddress(spec) && { leaderAddress: true }),
    target: targetOf(spec.target),
    zookeeper: {
      count: zookeeper.count,
      version: zookeeper.version,
      ...(zookeeper.path === undefined ? {} : { path: zookeeper.path }),
    },
    masters: node(masters),
    agents: agents.map((group) => ({
      ...node(group),
      resources: group.resources,
      attributes: group.attributes,
    })),
    marathon: marathon && {
      count: marathon.count,
      version: marathon.version,
      image: imageOf(marathon.image),
    },
    mesosDns: mesosDns && { version: mesosDns.version, domain: mesosDns.domain },
    loadBalancer: loadBalancer && { version: loadBalancer.version, image: imageOf(loadBalancer.image) },
    containers: Object.fromEntries(
      (spec.containers ?? []).map((one) => {
        // Pulumi's previews print these inputs.
        const image = hasPrivateValue(imageOf(one.image), one) ? "[secret]" : imageOf(one.image);
        return [one.name, { image, ports: one.ports }];
      }),
    ),
  };
  return { version: masters.version, settings };
}

function imageOf(image: {
  readonly kind: string;
  readonly repository?: string;
  readonly tag?: string;
}): string {
  return image.kind === "custom" ? `${image.repository ?? ""}:${image.tag ?? ""}` : image.kind;
}

function shownFlags(flags: Flags): Record<string, string> {
  const shown = Object.entries(flags).map(([name, value]): [string, string] => {
    if (typeof value !== "string") return [name, "file" in value ? "[file]" : "[secret]"];
    return [name, value];
  });
  return Object.fromEntries(shown);
}

function targetOf(target: TargetSpec): object {
  if (target.kind === "gcp" && target.isDefaultTtl === true)
    return { ...target, ttl: undefined, isDefaultTtl: undefined };
  if (target.kind !== "ssh") return target;
  const { kind, hosts, hostsFrom, prepare, firewall, strictFirewall, spread } = target;
  return {
    kind,
    hosts: hosts.map(({ name, roles }) => ({ name, roles })),
    hostsFrom,
    prepare,
    firewall,
    ...(strictFirewall && { strictFirewall }),
    ...(spread && { spread }),
  };
}
