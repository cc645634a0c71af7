import type { Danger } from "../mesos/dangers";
import type { PlanChanges } from "./changes";
import type { OwnIds } from "./identity";
import type { Identity, Ownership } from "./inputs";
import type { AppPlan, ClusterPlan, ContainerPlan, ReadinessPlan, Role, SshHostPlan } from "./plan";
import { readdressedHosts } from "./host-moves";
import type { ClusterSpec } from "./spec/spec";
import type { Review } from "./spec/rule";

/** What is known about an existing cluster. Only `core/inventory/deployed.ts` creates values of this type. */
export interface Deployed {
  /**
   * The most recent plan, which is the starting point for the next one. It equals `attempted` if that field is set.
   * Otherwise it is the plan stored in the stack.
   */
  readonly plan: ClusterPlan | undefined;
  /** The last fully applied plan, minus any containers and volumes that are no longer in Pulumi's state. */
  readonly applied: ClusterPlan | undefined;
  /**
   * A newer plan than the one stored in the stack. It exists if an update did not finish, or if a test upgraded the
   * cluster.
   */
  readonly attempted: ClusterPlan | undefined;
  /** The ownership labels on the cluster's Docker objects. Undefined if no such objects are left. */
  readonly ownership: Ownership | undefined;
  /** The resources, such as `container agent-1`, whose Pulumi state does not match the last fully applied plan. */
  readonly unknown: readonly string[];
  /**
   * The apps in `plan` that have no Pulumi resource because their first deployment failed. Marathon may still be
   * running them.
   */
  readonly untrackedApps?: readonly AppPlan[];
  /** The apps that an earlier release has deployed, as long as the command that deploys all apps has no record of them. */
  readonly inheritedApps?: readonly AppPlan[];
  /** The ids of the hosts on which the stack has resources. A host of the plan that is missing here is gone. */
  readonly hosts?: readonly string[] | undefined;
  /** The id of the host of each container in the stack, by the container's id. */
  readonly containerHosts?: Readonly<Record<string, string>>;
  /** When Google deletes each machine that still has the default time limit of an earlier release, by its key. */
  readonly oldMachines?: Readonly<Record<string, string>>;
  /** Set if the stack has a protected command `retired`, which Pulumi would refuse to delete. */
  readonly keepsRetirement?: true;
  /** Reasons why this information may be incomplete, one sentence each. */
  readonly doubts: readonly string[];
  /** Whether Pulumi was killed in the middle of an operation. */
  readonly interrupted: boolean;
  /** The identity that the cluster must keep. Undefined if neither its stack nor its record has one. */
  readonly identity?: Identity | undefined;
  readonly ownIds?: OwnIds;
  /** The backend of a stack that the CLI manages, without its password. */
  readonly backend?: string;
}

/** A planned change to a cluster, or its creation. Only `planChange` creates values of this type. */
export interface ClusterChange {
  /** The existing cluster, or undefined if the cluster is new. */
  readonly before: Deployed | undefined;
  readonly after: PreparedCluster;
  /** The results of the compatibility checks, including the checks on this machine. */
  readonly review: Review;
  /** The changes from what exists to the new plan, with all their losses and dangers. */
  readonly diff: PlanChanges;
  /** The dangers of `diff` that the user has not listed under `confirm`. */
  readonly dangers: readonly Danger[];
  /** Explains the loss of tasks on agents that only restart, with one sentence per framework. */
  readonly tasksAtRisk: readonly string[];
  /** The resources, such as `container agent-1`, that an unfinished update has left different from the applied plan. */
  readonly uncertain: readonly string[];
  /** The resource names of the volumes that may hold data and that no loss names. Absent if there are none. */
  readonly protectedVolumes?: readonly string[];
  /** Set if a container is replaced because one of its secrets or files has changed. */
  readonly hasNewContents?: true;
  /** Whether it is certain that a Pulumi update would change nothing. */
  readonly unchanged: boolean;
  /** Recognises the cluster's objects, before and after the change. */
  readonly ownIds: OwnIds;
  /** Whether Pulumi's state may be out of date, in which case an update must refresh it first. */
  readonly needsRefresh: boolean;
}

/** Lists the hosts to which an update gives another address. */
export function readdressedIn({ before, after }: Pick<ClusterChange, "before" | "after">): SshHostPlan[] {
  return readdressedHosts([before?.applied, before?.plan], after.plan);
}

/**
 * A cluster that is ready to be created. Creation, readiness checks, tests and status all use this value instead of
 * planning again, so they all work from the same plan.
 */
export interface PreparedCluster {
  /**
   * The cluster's spec, which is used to read secrets and files when the cluster is created. It is never saved, because
   * it may contain secrets.
   */
  readonly spec: ClusterSpec;
  readonly ownership: Ownership;
  readonly plan: ClusterPlan;
  /** The keys of the existing cluster's nodes whose data is gone, with their host or its disk. Absent if there are none. */
  readonly lost?: readonly string[];
  /** The keys of the masters that are replaced one at a time. Absent if there are none. */
  readonly mastersInTurn?: readonly string[];
  /** Set if the update must delete nothing else, as with `mesos-matrix up`. */
  readonly accepted?: Deletions;
  /** Kept out of the plan, because these traits change no existing container. */
  readonly localEngine?: EngineTraits;
  /** The same for ssh hosts, by their IP address. */
  readonly hostEngines?: Readonly<Record<string, EngineTraits>>;
}

export interface Deletions {
  /** The volumes' resource names. */
  readonly volumes: readonly string[];
  /** The apps' ids. */
  readonly apps: readonly string[];
}

/** The properties of an engine that affect how containers are declared. */
export interface EngineTraits {
  /** The most files that the engine can let a container open, if known. */
  readonly openFiles?: number | undefined;
  /** Whether the engine is Podman. */
  readonly onPodman?: boolean | undefined;
  /** The engine's default log driver. Default: json-file, as on a new installation. */
  readonly logDriver?: string | undefined;
}

/** What a stack's resources still show of a cluster whose plan is missing. Maps are keyed by resource name. */
export interface Snapshot {
  readonly containers: ReadonlyMap<string, StoredContainer>;
  /** The volumes' names on the engine. */
  readonly volumes: ReadonlyMap<string, string>;
  /** The apps as they were last deployed. A plan is stored before its apps are. */
  readonly apps: readonly AppPlan[];
  /** The values of the apps' secrets, by the names that the plan uses for them. */
  readonly appSecrets: ReadonlyMap<string, string>;
  /** The labels of the network and the volumes. */
  readonly labels: Readonly<Record<string, string>>;
  /** What the last successful readiness check required. Pulumi deletes the check when it replaces a container. */
  readonly readiness: ReadinessPlan | undefined;
  /** Whether a Pulumi program has begun an update that did not finish. */
  readonly isUnfinished?: boolean;
  /** False if the cluster's first update did not finish. */
  readonly wasReady: boolean;
}

/** The settings with which a container was created. */
export interface StoredContainer extends Pick<
  ContainerPlan,
  | "image"
  | "entrypoint"
  | "argv"
  | "labels"
  | "env"
  | "mounts"
  | "hostMounts"
  | "capabilities"
  | "hostProcesses"
  | "hostCgroups"
> {
  readonly id: string | undefined;
  readonly role: Role;
  /** Undefined if the container has no address of its own. */
  readonly address: string | undefined;
  readonly extraHosts: Readonly<Record<string, string>>;
  readonly nameservers: readonly string[];
  /** The uploaded files' contents by path. They may be secrets. */
  readonly uploads: ReadonlyMap<string, string>;
}

/** How the creation or update of a stack ended. */
export type UpOutcome =
  | {
      readonly kind: "ready";
      /** The key of the master that was the leader at the most recent check. */
      readonly leader?: string | undefined;
      /** The cluster as it runs, if it had to be planned again because its subnet was taken. */
      readonly moved?: PreparedCluster;
    }
  | {
      /** `locked` means that the stack must not be touched: another process is working on it, or Pulumi refuses to. */
      readonly kind: "not-ready" | "wrong-version" | "precondition" | "locked" | "error";
      readonly message: string;
      /** The container whose last lines are part of the message. */
      readonly quotedContainer?: string;
    };

export type UpFailure = Exclude<UpOutcome, { kind: "ready" }>;

/** Plans the cell's cluster as a new cluster with the given name and owner. */
export type ClusterPlanner = (name: string, ownership: Ownership) => Promise<ClusterChange>;
