import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { writeReports } from "../../automation/runs/results/run-folder";
import { sampleReport } from "../unit/report/fixtures";
import { cli, forbidDocker, Scratch, succeeds } from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";

describe("mesos-matrix reporting", function () {
  it("regenerates identical reports from a run's saved results", async () => {
    using scratch = new Scratch();
    writeReports(sampleReport(), scratch.path);
    const formats = { json: "report.json", junit: "junit.xml", markdown: "report.md", html: "report.html" };
    for (const [format, file] of Object.entries(formats)) {
      const stdout = await succeeds(cli(["report", scratch.path, "--format", format]));
      assert.equal(stdout, readFileSync(scratch.at(file), "utf8"), format);
    }
    const table = await cli(["report", scratch.path]);
    assert.match(table.stdout, /^✗ +mesos=1\.7\.1 marathon=1\.6\.549 +failed/m);
    assert.match(table.stdout, /^20 of 24 cells passed/m);
  });

  it("rejects a damaged report with an error that names the file", async () => {
    using scratch = new Scratch();
    scratch.file("report.json", '{"schema": 1, "run": ');
    const damaged = await cli(["report", scratch.path, "--format", "junit"]);
    assert.equal(damaged.code, 2);
    assert.equal(damaged.stdout, "");
    assert.match(damaged.stderr, /report\.json: is not valid JSON .*\n {2}it was cut off or changed/);
    scratch.file("report.json", '{"schema": 9}');
    const newer = await cli(["report", scratch.path]);
    assert.equal(newer.code, 2);
    assert.match(newer.stderr, /its schema is 9, and this program reads schema 1/);
  });

  it("merges the results of several shards into one report", async () => {
    using scratch = new Scratch();
    const whole = sampleReport();
    const folders = [0, 1, 2].map((n) => {
      const folder = scratch.at(`shard-${n}`);
      const cells = whole.cells.filter(({ index }) => index % 3 === n);
      writeReports(writeFolder(folder, { ...whole, cells }), folder);
      return folder;
    });
    const out = scratch.at("merged");
    const { code, stdout, stderr } = await cli(["merge", ...folders, "--out", out, "--json"]);
    assert.equal(code, 5, stderr);
    assert.deepEqual(JSON.parse(stdout), { ...whole, out });
    assert.equal(readFileSync(path.join(out, "report.json"), "utf8"), stdout);
    assert.equal(readFileSync(path.join(out, "cell-9", "test.log"), "utf8"), "cell-9\n");

    const again = await cli(["merge", ...folders, "--out", out]);
    assert.equal(again.code, 2);
    assert.match(again.stderr, /merged: is not empty\n {2}name a new folder with --out/);
    const twice = await cli(["merge", folders[0]!, folders[0]!, "--out", scratch.at("other")]);
    assert.equal(twice.code, 2);
    assert.match(twice.stderr, /has the cell mesos=0\.28\.3 marathon=1\.4\.14, which is in .* too/);
  });

  it("reports an unwritable output folder before any cluster is created", async () => {
    using scratch = new Scratch();
    const file = scratch.file("m.yaml", matrixFile({ command: ["true"] }));
    const { env, called } = forbidDocker(scratch);
    const { code, stdout, stderr } = await cli(["run", file, "--out", file], { env });
    assert.equal(code, 3, stderr);
    assert.equal(stdout, "");
    assert.match(
      stderr,
      /reports cannot be written to .*\nmake it writable, or name another folder with --out/,
    );
    assert.equal(called(), false, "Docker was called");
  });
});

/** Writes the log files that the report refers to into a results folder. */
function writeFolder<Report extends ReturnType<typeof sampleReport>>(folder: string, report: Report): Report {
  for (const { name, evidence } of report.cells) {
    mkdirSync(path.join(folder, name), { recursive: true });
    for (const file of evidence) writeFileSync(path.join(folder, file), `${name}\n`);
  }
  return report;
}
