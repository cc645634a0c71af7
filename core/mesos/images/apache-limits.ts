import { atLeast } from "../versions";
import { apacheLibrary } from "./apache";
import type { MesosRole } from "../flags/flags";

/** A flag that `image: apache` rejects, because our launcher does not implement it. */
export interface ApacheLimit {
  /** The role that rejects the flag. Undefined means both masters and agents. */
  readonly role: MesosRole | undefined;
  readonly flag: string;
  /** The flag's values that work with `image: apache`. */
  readonly allowed: readonly string[];
  /** If set, only values that start with this text are rejected. */
  readonly prefix?: string;
  /** The versions that reject the flag. Undefined means all versions. */
  readonly versions?: readonly string[];
}

/**
 * The flags that `image: apache` rejects. Source: images/mesos/mesos.cpp, which exits with an error for each of them.
 */
export const apacheLimits: readonly ApacheLimit[] = [
  ...["modules", "modules_dir", "hooks", "firewall_rules", "master_detector"].map((flag) => ({
    role: undefined,
    flag,
    allowed: [],
  })),
  { role: "master", flag: "master_contender", allowed: [] },
  { role: "master", flag: "allocator", allowed: ["hierarchical", "HierarchicalDRF"] },
  { role: "master", flag: "role_sorter", allowed: ["drf"] },
  { role: "master", flag: "framework_sorter", allowed: ["drf"] },
  { role: "master", flag: "authorizers", allowed: ["local"] },
  { role: "master", flag: "agent_removal_rate_limit", allowed: [], versions: ["1.6.1"] },
  { role: "agent", flag: "authorizer", allowed: ["local"] },
  { role: "agent", flag: "agent_subsystems", allowed: [] },
  { role: "agent", flag: "csi_plugin_config_dir", allowed: [] },
  { role: "master", flag: "registry", allowed: ["replicated_log", "in_memory", "log_storage"] },
  // Any other value of these flags names a module.
  { role: "master", flag: "authenticators", allowed: ["crammd5"] },
  { role: "master", flag: "http_authenticators", allowed: ["basic"] },
  { role: "master", flag: "http_framework_authenticators", allowed: ["basic"] },
  { role: "agent", flag: "authenticatee", allowed: ["crammd5"] },
  { role: "agent", flag: "http_authenticators", allowed: ["basic", "jwt", "basic,jwt", "jwt,basic"] },
  ...["container_logger", "qos_controller", "resource_estimator", "secret_resolver"].map((flag) => ({
    role: "agent" as const,
    flag,
    allowed: [],
  })),
  { role: "agent", flag: "domain_socket_location", allowed: [], prefix: "systemd:" },
];

/** Maps each configure option to the first release in which Apache's published libmesos was built with that option. */
const buildOptions: Readonly<Record<string, string>> = {
  "--enable-nvidia-gpu-support": "1.4.3",
  "--enable-seccomp-isolator": "1.8.1",
  "--enable-ssl": "1.4.3",
};

/** Whether a release's library was built with an option, as shown by the flags in `mesos-agent --help`. */
export function apacheBuiltWith(option: string, version: string): boolean {
  const since = buildOptions[option];
  return since !== undefined && atLeast(apacheLibrary(version)?.version ?? version, since);
}
