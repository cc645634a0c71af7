import assert from "node:assert/strict";
import type { Bisection } from "../../automation/runs/bisect/bisect";
import { cli, labelled, Scratch } from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";

/**
 * A test script that reads `/state.json`, as many frameworks did. Mesos removed that endpoint in 1.8.0-rc1.
 */
const readsState = `
const [host] = process.env.MESOS_MATRIX_MASTER.split(",");
fetch("http://" + host + "/state.json").then((response) => {
  console.log("/state.json answers " + response.status);
  process.exitCode = response.status === 200 ? 0 : 1;
});`;

describe("mesos-matrix bisect", function () {
  // This test uses the simulator, because there are no images of these release candidates.
  it("identifies 1.8.0-rc1 as the release that removed /state.json", async () => {
    using scratch = new Scratch();
    const script = scratch.file("test.js", readsState);
    const file = scratch.file(
      "m.yaml",
      matrixFile({ command: [process.execPath, script], cluster: { mesos: { image: "simulator" } } }),
    );
    // Run outside this repository, where other tests write files. Otherwise bisect would see the changed
    // files and discard its cached results.
    const cwd = scratch.path;
    const args = ["bisect", file, "--good", "1.7.3", "--bad", "1.8.0-rc3"];
    const first = await cli([...args, "--json"], { seconds: 290, cwd });
    assert.equal(first.code, 0, first.stderr);
    const result = JSON.parse(first.stdout) as Bisection;
    assert.ok(result.answer.kind === "found");
    assert.equal(result.answer.first, "1.8.0-rc1");
    assert.equal(result.answer.before, "1.7.3");
    assert.equal(result.difference?.against.displayName, "mesos=1.7.3");
    assert.ok(
      result.cells <= Math.ceil(Math.log2(result.versions)) + 2,
      `${result.cells} cells of ${result.versions}`,
    );
    assert.match(first.stderr, /^bisect: 1\.7\.3, cell 1 of at most \d+$/m);
    for (const { run } of result.tested)
      assert.deepEqual(await labelled(`mesos-matrix.run=${run ?? ""}`), []);

    const again = await cli(args, { cwd });
    assert.equal(again.code, 0, again.stderr);
    assert.match(
      again.stdout,
      /^ {2}lead: Mesos answered GET \/state\.json with 404 instead of 200 \(removed in 1\.8\.0\)\n.* compared with mesos=1\.7\.3, which passed$/m,
    );
    assert.match(
      again.stdout,
      /^the test passes on 1\.7\.3 and fails on 1\.8\.0-rc1\nso the change came with 1\.8\.0-rc1$/m,
    );
    assert.match(
      again.stdout,
      /^2 cells ran to search \d+ releases and candidates; 1 verdict comes from an earlier run/m,
    );
  });
});
