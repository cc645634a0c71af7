import { mkdirSync } from "node:fs";
import * as path from "node:path";
import type { ClusterSpec, RegistrySpec } from "../config/spec";
import { nameRule } from "../config/fields/name";
import { identityOf } from "../plan/identity";
import type { Ownership } from "../plan/inputs";
import type { PreparedCluster } from "../plan/cluster-change";
import type { ClusterPlan } from "../plan/types";
import { stackFolder } from "../pulumi/stack-folder";
import { replaceFile } from "../system/replace-file";
import { backendOf, nameInPulumi, pointerTo } from "../pulumi/backend-choice";
import { fullName } from "../pulumi/stack-name";
import { project } from "../pulumi/state";
import { tryReadJson } from "../system/try-read";
import { machineToRecord, type RemoteMachine } from "../engine/remote/selection";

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

/** The last plan that the CLI tried to apply. */
export interface RecordedPlan {
  readonly plan: ClusterPlan;
  /** Whether Pulumi finished applying the plan. Absent in records from earlier releases. */
  readonly applied?: boolean | undefined;
  /** The `planDigest` of the plan that the stack had before. If it has a third one now, this attempt is outdated. */
  readonly base?: string | undefined;
}

/**
 * The content of a record file. A record without a plan describes a pool of machines that clusters use
 * through `hostsFrom`.
 */
type StoredRecord = ClusterRecord & Partial<RecordedPlan>;

/**
 * The part of a record that is in stack.json. Commands that only read a cluster write it too, and if they rewrote
 * cluster.json, they could undo what an update has just recorded there.
 */
interface StackNote extends Required<Pick<ClusterRecord, "backend" | "stack" | "hasStack">> {
  /** The `identityOf` the cluster that the note is about. */
  readonly identity: string;
}

/** A cluster file and the command-line options that were passed with it. */
export interface GivenCluster {
  /** The file's absolute path. Undefined if the cluster was created without a file. */
  readonly file: string | undefined;
  readonly image: string | undefined;
  /** The master and agent counts from the command line. They are set only if no cluster file was given. */
  readonly masters?: number | undefined;
  readonly agents?: number | undefined;
}

/**
 * Records a plan before it is applied to the stack. An existing cluster keeps its creation time and any
 * extended expiry.
 * @param engine the selected Docker engine; by default, the recorded one is kept
 */
export function recordCluster(
  { spec, ownership, plan }: PreparedCluster,
  engine?: string,
  base?: string,
): void {
  const earlier = read(spec.name);
  const before = earlier?.ownership.id === ownership.id ? earlier : undefined;
  const machine = spec.target.kind === "local" ? (machineToRecord() ?? before?.machine) : undefined;
  write({
    schema: 1,
    name: spec.name,
    target: spec.target.kind,
    engine: spec.target.kind === "local" ? (engine ?? before?.engine) : undefined,
    machine,
    backend: pointerTo(backendOf(spec.name)),
    hasStack: before === undefined ? false : before.hasStack,
    mesos: spec.masters.version,
    made: before?.made ?? new Date().toISOString(),
    ownership,
    folder: before?.folder ?? (ownership.owner === undefined ? undefined : process.cwd()),
    kept: before?.kept ?? false,
    testEnv: before?.testEnv,
    // A permanent cluster must not inherit the expiry of an earlier one whose containers were removed by hand.
    extended: ownership.expires === undefined ? undefined : before?.extended,
    plan,
    applied: false,
    base,
    hostsFrom: spec.target.kind === "ssh" ? spec.target.hostsFrom : machine?.pool,
    given: before?.given,
    registry: spec.registry && withoutPassword(spec.registry),
  });
}

function withoutPassword({ address, login }: RegistrySpec): RegistrySpec {
  return { address, login: login !== undefined && "value" in login.password.secret ? undefined : login };
}

/** Records machines that are about to be created for a run's clusters. */
export function recordPool(name: string, ownership: Ownership, cloudProject?: string): void {
  write({
    schema: 1,
    name,
    target: "gcp",
    project: cloudProject,
    backend: pointerTo(backendOf(name)),
    hasStack: false,
    mesos: "",
    made: new Date().toISOString(),
    ownership,
    kept: false,
    extended: undefined,
    hostsFrom: undefined,
  });
}

/**
 * Notes the stack that this process uses for a cluster.
 * @param hasStack false if the stack is about to be deleted
 */
export function recordStack(name: string, ownership: Ownership, hasStack = true): void {
  const note: StackNote = {
    identity: identityOf(ownership),
    backend: pointerTo(backendOf(name)),
    stack: fullName(nameInPulumi(name), project),
    hasStack,
  };
  replaceUnlessRemoved(noteOf(name), note);
}

/** Whether the record describes a pool of machines. */
export function isPool(record: ClusterRecord | undefined): boolean {
  return record !== undefined && !("plan" in record);
}

/** Updates a cluster's record. Does nothing if the record does not exist. */
export function changeRecord(
  name: string,
  change: Partial<Pick<StoredRecord, "kept" | "testEnv" | "extended" | "given" | "applied" | "engine">>,
): void {
  const before = read(name);
  if (before !== undefined) replaceUnlessRemoved(fileOf(name), { ...before, ...change });
}

function replaceUnlessRemoved(file: string, content: object): void {
  try {
    replaceFile(file, `${JSON.stringify(content)}\n`);
  } catch (error) {
    // The cluster has just been removed, and its record must not come back.
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
  }
}

/** Reads a cluster's record. Returns undefined if the record is missing or unreadable. */
export function readRecord(name: string): ClusterRecord | undefined {
  const record = read(name);
  const noted = record && (tryReadJson(noteOf(name)) as StackNote | null | undefined);
  if (!noted) return record;
  const { identity, ...note } = noted;
  const isCurrent =
    identity === identityOf(record.ownership) && (record.backend ?? note.backend) === note.backend;
  return isCurrent ? { ...record, ...note } : record;
}

/**
 * Reads the plan from a cluster's local record. Use it only through `reconcile`, which decides
 * whether the record or the stack's state is more up to date.
 */
export function recordedPlan(name: string): RecordedPlan | undefined {
  const { plan, applied, base } = read(name) ?? {};
  return plan === undefined ? undefined : { plan, applied, base };
}

function read(name: string): StoredRecord | undefined {
  if (nameRule(name) !== undefined) return undefined;
  const record = tryReadJson(fileOf(name)) as StoredRecord | undefined;
  return record?.name === name && (record.schema as number) === 1 ? record : undefined;
}

function write(record: StoredRecord): void {
  mkdirSync(stackFolder(record.name), { recursive: true });
  replaceFile(fileOf(record.name), `${JSON.stringify(record)}\n`);
}

function fileOf(name: string): string {
  return path.join(stackFolder(name), "cluster.json");
}

function noteOf(name: string): string {
  return path.join(stackFolder(name), "stack.json");
}
