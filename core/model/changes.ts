import type { DangerId } from "../mesos/dangers";
import type { Impact } from "./losses";
import { type ResourceKind, sectionOf } from "./logical-names";
import type { ClusterPlan, ContainerPlan, Role } from "./plan";

/** The difference between two cluster plans, described in Mesos terms. It is plain data and is deterministic. */
export interface PlanChanges {
  /** The changes, in plan order with dependencies first. */
  readonly changes: readonly Change[];
  /** The steps needed to apply the change, each described in one sentence. */
  readonly steps: readonly string[];
  /** The expected Pulumi operation for each changed resource. */
  readonly operations: readonly ResourceOperation[];
  /** The keys of the hosts that lose their last container. */
  readonly vacatedHosts: readonly string[];
  /** The keys of the masters that are replaced one at a time. Absent if there are none. */
  readonly mastersInTurn?: readonly string[];
  /** Set if the update first ends Marathon's framework, and erases its state. */
  readonly endsMarathon?: true;
}

/** All changes to one part of the cluster. */
export interface Change extends Impact {
  /**
   * The part of the cluster that changes, such as `masters`, `agents[0]` or `network`. If the config file has a key for
   * that part, the same name is used here.
   */
  readonly subject: string;
  /** Set in the preview of a program, which may have several clusters. The subject then begins with it. */
  readonly cluster?: string;
  /** The settings that changed. */
  readonly reasons: readonly Reason[];
  /** The affected resources and their operations. */
  readonly touched: readonly ResourceOperation[];
  /** The effects on the running cluster other than losses, such as downtime. */
  readonly consequences: readonly Consequence[];
  /** The risks of this change, whether or not they are confirmed. */
  readonly dangers: readonly DangerId[];
}

/** A change whose losses have not been derived yet. */
export type Described = Omit<Change, keyof Impact>;

/** One changed setting: a description of the change, and the config key that caused it. */
export interface Reason {
  /** A description such as `Mesos 1.7.1 -> 1.8.0-rc3`. May contain user input. */
  readonly what: string;
  /** The config key that changed, such as `masters.version`. */
  readonly key: string;
  /**
   * The user's edit behind it, by which the rows of a preview are arranged.
   * @hidden
   */
  readonly edit?: Edit;
}

/** Describes an edit in the user's terms. Each text may contain user input. */
export interface Edit {
  /** What it does, such as `Remove agent-3`. Reasons with the same action are one edit. Default: it updates the subject. */
  readonly action?: string;
  readonly settings?: readonly ChangedKey[];
  /** The agents or apps that it concerns, if it leaves the subject's others alone. */
  readonly nodes?: readonly string[];
  /** Set if it is no edit itself: the keys that would explain it. If one of them was edited, it is part of that edit. */
  readonly follows?: readonly string[];
  /** What a reader should know about it, in whole sentences. */
  readonly note?: string;
}

/** A changed key. Its values are shortened, and absent if they are missing, hidden or too complex for one line. */
export interface ChangedKey {
  readonly key: string;
  readonly from?: string;
  readonly to?: string;
  readonly how?: "added" | "changed" | "removed";
}

export interface Consequence {
  readonly about: "tasks" | "quorum" | "endpoints" | "data" | "frameworks" | "order";
  readonly text: string;
  /**
   * The same as a short sentence, if it matters enough to be shown beside the edit.
   * @hidden
   */
  readonly brief?: string;
}

/** A change's effects on a running cluster, apart from its losses. */
export interface Effect {
  readonly consequences: readonly Consequence[];
  readonly dangers: readonly DangerId[];
}

export type Operation = "create" | "replace" | "update" | "delete";

/** An operation on a resource, which is identified by its kind and Pulumi name. */
export interface ResourceOperation {
  readonly kind: ResourceKind;
  readonly key: string;
  readonly operation: Operation;
}

/**
 * The name under which each role's changes are reported, usually the role's config key. Each agent group and
 * each of the user's containers has a separate name.
 */
const places: Readonly<Record<Exclude<Role, "agent" | "user">, string>> = {
  zookeeper: "zookeeper",
  master: "masters",
  "docker-proxy": "Docker proxies of agents",
  "leader-proxy": "leaderAddress",
  marathon: "marathon",
  "mesos-dns": "mesosDns",
  resolver: "resolvers of tasks",
  "load-balancer": "loadBalancer",
};

/**
 * Returns the config section that a container belongs to. Agents in the first group are named agent-1, agent-2, and
 * those in later groups agent-2-1, agent-2-2, and so on.
 */
export function ownerName({ key, role }: Pick<ContainerPlan, "key" | "role">): string {
  if (role === "user") return sectionOf(key.replace(/@.*/, ""));
  if (role !== "agent") return places[role];
  const group = /^agent-(\d+)-\d+/.exec(key)?.[1];
  return `agents[${group === undefined ? 0 : Number(group) - 1}]`;
}

/** Whether the masters or a group of agents get another version of Mesos. */
export function changesMesos(before: ClusterPlan, after: ClusterPlan): boolean {
  const versions = ({ readiness }: ClusterPlan): Map<string, string | undefined> =>
    new Map(
      readiness.nodes
        .filter(({ role }) => role === "master" || role === "agent")
        .map((node) => [ownerName(node), node.version]),
    );
  const is = versions(after);
  return [...versions(before)].some(([name, was]) => was !== (is.get(name) ?? was));
}
