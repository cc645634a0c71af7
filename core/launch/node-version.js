// @ts-check
"use strict";

/** The oldest supported Node version. Older ones cannot `require` ESM-only packages. */
const oldest = { major: 22, minor: 12 };

/** @param {string} version @param {string} remedy */
const tooOld = (version, remedy) =>
  `this program needs Node ${oldest.major}.${oldest.minor} or newer, but this is Node ${version}\n${remedy}`;

/**
 * @param {string} version as in process.versions.node
 * @param {string} remedy what the user can do about it
 * @returns {string | undefined} an error message if the version is too old
 */
function nodeProblem(version, remedy) {
  const [major = 0, minor = 0] = version.split(".").map(Number);
  if (major > oldest.major || (major === oldest.major && minor >= oldest.minor)) return undefined;
  return tooOld(version, remedy);
}

/**
 * Checks the Node that loads the npm package. That is the user's own Node, so Node 20 is accepted from 20.19, which
 * can `require` ESM-only packages too.
 * @returns {string | undefined} an error message if this Node cannot load our dependencies
 */
function packageNodeProblem() {
  // Go by the version, because Jest turns off `process.features.require_module`.
  const { node } = process.versions;
  return /^20\.(?:19|[2-9]\d)\./.test(node) ? undefined : nodeProblem(node, "put a newer node first on PATH");
}

module.exports = { nodeProblem, packageNodeProblem };
