import assert from "node:assert/strict";
import fs from "node:fs";
import * as path from "node:path";
import { collectTests } from "../../../automation/runs/junit/junit-collect";
import { trackProjectJunit } from "../../../automation/runs/junit/junit-project";
import { Scratch } from "../../helpers/harness";

describe("a pattern for JUnit files", () => {
  for (const junit of ["**/*.xml", "./target/**/TEST-*.{xml,junit}"]) {
    it(`${junit} finds the files at every depth, except in node_modules`, () => {
      using scratch = new Scratch();
      const out = path.join(scratch.path, "results", "cell");
      const copy = trackProjectJunit({ junit, parallel: false }, { project: scratch.path, out });
      const written = ["target/TEST-a.xml", "target/deep/TEST-b.xml", "target/TEST-c.txt"];
      for (const file of [...written, "target/node_modules/TEST-d.xml"]) {
        fs.mkdirSync(path.join(scratch.path, path.dirname(file)), { recursive: true });
        scratch.file(file, `<testsuite name="s"><testcase name="${path.basename(file)}"/></testsuite>`);
      }
      assert.deepEqual(copy(), []);
      const { tests } = collectTests(out, junit);
      assert.deepEqual(
        tests?.cases.map(({ name }) => name),
        ["TEST-a.xml", "TEST-b.xml"],
      );
    });
  }
});
