import { mkdirSync } from "node:fs";
import * as path from "node:path";
import type { RegistrySpec } from "../model/spec/spec";
import { nameRule } from "../validation/name";
import { expiryIn, identityOf } from "../model/identity";
import type { Ownership } from "../model/inputs";
import type { PreparedCluster } from "../model/cluster-change";
import type { ClusterPlan } from "../model/plan";
import { stackFolder } from "../pulumi/stack-folder";
import { replaceFile } from "../system/replace-file";
import { backendOf, fullName, nameInPulumi, pointerTo } from "../pulumi/backend-choice";
import { project } from "../pulumi/state";
import { tryReadJson } from "../system/try-read";
import { machineToRecord } from "../system/machine-selection";
import type { ClusterRecord } from "./record-kinds";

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
    extended: expiryIn(ownership) === undefined ? undefined : before?.extended,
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
