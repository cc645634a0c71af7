// @ts-check
// Lock files that can be taken over if their holder has died. This is plain JavaScript, because the build needs locks
// before anything is compiled. core/system/lock-file.ts reuses this code for clusters, images and runs.
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const { randomBytes } = require("node:crypto");

/** The age in milliseconds at which a build lock is considered stale. It exceeds the timeouts of all build steps. */
const longestBuild = 480_000;
/**
 * The age in milliseconds at which a takeover file is considered stale. A process holds it only for the moment
 * it takes to remove a stale lock.
 */
const longestTakeover = 10_000;

/**
 * Takes the lock if it is free or its holder is dead. The file is created atomically with its content.
 * @template Holder
 * @param {string} file
 * @param {string} text describes this process
 * @param {(text: string) => Holder | undefined} liveHolder parses a lock file; undefined if it is corrupt
 * or stale
 * @returns {Holder | undefined} the other holder, or undefined if the lock was acquired
 */
function tryLock(file, text, liveHolder) {
  fs.mkdirSync(path.dirname(file), { recursive: true });
  const draft = `${file}.${randomBytes(4).toString("hex")}`;
  try {
    fs.writeFileSync(draft, text);
    while (!created(() => fs.linkSync(draft, file))) {
      const seen = lockText(file);
      // The lock has just been released, so try again.
      if (seen === undefined) continue;
      const holder = liveHolder(seen);
      if (holder !== undefined) return holder;
      removeStale(file, seen);
    }
    return undefined;
  } catch (error) {
    // Node names no file if a write fails.
    /** @type {NodeJS.ErrnoException} */ (error).path ??= file;
    throw error;
  } finally {
    fs.rmSync(draft, { force: true });
  }
}

/**
 * @param {string} file @returns {string | undefined} undefined if there is no lock, empty if it is unreadable
 */
function lockText(file) {
  try {
    return fs.readFileSync(file, "utf8");
  } catch (error) {
    return code(error) === "ENOENT" ? undefined : "";
  }
}

/**
 * Removes a stale lock. A takeover file ensures that only one process does so at a time. Otherwise one process could
 * remove the lock that another has just taken.
 * @param {string} file @param {string} seen
 */
function removeStale(file, seen) {
  const takeover = `${file}.takeover`;
  if (!created(() => fs.writeFileSync(takeover, "", { flag: "wx" }))) {
    if (age(takeover) > longestTakeover) fs.rmSync(takeover, { force: true });
    pause(20);
    return;
  }
  try {
    if (lockText(file) === seen) fs.rmSync(file, { force: true });
  } finally {
    fs.rmSync(takeover, { force: true });
  }
}

/**
 * Waits for the build lock, then runs `work` while holding it.
 * @param {string} file the lock file, which contains our pid
 * @param {() => void} work
 */
function withLock(file, work) {
  const deadline = Date.now() + 2 * longestBuild;
  // Check the lock's age too, since the pid may have been reused after a reboot.
  const builder = (/** @type {string} */ pid) =>
    age(file) <= longestBuild && processExists(Number(pid)) ? pid : undefined;
  while (tryLock(file, String(process.pid), builder) !== undefined) {
    if (Date.now() > deadline)
      throw new Error(`timed out waiting for another process\nif none is running, remove ${file}`);
    pause(50);
  }
  try {
    work();
  } finally {
    fs.rmSync(file, { force: true });
  }
}

/** @param {number} pid */
function processExists(pid) {
  try {
    return pid > 0 && process.kill(pid, 0);
  } catch (error) {
    // EPERM means that the process exists but belongs to another user.
    return code(error) === "EPERM";
  }
}

/** @param {() => void} create @returns {boolean} false if the file already exists */
function created(create) {
  try {
    create();
    return true;
  } catch (error) {
    if (code(error) === "EEXIST") return false;
    throw error;
  }
}

/** @param {number} milliseconds */
const pause = (milliseconds) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, milliseconds);

/** @param {string} file @returns {number} milliseconds; 0 if it is gone */
const age = (file) => Date.now() - (fs.statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? Date.now());

/** @param {unknown} error */
const code = (error) => /** @type {NodeJS.ErrnoException} */ (error).code;

module.exports = { tryLock, lockText, withLock, processExists };
