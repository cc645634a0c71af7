import type { Fact } from "./fact";

/**
 * Identifiers for risky changes to a running cluster, which require the user's confirmation. Never rename an id,
 * because users list them under `confirm` in their config files.
 */
export type DangerId =
  | "quorum-loss"
  | "registry-loss"
  | "tasks-lost"
  | "downgrade-refused"
  | "zookeeper-data-loss"
  | "marathon-below-minimum"
  | "container-data-loss"
  | "data-deleted"
  | "marathon-state-loss";

/** A risky change to a running cluster, which the user must confirm. The `explain` command prints this description. */
export interface Danger extends Fact {
  /** The id to list under `confirm`. */
  readonly id: DangerId;
  /** A short label for the risk, which is shown next to the change that causes it. */
  readonly title: string;
}

const guide = "apache/mesos docs/operational-guide.md";

const table: Readonly<Record<DangerId, Omit<Danger, "id">>> = {
  "quorum-loss": {
    title: "quorum is lost for a while",
    fact: "the cluster has no leading master while fewer than a quorum of masters or ZooKeeper servers are up",
    source: `${guide}, docs/high-availability.md`,
  },
  "registry-loss": {
    title: "the registry may be lost",
    fact: "the replicated log can be recovered only if a majority of its replicas survive; one master cannot become three without wiping it",
    source: guide,
  },
  "tasks-lost": {
    title: "running tasks are lost",
    fact: "an agent that is removed, or registers under a new id, takes its tasks with it, and processes in its container end with the container",
    source: "apache/mesos docs/agent-recovery.md",
  },
  "downgrade-refused": {
    title: "the older master may refuse the registry",
    fact: "a master of 1.8 or older refuses a registry in which 1.9 or newer recorded QUOTA_V2 or AGENT_DRAINING",
    source: "apache/mesos docs/downgrades.md, src/master/registrar.cpp",
  },
  "zookeeper-data-loss": {
    title: "ZooKeeper's data may be lost",
    fact: "servers without data that form a quorum among themselves elect an empty leader, and the others take over its state",
    source: "apache/zookeeper zookeeper-docs/src/main/resources/markdown/zookeeperInternals.md",
  },
  "marathon-below-minimum": {
    title: "Marathon gets a Mesos below its minimum",
    fact: "Marathon reads the version of the leading master and exits if it is older than its minimum",
    source: "mesosphere/marathon docs/docs/exit-codes.md",
  },
  "container-data-loss": {
    title: "your containers lose the files outside their volumes",
    fact: "a change of Mesos' version also recreates those of your containers whose image, command or variables contain that version, or whose settings or build files have changed since the last up; a change of hosts recreates those that move, or whose variables no longer lead to the cluster",
    source: "mesos-matrix docs/containers.md",
  },
  "data-deleted": {
    title: "data is deleted",
    fact: "an update deletes an agent's persistent volumes with its work_dir, a volume of yours that moves or is no longer mounted, an app's persistent volumes with the app, an app that was added by hand to one of the file's groups, and all volumes of a stack's cluster that gets a new name; forget-host deletes those on a former host; no other danger accepts that",
    source: "mesos-matrix docs/previews.md",
  },
  "marathon-state-loss": {
    title: "Marathon's state is erased, and its tasks end",
    fact: "a Marathon refuses state that a later release wrote or that is too old, and the real and the simulated one cannot read each other's; an update that replaces such a Marathon, or removes Marathon, ends its tasks and erases its state, also of apps that the file does not list",
    source: "mesosphere/marathon src/main/scala/mesosphere/marathon/storage/migration/Migration.scala",
  },
};

export function dangers(): readonly Danger[] {
  return Object.entries(table).map(([id, danger]) => ({ id: id as DangerId, ...danger }));
}

/** Whether a danger is the loss of stored data, rather than of tasks, of a container's scratch files or of service. */
export function deletesData(id: DangerId): boolean {
  return ["data-deleted", "registry-loss", "zookeeper-data-loss", "marathon-state-loss"].includes(id);
}

export function findDanger(id: string): Danger | undefined {
  return dangers().find((danger) => danger.id === id);
}
