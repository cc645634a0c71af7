import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { removalVariable } from "../../core/model/logical-names";
import { fails, Project } from "../helpers/library-project";
import { now } from "../helpers/team";
import { withEnv } from "../helpers/with-env";

/** A file stands for a cluster's data. test/soak/stored-data.test.ts has real clusters. */
const program = `const { Command } = require("@pulumi/command").local;
const data = new Command("data", { create: "touch data", delete: "rm data" });
require(${JSON.stringify(require.resolve("../../components/program/data-guard"))}).guardStack(Promise.resolve([data]));`;

describe("the guards of a program's stack", function () {
  this.timeout(200_000);
  let project: Project;
  const hasData = (): boolean => existsSync(project.at("data"));
  beforeEach(async () => {
    project = new Project("none");
    project.file("index.js", program);
    await project.must("stack", "init", "dev");
    await project.must("up", ...now);
    project.file("index.js", "");
  });
  afterEach(() => project[Symbol.dispose]());

  it("stop the update of an emptied program, unless it is confirmed", async () => {
    await fails(project.start("up", ...now, "--message", "tear it down now"), /MESOS_MATRIX_REMOVE_ALL=dev /);
    assert.ok(hasData());
    using _ = withEnv({ [removalVariable]: "dev" });
    await project.must("up", ...now);
    assert.ok(!hasData());
  });

  it("let a partial destroy through", async () => {
    await project.must("destroy", ...now, "--target", "**::data", "--target-dependents");
    assert.ok(!hasData());
  });
});
