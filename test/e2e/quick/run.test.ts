import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { cli, objectsOfRun, reportOf, Scratch, start, succeeds } from "../../helpers/harness";
import { matrixFile } from "../../helpers/matrix-file";
import { withImages } from "../../helpers/with-images";
import { needsClusters } from "../../helpers/needs";

describe("mesos-matrix run", () => {
  withImages();

  needsClusters(3).it("runs the quickstart matrix successfully on real Mesos", async () => {
    using scratch = new Scratch();
    const out = ["--out", `${scratch.path}/runs`];
    const stdout = await succeeds(cli(["run", "examples/quickstart.yaml", ...out]));
    for (const version of ["1.4.3", "1.8.1", "1.11.0-rc1"]) {
      assert.match(stdout, new RegExp(`^✓ +mesos=${version.replaceAll(".", "\\.")} +passed`, "m"));
    }
    assert.match(stdout, /3 of 3 cells passed/);
    const page = readFileSync(/^report: (.+)$/m.exec(stdout)?.[1] ?? assert.fail(stdout), "utf8");
    assert.match(page, /Mesos 1\.11\.0-rc1, the same commit as 1\.11\.0, /);
    assert.doesNotMatch(stdout, /simulator/);
    const run = /runs\/([0-9a-f]+)/.exec(stdout)?.[1] ?? "";
    assert.notEqual(run, "");
    assert.deepEqual(await objectsOfRun(run), []);
    const ls = await cli(["ls", "--json"]);
    assert.equal((JSON.parse(ls.stdout) as { run: string }[]).filter((c) => c.run === run).length, 0);
  });

  it("removes everything if Ctrl-C is pressed while a cluster is being created", async () => {
    using scratch = new Scratch();
    const file = scratch.file("m.yaml", matrixFile({ command: ["sleep", "100"] }));
    const running = start(["bin/mesos-matrix", "run", file, "--out", scratch.path, "--json"]);
    await running.sees(/: create$/m);
    running.child.kill("SIGINT");
    const { code, stdout, stderr } = await running.ended;
    assert.equal(code, 130, stderr);
    const report = reportOf(stdout);
    assert.equal(report.cells[0]?.verdict, "interrupted");
    assert.deepEqual(await objectsOfRun(report.run), []);
  });
});
