// The types of a cluster's record and of its holds, and the functions that need nothing else. Pure.
import type { ClusterSpec, RegistrySpec } from "../model/spec/spec";
import type { Ownership } from "../model/inputs";
import type { RemoteMachine } from "../system/machine-selection";
import type { LockFileHolder } from "../system/lock-file";

/**
 * The local record of a cluster that was created from this machine. Reading it needs neither Docker nor
 * Pulumi.
 */
export interface ClusterRecord {
  readonly schema: 1;
  readonly name: string;
  readonly target: ClusterSpec["target"]["kind"];
  /**
   * The address of a local cluster's Docker engine. The engines of a remote cluster are in its host record. Absent in
   * records up to 0.3.
   */
  readonly engine?: string | undefined;
  /** The Google Cloud project of a run's machines. Absent in records of earlier releases. */
  readonly project?: string | undefined;
  /** The machine of that engine, if a run with `runOn` has created the cluster. */
  readonly machine?: RemoteMachine | undefined;
  /** The backend of the cluster's stack, from `pointerTo`. Absent in records up to 0.6. */
  readonly backend?: string | undefined;
  /** The stack's `organization/project/name`, once the stack has been seen. */
  readonly stack?: string | undefined;
  /** Whether the stack was created, and not deleted by us. Absent if a record of an earlier release does not say. */
  readonly hasStack?: boolean | undefined;
  readonly mesos: string;
  /** The ISO time at which the cluster was created. */
  readonly made: string;
  readonly ownership: Ownership;
  /** For a matrix cell, the working directory of its run. */
  readonly folder?: string | undefined;
  /** Whether a run deliberately left the cluster running. */
  readonly kept: boolean;
  /** The `test.env` variables from the matrix file, excluding secrets. Set only if a run left the cluster running. */
  readonly testEnv?: Readonly<Record<string, string>> | undefined;
  /** The new expiry as an ISO time, if the user has extended the cluster's lifetime. */
  readonly extended: string | undefined;
  /**
   * The name of the separate stack that owns this cluster's machines. Undefined if the cluster runs on the user's
   * machines or creates the machines itself.
   */
  readonly hostsFrom: string | undefined;
  /** The arguments of the `up` command that created the cluster. Absent if it was created in another way. */
  readonly given?: GivenCluster | undefined;
  /** The cluster's registry. Its login names the variable or file that holds the password, never the password. */
  readonly registry?: RegistrySpec | undefined;
}

/** A cluster file and the command-line options that were passed with it. */
export interface GivenCluster {
  /** The file's absolute path. Undefined if the cluster was created without a file. */
  readonly file: string | undefined;
  readonly image: string | undefined;
  /** The master and agent counts from the command line. They are set only if no cluster file was given. */
  readonly masters?: number | undefined;
  readonly agents?: number | undefined;
  /** The value of `--ttl` in seconds. */
  readonly ttl?: number;
}

/** Whether the record describes a pool of machines. */
export function isPool(record: ClusterRecord | undefined): boolean {
  return record !== undefined && !("plan" in record);
}

/**
 * The lifecycle state of a warm (reusable) cluster. It is `in-use` during a test, and then moves through
 * `used` and `resetting` to `ready`. A process must hold the cluster to change the state.
 */
export type WarmState = "in-use" | "used" | "resetting" | "ready";

/** Whether the state means that a process is changing the cluster, or died while doing so. */
export function isBusy(state: WarmState): boolean {
  return state === "in-use" || state === "resetting";
}

/**
 * Why a process holds a cluster. `fault` covers causing a fault and repairing one: `drill`, `kill` and `start`.
 * `extension` changes only the expiry.
 */
export type Purpose = "update" | "test" | "reset" | "fault" | "removal" | "extension";

/** A live process that holds a cluster. */
export interface Holder extends LockFileHolder {
  readonly purpose: Purpose;
  /** The lock file, which a user must delete if the process died on another machine. */
  readonly file: string;
}

const phrases: Readonly<Record<Purpose, string>> = {
  update: "an update",
  test: "a test",
  reset: "a reset",
  fault: "a fault",
  removal: "its removal",
  extension: "an extension",
};

/** Describes what a holder does: `a fault (drill leader-dies)`. */
export function purposeText({ purpose, work }: Pick<Holder, "purpose" | "work">): string {
  return work === "" || work === purpose ? phrases[purpose] : `${phrases[purpose]} (${work})`;
}
