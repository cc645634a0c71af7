import type { DangerId } from "../../../core/mesos/dangers";
import type { Operation } from "../../../core/model/changes";

/**
 * A test case for a config change. It lists the expected Pulumi operations and the explanation that the preview
 * should print.
 */
export interface ChangeScene {
  readonly title: string;
  readonly change: (cluster: Config) => Config;
  /** Patterns that the lines of the explanation must match, in any order. */
  readonly says: readonly RegExp[];
  readonly dangers: readonly DangerId[];
  /** The keys of the containers that each operation should affect. All other containers must stay unchanged. */
  readonly containers: Readonly<Partial<Record<Operation, readonly string[]>>>;
}

export interface Config {
  readonly [key: string]: unknown;
  readonly masters: Readonly<Record<string, unknown>>;
  readonly agents: readonly Readonly<Record<string, unknown>>[];
}

/**
 * The environment variable that holds the secret in these test cases. It is read only when a real cluster is
 * created.
 */
const secretVariable = "CHANGE_SCENE_SECRET";

export const small: Config = {
  mesos: { version: "1.7.1", image: "simulator" },
  masters: { count: 1, flags: { max_completed_frameworks: 5 }, env: { MESOS_QUIET: "false" } },
  agents: [
    { count: 2, resources: "cpus:1;mem:256", attributes: { rack: "a" } },
    { count: 1, resources: "cpus:1;mem:256" },
  ],
};

export const large: Config = {
  mesos: { version: "1.11.0", image: "simulator" },
  zookeeper: { count: 3 },
  masters: { count: 3 },
  agents: [{ count: 1, resources: "cpus:1;mem:256" }],
};

const everyAgent = ["agent-1", "agent-2", "agent-2-1"];
const everyNode = ["master-1", ...everyAgent];
const three = ["master-1", "master-2", "master-3"];

export const smallScenes: readonly ChangeScene[] = [
  scene("reports no change for an identical config", (c) => c, [], [], {}),
  scene(
    "adds an agent without touching the others",
    (c) => group(c, 0, { count: 3 }),
    [/count 2 -> 3 \(agents\[0\]\.count\)/, /new offers from agent-3/],
    [],
    { create: ["agent-3"] },
  ),
  scene(
    "warns that tasks will be lost when an agent is removed",
    (c) => group(c, 0, { count: 1 }),
    [
      /count 2 -> 1 \(agents\[0\]\.count\)/,
      /^loses the reservations, tasks, id and sandboxes of agent-2: the node is removed/,
    ],
    ["tasks-lost"],
    { delete: ["agent-2"] },
  ),
  scene(
    "replaces agents when an attribute value changes",
    (c) => group(c, 0, { attributes: { rack: "b" } }),
    [
      /--attributes rack:a -> rack:b \(agents\[0\]\.attributes\)/,
      /^loses the id of agent-1 and agent-2: Mesos refuses/,
      /^loses the tasks of agent-1 and agent-2/,
      /^keeps the persistent volumes, reservations and sandboxes of agent-1 and agent-2/,
    ],
    ["tasks-lost"],
    { replace: ["agent-1", "agent-2"] },
  ),
  scene(
    "replaces agents when an attribute is added",
    (c) => group(c, 1, { attributes: { disk: "ssd" } }),
    [
      /--attributes set to disk:ssd \(agents\[1\]\.attributes\)/,
      /^loses the id of agent-2-1: .* reconfiguration_policy: additive/,
    ],
    ["tasks-lost"],
    { replace: ["agent-2-1"] },
  ),
  scene(
    "replaces agents when their attributes are removed",
    (c) => group(c, 0, { attributes: {} }),
    [/--attributes rack:a removed \(agents\[0\]\.attributes\)/],
    ["tasks-lost"],
    { replace: ["agent-1", "agent-2"] },
  ),
  scene(
    "replaces agents when their resources change",
    (c) => group(c, 0, { resources: "cpus:2;mem:256" }),
    [
      /--resources cpus:1;mem:256 -> cpus:2;mem:256 \(agents\[0\]\.resources\)/,
      /^loses the id of agent-1 and agent-2/,
    ],
    ["tasks-lost"],
    { replace: ["agent-1", "agent-2"] },
  ),
  scene(
    "replaces agents when their resources setting is removed",
    (c) => group(c, 1, { resources: undefined }),
    [/--resources cpus:1;mem:256 removed \(agents\[1\]\.resources\)/],
    ["tasks-lost"],
    { replace: ["agent-2-1"] },
  ),
  scene(
    "gives both reasons when resources and attributes change together",
    (c) => group(c, 0, { resources: "cpus:2;mem:256", attributes: { rack: "b" } }),
    [/agents\[0\]\.resources/, /agents\[0\]\.attributes/],
    ["tasks-lost"],
    { replace: ["agent-1", "agent-2"] },
  ),
  scene(
    "removes an agent group and its work_dir",
    (c) => ({ ...c, agents: c.agents.slice(0, 1) }),
    [
      /count 1 -> 0 \(agents\[1\]\.count\)/,
      /^loses the persistent volumes of agent-2-1 on this machine, if it has any: the node is removed/,
    ],
    ["tasks-lost"],
    { delete: ["agent-2-1"] },
  ),
  scene(
    "adds an agent group",
    (c) => ({ ...c, agents: [...c.agents, { count: 2, resources: "cpus:1;mem:64" }] }),
    [/count 0 -> 2 \(agents\[2\]\.count\)/, /new offers from agent-3-1 and agent-3-2/],
    [],
    { create: ["agent-3-1", "agent-3-2"] },
  ),
  scene(
    "grows the second agent group without touching the first",
    (c) => group(c, 1, { count: 2 }),
    [/count 1 -> 2 \(agents\[1\]\.count\)/],
    [],
    { create: ["agent-2-2"] },
  ),
  scene(
    "replaces only the agent group that gets a new flag",
    (c) => group(c, 0, { flags: { executor_registration_timeout: "5mins" } }),
    [
      /--executor_registration_timeout set to 5mins \(agents\[0\]\.flags\.executor_registration_timeout\)/,
      /^keeps the persistent volumes, reservations, id and sandboxes of agent-1 and agent-2/,
    ],
    ["tasks-lost"],
    { replace: ["agent-1", "agent-2"] },
  ),
  scene(
    "replaces agents when their isolation changes",
    (c) => group(c, 1, { flags: { isolation: "posix/cpu,posix/mem,filesystem/posix" } }),
    [/--isolation set to posix\/cpu,posix\/mem,filesystem\/posix/],
    ["tasks-lost"],
    { replace: ["agent-2-1"] },
  ),
  scene(
    "replaces only the agent group that gets a new variable",
    (c) => group(c, 1, { env: { MESOS_QUIET: "true" } }),
    [/MESOS_QUIET added \(agents\[1\]\.env\.MESOS_QUIET\)/],
    ["tasks-lost"],
    { replace: ["agent-2-1"] },
  ),
  scene(
    "replaces agents that get a secret variable",
    (c) => group(c, 1, { env: { MESOS_HTTP_COMMAND_EXECUTOR: { secret: { env: secretVariable } } } }),
    [/agents\[1\]\.env\.MESOS_HTTP_COMMAND_EXECUTOR/],
    ["tasks-lost"],
    { replace: ["agent-2-1"] },
  ),
  scene(
    "replaces only the agent group that is downgraded",
    (c) => group(c, 1, { version: "1.6.2" }),
    [/Mesos 1\.7\.1 -> 1\.6\.2 \(agents\[1\]\.version\)/, /^keeps .* id and sandboxes of agent-2-1/],
    ["tasks-lost"],
    { replace: ["agent-2-1"] },
  ),
  scene(
    "replaces masters and agents for a minor upgrade, and lists what changes",
    (c) => ({ ...c, mesos: { version: "1.8.0-rc3", image: "simulator" } }),
    [
      /Mesos 1\.7\.1 -> 1\.8\.0-rc3 \(mesos\.version\)/,
      /\/state\.json, .* are gone from masters/,
      /\/state\.json, .* are gone from agents/,
      /^keeps the masters' registry/,
    ],
    ["quorum-loss", "tasks-lost"],
    { replace: everyNode },
  ),
  scene(
    "replaces masters and agents for a patch upgrade",
    (c) => ({ ...c, mesos: { version: "1.7.2", image: "simulator" } }),
    [/Mesos 1\.7\.1 -> 1\.7\.2 \(mesos\.version\)/],
    ["quorum-loss", "tasks-lost"],
    { replace: everyNode },
  ),
  scene(
    "replaces masters and agents for a downgrade",
    (c) => ({ ...c, mesos: { version: "1.4.3", image: "simulator" } }),
    [/Mesos 1\.7\.1 -> 1\.4\.3 \(mesos\.version\)/],
    ["quorum-loss", "tasks-lost"],
    { replace: everyNode },
  ),
  scene(
    "upgrades the masters without touching the agents",
    (c) => masters(c, { version: "1.9.0" }),
    [/Mesos 1\.7\.1 -> 1\.9\.0 \(masters\.version\)/, /schedulers are disconnected/],
    ["quorum-loss"],
    { replace: ["master-1"] },
  ),
  scene(
    "warns of registry loss when going from one master to three",
    (c) => masters(c, { count: 3 }),
    [/quorum 1 -> 2/, /the replicated log must be wiped/],
    ["quorum-loss", "registry-loss"],
    { replace: ["master-1"], create: ["master-2", "master-3"] },
  ),
  scene(
    "replaces the master when one of its flags changes",
    (c) => masters(c, { flags: { max_completed_frameworks: 6 } }),
    [
      /--max_completed_frameworks 5 -> 6 \(masters\.flags\.max_completed_frameworks\)/,
      /no leading master until 1 of them/,
    ],
    ["quorum-loss"],
    { replace: ["master-1"] },
  ),
  scene(
    "replaces the master when one of its flags is removed",
    (c) => masters(c, { flags: {} }),
    [/--max_completed_frameworks 5 removed \(masters\.flags\.max_completed_frameworks\)/],
    ["quorum-loss"],
    { replace: ["master-1"] },
  ),
  scene(
    "replaces the master when one of its variables changes",
    (c) => masters(c, { env: { MESOS_QUIET: "true" } }),
    [/MESOS_QUIET changed \(masters\.env\.MESOS_QUIET\)/],
    ["quorum-loss"],
    { replace: ["master-1"] },
  ),
  scene(
    "replaces the master when one of its variables is removed",
    (c) => masters(c, { env: {} }),
    [/MESOS_QUIET removed \(masters\.env\.MESOS_QUIET\)/],
    ["quorum-loss"],
    { replace: ["master-1"] },
  ),
  scene(
    "replaces the master when it gets a credentials file",
    (c) =>
      masters(c, {
        flags: { max_completed_frameworks: 5, credentials: { secret: { env: secretVariable } } },
      }),
    [/--credentials added \(masters\.flags\.credentials\)/],
    ["quorum-loss"],
    { replace: ["master-1"] },
  ),
  scene(
    "replaces masters and agents when a cluster-wide flag is added",
    (c) => ({ ...c, flags: { hostname_lookup: false } }),
    [/--hostname_lookup set to false \(flags\.hostname_lookup\)/],
    ["quorum-loss", "tasks-lost"],
    { replace: everyNode },
  ),
  scene(
    "replaces every container when switching to fast timings",
    (c) => ({ ...c, timings: "fast" }),
    [/timings default -> fast \(timings\)/],
    ["quorum-loss", "tasks-lost"],
    { replace: ["zookeeper-1", ...everyNode] },
  ),
  scene(
    "grows ZooKeeper from one server to three",
    (c) => ({ ...c, zookeeper: { count: 3 } }),
    [
      /ZooKeeper's quorum 1 -> 2/,
      /zookeeper-2 and zookeeper-3 join one after another, and get the data from the others/,
      /ZooKeeper count 1 -> 3 \(zookeeper\.count\)/,
    ],
    ["quorum-loss", "tasks-lost"],
    { replace: [...everyNode], create: ["zookeeper-2", "zookeeper-3"] },
  ),
  scene(
    "touches no container when the readiness timeout changes",
    (c) => ({ ...c, readyTimeout: "5m" }),
    [/readyTimeout \d+ s -> 300 s \(readyTimeout\)/],
    [],
    {},
  ),
  scene(
    'touches no container when a rule is added to "allow"',
    (c) => ({ ...c, allow: ["agent-newer-than-master"] }),
    [],
    [],
    {},
  ),
  scene(
    'touches no container when a danger is added to "confirm"',
    (c) => ({ ...c, confirm: ["tasks-lost"] }),
    [],
    [],
    {},
  ),
  scene(
    "adds and replaces agents when count and attributes change together",
    (c) => group(c, 0, { count: 3, attributes: { rack: "b" } }),
    [/count 2 -> 3/, /^loses the id of agent-1 and agent-2/, /new offers from agent-3/],
    ["tasks-lost"],
    { replace: ["agent-1", "agent-2"], create: ["agent-3"] },
  ),
  scene(
    "replaces agents when two groups swap places",
    (c) => ({ ...c, agents: [...c.agents].reverse() }),
    [/count 2 -> 1 \(agents\[0\]\.count\)/, /count 1 -> 2 \(agents\[1\]\.count\)/],
    ["tasks-lost"],
    { replace: ["agent-1", "agent-2-1"], create: ["agent-2-2"], delete: ["agent-2"] },
  ),
];

export const largeScenes: readonly ChangeScene[] = [
  scene(
    "keeps the registry when going from three masters to five",
    (c) => masters(c, { count: 5 }),
    [/count 3 -> 5 \(masters\.count\)/, /quorum 2 -> 3/, /^keeps the masters' registry/],
    ["quorum-loss"],
    { replace: three, create: ["master-4", "master-5"] },
  ),
  scene(
    "warns of registry loss when going from three masters to one",
    (c) => masters(c, { count: 1 }),
    [/quorum 2 -> 1/, /only 1 master of 3 keep their replica/],
    ["quorum-loss", "registry-loss"],
    { replace: ["master-1"], delete: ["master-2", "master-3"] },
  ),
  scene(
    "grows ZooKeeper from three servers to five",
    (c) => ({ ...c, zookeeper: { count: 5 } }),
    [/ZooKeeper's quorum 2 -> 3, kept at every step/],
    ["quorum-loss", "tasks-lost"],
    {
      replace: [...three, "agent-1"],
      create: ["zookeeper-4", "zookeeper-5"],
    },
  ),
  scene(
    "shrinks ZooKeeper from three servers to one",
    (c) => ({ ...c, zookeeper: { count: 1 } }),
    [/zookeeper-2 and zookeeper-3 leave one after another before they stop/],
    ["quorum-loss", "tasks-lost"],
    { replace: [...three, "agent-1"], delete: ["zookeeper-2", "zookeeper-3"] },
  ),
  scene(
    "warns that masters downgraded below 1.9 refuse the registry",
    (c) => ({ ...c, mesos: { version: "1.8.1", image: "simulator" } }),
    [
      /Mesos 1\.11\.0 -> 1\.8\.1 \(mesos\.version\)/,
      /a downgrade past 1\.9\.0: a master before 1\.9 refuses the registry/,
    ],
    ["quorum-loss", "tasks-lost", "downgrade-refused"],
    { replace: [...three, "agent-1"] },
  ),
  scene(
    "allows a downgrade from 1.11 to 1.10",
    (c) => ({ ...c, mesos: { version: "1.10.0", image: "simulator" } }),
    [/Mesos 1\.11\.0 -> 1\.10\.0 \(mesos\.version\)/],
    ["quorum-loss", "tasks-lost"],
    { replace: [...three, "agent-1"] },
  ),
  scene(
    "replaces all three masters at once when one of their flags changes",
    (c) => masters(c, { flags: { max_completed_frameworks: 5 } }),
    [/3 masters recreated at the same time: no leading master until 2 of them are back/],
    ["quorum-loss"],
    { replace: three },
  ),
  scene(
    "replaces only the masters if a new cluster-wide flag does not apply to agents",
    (c) => ({ ...c, flags: { max_completed_tasks_per_framework: 10 } }),
    [/--max_completed_tasks_per_framework set to 10/],
    ["quorum-loss"],
    { replace: three },
  ),
];

export function scene(
  title: string,
  change: ChangeScene["change"],
  says: ChangeScene["says"],
  dangers: ChangeScene["dangers"],
  containers: ChangeScene["containers"],
): ChangeScene {
  return { title, change, says, dangers, containers };
}

function masters(cluster: Config, change: Readonly<Record<string, unknown>>): Config {
  return { ...cluster, masters: { ...cluster.masters, ...change } };
}

function group(cluster: Config, index: number, change: Readonly<Record<string, unknown>>): Config {
  const agents = cluster.agents.map((one, i) => (i === index ? { ...one, ...change } : one));
  return { ...cluster, agents };
}
