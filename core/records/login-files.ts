// ssh reads private keys and pinned host keys only from files. Several clusters may share such a file, and stacks store
// its path, so it cannot live in a cluster's folder. Instead, it exists only while a cluster's host record names it, or
// a process that is still planning a cluster has reserved it.
import { createHash, randomBytes } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, rmSync } from "node:fs";
import * as path from "node:path";
import type { SshLogin } from "../model/spec/spec";
import { lockHolderOf, takeLock, waitForLock, type Lock } from "../system/lock-file";
import { stateDir } from "../system/paths";
import { replaceFile } from "../system/replace-file";
import { entryPaths } from "../system/try-read";

const kinds = ["keys", "known_hosts"] as const;

/** This process's reservations, by the path of the reserved file. */
const reservations = new Map<string, Lock>();
/** The state folders to clean up when this process exits. */
const touched = new Set<string>();

/**
 * Writes a file that only the current user can read. It is deleted when this process exits, unless a cluster's host
 * record names it by then. A file with other content is never overwritten, because a cluster may depend on it.
 * @returns its path
 */
export function writeLoginFile(kind: (typeof kinds)[number], name: string, text: string): string {
  const state = stateDir();
  using _gate = takeGate(state);
  const file = fileFor(path.join(state, kind, name), text);
  mkdirSync(path.dirname(file), { recursive: true, mode: 0o700 });
  if (!reservations.has(file))
    reservations.set(file, takeLock(`${file}.${randomBytes(4).toString("hex")}.reserved`, "planning"));
  // Replace the file atomically, because other cells may be using it right now.
  replaceFile(file, text, 0o600);
  if (touched.size === 0) process.once("exit", cleanUp);
  touched.add(state);
  return file;
}

/** Chooses the path for a text. Stacks store the path, so a text that already has a file keeps it. */
function fileFor(usual: string, text: string): string {
  if (readIfExists(usual) === text) return usual;
  const other = `${usual}_${createHash("sha256").update(text).digest("hex").slice(0, 12)}`;
  return existsSync(usual) || existsSync(other) ? other : usual;
}

/** Call this once a host record names these logins, so that their files can be deleted with the cluster. */
export function endReservations(logins: readonly SshLogin[]): void {
  for (const file of logins.flatMap(({ identity = "", knownHosts = "" }) => [identity, knownHosts])) {
    reservations.get(file)?.release();
    reservations.delete(file);
  }
}

/** Whether a login uses our copy of a private key, rather than the user's own file. */
export function usesCopiedKey({ identity }: SshLogin): boolean {
  return identity !== undefined && path.dirname(identity) === path.join(stateDir(), "keys");
}

/** Deletes every private key and pinned host key that no cluster needs. */
export function removeUnusedLoginFiles(state = stateDir()): void {
  if (kinds.every((kind) => entryPaths(path.join(state, kind)).length === 0)) return;
  using _gate = takeGate(state);
  for (const kind of kinds) {
    const files = entryPaths(path.join(state, kind));
    // Read the reservations before the records, because a process writes the record before it ends its reservation.
    const live = files.filter((file) => file.endsWith(".reserved") && lockHolderOf(file) !== undefined);
    const records = entryPaths(path.join(state, "hosts")).map(readIfExists).join("\n");
    const isNeeded = (file: string): boolean =>
      live.some((one) => one === file || one.startsWith(`${file}.`)) ||
      // Compare only the end of the path, because the state folder may be reachable by several paths.
      records.includes(`/${kind}/${path.basename(file)}"`);
    for (const file of files) if (!isNeeded(file)) rmSync(file, { force: true });
  }
}

function cleanUp(): void {
  try {
    for (const reservation of reservations.values()) reservation.release();
    for (const state of touched) removeUnusedLoginFiles(state);
  } catch {
    // The process is exiting, so leave the rest to `gc`.
  }
}

function takeGate(state: string): Disposable {
  // No cluster's name contains an underscore.
  return waitForLock(path.join(state, "locks", "login_files.gate"), "writing or deleting ssh keys");
}

function readIfExists(file: string): string {
  try {
    return readFileSync(file, "utf8");
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ENOENT") throw error;
    return "";
  }
}
