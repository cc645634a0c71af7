import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import * as path from "node:path";
import { ownProcess } from "../../../core/system/process-name";
import { useFakeMachine } from "../fake/machine";

describe("mesos-matrix gc with a selection", () => {
  const machine = useFakeMachine();
  for (const [args, names, folderStays] of [
    [["b", "unknown"], ["b"], true],
    [["--run", "0a1b2c3d"], ["a", "b"], true],
    [["--run", "ffffffff"], [], true],
    [[], ["a", "b"], false],
  ] as const)
    it(`gc ${args.join(" ")} judges [${names.join(", ")}] and ${folderStays ? "leaves" : "removes"} temporary folders`, async () => {
      for (const name of ["a", "b"]) machine.addRecord(name);
      const ofDeadProcess = machine.file(
        "mesos-matrix-test-1/.mesos-matrix-owner",
        ownProcess().replace(/\.\d+@/, ".1@"),
      );
      const { stdout } = await machine.run("gc", "--json", ...args);
      const outcomes = JSON.parse(stdout) as { kind: string; name: string }[];
      const judged = outcomes.filter(({ kind }) => kind === "cluster").map(({ name }) => name);
      assert.deepEqual(judged, names);
      assert.equal(existsSync(path.dirname(ofDeadProcess)), folderStays);
    });

  it("reports a name that matches no cluster, and refuses names together with --run", async () => {
    assert.match((await machine.run("gc", "typo")).stderr, /there is no cluster typo/);
    assert.match((await machine.run("gc", "a", "--run", "1")).stderr, /either names or --run/);
  });
});
