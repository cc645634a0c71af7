// @ts-check
// Test frameworks built on third-party clients: three in Go, one in Python. They are cached, and symlinked
// from dist/.
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const { root } = require("../../../core/launch/layout");
const { buildGoBinary, goBinaryPath } = require("../pulumi-builds/go-build");
const { binaries } = require("../pulumi-builds/binaries");
const { pythonPath, makePython } = require("../set-up/python");

const folder = path.join(root, "dist", "foreign-clients");
const requirements = path.join(root, "test/fixtures/clients/requirements.txt");

/** Maps each symlink's name to its target. @returns {Record<string, string>} */
const targets = () => ({
  "mesos-go-v0": goBinaryPath(binaries.clientV0),
  "mesos-go-v0-executor": goBinaryPath(binaries.clientV0Executor),
  "mesos-go-v1": goBinaryPath(binaries.clientV1),
  python: pythonPath("clients", requirements),
});

function foreignClientsPresent() {
  return Object.entries(targets()).every(([name, target]) => {
    const link = path.join(folder, name);
    return fs.existsSync(link) && fs.readlinkSync(link) === target;
  });
}

/** @param {(line: string) => void} onProgress */
async function provideForeignClients(onProgress) {
  onProgress("mesos-go's drivers and scheduler");
  await buildGoBinary(binaries.clientV0);
  await buildGoBinary(binaries.clientV0Executor);
  await buildGoBinary(binaries.clientV1);
  onProgress("avmesos and what it needs, by their hashes");
  await makePython(pythonPath("clients", requirements), requirements, "avmesos");
  fs.mkdirSync(folder, { recursive: true });
  for (const [name, target] of Object.entries(targets())) {
    const draft = path.join(folder, `.${name}.${process.pid}`);
    fs.symlinkSync(target, draft);
    fs.renameSync(draft, path.join(folder, name));
  }
}

module.exports = { foreignClientsPresent, provideForeignClients };
