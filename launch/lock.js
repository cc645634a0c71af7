// @ts-check
// Lock files: one process at a time, and never stuck behind one that died. Builds need them before anything is compiled;
// automation/system/lock-file.ts uses the same for clusters, images and runs.
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const { randomBytes } = require("node:crypto");

/** Milliseconds. No build holds its lock longer: its steps have shorter limits. */
const longestBuild = 480_000;
/** Milliseconds. Removing a dead process's lock is the work of a moment. */
const longestTakeover = 10_000;

/**
 * Takes the lock if it is free or its holder is dead. The file appears with its whole content.
 * @template Holder
 * @param {string} file
 * @param {string} text what the file says about this process
 * @param {(text: string) => Holder | undefined} livingHolder reads such a text; undefined: it is damaged, or the process is dead
 * @returns {Holder | undefined} who holds the lock; undefined: this process does now
 */
function tryLock(file, text, livingHolder) {
  fs.mkdirSync(path.dirname(file), { recursive: true });
  const draft = `${file}.${randomBytes(4).toString("hex")}`;
  fs.writeFileSync(draft, text);
  try {
    while (!created(() => fs.linkSync(draft, file))) {
      const seen = lockText(file);
      // It was released this moment.
      if (seen === undefined) continue;
      const holder = livingHolder(seen);
      if (holder !== undefined) return holder;
      removeStale(file, seen);
    }
    return undefined;
  } finally {
    fs.rmSync(draft, { force: true });
  }
}

/** @param {string} file @returns {string | undefined} undefined: there is no lock; empty: it cannot be read */
function lockText(file) {
  try {
    return fs.readFileSync(file, "utf8");
  } catch (error) {
    return code(error) === "ENOENT" ? undefined : "";
  }
}

/** One process at a time looks and removes: else the second could remove what the first has just taken. @param {string} file @param {string} seen */
function removeStale(file, seen) {
  const claim = `${file}.takeover`;
  if (!created(() => fs.writeFileSync(claim, "", { flag: "wx" }))) {
    if (age(claim) > longestTakeover) fs.rmSync(claim, { force: true });
    pause(20);
    return;
  }
  try {
    if (lockText(file) === seen) fs.rmSync(file, { force: true });
  } finally {
    fs.rmSync(claim, { force: true });
  }
}

/**
 * Waits until no other process holds the lock of a build, then does the work.
 * @param {string} file exists for the time of the work; holds the process id
 * @param {() => void} work
 */
function withLock(file, work) {
  const deadline = Date.now() + 2 * longestBuild;
  // After a restart of the machine the id may be another process's.
  const builder = (/** @type {string} */ pid) =>
    age(file) <= longestBuild && processExists(Number(pid)) ? pid : undefined;
  while (tryLock(file, String(process.pid), builder) !== undefined) {
    if (Date.now() > deadline)
      throw new Error(`another process has been busy too long; if none is, remove ${file}`);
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
    // It lives, but is another user's.
    return code(error) === "EPERM";
  }
}

/** @param {() => void} create @returns {boolean} false: the file exists already */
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
