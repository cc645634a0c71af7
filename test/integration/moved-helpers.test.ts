// A worker applies these before it opens a stack.
import "../../core/system/patches";
import assert from "node:assert/strict";
import { readFileSync, rmSync, symlinkSync } from "node:fs";
import * as os from "node:os";
import * as path from "node:path";
import * as command from "@pulumi/command";
import * as pulumi from "@pulumi/pulumi";
import { removeCluster } from "../../automation/clusters/removal/remove-cluster";
import { openStack } from "../../core/pulumi/stack";
import { helperCommand } from "../../core/system/helper-command";
import { root, Scratch, uniqueName } from "../helpers/harness";

describe("the state of one of the CLI's stacks", () => {
  it("names neither the checkout, the home folder nor Node", async () => {
    const { stack } = await openStack(uniqueName("paths"), () => {
      new command.local.Command("helper", {
        interpreter: helperCommand("readiness/tasks-main"),
        create: "none",
      });
      return Promise.resolve();
    });
    try {
      await stack.up();
      const state = JSON.stringify(await stack.exportStack());
      assert.deepEqual(
        [root, `${os.homedir()}/`, process.execPath, "sourcePosition"].filter((one) => state.includes(one)),
        [],
      );
    } finally {
      await removeCluster(stack.name);
    }
  });
});

describe("a stack that an earlier installation created", () => {
  const targets = { Node: process.execPath, package: root };
  for (const moved of ["Node", "package"] as const) {
    it(`runs its delete commands although that installation's ${moved} is gone${moved === "Node" ? " @soak" : ""}`, async () => {
      using scratch = new Scratch();
      const link = scratch.at("earlier");
      symlinkSync(targets[moved], link);
      const at = { ...targets, [moved]: link };
      const deleted = scratch.at("deleted");
      const name = uniqueName("moved");
      const { stack } = await openStack(name, () => {
        new command.local.Command("cleanup", {
          interpreter: [at.Node, path.join(at.package, "dist/test/fixtures/programs/copy-input-main.js")],
          delete: deleted,
          stdin: pulumi.secret("the order"),
        });
        return Promise.resolve();
      });
      await stack.up();
      rmSync(link);

      const surprises: string[] = [];
      assert.deepEqual(await removeCluster(name, { onProgress: (line) => surprises.push(line) }), []);

      assert.deepEqual(surprises, []);
      assert.equal(readFileSync(deleted, "utf8"), "the order");
    });
  }
});
