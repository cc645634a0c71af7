import {
  featuresOf,
  isCgroupIsolator,
  flagEntries,
  rightsOf,
  type UsedFeature,
  usesCgroupRoot,
  usesMesosContainerizer,
} from "../../mesos/agent-features";
import { acceptsFlag } from "../../mesos/flags/flags";
import { cgroupFolder, launcherNeedsCgroupV1 } from "../../mesos/host-needs";
import { apacheBuiltWith } from "../../mesos/images/apache-limits";
import {
  findIsolator,
  isolators,
  isolatorSince,
  isolatorSource,
  otherFeatures,
  tooManyCapabilities,
} from "../../mesos/isolators";
import { atLeast, isUnlisted } from "../../mesos/versions";
import { nearest } from "../../base/nearest";
import type { AgentGroupSpec, ClusterSpec } from "../../model/spec/spec";
import { placedAgents } from "../../model/spec/agent-placement";
import { type Judge, judgedGroups } from "./agent-groups";
import type { ClusterRule, Hit } from "../../model/spec/rule";
import { agentFlags, agentSetting, cgroupMountOf } from "../../model/spec/nodes";

const killsOrphans = {
  fact: "an agent that starts kills every task below its cgroups_root that is not its own",
  source: otherFeatures.linuxLauncher.source,
};

const capabilityCrash = { fact: tooManyCapabilities.fact, source: tooManyCapabilities.source };

/**
 * Rules that reject combinations of isolators, launchers and image providers that cannot work. The rules are based on
 * the tables in core/mesos/isolators.ts.
 */
export const isolatorRules: readonly ClusterRule[] = [
  {
    id: "isolator-too-new",
    title: "an isolator that this version of Mesos does not have",
    verdict: "refuse",
    fact: "an agent exits when --isolation names an isolator that neither it nor one of its modules has",
    source: isolatorSource,
    check: (spec) =>
      spec.agents.flatMap((group, i) =>
        flagEntries(agentFlags(spec, group), "isolation").flatMap((name): Hit[] => {
          const since = isolatorSince(name);
          if (since === undefined || isUnlisted(group) || atLeast(group.version, `${since}-rc1`)) return [];
          const why = `Mesos ${group.version} has no isolator ${name}, which was added in ${since}`;
          return [{ path: ["agents", i], why, remedy: `remove ${name}, or use agents of ${since} or newer` }];
        }),
      ),
  },
  {
    id: "isolator-not-in-image",
    title: "an isolator that image: apache does not have",
    verdict: "refuse",
    fact: "an agent exits on an isolator that it was not built with",
    source: isolatorSource,
    check: (spec) => realGroups(spec, (group) => missingFromApache(spec, group)),
  },
  {
    id: "isolator-needs-machine",
    title: "an isolator that cannot work in a container",
    verdict: "refuse",
    fact: "agents run in containers",
    source: "mesos-matrix docs/agents.md",
    check: (spec) =>
      eachFeature(spec, ({ setting, impossible }) =>
        impossible === undefined
          ? undefined
          : [`${setting} cannot work in a container, because it needs ${impossible}`, "remove it"],
      ),
  },
  {
    id: "isolator-kernel-too-new",
    title: "linux/capabilities and linux/seccomp crash on Linux 5.8 and newer",
    verdict: "refuse",
    ...capabilityCrash,
    check: (spec, { kernel }) =>
      kernel !== undefined && hasMoreCapabilities(kernel) ? listingCapabilities(spec, `Linux ${kernel}`) : [],
  },
  {
    id: "isolator-needs-old-kernel",
    title: "linux/capabilities and linux/seccomp need a kernel before 5.8",
    verdict: "warn",
    ...capabilityCrash,
    check: (spec, { kernel }) =>
      kernel === undefined ? listingCapabilities(spec, "Linux 5.8 and newer") : [],
  },
  {
    id: "image-providers-posix-launcher",
    title: "image providers need the Linux launcher",
    verdict: "refuse",
    fact: "an agent with --image_providers exits if its launcher is not linux, and ours use posix by default",
    source: isolatorSource,
    check: (spec) => withoutLinuxLauncher(spec, { forImages: true }),
  },
  {
    id: "isolator-posix-launcher",
    title: "isolators that create namespaces, and CNI networks, need the Linux launcher",
    verdict: "refuse",
    fact: "only the Linux launcher creates namespaces, and our agents use posix by default",
    source: otherFeatures.linuxLauncher.source,
    check: (spec) => withoutLinuxLauncher(spec, { forImages: false }),
  },
  {
    id: "launcher-and-cgroups",
    title:
      "on master and in Clusterd 0.5.1 or newer, the Linux launcher and cgroup isolators need each other",
    // Not a refusal, because a candidate may have lifted this limit.
    verdict: "warn",
    fact: "the agent aborts if it has a cgroup isolator without the Linux launcher; that launcher needs such an isolator on cgroup v1, and on v2 the root cgroup that only agent_subsystems creates",
    source:
      "m3scluster/clusterd src/slave/containerizer/mesos/containerizer.cpp, src/slave/containerizer/mesos/isolators/cgroups2/cgroups2.cpp",
    check: (spec, host) =>
      judgedGroups(spec, (group) => {
        if (group.image.kind === "simulator" || launcherNeedsCgroupV1(group.version)) return undefined;
        const used = features(spec, group);
        const isolator = used.find(isCgroupIsolator)?.setting;
        const isLinux = used.some(({ setting }) => setting === "launcher linux");
        const aborts = `agents of Mesos ${group.version} are likely to abort`;
        if (isolator !== undefined && !isLinux)
          return [
            `${aborts} with ${isolator}, unless their launcher is linux`,
            "write flags: { launcher: linux }",
          ];
        if (isLinux && host.cgroup === "v2" && agentSetting(spec, group, "agent_subsystems") === undefined)
          return [
            `${aborts} at their first task on cgroup v2 with launcher linux`,
            'add the flag agent_subsystems: "cpu,memory"',
          ];
        if (isolator === undefined && isLinux && host.cgroup === "v1")
          return [
            `${aborts} on cgroup v1 with launcher linux and no cgroup isolator`,
            "add cgroups/cpu to isolation",
          ];
        return undefined;
      }),
  },
  {
    id: "isolator-incomplete",
    title: "an isolator or image provider without another isolator or a flag that it needs",
    verdict: "refuse",
    fact: "the agent exits without it",
    source: isolatorSource,
    check: (spec) =>
      eachFeature(spec, ({ setting, isolators: others = {}, flags = [] }, group) => {
        const enabled = flagEntries(agentFlags(spec, group), "isolation");
        const [isolator] =
          Object.entries(others).find(
            ([name, since]) => atLeast(group.version, `${since}-rc1`) && !enabled.includes(name),
          ) ?? [];
        if (isolator !== undefined)
          return [`${setting} needs the isolator ${isolator}`, `add ${isolator} to isolation`];
        const flag = flags.find((name) => agentSetting(spec, group, name) === undefined);
        return flag === undefined ? undefined : [`${setting} needs the flag ${flag}`, `add ${flag} to flags`];
      }),
  },
  {
    id: "cgroups-read-only",
    title: "the Linux launcher or cgroup isolators, with a read-only mount of the cgroups",
    verdict: "refuse",
    fact: "the agent creates a cgroup for each task",
    source: otherFeatures.linuxLauncher.source,
    check: (spec) =>
      realGroups(spec, (group) =>
        usesCgroupRoot(agentFlags(spec, group)) && cgroupMountOf(group)?.readOnly === true
          ? [`the agent must create cgroups, but ${cgroupFolder} is mounted read-only`, "remove the mount"]
          : undefined,
      ),
  },
  {
    id: "cgroups-root-shared",
    title: "agents on one machine must not have the same cgroups_root",
    verdict: "refuse",
    ...killsOrphans,
    check: (spec) =>
      realGroups(spec, (group) => {
        const sharing = agentsOnRoot(spec, group);
        const why = `${sharing} agents on one machine share cgroups_root ${givenRoot(spec, group) ?? ""}, and would kill each other's tasks`;
        return sharing > 1 ? [why, "remove cgroups_root so that each agent gets its own"] : undefined;
      }),
  },
  {
    id: "cgroups-root-given",
    title: "a cgroups_root of your own may be shared with other clusters, and down leaves it",
    verdict: "warn",
    ...killsOrphans,
    check: (spec) =>
      realGroups(spec, (group) => {
        const root = givenRoot(spec, group);
        if (root === undefined || agentsOnRoot(spec, group) > 1) return undefined;
        const why = `cgroups_root ${root} is shared by all clusters from this file, so their agents can kill each other's tasks`;
        return [why, "remove it so that each agent gets its own"];
      }),
  },
  {
    id: "cni-on-host-network",
    title: "on hosts, CNI plugins change the host's own network",
    verdict: "warn",
    fact: "all agents of a host share the bridges and firewall rules that the plugins create, and down leaves them",
    source: "mesos-matrix docs/agents.md",
    check: (spec) =>
      realGroups(spec, (group) =>
        spec.target.kind !== "local" && rightsOf(agentFlags(spec, group)).has("network")
          ? [
              `on target ${spec.target.kind}, CNI plugins change the host's own network, and down does not undo that`,
              "give each agent a host or a subnet of its own",
            ]
          : undefined,
      ),
  },
];

/** Runs a check on every agent group that uses real Mesos. Simulated groups are skipped, as they have no isolators. */
function realGroups(spec: ClusterSpec, judge: Judge): Hit[] {
  return judgedGroups(spec, (group) => (group.image.kind === "simulator" ? undefined : judge(group)));
}

function eachFeature(
  spec: ClusterSpec,
  judge: (feature: UsedFeature, group: AgentGroupSpec) => ReturnType<Judge>,
): Hit[] {
  return spec.agents.flatMap((group, i) =>
    features(spec, group).flatMap((feature): Hit[] => {
      const found = judge(feature, group);
      return found === undefined ? [] : [{ path: ["agents", i], why: found[0], remedy: found[1] }];
    }),
  );
}

/**
 * Lists the features that an agent group uses. Isolators that its Mesos version lacks are left out, because the
 * `isolator-too-new` rule reports them.
 */
function features(spec: ClusterSpec, group: AgentGroupSpec): UsedFeature[] {
  if (group.image.kind === "simulator") return [];
  return featuresOf(agentFlags(spec, group)).filter(
    ({ since }) => since === undefined || isUnlisted(group) || atLeast(group.version, `${since}-rc1`),
  );
}

function hasMoreCapabilities(kernel: string): boolean {
  const [major = 0, minor = 0] = kernel.split(".").map((part) => Number.parseInt(part));
  const [firstMajor, firstMinor] = tooManyCapabilities.kernel;
  return major > firstMajor || (major === firstMajor && minor >= firstMinor);
}

function listingCapabilities(spec: ClusterSpec, kernel: string): Hit[] {
  return eachFeature(spec, ({ setting, listsCapabilities }, { version }) =>
    listsCapabilities === true && atLeast(tooManyCapabilities.lastRelease, version)
      ? [`${setting} crashes Mesos ${version} on ${kernel}`, "remove it, or use a host with an older kernel"]
      : undefined,
  );
}

function isImageProvider({ setting }: UsedFeature): boolean {
  return setting.startsWith("image_providers");
}

/**
 * Finds agent groups that need the Linux launcher but use a different launcher. To avoid reporting a group twice,
 * `forImages` selects either the groups that have image providers (true) or all other groups (false).
 */
function withoutLinuxLauncher(spec: ClusterSpec, { forImages }: { readonly forImages: boolean }): Hit[] {
  return judgedGroups(spec, (group) => {
    const launcher = agentSetting(spec, group, "launcher") ?? "posix";
    if (launcher === "linux" || !acceptsFlag("agent", group.version, "launcher")) return undefined;
    const needing = features(spec, group).filter(({ linuxLauncher }) => linuxLauncher === true);
    const first = needing.find(isImageProvider) ?? needing[0];
    if (first === undefined || isImageProvider(first) !== forImages) return undefined;
    return [`${first.setting} does not work with launcher ${launcher}`, "write flags: { launcher: linux }"];
  });
}

/**
 * Finds isolators and features that `image: apache` lacks. Other images are not checked, because they may have modules
 * or different build options.
 */
function missingFromApache(spec: ClusterSpec, group: AgentGroupSpec): ReturnType<Judge> {
  const flags = agentFlags(spec, group);
  if (group.image.kind !== "apache" || !usesMesosContainerizer(flags)) return undefined;
  const unknown = flagEntries(flags, "isolation").find((name) => findIsolator(name) === undefined);
  // Accept unknown isolator names if the agent loads modules, because a module can add any isolator.
  const hasModules = ["modules", "modules_dir"].some((flag) => flags.value(flag) !== undefined);
  if (unknown !== undefined && !hasModules) {
    const near = nearest(unknown, Object.keys(isolators));
    return [`Mesos has no isolator ${unknown}`, near === undefined ? "remove it" : `write ${near}`];
  }
  const unbuilt = features(spec, group).find(
    ({ buildOption }) => buildOption !== undefined && !apacheBuiltWith(buildOption, group.version),
  );
  if (unbuilt === undefined) return undefined;
  return [
    `${unbuilt.setting} is not in image: apache of ${group.version}`,
    `remove it, or use a build with ${unbuilt.buildOption ?? ""}`,
  ];
}

function givenRoot(spec: ClusterSpec, group: AgentGroupSpec): string | undefined {
  return usesCgroupRoot(agentFlags(spec, group)) ? agentSetting(spec, group, "cgroups_root") : undefined;
}

/** Counts the agents on each machine that use the same `cgroups_root` as this group, and returns the highest count. */
function agentsOnRoot(spec: ClusterSpec, group: AgentGroupSpec): number {
  const roots = spec.agents.map((one) => givenRoot(spec, one));
  const own = spec.agents.indexOf(group);
  if (roots[own] === undefined) return 0;
  const sharing = (placedAgents(spec) ?? []).filter((agent) => roots[agent.group] === roots[own]);
  const machines = new Set(sharing.filter((agent) => agent.group === own).map(({ machine }) => machine));
  return Math.max(0, ...[...machines].map((one) => sharing.filter(({ machine }) => machine === one).length));
}
