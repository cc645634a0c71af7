import type { MesosRole } from "../../mesos/flags/flags";
import { fastPings } from "../../mesos/agent-timeout";
import type { Flag } from "./user-flags";

/** Flags or variables that masters or agents get although the user did not ask for them. */
export interface Preset {
  readonly roles: readonly MesosRole[];
  /** Flags in lower case, and environment variables in upper case. */
  readonly names: readonly string[];
  /** The value, if it is the same in every cluster. */
  readonly value?: string;
  /** Which nodes get it. Undefined means all nodes of these roles. */
  readonly only?: string;
  /** Set if `image: apache` never gets it. */
  readonly otherImages?: true;
  readonly why: string;
}

const both = ["master", "agent"] as const;
const agent = ["agent"] as const;
const docker = "with Docker tasks";

/** Everything in which a cluster departs from Mesos' defaults. docs/contributing/clusters.md has the same table. */
export const presets: readonly Preset[] = [
  {
    roles: both,
    names: ["ip", "hostname", "port", "work_dir"],
    why: "each node has its own address and volume, and clients need no DNS to follow a redirect",
  },
  { roles: ["master"], names: ["zk", "quorum", "cluster"], why: "they join the masters into one cluster" },
  { roles: agent, names: ["master"], why: "agents find the leader through ZooKeeper" },
  {
    roles: agent,
    names: ["containerizers", "isolation"],
    why: "Mesos' own defaults, written out because an image's variables could ask for rights that the container lacks",
  },
  {
    roles: agent,
    names: ["launcher", "MESOS_LAUNCHER"],
    value: "posix",
    why: "the Linux launcher needs root's rights on the host; a task's daemons may outlive it",
  },
  {
    roles: agent,
    names: ["switch_user"],
    value: "false",
    why: "the image lacks your framework's user, so tasks run as root even if that user does not exist",
  },
  {
    roles: agent,
    names: ["systemd_enable_support", "MESOS_SYSTEMD_ENABLE_SUPPORT"],
    value: "false",
    only: "except on image: apache",
    otherImages: true,
    why: "an agent exits if systemd is installed but not running",
  },
  {
    roles: agent,
    names: ["MESOS_LAUNCHER_DIR", "MESOS_WEBUI_DIR"],
    only: "on image: apache or clusterd",
    why: "the files are not where the published build expects them",
  },
  {
    roles: agent,
    names: ["resources"],
    only: "on ssh and gcp hosts",
    why: "agents that share a host must offer different ports",
  },
  {
    roles: agent,
    names: ["cgroups_root"],
    only: "with cgroups",
    why: "an agent that starts kills all unknown tasks under its root",
  },
  {
    roles: agent,
    names: ["docker_kill_orphans", "MESOS_DOCKER_KILL_ORPHANS"],
    value: "false",
    why: "an agent that starts would remove the Docker tasks of all others on its engine",
  },
  {
    roles: agent,
    names: ["docker", "docker_socket"],
    only: docker,
    why: "the paths of the Docker client and socket in the container",
  },
  {
    roles: agent,
    names: ["LD_PRELOAD"],
    only: `${docker} on cgroup v2`,
    why: "Mesos reads only cgroup v1",
  },
  {
    roles: agent,
    names: ["network_cni_plugins_dir", "network_cni_config_dir"],
    only: `${docker} on Clusterd`,
    otherImages: true,
    why: "its Docker executor requires them",
  },
];

/** Describes a preset without its reason: `launcher, MESOS_LAUNCHER = posix`. */
export function presetText({ names, value, only }: Preset): string {
  return `${names.join(", ")}${value === undefined ? "" : ` = ${value}`}${only === undefined ? "" : ` (${only})`}`;
}

export const fastMaster: readonly Flag[] = [
  ["zk_session_timeout", "2secs"],
  ["allocation_interval", "200ms"],
  [["agent_ping_timeout", "slave_ping_timeout"], fastPings.timeout],
  [["max_agent_ping_timeouts", "max_slave_ping_timeouts"], fastPings.count],
];

export const fastAgent: readonly Flag[] = [
  ["zk_session_timeout", "2secs"],
  ["registration_backoff_factor", "10ms"],
];
