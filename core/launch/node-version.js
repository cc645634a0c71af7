// @ts-check
"use strict";

/** The oldest supported Node. package.json and bin/mesos-matrix repeat it. */
const oldestNode = 26;

/**
 * @param {string} version as in process.versions.node
 * @param {string} remedy what the user can do about it
 * @returns {string | undefined} an error message if the version is too old
 */
function nodeProblem(version, remedy) {
  if (Number.parseInt(version, 10) >= oldestNode) return undefined;
  return `this program needs Node ${oldestNode} or newer, but this is Node ${version}\n${remedy}`;
}

/** Checks the Node that loads the npm package, which is the user's own. */
const packageNodeProblem = () => nodeProblem(process.versions.node, "put a newer node first on PATH");

module.exports = { oldestNode, nodeProblem, packageNodeProblem };
