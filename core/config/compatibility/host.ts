import {
  hostRequirements,
  hybridCgroupsRemedy,
  launcherNeedsCgroupV1,
  needsCgroupV1,
  refusesOldClients,
  wantsOldDockerCli,
} from "../../mesos/host-needs";
import { flagEntries, rightsOf } from "../../mesos/agent-features";
import { imageTraits } from "../../mesos/images/image-quirks";
import { atLeast } from "../../mesos/versions";
import type { ClusterSpec } from "../../model/spec/spec";
import { placedAgents } from "../../model/spec/agent-placement";
import { namesPorts, overlap, portRanges, scalar } from "../../model/spec/port-ranges";
import type { ClusterRule, Hit, HostFacts } from "../../model/spec/rule";
import { type Judge, judgedGroups } from "./agent-groups";
import {
  agentFlags,
  agentSetting,
  cgroupMountOf,
  supportsCgroupV2,
  usesDocker,
} from "../../model/spec/nodes";
import { sum } from "../../base/collections";

const agentResources = {
  fact: "without --resources, an agent offers all CPUs and memory of the machine, regardless of its container's limits",
  source: "apache/mesos src/slave/containerizer/containerizer.cpp, docs/attributes-resources.md",
};

/** Compatibility rules for the host machine, and for agents that run on the same host. */
export const hostRules: readonly ClusterRule[] = [
  {
    id: "docker-cgroup-v2",
    title: "on cgroup v2, agents report no usage statistics for Docker tasks",
    verdict: "warn",
    ...hostRequirements.dockerOnCgroupV2,
    check: (spec, host) =>
      dockerGroups(spec, (group) => {
        if (host.cgroup !== "v2" || supportsCgroupV2(spec, group)) return undefined;
        // Warn only if the agent has a module that depends on resource usage statistics, because most frameworks never
        // read these statistics.
        const flag = ["resource_estimator", "qos_controller"].find(
          (name) => agentSetting(spec, group, name) !== undefined,
        );
        if (flag === undefined) return undefined;
        return [
          `${flag} gets no usage statistics for Docker tasks on a host with cgroup v2`,
          "use a host with cgroup v1",
        ];
      }),
  },
  {
    id: "docker-needs-cgroup-v1",
    title: "agents need cgroup v1 if they use cgroup isolators or the Linux launcher",
    verdict: "unknown",
    ...hostRequirements.cgroupV1Isolation,
    check: (spec, host) =>
      judgedGroups(spec, (group) => {
        if (group.image.kind === "simulator" && !usesDocker(spec, group)) return undefined;
        // Every update checks a remote host's cgroups, and prepares or refuses the host, unless that refusal is waived.
        if (spec.target.kind !== "local" && !spec.allow.includes("isolation-cgroup-v2")) return undefined;
        const setting = host.cgroup === undefined ? settingForCgroupV1(spec, group) : undefined;
        if (setting === undefined) return undefined;
        return [
          `${setting} needs cgroup v1, which the host may not have`,
          "check that /sys/fs/cgroup/cpu exists on the host",
        ];
      }),
  },
  {
    id: "isolation-cgroup-v2",
    title:
      "cgroup and namespace isolators and the Linux launcher do not start on cgroup v2, except on master and in Clusterd 0.5.1 or newer",
    verdict: "refuse",
    ...hostRequirements.cgroupV1Isolation,
    check: (spec, host) =>
      judgedGroups(spec, (group) => {
        const setting = host.cgroup === "v2" ? settingForCgroupV1(spec, group) : undefined;
        if (setting === undefined) return undefined;
        return [`${setting} does not work on a host with cgroup v2`, "remove it"];
      }),
  },
  {
    id: "hybrid-cgroups",
    title: "agents of master and of Clusterd 0.5.1 or newer exit if they see both cgroup versions",
    // Not a refusal, because a candidate may have lifted this limit.
    verdict: "warn",
    ...hostRequirements.hybridCgroups,
    check: (spec, host) =>
      judgedGroups(spec, (group) => {
        if (host.hybridCgroups !== true || launcherNeedsCgroupV1(group.version)) return undefined;
        if (group.image.kind === "simulator" || cgroupMountOf(group) !== undefined) return undefined;
        const [setting] = rightsOf(agentFlags(spec, group)).get("cgroups") ?? [];
        if (setting === undefined) return undefined;
        return [
          `agents of Mesos ${group.version} with ${setting} are likely to exit, because this host mounts both cgroup v1 and v2`,
          hybridCgroupsRemedy,
        ];
      }),
  },
  {
    id: "docker-client-too-new",
    title: "agents up to 0.22.1 accept no docker client from 1.8 on",
    verdict: "warn",
    ...hostRequirements.oldDockerCli,
    check: (spec) =>
      // Warn only if the user sets `--docker`. If that flag is not set, we avoid the problem by installing a wrapper
      // that mimics an old docker client.
      dockerGroups(spec, (group) =>
        wantsOldDockerCli(group.version) && agentSetting(spec, group, "docker") !== undefined
          ? [
              `the flag docker is set, but Mesos ${group.version} rejects docker clients from 1.8 on`,
              "remove the flag, use 0.22.2 or 0.23.1, or point it at a wrapper that prints `Client version:`",
            ]
          : undefined,
      ),
  },
  {
    id: "docker-client-too-old",
    title: "this Docker engine does not support docker clients from before 2017",
    verdict: "warn",
    ...hostRequirements.dockerApi,
    check: (spec, { engine = "", oldestApi }) =>
      dockerGroups(spec, ({ image, version }) =>
        refusesOldClients(oldestApi) &&
        image.kind === "mesosphere" &&
        imageTraits(image.kind, "agent", version).dockerCli
          ? [
              `the docker client in mesosphere's image of Mesos ${version} is too old for Docker Engine ${engine}, which requires API ${oldestApi ?? ""}`,
              "start the engine with DOCKER_MIN_API_VERSION=1.24, or use an image of your own with a newer docker client",
            ]
          : undefined,
      ),
  },
  {
    id: "docker-orphans",
    title: "agents before 0.23 on one Docker engine remove each other's tasks",
    verdict: "refuse",
    ...hostRequirements.killsOrphans,
    check: (spec) =>
      dockerGroups(spec, ({ version }) =>
        agentsOnOneEngine(spec) > 1 && !atLeast(version, "0.23.0-rc1")
          ? [
              `${agentsOnOneEngine(spec)} agents share one Docker engine, and those of Mesos ${version} remove the others' Docker tasks`,
              "run one agent, or use 0.23.1 or newer",
            ]
          : undefined,
      ),
  },
  {
    id: "docker-orphans-default",
    title: "agents on one Docker engine need docker_kill_orphans=false",
    verdict: "warn",
    ...hostRequirements.killsOrphans,
    check: (spec) =>
      dockerGroups(spec, (group) =>
        agentsOnOneEngine(spec) > 1 &&
        atLeast(group.version, "0.23.0-rc1") &&
        // Treat an unset docker_kill_orphans flag as false, because mesos-matrix disables it by default.
        !/^(?:false|0)$/.test(agentSetting(spec, group, "docker_kill_orphans") ?? "false")
          ? [
              `${agentsOnOneEngine(spec)} agents share one Docker engine, and docker_kill_orphans makes them remove each other's tasks`,
              "remove the flag docker_kill_orphans, or write false",
            ]
          : undefined,
      ),
  },
  {
    id: "ports-overlap",
    title: "agents on one address must not offer the same ports",
    verdict: "refuse",
    fact: "agents do not coordinate, so two that share an address can hand out the same port",
    source: "apache/mesos docs/attributes-resources.md",
    check: overlappingPorts,
  },
  {
    id: "resources-exceed-host",
    title: "the agents offer more than the machine has",
    verdict: "warn",
    ...agentResources,
    check: exceeding,
  },
  {
    id: "resources-all-twice",
    title: "several agents each offer the whole machine",
    verdict: "warn",
    ...agentResources,
    check: (spec) =>
      agentsOnOneEngine(spec) < 2
        ? []
        : spec.agents.flatMap((group, i): Hit[] => {
            if (group.resources !== undefined || agentSetting(spec, group, "resources") !== undefined)
              return [];
            const why = `without resources, each agent offers the whole machine, which ${agentsOnOneEngine(spec)} agents share`;
            return [{ path: ["agents", i], why, remedy: 'write resources: "cpus:1;mem:512"' }];
          }),
  },
  {
    id: "firewall-unmanaged",
    title: "the cluster's ports are open to anyone who can reach its hosts",
    verdict: "warn",
    fact: "masters, agents and ZooKeeper accept requests from anyone unless authentication is on, and a task can run any command",
    source: "apache/mesos docs/authentication.md",
    check: ({ target }) =>
      target.kind !== "ssh" || target.firewall
        ? []
        : [
            {
              path: ["target", "firewall"],
              why: "firewall: unmanaged lets anyone who can reach the hosts run commands on them",
              remedy: "write firewall: strict, or close the hosts' ports yourself",
            },
          ],
  },
  {
    id: "container-ports-open",
    title: "the ports of your containers may be open to the network, despite the host's firewall",
    verdict: "refuse",
    fact: "Docker forwards a published port before the host's INPUT rules see it, so firewalls such as ufw do not close it",
    source: "https://docs.docker.com/engine/network/packet-filtering-firewalls/",
    // A container without `ports` counts too, because the port for libmesos is always forwarded.
    check: ({ target, containers }) =>
      target.kind !== "ssh" || target.firewall || containers === undefined
        ? []
        : [
            {
              path: ["target", "firewall"],
              why: "with firewall: unmanaged, Docker forwards your containers' ports past the host's INPUT rules",
              remedy: "write firewall: strict, or close the ports in DOCKER-USER or outside the host",
            },
          ],
  },
];

/** Finds an agent group's first setting that requires cgroup v1, and formats it for an error message. */
function settingForCgroupV1(spec: ClusterSpec, group: ClusterSpec["agents"][number]): string | undefined {
  const { version, image } = group;
  const isolator = flagEntries(agentFlags(spec, group), "isolation").find((name) =>
    needsCgroupV1(name, version),
  );
  if (isolator !== undefined) return `isolation ${isolator} in Mesos ${version}`;
  const linux = image.kind !== "simulator" && agentSetting(spec, group, "launcher") === "linux";
  return linux && launcherNeedsCgroupV1(version) ? `launcher linux in Mesos ${version}` : undefined;
}

/** The largest number of agents on one machine, or 1 if the machines are unknown. */
function agentsOnOneEngine(spec: ClusterSpec): number {
  const counts = new Map<number, number>();
  for (const { machine } of placedAgents(spec) ?? []) counts.set(machine, (counts.get(machine) ?? 0) + 1);
  return Math.max(1, ...counts.values());
}

function dockerGroups(spec: ClusterSpec, judge: Judge): Hit[] {
  return judgedGroups(spec, (group) => (usesDocker(spec, group) ? judge(group) : undefined));
}

/**
 * Reports agents on the same remote host whose explicit port ranges overlap. Automatically chosen ranges never overlap,
 * and local agents cannot conflict because each has its own IP address.
 */
function overlappingPorts(spec: ClusterSpec): Hit[] {
  const placed = spec.target.kind === "local" ? [] : (placedAgents(spec) ?? []);
  const remedy =
    "give each agent its own machine or its own ports, such as ports:[31000-31499] and ports:[31500-31999]";
  return spec.agents.flatMap(({ resources }, group): Hit[] => {
    if (!namesPorts(resources)) return [];
    const own = placed.flatMap((agent, i) => (agent.group === group ? [{ ...agent, i }] : []));
    const rivals = own.flatMap(({ machine, i }) =>
      placed
        .slice(0, i)
        .filter((other) => other.machine === machine && namesPorts(spec.agents[other.group]?.resources)),
    );
    for (const rival of rivals) {
      const both = overlap(portRanges(resources), portRanges(spec.agents[rival.group]?.resources));
      if (both === undefined) continue;
      const who =
        rival.group === group
          ? `two agents of agents[${group}]`
          : `agents[${rival.group}] and agents[${group}]`;
      const why = `${who} both offer ports ${both.join("-")} on one machine`;
      return [{ path: ["agents", group, "resources"], why, remedy }];
    }
    return [];
  });
}

function exceeding(spec: ClusterSpec, host: HostFacts): Hit[] {
  const limits = [
    ["cpus", host.cpus],
    ["mem", host.memory],
  ] as const;
  return limits.flatMap(([name, limit]): Hit[] => {
    if (limit === undefined) return [];
    const total = sum(spec.agents.map((group) => group.count * scalar(group.resources, name)));
    if (total <= limit) return [];
    return [
      {
        path: ["agents"],
        why: `the agents offer ${name}:${total} in total, but the machine has only ${limit}`,
        remedy: "offer less if your tasks really use what they ask for",
      },
    ];
  });
}
