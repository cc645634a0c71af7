import { existsSync, mkdirSync, rmSync } from "node:fs";
import * as path from "node:path";
import { stackFolder, stackNames } from "../pulumi/stack-folder";
import { warmFolder } from "../system/paths";
import { replaceFile } from "../system/replace-file";
import { earlierWarmFile } from "../../legacy/data/warm-file";
import { holdersOf } from "./holds/hold";
import { namesIn, tryReadJson } from "../system/try-read";
import { nameRule } from "../validation/name";
import { lastingAddress, type RemoteMachine, selectedMachine } from "../system/machine-selection";
import { clientAddress } from "../engine/docker-address";
import { type Holder, isBusy, type WarmState } from "./record-kinds";

/** How many seconds an unused cluster is kept, unless `--idle-timeout` overrides that. */
export const defaultIdleTimeout = 30 * 60;

/** The local record of a warm cluster, which `run --reuse` keeps running between runs. */
export interface WarmRecord {
  readonly schema: 1;
  readonly name: string;
  /** The address of the cluster's Docker engine. */
  readonly engine: string;
  /** The machine of that engine, if the run had `runOn`. */
  readonly machine?: RemoteMachine | undefined;
  /** The working directory of the run that created the cluster. */
  readonly folder: string;
  readonly matrix: string;
  /** The cell's display name. */
  readonly cell: string;
  /** The estimated memory use of the cluster's containers, in bytes. */
  readonly memory: number;
  readonly state: WarmState;
  /** The ISO time at which the cluster's last test ended. */
  readonly lastUsed: string;
  /** The ISO time at which the cluster is removed, unless a run uses it first. */
  readonly idleUntil: string;
  /** The ISO time after which a `used` cluster is reset. */
  readonly resetAt?: string;
  /** The id of the recorder's image, if the last test was recorded. */
  readonly recorder?: string | undefined;
  /** Equals `lastUsed` if that test left ZooKeeper's container alone. An earlier release would not clear a flag. */
  readonly zookeeperUntouched?: string | undefined;
  /** A fingerprint of a `ready` cluster, taken right after its reset. */
  readonly signature?: string;
}

/** The status of a warm cluster, as commands such as `ls` report it. */
export interface WarmStatus {
  /**
   * `dirty` means that the process that was testing or resetting the cluster has died. A dirty cluster is
   * never reused, only removed.
   */
  readonly state: WarmState | "dirty";
  readonly idleUntil: string;
  /** The process that tests, resets or removes the cluster. `ls --json` prints it under this name. */
  readonly claim: Holder | undefined;
}

/** Reads a warm cluster's record. Returns undefined if the cluster is not warm or the record is unreadable. */
export function readWarm(name: string): WarmRecord | undefined {
  // A label on the engine may name a cluster that we could not have created.
  if (nameRule(name) !== undefined) return undefined;
  const record = tryReadJson(fileOf(name)) as WarmRecord | undefined;
  return record?.name === name && (record.schema as number) === 1 ? record : undefined;
}

/** The address of the selected engine, as a warm cluster's record stores it. */
export async function warmEngine(): Promise<string> {
  const machine = selectedMachine();
  return machine === undefined ? clientAddress() : lastingAddress(machine);
}

export function allWarm(): WarmRecord[] {
  const names = new Set([
    ...stackNames(),
    ...namesIn(warmFolder()).map((file) => path.basename(file, ".json")),
  ]);
  return [...names].flatMap((name) => readWarm(name) ?? []);
}

export function writeWarm(record: WarmRecord): void {
  mkdirSync(path.dirname(fileOf(record.name)), { recursive: true });
  replaceFile(fileOf(record.name), `${JSON.stringify(record)}\n`);
}

/** Updates a warm cluster's record. Does nothing if the record does not exist. */
export function changeWarm(name: string, change: Partial<WarmRecord>): void {
  const before = readWarm(name);
  if (before !== undefined) writeWarm({ ...before, ...change });
}

export function deleteWarm(name: string): void {
  rmSync(fileOf(name), { force: true });
}

/** Returns a warm cluster's status, or undefined if the cluster is not warm. */
export function warmStatus(name: string): WarmStatus | undefined {
  const record = readWarm(name);
  if (record === undefined) return undefined;
  const claim = holdersOf(name).find(({ purpose }) => ["test", "reset", "removal"].includes(purpose));
  // Read the state again, because the process that held the cluster's lock may have finished in the meantime.
  const { state, idleUntil } = readWarm(name) ?? record;
  if (claim?.purpose === "test") return { state: "in-use", idleUntil, claim };
  const abandoned = claim === undefined && state === record.state && isBusy(state);
  return { state: abandoned ? "dirty" : state, idleUntil, claim };
}

function fileOf(name: string): string {
  return existsSync(earlierWarmFile(name))
    ? earlierWarmFile(name)
    : path.join(stackFolder(name), "warm.json");
}
