import assert from "node:assert/strict";
import { chmodSync, readdirSync, statSync } from "node:fs";
import * as path from "node:path";
import { copyIntoContext, withContextFolder } from "../../../core/images/build/context";
import { buildReference } from "../../../core/images/build/build-once";
import { softwareReference } from "../../../core/images/sources/agent-software";
import { Scratch } from "../../helpers/harness";

describe("image build context", () => {
  for (const [clone, mode, umask] of [
    ["a clone made with umask 077", 0o600, 0o077],
    ["a file system on which everything is executable", 0o777, 0o000],
  ] as const) {
    it(`normalises the modes of files copied from ${clone}`, async () => {
      using scratch = new Scratch();
      const files = {
        "tasks/run": scratch.file("run", "#!/bin/sh\n"),
        "tasks/lib/module.py": scratch.file("module.py", ""),
        node: scratch.file("node", "\u007FELF"),
      };
      for (const file of Object.values(files)) chmodSync(file, mode);
      const before = process.umask(umask);
      const modes = await withContextFolder(async (folder) => {
        await copyIntoContext(folder, files);
        const names = readdirSync(folder, { recursive: true, encoding: "utf8" }).sort();
        return names.map((name) => `${(statSync(path.join(folder, name)).mode & 0o777).toString(8)} ${name}`);
      }).finally(() => process.umask(before));
      assert.deepEqual(modes, [
        "755 node",
        "755 tasks",
        "755 tasks/lib",
        "644 tasks/lib/module.py",
        "755 tasks/run",
      ]);
    });
  }
});

// The hard-coded names below are the image names that release 0.2.0 (24683eb) generates for the same input.
describe("naming of locally built images", () => {
  it("avoids the names used by release 0.2.0, because those images may have incorrect file modes", () => {
    const context = { name: "x", files: { a: "unread" }, known: { a: "a" }, args: { BASE: "sha256:1" } };
    assert.notEqual(buildReference(context), "mesos-matrix/x:6964bbfeab3d");
  });

  it('keeps the release 0.2.0 name for images that are built with an "install" script', () => {
    assert.equal(softwareReference("sha256:1", "a"), "mesos-matrix/agent-software:a0171d4a72ac");
  });
});
