import { mkdirSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { waitForLock } from "./lock-file";
import { stateDir } from "./paths";
import { namesIn, tryReadText } from "./try-read";

/** How long a reservation lasts. This is long enough for the reserved resource to appear on the Docker engine. */
const reservationSeconds = 300;

/** The subnets of this machine, or the ports at an address or at `local`. Each kind has a folder of that name. */
export type ReservedKind = "subnets" | `ports-${string}`;

/**
 * Reserves a resource for a cluster, so that clusters created concurrently do not pick the same one.
 * @param thing the resource, used as a file name
 * @returns false if another cluster has reserved it
 */
export function reserve(kind: ReservedKind, thing: string, cluster: string): boolean {
  const file = path.join(freshFolder(kind), thing);
  try {
    writeFileSync(file, cluster, { flag: "wx" });
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EEXIST") throw error;
    return tryReadText(file) === cluster;
  }
}

/** Keeps every cluster from reserving a resource for a while, even the one that has reserved it. */
export function blockResource(kind: ReservedKind, thing: string): void {
  writeFileSync(path.join(freshFolder(kind), thing), "");
}

/** Releases everything that a removed cluster has reserved. */
export function releaseAll(cluster: string): void {
  // A full disk has no room for a new folder.
  const kinds = namesIn(stateDir()).filter((name) => /^(subnets$|ports-)/.test(name)) as ReservedKind[];
  for (const kind of kinds) {
    for (const [thing, holder] of reservationsOf(kind))
      if (holder === cluster) rmSync(path.join(stateDir(), kind, thing), { force: true });
  }
}

/** Returns the cluster that has reserved each resource of a kind. */
export function reservationsOf(kind: ReservedKind): Map<string, string> {
  const folder = freshFolder(kind);
  return new Map(
    readdirSync(folder).flatMap((thing) => {
      const cluster = tryReadText(path.join(folder, thing));
      return cluster === undefined ? [] : [[thing, cluster]];
    }),
  );
}

/** Keeps other processes from reserving, for a caller whose resources can overlap, or are needed all together. */
export function lockReservations(): Disposable {
  // No cluster's name contains an underscore.
  return waitForLock(path.join(stateDir(), "locks", "port_reservations.gate"), "reserving ports");
}

/** Returns the folder for `kind`, after deleting expired reservations. */
function freshFolder(kind: ReservedKind): string {
  const folder = path.join(stateDir(), kind);
  mkdirSync(folder, { recursive: true });
  for (const name of readdirSync(folder)) {
    const file = path.join(folder, name);
    const age = (Date.now() - (statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? Date.now())) / 1000;
    if (age > reservationSeconds) rmSync(file, { force: true });
  }
  return folder;
}
