import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync } from "node:fs";
import * as path from "node:path";
import { parse } from "yaml";
import { placedCell } from "../report/fixtures";
import { RunRecord } from "../../../automation/runs/results/run-record";
import { defaultOut } from "../../../core/system/paths";
import { read } from "../../helpers/ci-examples";
import { useScratch } from "../../helpers/scratch";

for (const [file, job] of [
  ["gitlab-docker.yml", "matrix"],
  ["gitlab-matrix.yml", "cells"],
] as const)
  describe(`the artifacts of ${file}`, () => {
    const project = useScratch();
    const afterScript = (): void => {
      const jobs = parse(read(`examples/ci/${file}`)) as Record<string, { after_script: string[] }>;
      execFileSync("sh", ["-ec", jobs[job]!.after_script.join("\n")], { cwd: project.path });
    };

    function begin(run: string): RunRecord {
      const out = path.join(project.path, defaultOut, run);
      const record = new RunRecord(
        { run, matrix: "m", out, cells: [placedCell({}, 0, "passed")], total: 1 },
        () => 0,
      );
      mkdirSync(path.join(out, "cell"));
      project.file(`${defaultOut}/${run}/cell/env.txt`, "a secret");
      return record;
    }

    it("have only the report of a run that was killed, and all files of one that ended", () => {
      const [killed, ended] = [begin("killed"), begin("ended")];
      ended.end();
      afterScript();
      assert.deepEqual(readdirSync(killed.out), ["report.json"]);
      assert.deepEqual(readdirSync(path.join(ended.out, "cell")), ["env.txt"]);
    });
  });
