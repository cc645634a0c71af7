import { RESERVED } from "../../model/reserved-flags";
import type { AgentGroupSpec, ClusterSpec, EnvValue } from "../../model/spec/spec";
import { firstKnown } from "../../mesos/flags/flag-history";
import { majorityOf } from "../../mesos/majority";
import { canonicalFlag, type MesosRole } from "../../mesos/flags/flags";
import { flagOfVariable } from "../../mesos/flags/variables";
import { defaultPorts, type NodePlace } from "../../placement/addresses-and-ports";
import type { DockerTasks } from "./docker-tasks";
import type { ResolvedImage } from "../../model/inputs";
import { agentSecurityFlags, masterSecurityFlags } from "./security";
import { hasFlag, type UserFlags, type Flag } from "./user-flags";
import { fastAgent, fastMaster } from "./presets";
import { releaseLink } from "../../model/node-paths";

/** The data folder of a master or agent inside its container. */
export const workDir = "/var/lib/mesos";

/** The flags that the user sets for a process, in `flags` or through `MESOS_*` variables. */
interface UserSettings {
  readonly flags: UserFlags["values"];
  readonly env: Readonly<Record<string, EnvValue>>;
}

/**
 * Builds a master's arguments. Only flags that the Mesos version accepts are included, and none is repeated. The user's
 * flags override our defaults.
 */
export function masterArgv(
  spec: ClusterSpec,
  user: UserFlags["values"],
  { address, ports }: NodePlace,
  zk: string,
  image: ResolvedImage,
): string[] {
  const settings = { flags: user, env: spec.masters.env };
  return argv("master", spec.masters.version, image, settings, [
    ["zk", zk],
    ["quorum", String(majorityOf(spec.masters.count))],
    ["cluster", spec.name],
    ["ip", address],
    ...portFlag("master", ports[0]),
    // Use the IP address as the hostname, so that redirects work for any client that can reach the cluster (see
    // /redirect in core/mesos/api/endpoints.ts).
    ["hostname", address],
    ["work_dir", workDir],
    ...masterSecurityFlags(spec),
    ...carriedFolder(image, "webui_dir", "share/mesos/webui"),
    ...(spec.timings === "fast" ? fastMaster : []),
  ]);
}

/**
 * The default flags for agents in containers. The chosen isolation needs no host privileges. Tasks run as the agent's
 * user, because the framework's user does not exist in the image.
 */
const agentDefaults: readonly (readonly [flag: string, value: string])[] = [
  ["isolation", "posix/cpu,posix/mem"],
  ["launcher", "posix"],
  ["systemd_enable_support", "false"],
  ["switch_user", "false"],
];

interface AgentOptions {
  readonly image: ResolvedImage;
  readonly docker: Pick<DockerTasks, "workDir" | "flags"> | undefined;
  /**
   * Flags that set this agent's own names for host-wide objects, such as the cgroup root. Unique names prevent
   * collisions with other agents on the same host.
   */
  readonly ownNames: readonly Flag[];
}

/**
 * Builds an agent's arguments. Only flags that the Mesos version accepts are included, and none is repeated. The user's
 * flags override our defaults.
 */
export function agentArgv(
  spec: ClusterSpec,
  group: AgentGroupSpec,
  user: UserFlags["values"],
  { address, ports, tasks }: NodePlace,
  zk: string,
  { image, docker, ownNames }: AgentOptions,
): string[] {
  const resources = withTaskPorts(group.resources, tasks);
  const attributes = Object.entries(group.attributes).map(([name, value]) => `${name}:${value}`);
  const lacksSystemd = group.image.kind === "apache";
  const security = agentSecurityFlags(spec, group, user);
  return argv("agent", group.version, image, { flags: security.user, env: group.env }, [
    ["master", zk],
    ["ip", address],
    ...portFlag("agent", ports[0]),
    ["hostname", address],
    ["work_dir", docker?.workDir ?? workDir],
    ...carriedFolder(image, "launcher_dir", "libexec/mesos"),
    ["containerizers", "mesos"],
    ...(docker?.flags ?? []),
    ...agentDefaults.filter(([name]) => !lacksSystemd || name !== "systemd_enable_support"),
    ...ownNames,
    ...security.ours,
    ...(resources === undefined ? [] : [["resources", resources] as const]),
    ...(attributes.length === 0 ? [] : [["attributes", attributes.join(";")] as const]),
    ...(spec.timings === "fast" ? fastAgent : []),
  ]);
}

/**
 * Merges our default flags with the user's. A default is dropped if the user sets that flag, either as an argument or
 * in the environment. Mesos up to 1.0.1 exits if a flag is set both ways, and every version exits if a flag is set
 * under two names (stout flags.hpp).
 */
function argv(
  role: MesosRole,
  version: string,
  image: ResolvedImage,
  user: UserSettings,
  flags: readonly Flag[],
): string[] {
  const variables = Object.keys(user.env).flatMap((name) => flagOfVariable(name) ?? []);
  const theirs = new Set(
    [...Object.keys(user.flags), ...variables].map((name) => canonicalFlag(role, version, name)),
  );
  const ours = flags.flatMap(([names, value]) => {
    // An unlisted build may have dropped one of our defaults. No cluster works without the reserved flags, though.
    const offered = [names]
      .flat()
      .filter((name) => Object.hasOwn(RESERVED[role], name) || hasFlag(image, name));
    const known = firstKnown(role, version, offered);
    const free = known !== undefined && !theirs.has(canonicalFlag(role, version, known));
    return free ? [`--${known}=${value}`] : [];
  });
  return [...ours, ...Object.entries(user.flags).map(([name, value]) => `--${name}=${value}`)];
}

/** Points a carried build to its own files. Its built-in path would lead to ours. */
function carriedFolder({ carries }: ResolvedImage, flag: string, folder: string): readonly Flag[] {
  return carries === undefined ? [] : [[flag, `${releaseLink}/${folder}`]];
}

/** Returns the `--port` flag, or nothing if the port is the Mesos default. */
function portFlag(role: MesosRole, port: number): readonly Flag[] {
  return port === defaultPorts[role][0] ? [] : [["port", String(port)]];
}

/**
 * Adds the agent's own port range to its resources, since agents that share a host must not offer the same ports.
 * Resources that already list ports, or are written as JSON, stay unchanged.
 */
function withTaskPorts(resources: string | undefined, tasks: NodePlace["tasks"]): string | undefined {
  const own = resources ?? "";
  if (tasks === undefined || /\bports\b/.test(own) || own.trimStart().startsWith("[")) return resources;
  return [...(own === "" ? [] : [own.replace(/;\s*$/, "")]), `ports:[${tasks.join("-")}]`].join(";");
}
