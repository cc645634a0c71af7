// @ts-check
// Records which Pulumi CLI and plugins the setup script chose on this machine.
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const { decisionFile } = require("./layout");

/**
 * @typedef {object} Decision
 * @property {string} pulumiRoot the folder whose bin/ holds the CLI
 * @property {string | null} pulumiHome the PULUMI_HOME with our plugins, or null to use the user's
 * @property {string} from the versions and sources that were required at the time
 */

/** @returns {Decision | undefined} undefined if the setup script has not run, or its CLI has been removed */
function readDecision() {
  try {
    /** @type {Decision} */
    const decision = JSON.parse(fs.readFileSync(decisionFile, "utf8"));
    return fs.existsSync(path.join(decision.pulumiRoot, "bin", "pulumi")) ? decision : undefined;
  } catch {
    return undefined; // The file is missing or corrupt, so the setup script will rewrite it.
  }
}

/** @param {Decision} decision */
function writeDecision(decision) {
  fs.mkdirSync(path.dirname(decisionFile), { recursive: true });
  const draft = `${decisionFile}.${process.pid}`;
  fs.writeFileSync(draft, `${JSON.stringify(decision, null, 2)}\n`);
  fs.renameSync(draft, decisionFile);
}

module.exports = { readDecision, writeDecision };
