// @ts-check
// Prints the path of a Node for the CLI. The npm package's bin/mesos-matrix runs this if the project's Node is too old.
"use strict";
const { packageNodeProblem } = require("./node-version");
const { canFetch, cachedNode, fetchNode, startFailure } = require("./pinned-node");

/** @param {AbortSignal} signal @returns {Promise<string[]>} why the cached Node cannot be used; empty if it can */
async function obstacles(signal) {
  const tooOld = packageNodeProblem() ?? "";
  if (!canFetch) return [tooOld];
  const failure = await fetchNode({
    onProgress: (line) => console.error(`mesos-matrix: ${line}`),
    signal,
  }).then(
    () => startFailure(cachedNode),
    (/** @type {Error} */ error) => error.message,
  );
  return failure === undefined ? [] : [`mesos-matrix: ${failure}`, tooOld];
}

/** @returns {Promise<number>} exit code */
async function main() {
  const interruption = new AbortController();
  for (const name of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(name, () => interruption.abort());
  const problems = await obstacles(interruption.signal);
  if (interruption.signal.aborted) return 130;
  if (problems.length > 0) {
    console.error(problems.join("\n"));
    return 3;
  }
  console.log(cachedNode);
  return 0;
}

void main().then((code) => (process.exitCode = code));
