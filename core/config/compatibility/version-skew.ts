import { acceptsFlag } from "../../mesos/flags/flags";
import { atLeast, releaseOf } from "../../mesos/versions";
import { admitsAgent, masterInfoLabel, readableLabels } from "../../mesos/changes/wire";
import type { AgentGroupSpec, ClusterSpec } from "../../model/spec/spec";
import type { ClusterRule, Hit } from "../../model/spec/rule";

const FIRST_1 = "1.0.0-rc1";

/** Compatibility rules for clusters whose agents and masters run different Mesos versions. */
export const skewRules: readonly ClusterRule[] = [
  {
    id: "agent-ignored",
    title: "masters from 1.2.1 on ignore agents older than 1.0",
    verdict: "refuse",
    fact: "masters from 1.2.1 on never answer when an agent older than 1.0.0 tries to register: the agent stays up with slave/registered=0",
    source: "apache/mesos src/master/constants.hpp, src/master/master.cpp",
    check: (spec) =>
      pairs(spec, "are ignored by", (agent, master) =>
        isIgnored(agent, master) ? "use agents 1.0.4 or newer, or masters 1.0.4" : undefined,
      ),
  },
  {
    id: "agent-cannot-find-leader",
    title: "agents of 0.20 to 0.22 cannot read the leader's node of masters from 0.24 on",
    verdict: "refuse",
    fact: "masters from 0.24 on write json.info_ nodes to ZooKeeper, and agents of 0.20 to 0.22 know only info_: their detection fails with an unknown label",
    source: "apache/mesos src/master/detector.cpp, docs/upgrades.md",
    check: (spec) =>
      pairs(spec, "cannot find the leader among", (agent, master) =>
        readableLabels(agent).includes(masterInfoLabel(master))
          ? undefined
          : "use agents 0.23.1 or newer, or masters 0.23.1",
      ),
  },
  {
    id: "agent-never-supported",
    title: "agents older than 1.0 were never supported with masters of 1.1 and 1.2.0",
    verdict: "warn",
    fact: "masters must stay at 1.0.x while any agent is older than 1.0; 1.1 and 1.2.0 let them register, but that was never supported",
    source: "apache/mesos docs/upgrades.md",
    check: (spec) =>
      pairs(spec, "are not supported with", (agent, master) =>
        !atLeast(agent, FIRST_1) && atLeast(master, "1.1.0-rc1") && !isIgnored(agent, master)
          ? "use agents 1.0.4 or newer, or masters 1.0.4"
          : undefined,
      ),
  },
  {
    id: "agent-newer-than-master",
    title: "agents should not be newer than their masters",
    verdict: "warn",
    fact: "masters are always upgraded before agents, so newer agents are untested",
    source: "apache/mesos docs/upgrades.md",
    check: (spec) =>
      pairs(spec, "should not be newer than", (agent, master) =>
        agent !== master && atLeast(agent, master) ? `use agents ${master}, or masters ${agent}` : undefined,
      ),
  },
  {
    id: "agent-minors-behind",
    title: "before 1.0, only adjacent releases are documented to work together",
    verdict: "unknown",
    fact: "before 1.0 the guide describes upgrades from one minor release to the next only; compatibility with all later releases is only promised from 1.0 on",
    source: "apache/mesos docs/upgrades.md, docs/versioning.md",
    check: (spec) =>
      pairs(spec, "are more than one release behind", (agent, master) => {
        if (atLeast(agent, FIRST_1) || atLeast(master, "1.1.0-rc1") || atLeast(agent, master))
          return undefined;
        if (!readableLabels(agent).includes(masterInfoLabel(master))) return undefined;
        return minorIndex(master) - minorIndex(agent) > 1
          ? "use agents of the minor release before the masters'"
          : undefined;
      }),
  },
  {
    id: "old-agent-fast-pings",
    title: "agents before 0.23 ignore the ping timeout of timings: fast",
    verdict: "warn",
    fact: "agents before 0.23 are not informed of a changed slave_ping_timeout and wait 75 s for a master that is gone; upgrade agents before changing it",
    source: "apache/mesos docs/upgrades.md",
    check: (spec) =>
      spec.timings !== "fast" || !changesPings(spec)
        ? []
        : pairs(spec, "ignore the shorter ping timeout of", (agent) =>
            atLeast(agent, "0.23.0-rc1") ? undefined : "use agents 0.23.1, or timings: default",
          ),
  },
];

/**
 * Runs a check that compares each agent group's version with the masters'. If the check returns a remedy, the group is
 * reported as a violation.
 * @param relation the words between "agents of Mesos X" and "masters" in the message
 */
function pairs(
  spec: ClusterSpec,
  relation: string,
  judge: (agent: string, master: string, group: AgentGroupSpec) => string | undefined,
): Hit[] {
  const master = spec.masters.version;
  return spec.agents.flatMap((group, i): Hit[] => {
    const remedy = judge(group.version, master, group);
    const why = `agents of Mesos ${group.version} ${relation} masters of ${master}`;
    return remedy === undefined ? [] : [{ path: ["agents", i, "version"], why, remedy }];
  });
}

function isIgnored(agent: string, master: string): boolean {
  return !admitsAgent(master, releaseOf(agent));
}

function changesPings(spec: ClusterSpec): boolean {
  return ["agent_ping_timeout", "slave_ping_timeout"].some((flag) =>
    acceptsFlag("master", spec.masters.version, flag),
  );
}

/** Numbers minor releases consecutively, with 1.0 following 0.28: 0.22.1 -> 22, 1.0.0 -> 29. */
function minorIndex(version: string): number {
  const [major, minor] = version.split(".").map(Number);
  return (major === 0 ? 0 : 29) + (minor ?? 0);
}
