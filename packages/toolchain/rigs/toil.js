// @ts-check
// Toil and its Python 3.10, for the suites that run examples/frameworks. The pymesos example uses that Python too.
"use strict";
const fs = require("node:fs");
const path = require("node:path");
const { must } = require("../../../core/launch/run");
const { installFromConda } = require("../set-up/conda");

/** The example's matrix file mounts this folder, so it cannot be in our cache. */
const folder = "/opt/toil";
const toilPrograms = path.join(folder, "bin");
const python = path.join(toilPrograms, "python3.10");

/** pip installs Toil after everything that it depends on. */
const toilPresent = () => fs.existsSync(path.join(toilPrograms, "_toil_mesos_executor"));

/** @param {(line: string) => void} onProgress */
async function provideToil(onProgress) {
  onProgress(`installing into ${folder}`);
  if (!fs.existsSync(python)) await installFromConda(folder, ["python=3.10", "pip"], "Python 3.10");
  await must([python, "-m", "pip", "install", "--quiet", "toil[mesos]==9.6.0"], { timeout: 900 });
}

module.exports = { toilPresent, provideToil, toilPrograms };
