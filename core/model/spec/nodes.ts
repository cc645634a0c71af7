import { posix } from "node:path";
import { cgroupFolder, dockerOnCgroupV2, passesDockerSocket } from "../../mesos/host-needs";
import type { AgentFlags } from "../../mesos/agent-features";
import { acceptsFlag, canonicalFlag, type MesosRole } from "../../mesos/flags/flags";
import { isKnownImage } from "../../mesos/images/availability";
import type { Path } from "../../validation/fault";
import type {
  AgentGroupSpec,
  ClusterSpec,
  EnvValue,
  Flags,
  FlagValue,
  ImageSource,
  MastersSpec,
  MountSpec,
} from "./spec";
import { tlsMode } from "../../mesos/flags/ssl";

/** The settings of the masters or of one agent group, as passed to the compatibility rules. */
export interface Node {
  readonly role: MesosRole;
  readonly version: string;
  readonly commit: string | undefined;
  readonly env: Readonly<Record<string, EnvValue>>;
  readonly image: ImageSource;
  /** Whether the container may have files that we know nothing about. */
  readonly hasOwnFiles: boolean;
  /** The location of these settings in the cluster spec. */
  readonly path: Path;
  /** The node's name in messages. */
  readonly label: string;
}

/** An environment variable that Mesos would read. */
export interface Variable {
  readonly node: Node;
  readonly variable: string;
  /** The lower-case name of the flag that the variable would set. Mesos may not have a flag of that name. */
  readonly flag: string;
  /** The variable's value, or undefined for a secret. */
  readonly value: string | undefined;
  readonly path: Path;
}

/** Returns the settings of the masters, followed by those of each agent group. */
export function nodesOf(spec: ClusterSpec): Node[] {
  return [masterNode(spec), ...spec.agents.map((group, i) => agentNode(group, i))];
}

/** Returns the masters and agent groups that use the given image source. */
export function nodesOn(spec: ClusterSpec, source: ImageSource["kind"]): Node[] {
  return nodesOf(spec).filter(({ image }) => image.kind === source);
}

/**
 * Lists a node's environment variables whose names start with `prefix` and an underscore. Letter case is ignored, as in
 * Mesos (stout flags.hpp).
 */
export function variablesOf(node: Node, prefix: "MESOS" | "LIBPROCESS"): Variable[] {
  return Object.entries(node.env).flatMap(([variable, value]) => {
    if (!variable.toUpperCase().startsWith(`${prefix}_`)) return [];
    return [
      {
        node,
        variable,
        flag: variable.slice(prefix.length + 1).toLowerCase(),
        value: typeof value === "string" ? value : undefined,
        path: [...node.path, "env", variable],
      },
    ];
  });
}

/** Looks up an agent flag in the group's `flags` or environment, under any name that its Mesos version accepts. */
export function agentSetting(spec: ClusterSpec, group: AgentGroupSpec, flag: string): string | undefined {
  return settingOf(agentNode(group, 0), { ...spec.flags, ...group.flags }, flag);
}

/** Wraps an agent group's flags in the form that the lookup functions in mesos/ expect. */
export function agentFlags(spec: ClusterSpec, group: AgentGroupSpec): AgentFlags {
  return { version: group.version, value: (flag) => agentSetting(spec, group, flag) };
}

/** Looks up a master flag in the masters' `flags` or environment, under any name that their Mesos version accepts. */
export function masterSetting(spec: ClusterSpec, flag: string): string | undefined {
  return settingOf(masterNode(spec), { ...spec.flags, ...spec.masters.flags }, flag);
}

function settingOf(node: Node, flags: Flags, flag: string): string | undefined {
  const { role, version } = node;
  const means = (name: string): boolean =>
    acceptsFlag(role, version, name) && canonicalFlag(role, version, name) === flag;
  const given = Object.entries(flags).findLast(([name]) => means(name))?.[1];
  if (given !== undefined) return typeof given === "string" ? given : undefined;
  return variablesOf(node, "MESOS").find((variable) => means(variable.flag))?.value;
}

/** Returns an agent group's resources, which are set by either the `resources` key or the `--resources` flag. */
export function resourcesOf(spec: ClusterSpec, group: AgentGroupSpec): string | undefined {
  return group.resources ?? agentSetting(spec, group, "resources");
}

/** Whether the group uses the Docker containerizer. */
export function usesDocker(spec: ClusterSpec, group: AgentGroupSpec): boolean {
  const containerizers = (agentSetting(spec, group, "containerizers") ?? "").split(",");
  return containerizers.some((name) => name.trim() === "docker");
}

export function hasDockerTasks(spec: ClusterSpec): boolean {
  return spec.agents.some((group) => usesDocker(spec, group));
}

/** Returns the cgroup directory mount that the user configured, if any. Such a mount replaces the default one. */
export function cgroupMountOf({ mounts = [] }: AgentGroupSpec): MountSpec | undefined {
  return mounts.find(({ target }) => posix.normalize(`${target}/`) === `${cgroupFolder}/`);
}

export interface GivenFlag {
  /** The name that the flag has in the Mesos version that the node runs. */
  readonly name: string;
  /** The flag's value, or undefined if it is only known at run time. */
  readonly value: string | undefined;
  readonly path: Path;
}

/** The flags that the user sets for a node, under `flags` or in its environment. */
export function givenFlags(spec: ClusterSpec, node: Node): GivenFlag[] {
  const { role, version, path } = node;
  const own = path[0] === "masters" ? spec.masters.flags : spec.agents[Number(path[1])]?.flags;
  const below = (flags: Readonly<Record<string, FlagValue>> | undefined, home: Path): GivenFlag[] =>
    Object.entries(flags ?? {}).map(([name, value]) => ({
      name,
      value: typeof value === "string" ? value : undefined,
      path: [...home, name],
    }));
  const variables = variablesOf(node, "MESOS").map(({ flag, value, path: at }) => ({
    name: flag,
    value,
    path: at,
  }));
  return [...below(spec.flags, ["flags"]), ...below(own, [...path, "flags"]), ...variables].flatMap((given) =>
    acceptsFlag(role, version, given.name)
      ? [{ ...given, name: canonicalFlag(role, version, given.name) }]
      : [],
  );
}

function masterNode({ masters }: ClusterSpec): Node {
  return { ...programOf(masters), role: "master", path: ["masters"], label: "the masters" };
}

function agentNode(group: AgentGroupSpec, i: number): Node {
  return { ...programOf(group), role: "agent", path: ["agents", i], label: `agents[${i}]` };
}

function programOf(part: MastersSpec | AgentGroupSpec): Omit<Node, "role" | "path" | "label"> {
  const { version, commit, env, image, mounts = [] } = part;
  const hasOwnFiles = mounts.length > 0 || "install" in part || !isKnownImage(image.kind);
  return { version, commit, env, image, hasOwnFiles };
}

/**
 * Whether a group's agents reach the engine through Docker proxies. A proxy makes an agent's container act as the host
 * for the agent's tasks. Proxies are not used with host networking, or if the user sets the Docker socket explicitly.
 */
export function wantsDockerProxy(spec: ClusterSpec, group: AgentGroupSpec): boolean {
  const socketFlag = passesDockerSocket(group.version) ? "docker_socket" : "docker";
  return (
    spec.target.kind === "local" &&
    usesDocker(spec, group) &&
    agentSetting(spec, group, socketFlag) === undefined
  );
}

/** Lists the config sections, such as `masters`, whose nodes speak TLS. */
export function sectionsWithTls({ tls, masters, agents }: ClusterSpec): string[] {
  const parts = [
    ["masters", masters],
    ...agents.map((group, g) => [`agents[${g}]`, group] as const),
  ] as const;
  return parts.flatMap(([section, { image, env }]) =>
    image.kind !== "simulator" && (tls === true || tlsMode(env) !== "off") ? section : [],
  );
}

/** Whether the group's Docker containerizer runs on cgroup v2 without a workaround. */
export function supportsCgroupV2(spec: ClusterSpec, group: ClusterSpec["agents"][number]): boolean {
  const how = dockerOnCgroupV2(group.version);
  const asked = /^(?:true|1|)$/.test(agentSetting(spec, group, "enable_cgroupsv2") ?? "false");
  return how === "starts" || (how === "with enable_cgroupsv2" && asked);
}
