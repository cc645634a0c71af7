import { allVersions, atLeast, findVersion, isVersion, releaseOf } from "./versions";
import type { Fact } from "./fact";

/**
 * A behaviour change that matters when upgrading Mesos. It applies to any upgrade that reaches or passes release `to`.
 */
export interface UpgradeRule extends Fact {
  /** The Mesos release that introduces the new behaviour, starting with its first release candidate. */
  readonly to: string;
  /** What the change affects. `order` means that it constrains the order of the upgrade steps. */
  readonly concerns: "masters" | "agents" | "frameworks" | "clients" | "order";
  /**
   * The release line, such as `1.0`, that all nodes must run before this upgrade. If absent, a direct upgrade works.
   */
  readonly first?: string;
  /** The rule matters only to nodes that have one of these flags. If absent, it matters to all. */
  readonly flags?: readonly string[];
}

const upgrades = "apache/mesos docs/upgrades.md";
const clusterd = "m3scluster/clusterd";

/** All upgrade rules, in version order. */
export const upgradeRules: readonly UpgradeRule[] = [
  onlyWith(
    ["checkpoint", "cgroups_subsystems"],
    row(
      "0.22.0",
      "agents",
      "the agent flags checkpoint and cgroups_subsystems are gone: an error as arguments, ignored as environment",
    ),
  ),
  onlyWith(
    ["slave_ping_timeout", "max_slave_ping_timeouts"],
    row(
      "0.23.0",
      "order",
      "slave_ping_timeout and max_slave_ping_timeouts may be changed only when every agent is 0.23 or newer",
    ),
  ),
  row("0.23.0", "clients", "/stats.json is gone: /metrics/snapshot has its numbers"),
  {
    ...row(
      "0.24.0",
      "order",
      "masters write JSON nodes to ZooKeeper: every agent and framework needs libmesos 0.23 or newer before the first 0.24 master starts",
    ),
    first: "0.23",
  },
  row("0.25.0", "clients", "the *.json endpoints are deprecated"),
  onlyWith(
    ["credentials"],
    row(
      "0.26.0",
      "masters",
      "Credential.secret is a string again; 0.24.0, 0.24.1 and 0.25.0 wanted base64 in JSON",
    ),
  ),
  onlyWith(["roles"], row("0.27.0", "masters", "roles are implicit: drop the flag roles")),
  onlyWith(["acls"], row("0.28.0", "masters", "ACL objects of reserve and create became roles")),
  // We always give it.
  onlyWith([], row("1.0.0", "agents", "work_dir must be given")),
  onlyWith(["registry_strict"], row("1.0.0", "masters", "registry_strict must not be set: the master exits")),
  row(
    "1.0.0",
    "agents",
    "executors no longer inherit the agent's environment: use executor_environment_variables",
  ),
  row("1.0.0", "clients", "/observe is gone; SSL_* became LIBPROCESS_SSL_*"),
  {
    ...row(
      "1.1.0",
      "order",
      "agents older than 1.0 were never supported beside these masters: bring every agent to 1.0 first",
    ),
    first: "1.0",
  },
  onlyWith(
    ["acls"],
    row(
      "1.3.0",
      "masters",
      "the ACLs set_quotas, remove_quotas and shutdown_frameworks are gone: use update_quotas and teardown_frameworks",
    ),
  ),
  onlyWith(
    ["reconfiguration_policy"],
    row("1.5.0", "agents", "reconfiguration_policy needs masters of 1.5 or newer"),
  ),
  row("1.5.0", "frameworks", "the built-in executors send TASK_STARTING"),
  onlyWith(
    ["resource_provider_config_dir"],
    row("1.6.0", "agents", "storage resource providers of CSI 0.1 must be removed first"),
  ),
  row("1.8.0", "clients", "all *.json endpoints are gone"),
  onlyWith(
    ["agent_features"],
    row("1.8.0", "agents", "agent_features, if set, must hold AGENT_OPERATION_FEEDBACK"),
  ),
  onlyWith(["agent_features"], row("1.9.0", "agents", "agent_features, if set, must hold AGENT_DRAINING")),
  onlyWith(
    ["agent_features"],
    row("1.10.0", "agents", "agent_features, if set, must hold TASK_RESOURCE_LIMITS and RESOURCE_PROVIDER"),
  ),
  onlyWith(
    ["credentials"],
    row(
      "1.11.0",
      "masters",
      "credentials files must be JSON: the text form is gone",
      "apache/mesos src/credentials/credentials.hpp",
    ),
  ),
  row(
    "1.11.0-0.2.0",
    "frameworks",
    "a subscription with offer constraints for a role that the framework does not have is refused",
    `${clusterd} src/master/validation.cpp`,
  ),
  row(
    "1.11.0-0.2.0",
    "frameworks",
    "a command task that reuses the id of a live one is dropped; 1.11.0 crashed the agent",
    `${clusterd} src/slave/slave.cpp`,
  ),
  row(
    "1.11.0-0.3.0",
    "frameworks",
    "a Docker task on a network that has a file of CNI is attached to it by CNI",
    `${clusterd} src/docker/executor.cpp`,
  ),
  row(
    "1.11.0-0.4.0",
    "frameworks",
    "libmesos has no part for Java: give Marathon and Spark one of Apache's",
    `${clusterd} cmake/CompilationConfigure.cmake, src/CMakeLists.txt`,
  ),
  row(
    "1.11.0-0.4.0",
    "agents",
    "there is no program mesos-slave any more: call mesos-agent",
    `${clusterd} src/slave/CMakeLists.txt`,
  ),
  row(
    "1.11.0-0.5.0",
    "frameworks",
    "the Docker parameter net or network replaces the network mode of its task",
    `${clusterd} src/docker/docker.cpp`,
  ),
  onlyWith(
    ["cgroups_limit_swap"],
    row(
      "1.11.0-0.5.1",
      "agents",
      "cgroups_limit_swap=true is an error on a host with cgroup v2",
      `${clusterd} src/slave/flags.cpp`,
    ),
  ),
  row(
    "1.11.0-0.5.1",
    "agents",
    "the agent exits where cgroup v2 is mounted elsewhere than at /sys/fs/cgroup, as on hybrid hosts",
    `${clusterd} src/linux/cgroups2.cpp, src/slave/flags.cpp`,
  ),
  row(
    "1.11.0-0.5.1",
    "clients",
    "an agent's /containers takes framework_id, alone or with executor_id, and answers 400 to other mixes",
    `${clusterd} src/slave/http.cpp`,
  ),
];

/** A problem that arises when a cluster is downgraded to a version older than the release `from`. */
export interface DowngradeRule extends Fact {
  readonly from: string;
}

export const downgradeRules: readonly DowngradeRule[] = [
  {
    from: "1.9.0",
    fact: "a master before 1.9 refuses the registry once a quota was set, or an agent drained or deactivated, by 1.9 or newer (QUOTA_V2, AGENT_DRAINING); masters before 1.7.3 do not look",
    source: "apache/mesos docs/downgrades.md, src/master/registrar.cpp",
  },
  {
    from: "1.0.0",
    fact: "nothing is promised for steps back to 0.x; any 1.x goes back to any other while no newer feature is used",
    source: "apache/mesos docs/downgrades.md, docs/versioning.md",
  },
];

/**
 * A feature of the master's registry that older masters do not support. Masters before 1.7.3 silently drop a feature
 * that they do not support, whereas later masters reject it.
 */
export interface RegistryFeature extends Fact {
  /** The capability's name in the master's registry. */
  readonly capability: string;
  /** The first release candidate that supports the feature. */
  readonly since: string;
  readonly what: string;
  /** How to remove the feature from the registry. */
  readonly remedy: string;
}

export const registryFeatures: readonly RegistryFeature[] = [
  {
    capability: "QUOTA_V2",
    since: "1.9.0-rc1",
    what: "a quota",
    remedy: "take back every quota",
    fact: "the entry comes with a quota and goes with the last one",
    source: "apache/mesos docs/downgrades.md, src/master/registrar.cpp",
  },
  {
    capability: "AGENT_DRAINING",
    since: "1.9.0-rc1",
    what: "an agent that is drained or deactivated",
    remedy: "activate it with REACTIVATE_AGENT",
    fact: "the entry comes with a drained or deactivated agent and goes with the last one",
    source: "apache/mesos docs/downgrades.md, src/master/registrar.cpp",
  },
];

/** Why a running cluster cannot grow from one master to three. */
export const fromOneMaster: Fact = {
  fact: "one master cannot become three while the cluster runs: the replicated log must be wiped",
  source: "apache/mesos docs/operational-guide.md",
};

/** Lists the rules that apply to an upgrade, in order. Empty for a downgrade. Throws if a version is unknown. */
export function upgradesBetween(from: string, to: string): readonly UpgradeRule[] {
  return upgradeRules.filter(
    (rule) => !atLeast(from, firstTagOf(rule.to)) && atLeast(to, firstTagOf(rule.to)),
  );
}

/** Returns the intermediate release that an upgrade must go through, and why. Undefined if a direct upgrade works. */
export function releaseBetween(
  from: string,
  to: string,
): { readonly release: string; readonly rule: UpgradeRule } | undefined {
  const rule = upgradesBetween(from, to).find(
    ({ first }) => first !== undefined && !atLeast(from, firstTagOf(`${first}.0`)),
  );
  if (rule === undefined) return undefined;
  const found = allVersions().findLast(
    ({ tag }) => tag.startsWith(`${rule.first ?? ""}.`) && !tag.includes("-"),
  );
  return found === undefined ? undefined : { release: found.tag, rule };
}

/**
 * Whether the agents must change before the masters, because the masters go back to an older version. An agent may need
 * what only a master as new as itself can do, such as accepting changed attributes (apache/mesos src/slave/slave.cpp).
 */
export function agentsGoFirst(from: string | undefined, to: string | undefined): boolean {
  if (from === undefined || to === undefined || !isVersion(from) || !isVersion(to)) return false;
  // A running master does not report that it is a candidate.
  return !atLeast(releaseOf(to), releaseOf(from));
}

/** Lists the problems that a downgrade would cause, newest first. Empty for an upgrade. */
export function downgradesBetween(from: string, to: string): readonly DowngradeRule[] {
  return downgradeRules.filter(
    (rule) => atLeast(from, firstTagOf(rule.from)) && !atLeast(to, firstTagOf(rule.from)),
  );
}

/** Returns a release's first release candidate, or the release itself if it had no candidates. */
function firstTagOf(release: string): string {
  return findVersion(`${release}-rc1`) === undefined ? release : `${release}-rc1`;
}

function row(to: string, concerns: UpgradeRule["concerns"], fact: string, source = upgrades): UpgradeRule {
  return { to, concerns, fact, source };
}

function onlyWith(flags: readonly string[], rule: UpgradeRule): UpgradeRule {
  return { ...rule, flags };
}
