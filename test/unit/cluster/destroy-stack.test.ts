import assert from "node:assert/strict";
import { destroyStack } from "../../../automation/cluster/destroy-stack";

describe("a stack whose machines the cloud has deleted", () => {
  it("is removed: Pulumi is first told to look for them", async () => {
    let known = true;
    const done = { stdout: "", stderr: "", summary: {} } as never;
    const stack = {
      // Google's provider refuses to delete what is not there.
      destroy: () =>
        known ? Promise.reject(new Error("error: Error deleting instance: 404")) : Promise.resolve(done),
      refresh: (options?: { readonly target?: readonly string[] }) => {
        assert.deepEqual(options?.target, ["**:Instance::*"], "what was on them cannot be asked");
        known = false;
        return Promise.resolve(done);
      },
      cancel: () => Promise.resolve(),
    };
    assert.deepEqual(await destroyStack(stack, () => assert.fail("it was not clean"), true), {});
  });
});
