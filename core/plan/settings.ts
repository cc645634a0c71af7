// The settings that a stack stores beside its plan. They are clear text, so a secret or a file is only a placeholder, and
// an image that is built here has no path.
import { type Mapping, nonEmpty } from "../base/json";
import { byNumbers } from "../base/text";
import type { StoredSettings, SectionSettings } from "../model/plan";
import { hasLeaderAddress } from "../model/spec/leader-address";
import type {
  AgentGroupSpec,
  ClusterSpec,
  ContainerSpec,
  FlagValue,
  MastersSpec,
  MountSpec,
  OwnImage,
  TargetSpec,
} from "../model/spec/spec";
import { zookeeperPathOf } from "../model/spec/zookeeper-path";
import { sectionOf } from "../model/logical-names";
import { withPlaceholders } from "./containers/app-secrets";

/** Returns a cluster's settings under the keys that the user writes. */
export function storedSettings(spec: ClusterSpec): StoredSettings {
  const { zookeeper, marathon, mesosDns, loadBalancer, containers = [] } = spec;
  return {
    cluster: nonEmpty({
      target: targetOf(spec.target),
      registry: spec.registry?.address,
      tls: spec.tls ?? false,
      authentication: spec.authentication ?? false,
      leaderAddress: hasLeaderAddress(spec),
      libmesos: spec.libmesosFollowsMasters ?? spec.libmesos,
      flags: withoutContents(spec.flags),
      timings: spec.timings,
      readyTimeout: `${spec.readyTimeout} s`,
      readyTask: spec.readyTask ?? false,
    }),
    sections: nonEmpty({
      zookeeper: serviceOf({ ...zookeeper, path: zookeeperPathOf(spec) }),
      masters: nodesOf(spec.masters),
      ...Object.fromEntries(spec.agents.map((group, g) => [`agents[${g}]`, groupOf(group)])),
      marathon:
        marathon &&
        serviceOf({
          ...marathon,
          flags: withoutContents(marathon.flags),
          env: withoutContents(marathon.env),
        }),
      mesosDns: mesosDns && serviceOf({ ...mesosDns }),
      loadBalancer: loadBalancer && serviceOf({ ...loadBalancer }),
      ...Object.fromEntries(containers.map((one) => [sectionOf(one.name), containerOf(one)])),
    }),
    apps: spec.apps.flatMap((app) =>
      "definition" in app ? [withPlaceholders(app.definition).definition] : [],
    ),
  };
}

/** A login's files are left out, because each colleague has their own. */
function targetOf(target: TargetSpec): Mapping {
  if (target.kind !== "ssh")
    return nonEmpty({ ...target, isDefaultTtl: undefined, limitedMachines: undefined });
  const hosts = target.hosts.map(({ login: { address }, privateAddress, roles }) =>
    nonEmpty({ address, privateAddress, roles }),
  );
  return nonEmpty({
    ...target,
    hosts: hosts.toSorted((a, b) => byNumbers(a.address ?? "", b.address ?? "")),
  });
}

function serviceOf(service: Mapping & { readonly image?: Image }): SectionSettings {
  return nonEmpty({ ...service, image: imageName(service.image) });
}

function nodesOf({ count, version, commit, image, flags, env, mounts }: MastersSpec): SectionSettings {
  return nonEmpty({
    count,
    version,
    commit,
    image: imageName(image),
    flags: withoutContents(flags),
    env: withoutContents(env),
    mounts: mounts?.map(mountText),
  });
}

function groupOf(group: AgentGroupSpec): SectionSettings {
  const { containerizers, ...flags } = group.flags;
  const attributes = Object.entries(group.attributes).map(([name, value]) => `${name}:${value}`);
  return nonEmpty({
    ...nodesOf({ ...group, flags }),
    ...(containerizers !== undefined && withoutContents({ containerizers })),
    attributes: attributes.join(";") || undefined,
    resources: group.resources,
    java: group.java,
    install: group.install,
  });
}

function containerOf(container: ContainerSpec): SectionSettings {
  const { volumes, mounts = [], files = [], env, privateEnv = {} } = container;
  const hidden = Object.keys(privateEnv).map((name) => [name, secretMark] as const);
  return nonEmpty({
    ...container.settings,
    image: imageName(container.image),
    platform: container.platform,
    entrypoint: container.entrypoint,
    command: container.command,
    environment: { ...withoutContents(env), ...Object.fromEntries(hidden) },
    configs: withoutContents(Object.fromEntries(files.map(({ target, text }) => [target, text]))),
    volumes: [
      ...volumes.map((one) => mountText({ ...one, source: one.name ?? "" })),
      ...mounts.map(mountText),
    ],
    ports: container.ports,
    networks: container.aliases,
    healthcheck: container.healthcheck,
    depends_on: container.dependsOn,
    user: container.user,
    restart: container.restart,
    labels: container.labels,
    logging: container.logging,
  });
}

type Image = OwnImage | { readonly kind: string } | undefined;

function imageName(image: Image): string | undefined {
  return image !== undefined && "repository" in image ? `${image.repository}:${image.tag}` : image?.kind;
}

function mountText({ source, target, readOnly }: MountSpec): string {
  return `${source}:${target}${readOnly ? ":ro" : ""}`;
}

const secretMark = "[secret]";

function withoutContents(values: Readonly<Record<string, FlagValue>>): Record<string, string> {
  const placeholder = (value: FlagValue): string => {
    if (typeof value === "string") return value;
    return "file" in value ? "[file]" : secretMark;
  };
  return Object.fromEntries(Object.entries(values).map(([name, value]) => [name, placeholder(value)]));
}
