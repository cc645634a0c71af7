import assert from "node:assert/strict";
import * as path from "node:path";
import { labelled, patient, root, start } from "../e2e/harness";
import { succeeds } from "../integration/library-project";
import { Project } from "../warm/project";
import { checkOut } from "./released-tree";

describe("a warm cluster of 459712c7", () => {
  it("is reused after a reset by either release, and can be removed", async () => {
    await using project = new Project();
    const old = path.relative(root, path.join(checkOut("459712c7", project.scratch), "bin/mesos-matrix"));
    const command = ["node", path.join(root, "examples/node-framework/main.js"), "1"];
    project.write({ command, cluster: { timings: "default", masters: { flags: patient } } });
    const options = { env: project.env, cwd: project.scratch.path, seconds: 600 };
    await succeeds(start([old, "run", "matrix.yaml", "--reuse"], options));
    const [cluster] = project.clusters();
    const reuse = async (): Promise<void> => {
      const [cell] = await project.run();
      assert.deepEqual([cell.reused, cell.cluster, cell.warnings], [true, cluster, []]);
      await project.reaches(cluster, "ready");
    };
    await reuse();
    // The next run starts a caretaker of this release.
    process.kill(await project.pid(cluster, "caretaker"), "SIGKILL");
    await reuse();
    await reuse();
    await succeeds(project.start("down", "--warm"));
    assert.deepEqual(await labelled(`mesos-matrix.cluster=${cluster}`), []);
  }).timeout(1_200_000);
});
