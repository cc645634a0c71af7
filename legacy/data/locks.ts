// Releases up to 8f4ca927 guard a cluster with three separate lock files. Their processes may still run: a warm
// cluster's caretaker outlives an update of this package, and two projects may use different releases.
import { existsSync } from "node:fs";
import * as path from "node:path";
import { stackFolder } from "../../core/pulumi/stack-folder";
import {
  LockedError,
  lockHolderOf,
  takeLock,
  type Lock,
  type LockFileHolder,
} from "../../core/system/lock-file";
import { locksFolder, warmFolder } from "../../core/system/paths";
import { isPurpose, type Holder, type Purpose } from "../../core/records/holds/purpose";

/** The purposes of the stack lock, by the first word of its `work`. Any other word means an update. */
const stackWork: Readonly<Record<string, Purpose>> = { cell: "test", down: "removal", reset: "reset" };

/** Where an earlier release keeps a warm cluster's record. It stays there, because its caretaker reads it. */
export function earlierWarmFile(name: string): string {
  return path.join(warmFolder(), `${name}.json`);
}

/** Lists the processes that hold a cluster with the locks of an earlier release. */
export function earlierHolders(name: string): Holder[] {
  const read = (file: string, purposeOf: (holder: LockFileHolder) => Purpose): Holder[] => {
    const holder = lockHolderOf(file);
    return holder === undefined ? [] : [{ ...holder, file, purpose: purposeOf(holder) }];
  };
  return [
    ...read(warmLockFile(name), warmPurpose),
    ...read(
      path.join(locksFolder(), `${name}.lock`),
      ({ work }) => stackWork[work.split(" ")[0] ?? ""] ?? "update",
    ),
    ...read(path.join(stackFolder(name), "drills", "lock"), () => "fault"),
  ];
}

/**
 * Keeps an earlier release away from a warm cluster that it created, by taking the lock that it checks.
 * @returns the lock, or the process that has it; undefined if no earlier release can reset the cluster
 */
export function lockOutEarlierRelease(name: string, purpose: Purpose): Lock | Holder | undefined {
  if (purpose === "extension" || !existsSync(earlierWarmFile(name))) return undefined;
  try {
    // An earlier release waits for any holder but a test, so present the other long purposes as tests.
    return takeLock(warmLockFile(name), purpose === "reset" || purpose === "removal" ? purpose : "test");
  } catch (error) {
    if (!(error instanceof LockedError)) throw error;
    return { ...error.holder, file: error.file, purpose: warmPurpose(error.holder) };
  }
}

function warmPurpose({ work }: LockFileHolder): Purpose {
  return isPurpose(work) ? work : "test";
}

function warmLockFile(name: string): string {
  return path.join(warmFolder(), `${name}.claim`);
}
