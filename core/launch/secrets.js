// @ts-check
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const crypto = require("node:crypto");
const { folderOf } = require("./backend");
const { passphraseFile, backendDir } = require("./layout");
const { Precondition } = require("./precondition");

/** Whether the state folder and the passphrase file exist. The file must be non-empty and private to this user. */
function statePresent() {
  const file = fs.statSync(passphraseFile, { throwIfNoEntry: false });
  return fs.existsSync(backendDir) && file !== undefined && file.size > 0 && (file.mode & 0o077) === 0;
}

/**
 * Creates the state folder. If there is no passphrase yet, writes a random one to a file that only this user can read.
 * @param {(line: string) => void} onProgress
 */
function makeState(onProgress) {
  fs.mkdirSync(backendDir, { recursive: true, mode: 0o700 });
  fs.mkdirSync(path.dirname(passphraseFile), { recursive: true, mode: 0o700 });
  if (!fs.existsSync(passphraseFile)) makePassphrase(onProgress);
  // Do not replace an empty file silently: the real passphrase may be stored elsewhere.
  if (fs.statSync(passphraseFile).size === 0) {
    throw new Precondition(`${passphraseFile} is empty`, [
      `rm '${passphraseFile}'   # and run the set-up again: it creates a new one, which cannot open existing stacks`,
    ]);
  }
  fs.chmodSync(passphraseFile, 0o600);
}

/**
 * Creates the file backend's folder and our passphrase file if Pulumi needs them and they are missing. The setup script
 * creates both, but a CI job may restore only the cache, and a user may move the state.
 * @param {NodeJS.ProcessEnv} env
 * @param {(line: string) => void} onProgress
 * @throws {Precondition} with the remedy in its message
 */
function prepareState(env, onProgress) {
  const folder = folderOf(env.PULUMI_BACKEND_URL ?? "");
  if (folder !== undefined) makeFolder(folder, "Pulumi's state", "XDG_STATE_HOME or PULUMI_BACKEND_URL");
  if (env.PULUMI_CONFIG_PASSPHRASE_FILE !== passphraseFile || fs.existsSync(passphraseFile)) return;
  makeFolder(path.dirname(passphraseFile), "the passphrase", "XDG_CONFIG_HOME");
  makePassphrase(onProgress, folder);
}

/** @param {string} folder @param {string} purpose @param {string} variables the variables that set the folder's path */
function makeFolder(folder, purpose, variables) {
  try {
    fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
    fs.accessSync(folder, fs.constants.X_OK);
  } catch (error) {
    const { code } = /** @type {NodeJS.ErrnoException} */ (error);
    throw new Precondition(
      `cannot create ${folder} for ${purpose} (${String(code)})\npoint ${variables} at a folder that you can write to`,
      [],
    );
  }
}

/** @param {(line: string) => void} onProgress @param {string} state */
function makePassphrase(onProgress, state = backendDir) {
  const stacks = path.join(state, ".pulumi", "stacks");
  if (fs.existsSync(stacks))
    onProgress(`warning: ${stacks} may hold stacks that only an earlier passphrase opens`);
  // Write a temporary file and hard-link it into place, so that concurrent setup runs end up with the same passphrase.
  const draft = `${passphraseFile}.${process.pid}`;
  fs.writeFileSync(draft, `${crypto.randomBytes(32).toString("base64url")}\n`, { mode: 0o600 });
  try {
    fs.linkSync(draft, passphraseFile);
  } catch (error) {
    if (!fs.existsSync(passphraseFile)) throw error;
  } finally {
    fs.unlinkSync(draft);
  }
}

module.exports = { statePresent, makeState, prepareState };
