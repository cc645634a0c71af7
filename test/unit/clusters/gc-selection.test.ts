import assert from "node:assert/strict";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { ownProcess } from "../../../core/system/process-name";
import { FakeDocker } from "../fake-docker";

/** An empty fake engine, with two recorded clusters of one run and the temporary folder of a dead process. */
function machine(): { readonly docker: FakeDocker; readonly folder: string } {
  const docker = new FakeDocker("");
  for (const name of ["a", "b"]) docker.record(name);
  const folder = path.join(docker.folder, "mesos-matrix-test-1");
  mkdirSync(folder);
  writeFileSync(path.join(folder, ".mesos-matrix-owner"), ownProcess().replace(/\.\d+@/, ".1@"));
  return { docker, folder };
}

describe("mesos-matrix gc with a selection", () => {
  for (const [args, names, folderStays] of [
    [["b", "unknown"], ["b"], true],
    [["--run", "0a1b2c3d"], ["a", "b"], true],
    [["--run", "ffffffff"], [], true],
    [[], ["a", "b"], false],
  ] as const)
    it(`gc ${args.join(" ")} judges [${names.join(", ")}] and ${folderStays ? "leaves" : "removes"} temporary folders`, async () => {
      const { docker, folder } = machine();
      using _ = docker;
      const { stdout } = await docker.run("gc", "--json", ...args);
      const outcomes = JSON.parse(stdout) as { kind: string; name: string }[];
      const judged = outcomes.filter(({ kind }) => kind === "cluster").map(({ name }) => name);
      assert.deepEqual(judged, names);
      assert.equal(existsSync(folder), folderStays);
    });

  it("reports a name that matches no cluster, and refuses names together with --run", async () => {
    using docker = new FakeDocker("");
    assert.match((await docker.run("gc", "typo")).stderr, /there is no cluster typo/);
    assert.match((await docker.run("gc", "a", "--run", "1")).stderr, /either names or --run/);
  });
});
