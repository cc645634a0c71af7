// @ts-check
// Prints the path of a Node for the CLI. The npm package's bin/mesos-matrix runs this if the project's Node is too old.
"use strict";
const fs = require("node:fs/promises");
const { packageNodeProblem } = require("./node-version");
const { canFetch, cachedNode, fetchNode } = require("./pinned-node");
const { run } = require("./run");

/** Dates the last failed download. A Node that can do without ours tries again only after a day. */
const failureFile = `${cachedNode}.failed`;
const failedRecently = () =>
  fs.stat(failureFile).then(
    ({ mtimeMs }) => Date.now() - mtimeMs < 24 * 3600_000,
    () => false,
  );

/** @param {AbortSignal} signal @returns {Promise<string | undefined>} undefined if this machine cannot have our Node */
async function fetchedNode(signal) {
  if (!canFetch || (packageNodeProblem() === undefined && (await failedRecently()))) return undefined;
  try {
    await fetchNode({ onProgress: (line) => console.error(`mesos-matrix: ${line}`), signal });
  } catch (error) {
    if (signal.aborted) return undefined;
    console.error(`mesos-matrix: ${/** @type {Error} */ (error).message}`);
    if (packageNodeProblem() === undefined) {
      console.error(`continuing on Node ${process.versions.node}`);
      await fs.writeFile(failureFile, "").catch(() => undefined);
    }
    return undefined;
  }
  if ((await run([cachedNode, "--version"])).code === 0) return cachedNode;
  // This is normal on Alpine, so mention it only if the project's Node cannot take over.
  if (packageNodeProblem() !== undefined)
    console.error(`mesos-matrix: ${cachedNode} does not run here\nif it is damaged, remove it`);
  return undefined;
}

/** @returns {Promise<number>} exit code */
async function main() {
  const interruption = new AbortController();
  for (const name of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(name, () => interruption.abort());
  const node = await fetchedNode(interruption.signal);
  if (interruption.signal.aborted) return 130;
  const problem = node === undefined ? packageNodeProblem() : undefined;
  if (problem !== undefined) {
    console.error(problem);
    return 3;
  }
  console.log(node ?? process.execPath);
  return 0;
}

void main().then((code) => (process.exitCode = code));
