import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { packageRoot } from "../../../core/system/paths";
import { useScratch } from "../../helpers/scratch";

/**
 * A fake docker client that behaves like version 29.2.1. When it connects to the socket named `old`, it prints the
 * same API version error that the real client prints for Debian 12's engine.
 */
const client = `#!/bin/sh
case "$*" in
  *old*version) echo "Error response from daemon: client version 1.53 is too new. Maximum supported API version is 1.41" >&2; exit 1 ;;
  *version) echo "Server: 29.1.3" ;;
  *) echo "\${DOCKER_API_VERSION-default}: $* $(cat)" ;;
esac
`;

describe("docker client wrapper in the Clusterd image", () => {
  const scratch = useScratch("suite");

  before(() => {
    for (const folder of ["bin", "libexec"]) mkdirSync(scratch.at(folder));
    copyFileSync(path.join(packageRoot, "images/clusterd/docker.sh"), scratch.at("bin/docker"));
    writeFileSync(scratch.at("libexec/docker-client"), client, { mode: 0o755 });
  });

  const run = (args: string[], env = {}): string =>
    execFileSync("sh", [scratch.at("bin/docker"), ...args], {
      encoding: "utf8",
      input: "input",
      env: { PATH: process.env.PATH, ...env },
    }).trim();

  it("uses the engine's API version if the client's API version is too new", () => {
    assert.equal(run(["-H", "unix:///old", "ps"]), "1.41: -H unix:///old ps input");
    assert.equal(run(["--host=unix:///old", "ps"]), "1.41: --host=unix:///old ps input");
  });

  it("changes nothing if the API versions are compatible or the user has set DOCKER_API_VERSION", () => {
    assert.equal(run(["-H", "unix:///new", "ps"]), "default: -H unix:///new ps input");
    assert.match(run(["-H", "unix:///old", "ps"], { DOCKER_API_VERSION: "1.40" }), /^1\.40: /);
  });
});
