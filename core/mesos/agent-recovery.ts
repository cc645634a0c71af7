// What an agent recovers from its work_dir when it starts with other settings.
import type { Fact } from "./fact";
import { atLeast, isVersion } from "./versions";

/** A flag on which it depends whether an agent can start again under its id. */
export interface IdentityFlag extends Fact {
  readonly flag: "hostname" | "port" | "attributes" | "resources" | "default_role" | "domain" | "work_dir";
}

const compatibility = "apache/mesos src/slave/compatibility.cpp";

export const identityFlags: readonly IdentityFlag[] = [
  { flag: "hostname", fact: "no policy lets the hostname change", source: compatibility },
  { flag: "port", fact: "no policy lets the port change", source: compatibility },
  {
    flag: "attributes",
    fact: "the additive policy accepts new attributes, and ranges that grow",
    source: compatibility,
  },
  {
    flag: "resources",
    fact: "the additive policy accepts new resources, and amounts that grow",
    source: compatibility,
  },
  {
    flag: "default_role",
    fact: "resources without a role of their own are reserved for this one",
    source: "apache/mesos src/slave/containerizer/containerizer.cpp",
  },
  { flag: "domain", fact: "the additive policy accepts a first domain", source: compatibility },
  {
    flag: "work_dir",
    fact: "the link to the agent's id is absolute, so an agent exits if its work_dir is mounted at another path",
    source: "apache/mesos src/slave/state.cpp, src/slave/paths.cpp",
  },
];

/** The link in a work_dir that names the agent's id. */
export const latestAgent: Fact & { readonly path: string } = {
  path: "meta/slaves/latest",
  fact: "an agent that finds no agent's folder there registers under a new id, and keeps the reservations and persistent volumes in meta/resources",
  source: "apache/mesos src/slave/state.cpp, src/slave/paths.cpp",
};

/** The file in a work_dir that lists the agent's reservations and persistent volumes. */
export const resourcesCheckpoint: Fact & { readonly path: string } = {
  path: "meta/resources/resources.info",
  fact: "every release writes it, and it is missing or empty if nothing is reserved",
  source: "apache/mesos src/slave/state.cpp, src/slave/paths.cpp",
};

/** The second copy of that list, which newer releases keep. */
export const newerCheckpoint: Fact & { readonly since: string; readonly paths: readonly string[] } = {
  since: "1.8.0-rc1",
  paths: ["state", "target"].map((end) => `meta/resources/resources_and_operations.${end}`),
  fact: "an agent that finds this copy ignores resources.info, and an older agent neither updates nor deletes it",
  source: "apache/mesos src/slave/state.cpp, src/slave/paths.cpp",
};

export function readsNewerCheckpoint(version: string | undefined): boolean {
  return isSince(version, newerCheckpoint.since);
}

/** How a master learns that an agent will not return. */
export const goneAgents: Fact & { readonly since: string } = {
  since: "1.5.0-rc1",
  fact: "the operator API has MARK_AGENT_GONE; before that, only a running agent can unregister, which it does on SIGUSR1",
  source: "apache/mesos src/master/http.cpp, src/slave/slave.cpp",
};

export function canMarkAgentsGone(version: string | undefined): boolean {
  return isSince(version, goneAgents.since);
}

/** A build without a version, such as one of the main branch, counts as new. */
function isSince(version: string | undefined, first: string): boolean {
  return version === undefined || !isVersion(version) || atLeast(version, first);
}

/** The resources whose amounts an agent measures if its flag leaves them out. */
export const detectedResources: Fact & { readonly names: readonly string[] } = {
  names: ["cpus", "mem", "disk", "ports"],
  fact: "an agent offers what it finds on its machine of each of these that --resources does not name",
  source: "apache/mesos src/slave/containerizer/containerizer.cpp",
};

/** The flags that decide whether and how a restarted agent finds its tasks again. */
export const recoveryFlags: Fact & { readonly pattern: RegExp } = {
  pattern:
    /^(?:recover|containerizers|launcher$|isolation|image_providers|cgroups_|runtime_dir|docker$|docker_(?:socket|mesos_image|kill_orphans)|network_cni_|systemd_|modules|http_command_executor|authenticate_http_executors|jwt_secret_key|executor_(?:secret_key|reregistration_)|domain_socket_|http_executor_domain_sockets)/,
  fact: "an agent recovers its executors through the same containerizer, launcher and isolators, and kills those that do not reconnect in time",
  source: "apache/mesos docs/agent-recovery.md, src/slave/containerizer/mesos/containerizer.cpp",
};

/** An agent logs one of these once a master has accepted its id (apache/mesos src/slave/slave.cpp). */
const registration = /\b(?:Re-registered|Registered) with master /;

/** Returns why an agent cannot run with its id, unless its log shows that it has registered since. */
export function uselessIdIn(log: readonly string[]): Fact | undefined {
  const since = log.slice(log.findLastIndex((line) => registration.test(line)) + 1);
  return uselessIds.find(({ message }) => since.some((line) => message.test(line)));
}

/** The messages with which an agent exits at every start, until it has forgotten its id. */
const uselessIds: readonly (Fact & { readonly message: RegExp })[] = [
  {
    message: /asked to shut down by .* marked gone/,
    fact: "it was marked as gone",
    source: "apache/mesos src/master/master.cpp; seen with 1.7.3",
  },
  {
    // A container's pids begin again at each start, so this can follow its second restart.
    message: /Failed to perform recovery: Detected duplicate pid/,
    fact: "two of its ended executors had the same pid",
    source: "apache/mesos src/slave/containerizer/mesos/launcher.cpp; seen with 1.7.3",
  },
];

/** The rule that an executor must follow to survive agent recovery. Source: apache/mesos docs/executor-http-api.md. */
export const executorRemedy = "an executor must keep running while its agent is down, and subscribe again";
