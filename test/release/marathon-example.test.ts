import assert from "node:assert/strict";
import { cpSync, readFileSync } from "node:fs";
import * as path from "node:path";
import type { RunReport } from "../../automation/report/run-report";
import { reportOf, root } from "../helpers/harness";
import { needsClusters } from "../helpers/needs";
import { Project } from "../helpers/warm-project";

describe("the example in which Marathon starts the scheduler", function () {
  this.timeout(900_000);

  needsClusters(2).it(
    "passes on both versions, and fails on a warm cluster once the scheduler is broken",
    async () => {
      await using project = new Project();
      for (const folder of ["examples/marathon", "examples/node-framework"])
        cpSync(path.join(root, folder), project.scratch.at(folder), { recursive: true });
      const run = async (...options: string[]): Promise<RunReport["cells"]> => {
        const { stdout, stderr } = await project.cli(
          "run",
          "examples/marathon/matrix.yaml",
          "--reuse",
          "--json",
          ...options,
        );
        assert.notEqual(stdout, "", stderr);
        return reportOf(stdout).cells;
      };

      const first = await run();
      assert.deepEqual(
        first.map(({ displayName, verdict, reason }) => [
          displayName,
          verdict === "passed" ? verdict : reason,
        ]),
        [
          ["mesos=1.4.3", "passed"],
          ["mesos=1.11.0-rc1", "passed"],
        ],
      );
      assert.doesNotMatch(JSON.stringify(first), /no framework registered/);
      for (const { cluster } of first) await project.reaches(cluster, "ready");

      const file = "examples/node-framework/main.js";
      project.scratch.file(file, `${readFileSync(path.join(root, file), "utf8")}\nbrokenByTheLastEdit();\n`);
      const second = await run("--concurrency", "2");
      assert.deepEqual(
        second.map(({ cluster }) => cluster),
        first.map(({ cluster }) => cluster),
      );
      for (const { verdict, reason } of second) {
        assert.notEqual(verdict, "passed");
        assert.match(reason, /\| ReferenceError: brokenByTheLastEdit is not defined/);
      }
    },
  );
});
