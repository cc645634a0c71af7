import assert from "node:assert/strict";
import { destroyStack } from "../../../automation/clusters/removal/destroy-stack";

describe("destroyStack", () => {
  it("refreshes the state and retries if the cloud provider has already deleted the machines", async () => {
    let known = true;
    const done = { stdout: "", stderr: "", summary: {} } as never;
    const stack = {
      // Google's provider fails to delete a machine that no longer exists.
      destroy: () =>
        known ? Promise.reject(new Error("error: Error deleting instance: 404")) : Promise.resolve(done),
      refresh: (options?: { readonly target?: readonly string[] }) => {
        assert.deepEqual(options?.target, ["**:Instance::*"], "only the instances are refreshed");
        known = false;
        return Promise.resolve(done);
      },
    };
    assert.deepEqual(await destroyStack(stack, () => assert.fail("expected a clean teardown"), true), {});
  });
});
