import assert from "node:assert/strict";
import { fails, Project } from "../helpers/library-project";
import { now } from "../helpers/team";

/** Empties the `.attrs` file for a while, as Pulumi does when it saves. The tests use previews, which never write that file. */
const readDuringSave = (milliseconds: number): string => `const fs = require("node:fs");
const file = ".pulumi/stacks/shop/dev.json.attrs";
const whole = fs.readFileSync(file);
fs.writeFileSync(file, "");
setTimeout(() => fs.writeFileSync(file, whole), ${milliseconds}).unref();
require(${JSON.stringify(require.resolve("../../core/pulumi/program-state"))})
  .ownState()
  .then((state) => console.log("found", state.map(({ type }) => type).join()));`;

describe("a program that reads its stack in a file backend with Pulumi's defaults", function () {
  this.timeout(200_000);
  let project: Project;
  beforeEach(async () => {
    project = new Project("none");
    project.file("index.js", "");
    await project.must("stack", "init", "dev");
    await project.must("up", ...now);
  });
  afterEach(() => project[Symbol.dispose]());

  it("waits until Pulumi has saved the state", async () => {
    project.file("index.js", readDuringSave(1000));
    assert.match(await project.must("preview"), /found pulumi:pulumi:Stack/);
  });

  it("fails if the state stays damaged", async () => {
    project.file("index.js", readDuringSave(100_000));
    await fails(project.start("preview"), /failed to load checkpoint: EOF/);
  });
});
