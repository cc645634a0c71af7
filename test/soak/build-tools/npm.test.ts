import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { casesOf, SampleProject } from "../../helpers/build-tools/sample-project";
import { needsClusters } from "../../helpers/needs";

/** @param imports the line that defines `it`, if the runner does not */
const testFile = (imports = ""): string => `${imports}
it("state", async () => {
  const master = process.env.MESOS_MASTER;
  if (!master) return;
  require("node:fs").writeFileSync(process.env.MESOS_MATRIX_OUT + "/ran", "");
  const response = await fetch("http://" + master + "/master/state.json");
  await response.text();
  if (!response.ok) throw new Error("no state.json");
});
`;

const nodeTest = testFile('const { it } = require("node:test");');

const runners: readonly (readonly [script: string, devDependencies: Record<string, string>])[] = [
  ["node --test state.test.js", {}],
  ["mocha state.test.js", { mocha: "11" }],
  ["jest", { jest: "29", "jest-junit": "16" }],
  ["vitest --globals", { vitest: "2" }],
];

const install = ["install", "--no-audit", "--no-fund"];

needsClusters(2).describe("the file that init writes for npm", function () {
  this.timeout(1_200_000);

  for (const [test, devDependencies] of runners) {
    it(`runs "${test}" in two cells at once, and reports its test cases and its output`, async () => {
      using project = new SampleProject({
        "package.json": JSON.stringify({ scripts: { test }, devDependencies }),
        "state.test.js": test.startsWith("node") ? nodeTest : testFile(),
      });
      project.shell("npm", ...install);
      project.shell("env", "CI=true", "npm", "test");
      const { passed, failed, tookTurns, out } = await project.initAndRun();
      assert.deepEqual(
        [casesOf(passed), casesOf(failed)].map((cases) => cases.map((one) => one.trim())),
        [["state: passed"], ["state: failed"]],
      );
      assert.match(readFileSync(path.join(out, failed.name, "test.log"), "utf8"), /no state\.json/);
      assert.equal(tookTurns, false);
    });
  }

  it("runs a workspace's test although Turborepo has cached it and hides variables", async () => {
    using project = new SampleProject({
      "package.json": JSON.stringify({
        name: "sample",
        packageManager: "npm@10.0.0",
        workspaces: ["scheduler"],
        scripts: { test: "turbo run test" },
        devDependencies: { turbo: "2" },
      }),
      "turbo.json": JSON.stringify({ tasks: { test: { inputs: ["*.js"] } } }),
      "scheduler/package.json": JSON.stringify({ name: "scheduler", scripts: { test: "node --test" } }),
      "scheduler/state.test.js": nodeTest,
    });
    project.env.TURBO_TELEMETRY_DISABLED = "1";
    project.env.TURBO_NO_UPDATE_NOTIFIER = "1";
    project.shell("npm", ...install);
    project.shell("npm", "test");
    assert.equal((await project.initAndRun()).tookTurns, true);
  });
});
