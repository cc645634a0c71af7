import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { local } from "@pulumi/command";
import { openStack } from "../../core/pulumi/stack";
import { forgetStack } from "../helpers/forget-stack";
import { Scratch, uniqueName } from "../helpers/harness";

/**
 * These tests use command resources to simulate a machine and its contents. The resources have the same
 * options as those in components/hosts/gcp-hosts.ts.
 */
describe("replacing a machine in Pulumi", () => {
  const scratch = new Scratch();
  const log = scratch.at("log");
  const name = uniqueName("machine");
  const program = (type: string) => (): Promise<void> => {
    const machine = new local.Command("h1", { triggers: [type] }, { deleteBeforeReplace: true });
    const prepared = new local.Command(
      "h1-prepared",
      { triggers: [machine.id] },
      { deletedWith: machine, replaceWith: [machine] },
    );
    new local.Command(
      "volume",
      { create: `echo made >>${log}`, delete: `echo removed >>${log}` },
      { dependsOn: [prepared], deletedWith: prepared, replaceWith: [machine] },
    );
    return Promise.resolve();
  };
  after(() => {
    scratch[Symbol.dispose]();
  });

  it("recreates resources on the new machine without running their delete commands", async () => {
    const { stack } = await openStack(name, program("small"));
    try {
      await stack.up({ suppressOutputs: true });
      await stack.up({ suppressOutputs: true, program: program("large") });
      assert.equal(readFileSync(log, "utf8"), "made\nmade\n");
    } finally {
      await stack.destroy({ suppressOutputs: true });
      await forgetStack(name);
    }
    assert.equal(readFileSync(log, "utf8"), "made\nmade\n");
  });
});
