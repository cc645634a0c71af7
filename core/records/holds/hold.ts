// A process must hold a cluster before it changes it. Each hold is one lock file, `locks/<name>.<id>.<purpose>`, that
// names its process, so a hold ends when that process dies. purpose.ts says which holds may overlap.
import { randomBytes } from "node:crypto";
import * as path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { nameRule } from "../../validation/name";
import { PreconditionError } from "../../base/errors";
import { isDiskFull, spareLocksFolder } from "../../system/full-disk";
import {
  holderText,
  lockHolderOf,
  removeIfStale,
  takeLock,
  waitForLock,
  waitUntilFree,
  type Lock,
} from "../../system/lock-file";
import { locksFolder, warmFolder } from "../../system/paths";
import { isAncestor, livenessOf, ownProcess } from "../../system/process-name";
import { readRecord } from "../cluster-record";
import { purposeText, type Holder, type Purpose } from "../record-kinds";
import { admits, isPurpose } from "./purpose";
import { namesIn } from "../../system/try-read";

/** Lasts until it is released, or its process ends. */
export interface Hold extends Lock, Disposable {}

interface HoldOptions {
  /** Tells the user of a refused command what this process does, such as `drill leader-dies`. */
  readonly work?: string;
  /**
   * Whether this is one step of a job for which this process, or the one that it works for, may already hold the
   * cluster. By default, the holds of one process exclude each other like any others.
   */
  readonly nested?: boolean;
}

/** Thrown if a cluster is held for a purpose that excludes the caller's. */
export class ClusterHeldError extends PreconditionError {
  constructor(
    name: string,
    readonly holder: Holder,
  ) {
    const { pid, since, file } = holder;
    const what = purposeText(holder);
    super(
      livenessOf(holder.process) === "elsewhere"
        ? `${name} is in use: ${holderText({ ...holder, work: what }, file)}`
        : `${name} is in use by process ${pid} for ${what}\nit began at ${since}; wait for it, or stop it: kill ${pid}`,
    );
  }
}

let parent: string | undefined;

/** Lets a worker's nested holds overlap those of the process that started it. */
export function workFor(process: string): void {
  parent = process;
}

/**
 * Holds a cluster, which need not exist yet. Does not wait for other holders.
 * @throws ClusterHeldError naming the holder that is in the way
 */
export function holdCluster(name: string, purpose: Purpose, options: HoldOptions = {}): Hold {
  try {
    return holdOnDisk(name, purpose, options);
  } catch (error) {
    const spare = purpose === "removal" && isDiskFull(error) ? spareLocksFolder({ create: true }) : undefined;
    if (spare === undefined) throw error;
    return holdOnFullDisk(name, spare, options);
  }
}

function holdOnDisk(name: string, purpose: Purpose, { work = "", nested = false }: HoldOptions): Hold {
  // The gate makes checking the holders and joining them one step.
  using _gate = waitForLock(path.join(locksFolder(), `${name}.gate`), `about to hold ${name}`);
  refuseIfExcluded(name, purpose, holdersOf(name), nested);
  const own = takeLock(holdFile(locksFolder(), name, purpose), work);
  return { ...own, [Symbol.dispose]: () => own.release() };
}

/**
 * Holds a cluster for its removal without the usual gate, by joining the holders before checking them. A process that
 * enters that gate later sees this hold, and one that is already inside is waited for.
 */
function holdOnFullDisk(name: string, spare: string, { work = "", nested = false }: HoldOptions): Hold {
  using _gate = waitForLock(path.join(spare, `${name}.gate`), `about to hold ${name}`);
  const file = holdFile(spare, name, "removal");
  const own = takeLock(file, work);
  try {
    waitUntilFree(path.join(locksFolder(), `${name}.gate`));
    const others = holdersOf(name).filter((one) => one.file !== file);
    refuseIfExcluded(name, "removal", others, nested);
  } catch (error) {
    own.release();
    throw error;
  }
  return { ...own, [Symbol.dispose]: () => own.release() };
}

function holdFile(folder: string, name: string, purpose: Purpose): string {
  return path.join(folder, `${name}.${randomBytes(4).toString("hex")}.${purpose}`);
}

/**
 * Like `holdCluster`, but waits while another process resets or removes the cluster, because that ends soon.
 * @throws ClusterHeldError for any other holder
 */
export async function holdWhenIdle(
  name: string,
  purpose: Purpose,
  { signal, onWait, ...options }: HoldOptions & { readonly signal: AbortSignal; readonly onWait: () => void },
): Promise<Hold> {
  for (let waited = false; ; waited = true) {
    try {
      return holdCluster(name, purpose, options);
    } catch (error) {
      if (!(error instanceof ClusterHeldError) || !endsSoon(error.holder)) throw error;
    }
    if (!waited) onWait();
    await pause(50, undefined, { signal });
  }
}

/** For `catch`: turns a refused hold into undefined, and throws any other error again. */
export function ignoreHeld(error: unknown): undefined {
  if (!(error instanceof ClusterHeldError)) throw error;
  return undefined;
}

/**
 * Fails now if `holdCluster` would, so that a command does not first plan or wait in vain.
 * @throws ClusterHeldError
 */
export function requireHoldable(name: string, purpose: Purpose): void {
  refuseIfExcluded(name, purpose, holdersOf(name), false);
}

/** Lists a cluster's holders, oldest first. */
export function holdersOf(name: string): Holder[] {
  // A label on the engine may name a cluster that we could not have created.
  if (nameRule(name) !== undefined) return [];
  const holders = holdFiles(name).flatMap((file): Holder[] => {
    const purpose = path.extname(file).slice(1);
    if (!isPurpose(purpose)) return [];
    const holder = lockHolderOf(file);
    return holder === undefined ? [] : [{ ...holder, purpose, file }];
  });
  return holders.sort((a, b) => a.since.localeCompare(b.since));
}

/** Deletes the lock files that killed processes left for one cluster, or for all. */
export function removeStaleHolds(name?: string): void {
  [...holdFiles(name), ...lockFiles(warmFolder(), name)].forEach(removeIfStale);
}

function refuseIfExcluded(name: string, purpose: Purpose, holders: readonly Holder[], nested: boolean): void {
  const isOurs = (process: string | undefined): boolean =>
    nested && process !== undefined && (process === ownProcess() || process === parent);
  // A cluster ends with its test. A drill or upgrade that the test left running must not keep it alive.
  const endsOwnTest =
    purpose === "removal" &&
    (holders.some((one) => one.purpose === "test" && isOurs(one.process)) ||
      isOurs(readRecord(name)?.ownership.owner));
  // A command belongs to a test if it has the test's variables, or if the holder has started it.
  const inside = (holder: Holder): boolean =>
    process.env.MESOS_MATRIX_CLUSTER === name || isAncestor(holder.process);
  const obstacle = holders
    .filter((one) => !isOurs(one.process))
    .find((one) => (endsOwnTest ? one.purpose === "removal" : !admits(one.purpose, purpose, inside(one))));
  if (obstacle !== undefined) throw new ClusterHeldError(name, obstacle);
}

function endsSoon({ purpose, process }: Holder): boolean {
  // A process on another machine may have died long ago.
  return ["reset", "removal", "extension"].includes(purpose) && livenessOf(process) !== "elsewhere";
}

function holdFiles(name: string | undefined): string[] {
  return [locksFolder(), spareLocksFolder() ?? []].flat().flatMap((folder) => lockFiles(folder, name));
}

function lockFiles(folder: string, name: string | undefined): string[] {
  return namesIn(folder)
    .filter((file) => name === undefined || file.startsWith(`${name}.`))
    .map((file) => path.join(folder, file));
}
