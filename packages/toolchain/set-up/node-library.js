// @ts-check
// The Node from npm needs libatomic, which a machine with an older Node may lack.
"use strict";
const { nodeBinary } = require("../../../core/launch/layout");
const { startFailure } = require("../../../core/launch/pinned-node");
const debian = require("./debian");

const nodeRuns = async () => (await startFailure(nodeBinary())) === undefined;

async function provideNodeLibrary() {
  const failure = await startFailure(nodeBinary());
  if (failure === undefined) return;
  if (!failure.includes("libatomic") || !debian.canInstall()) throw new Error(failure);
  await debian.install(["libatomic1"], "Node needs the library libatomic.so.1");
}

module.exports = { nodeRuns, provideNodeLibrary };
