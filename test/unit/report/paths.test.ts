import assert from "node:assert/strict";
import { mkdirSync, readdirSync } from "node:fs";
import * as path from "node:path";
import { likelyCause } from "../../../automation/observation/evidence/causes/table";
import { writeData, writeReports } from "../../../automation/runs/results/run-folder";
import { cli, Scratch } from "../../helpers/harness";
import { evidence } from "../evidence/fixtures";
import { placedCell, runReport } from "./fixtures";

const report = runReport(
  ["1.4.3", "1.8.1"].map((mesos, i) => placedCell({ mesos }, i, "failed", "no offer")),
);

async function printedPaths(folder: string): Promise<string[]> {
  const { stdout } = await cli(["report", folder]);
  assert.match(stdout, /0 of 2 cells passed/);
  return [...stdout.matchAll(/^ *(?:logs|report): (.*)$/gm)].map(([, file = ""]) =>
    path.relative(folder, file),
  );
}

describe("the paths in a run's summary", () => {
  it("lead to where the run's folder is now, and leave out logs that were not copied with it", async () => {
    using scratch = new Scratch();
    writeReports(report, scratch.path);
    mkdirSync(path.join(scratch.path, "cell-1"));
    assert.deepEqual(await printedPaths(scratch.path), ["cell-1", "report.html"]);
  });

  it("leave out a report.html that could not be written", async () => {
    using scratch = new Scratch();
    writeData(report, scratch.path);
    assert.deepEqual(await printedPaths(scratch.path), []);
  });

  it("name the cell's folder rather than a warm cluster", () => {
    assert.match(likelyCause(evidence({ folder: "cell-1" })).text, /story\.txt in cell-1\//);
  });
});

describe("a report that cannot be written", () => {
  it("leaves no draft behind", () => {
    using scratch = new Scratch();
    mkdirSync(path.join(scratch.path, "report.json"));
    assert.throws(() => writeData(report, scratch.path), /EISDIR/);
    assert.deepEqual(readdirSync(scratch.path), ["report.json"]);
  });
});
