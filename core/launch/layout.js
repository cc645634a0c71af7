// @ts-check
// Paths and tool versions. This file has no dependencies, because the setup script runs before `npm ci`.
"use strict";
const fs = require("node:fs");
const os = require("node:os");
const path = require("node:path");

const above = path.resolve(__dirname, "..", "..");
/** The package's folder. The product imports the compiler's copy of this file, which is in dist/. */
const root = above.endsWith("/dist") && !fs.existsSync(`${above}/package.json`) ? path.dirname(above) : above;
const home = homeFolder();

/** Returns the home directory. If the user has no passwd entry and HOME is unset, falls back to `/`, as Docker does. */
function homeFolder() {
  try {
    return os.homedir();
  } catch {
    return "/";
  }
}

/**
 * Returns our folder in an XDG base directory. A relative path is ignored, as the XDG specification requires.
 * @param {string} variable @param {string} fallback
 */
const xdg = (variable, fallback) => {
  const { [variable]: own = "" } = process.env;
  return path.join(path.isAbsolute(own) ? own : path.join(home, fallback), "mesos-matrix");
};

/** The folder for built and downloaded tools. It is safe to delete at any time. */
const cacheDir = xdg("XDG_CACHE_HOME", ".cache");
/** The folder in which Pulumi stores the state of our stacks. */
const backendDir = path.join(xdg("XDG_STATE_HOME", ".local/state"), "pulumi");
/** The passphrase file is stored separately from the state that it encrypts. */
const passphraseFile = path.join(xdg("XDG_CONFIG_HOME", ".config"), "passphrase");
/** The file that records which Pulumi CLI and plugins the setup script chose (see chosen-tools.js). */
const decisionFile = path.join(cacheDir, "toolchain.json");
/** The PULUMI_HOME for plugins that we install. */
const ownPulumiHome = path.join(cacheDir, "pulumi-home");

/**
 * The versions that the setup script installs. @pulumi/command is pinned to 1.2.1, because the higher version on npm
 * was published by mistake.
 */
const versions = { pulumi: "3.280.0", docker: "5.2.0", command: "1.2.1" };

/**
 * The oldest user-installed Pulumi CLI that we accept. That version introduced `replaceWith` (pulumi/pulumi
 * CHANGELOG.md).
 */
const oldestPulumi = "3.207.0";

/** Follows a file's name in the warning by which report.json tells the Action not to upload that file. */
const unfilteredLabel = "could not be filtered";

module.exports = {
  unfilteredLabel,
  root,
  home,
  cacheDir,
  backendDir,
  passphraseFile,
  decisionFile,
  ownPulumiHome,
  versions,
  oldestPulumi,
};
