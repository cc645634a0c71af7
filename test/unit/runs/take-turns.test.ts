import assert from "node:assert/strict";
import { mkdirSync, utimesSync } from "node:fs";
import * as path from "node:path";
import { collectTests } from "../../../automation/runs/junit/junit-collect";
import { trackProjectJunit } from "../../../automation/runs/junit/junit-project";
import { plannedRun } from "../../../automation/runs/selection/dry-run";
import { Scratch } from "../../helpers/harness";
import { matrixFile } from "../../helpers/matrix-file";
import { matrix } from "../config/problems";

const junit = "**/reports/*.xml";

function writeResult(project: Scratch, folder: string, name: string): string {
  mkdirSync(path.join(project.path, folder), { recursive: true });
  return project.file(
    `${folder}/${name}.xml`,
    `<testsuite><testcase name="${name}"/><system-out>hunter22</system-out></testsuite>`,
  );
}

describe("test.parallel: false", () => {
  it("runs one cell at a time, whatever --concurrency allows", async () => {
    const slots = async (test: Record<string, unknown>): Promise<number> =>
      (await plannedRun(matrix(matrixFile({ command: ["true"], test })), { concurrency: 3 })).slots;
    assert.deepEqual(await Promise.all([{}, { parallel: true }, { parallel: false }].map(slots)), [3, 3, 1]);
  });

  it("collects the JUnit files that the test wrote into the project, and no older ones", () => {
    using project = new Scratch();
    const out = path.join(project.path, "results/run/cell");
    writeResult(project, "a/reports", "stale");
    utimesSync(writeResult(project, "a/reports", "rewritten"), 1, 1);
    const collect = trackProjectJunit({ junit, parallel: false }, { project: project.path, out });
    writeResult(project, "a/reports", "rewritten");
    writeResult(project, "b c/reports", "new");
    writeResult(project, "node_modules/x/reports", "foreign");
    writeResult(project, "results/run/cell/reports", "own");
    assert.deepEqual(collect(), []);
    assert.deepEqual(
      collectTests(out, junit).tests?.cases.map(({ name }) => name),
      ["rewritten", "new", "own"],
    );
  });

  it("is required for that, because a parallel test could have written the files", () => {
    using project = new Scratch();
    using out = new Scratch();
    const collect = trackProjectJunit({ junit }, { project: project.path, out: path.join(out.path, "cell") });
    writeResult(project, "reports", "anyone");
    collect();
    assert.equal(collectTests(path.join(out.path, "cell"), junit).tests, undefined);
  });
});
