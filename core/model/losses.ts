import type { DangerId } from "../mesos/dangers";
import type { ClusterPlan } from "./plan";

/** The kinds of state that an update can lose. Never rename a value, because `preview --json` prints them. */
export type Holding =
  /** The running tasks of frameworks that checkpoint, on one agent. */
  | "tasks"
  | "tasks-without-checkpoints"
  | "agent-id"
  | "sandboxes"
  /** An agent's dynamic reservations. */
  | "reservations"
  | "persistent-volumes"
  /** The masters' registry, which has the quotas, the weights and the list of agents. */
  | "registry"
  /** The data that frameworks store in ZooKeeper, such as Marathon's apps. */
  | "zookeeper-data"
  /** Marathon's framework, and the apps that are not in the file with their tasks. */
  | "marathon-state"
  /** An app that no file lists, and so cannot be deployed again. */
  | "app"
  /** A persistent volume of an app's tasks. */
  | "app-volume"
  /** The running tasks of one of Marathon's apps. */
  | "app-tasks"
  /** The number of instances to which an app was scaled in Marathon. */
  | "app-scale"
  /** The files that one of the user's containers wrote outside its volumes. */
  | "files"
  /** The contents of one of the user's volumes. */
  | "volume"
  /** Stands for all of the above, if the change cannot be judged. */
  | "anything";

/** A holding and its place. One that belongs to the whole cluster, such as the registry, has no node. */
export interface Held {
  readonly what: Holding;
  /** The key of the container, such as `agent-1` or `db`, or the id of the app. */
  readonly node?: string;
  /** The host's name or address in the spec, or `local`. Absent if two files do not show which it is. */
  readonly host?: string | undefined;
  /** The name of a volume, or the id of an agent's persistent volume if the cluster was inspected. */
  readonly volume?: string;
}

/** Something that an update loses, or may lose. A holding that no loss names is not harmed. */
export interface Loss extends Held {
  /**
   * `certain` if the update destroys it. `if-any` is the same for what an agent may not have, and was not
   * looked for: persistent volumes, and tasks without checkpoints if it only restarts.
   * `possible` if no rule says whether it survives.
   */
  readonly certainty: "certain" | "if-any" | "possible";
  /** The step that causes it, such as `its container is recreated`. */
  readonly why: string;
  /** Set if only the persistent volumes on one PATH or MOUNT disk are lost: the disk's folder. */
  readonly disk?: string;
  /** Set if only some of an app's tasks end: their number. */
  readonly instances?: number;
  /** The danger that must be confirmed for it, if any. */
  readonly danger?: DangerId;
}

/** An update's effect on the state of the nodes that it touches. */
export interface Impact {
  /** The certain and the possible losses. */
  readonly losses: readonly Loss[];
  /** The state that is guaranteed to survive, although its node changes. */
  readonly kept: readonly Held[];
}

/** The clusters, volumes and pools that a program has declared by its end. */
export interface DeclaredData {
  readonly plans: ReadonlySet<Pick<ClusterPlan, "cluster" | "volumes">>;
  /** By their names in Docker. */
  readonly volumes: ReadonlyMap<string, unknown>;
  readonly pools: ReadonlySet<string>;
  /** The clusters whose removal the user has confirmed. */
  readonly confirmed: ReadonlySet<string>;
}
