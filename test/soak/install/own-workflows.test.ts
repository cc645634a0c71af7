import assert from "node:assert/strict";
import { globSync, readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { packageVersion } from "../../../core/system/paths";
import { toolPrograms } from "../../helpers/build-tools/sample-project";
import { read } from "../../helpers/ci-examples";
import { root, Scratch, succeeds } from "../../helpers/harness";
import { outside } from "../../helpers/outside";
import { Act } from "./act";

/** Clones the committed HEAD. */
const cloneInto = (scratch: Scratch): Promise<string> =>
  succeeds(outside(scratch.path, ["git", "clone", root, "."]));

describe("the project's own workflows", function () {
  this.timeout(1_800_000);

  it("satisfy actionlint", async () => {
    const files = globSync(".github/workflows/*", { cwd: root });
    await succeeds(outside(root, [path.join(toolPrograms("actionlint"), "actionlint"), ...files]));
  });

  it("have a valid matrix of Docker Hub's images", async () => {
    await succeeds(outside(root, ["bin/mesos-matrix", "check", ".ci/docker-hub.yaml"]));
  });

  it("pack a release only if its tag, its version and the changelog agree", async () => {
    using clone = new Scratch();
    await cloneInto(clone);
    const version = packageVersion();
    const pack = (tag: string) => outside(clone.path, [".ci/pack-release", tag]);
    assert.match((await pack("v0.0.1")).stderr, /"v0\.0\.1" does not match version/);

    await succeeds(pack(`v${version}`));
    const out = clone.at(".mesos-matrix", "release");
    assert.deepEqual(readdirSync(out), [`mesos-matrix-${version}.tgz`, "notes.md"]);
    const notes = readFileSync(path.join(out, "notes.md"), "utf8");
    assert.deepEqual(notes.match(/^#.*|\]\(docs/gm), ["### Changed", "### Fixed", "### Upgrading"]);

    clone.file("CHANGELOG.md", "## Unreleased\n\n- A change.\n");
    const { code, stderr } = await pack(`v${version}`);
    assert.match(stderr, /has no notes/);
    assert.equal(code, 2);
  });

  it("pass a pull request under act", async () => {
    using clone = new Scratch();
    using act = new Act();
    await cloneInto(clone);
    const { ACT_TESTS: some } = process.env;
    const workflow = read(".github/workflows/test.yml").replace("npm test", (all) =>
      some ? `${all} -- ${some}` : all,
    );
    const { code, log } = await act.run(clone.path, workflow, { base: "HEAD" });
    assert.equal(code, 0, log);
    assert.match(log, /^[1-9]\d* passed, 0 failed/m);
  });
});
