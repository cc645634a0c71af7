// @ts-check
// Makes every machine look new to the unit tests, so that a test which needs the set-up fails for its author too.
"use strict";
const fs = require("node:fs");
const path = require("node:path");

// Under `npx mocha`, npm_command would make our messages suggest `npx mesos-matrix`.
const usersSettings = /^(XDG_|PULUMI_|DOCKER_|MESOS_MATRIX_|npm_command$)/;

/**
 * Returns the changes to the environment that hide the user's cache, config, state, Pulumi and Docker.
 * @param {string} folder gets the new home folder
 * @param {string} searchPath
 * @returns {Record<string, string | undefined>} undefined unsets a variable
 */
function isolatedEnvironment(folder, searchPath) {
  const home = fs.mkdtempSync(path.join(folder, "home-"));
  const bin = path.join(home, "bin");
  fs.mkdirSync(bin);
  // The real programs may share their folders with sh and git, so those folders must stay on the PATH.
  for (const program of ["docker", "podman", "pulumi"]) {
    const refusal = `a unit test must not run ${program}; move it to test/integration`;
    fs.writeFileSync(path.join(bin, program), `#!/bin/sh\necho '${refusal}' >&2\nexit 127\n`, {
      mode: 0o755,
    });
  }
  const inherited = Object.keys(process.env).filter((name) => usersSettings.test(name));
  return {
    ...Object.fromEntries(inherited.map((name) => [name, undefined])),
    HOME: home,
    // Pulumi looks for its login below the account's home folder, whatever HOME is.
    PULUMI_CREDENTIALS_PATH: path.join(home, ".pulumi"),
    PATH: [bin, searchPath].join(path.delimiter),
    DOCKER_HOST: `unix://${home}/no-docker.sock`,
    NODE_COMPILE_CACHE: path.join(folder, "node-compile"),
  };
}

module.exports = { isolatedEnvironment };
