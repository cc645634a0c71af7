import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { runFolder } from "../../helpers/ledger";
import { load } from "../../helpers/load";

describe("a unit test", () => {
  it("has a cache, a state, a passphrase and a Docker socket of its run's own", () => {
    const { cacheDir, backendDir, passphraseFile } = load("core/launch/layout.js") as Record<string, string>;
    for (const place of [cacheDir, backendDir, passphraseFile, process.env.DOCKER_HOST])
      assert.ok(place?.includes(`${runFolder}/`), place);
  });

  for (const program of ["docker", "pulumi"])
    it(`cannot run ${program}`, () => {
      const { status, stderr } = spawnSync(program, ["version"], { encoding: "utf8" });
      assert.match(stderr, /move it to test\/integration/);
      assert.equal(status, 127);
    });
});
