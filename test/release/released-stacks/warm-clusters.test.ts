import assert from "node:assert/strict";
import * as path from "node:path";
import type { CellResult } from "../../../automation/report/run-report";
import { labelled, patient, reportOf, root, start } from "../../helpers/harness";
import { succeeds } from "../../helpers/library-project";
import { Project } from "../../helpers/warm-project";
import { checkOut } from "../../helpers/released-tree";

describe("a warm cluster of 459712c7", () => {
  it("is reused after a reset by either release, and is removed once its image is out of date", async () => {
    await using project = new Project();
    const old = path.relative(root, path.join(checkOut("459712c7", project.scratch), "bin/mesos-matrix"));
    const command = ["node", path.join(root, "examples/node-framework/main.js"), "1"];
    const write = (image: unknown): void =>
      project.write({
        command,
        cluster: { mesos: { image }, timings: "default", masters: { flags: patient } },
      });
    const options = { env: project.env, cwd: project.scratch.path, seconds: 600 };
    const runOld = async (): Promise<CellResult | undefined> =>
      reportOf(await succeeds(start([old, "run", "matrix.yaml", "--reuse", "--json"], options))).cells[0];

    // Our image of Mesos has changed since that release.
    write("apache");
    const outdated = await runOld();
    const [replaced] = await project.run();
    assert.deepEqual([replaced.reused, project.clusters()], [false, [replaced.cluster]]);
    assert.deepEqual(await labelled(`mesos-matrix.cluster=${outdated?.cluster}`), []);
    await succeeds(project.start("down", "--warm"));

    const [repository, tag] =
      outdated?.images.find(({ role }) => role === "masters")?.reference.split(":") ?? [];
    write({ custom: { repository, tag } });
    const cluster = (await runOld())?.cluster;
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
