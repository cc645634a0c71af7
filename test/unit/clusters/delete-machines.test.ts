import assert from "node:assert/strict";
import { deleteMachines } from "../../../automation/clusters/removal/deleted-machines";

describe("deleteMachines", () => {
  it("refreshes the state first, because the cloud provider may already have deleted the machines", async () => {
    let known = true;
    const pulumi = {
      // Google's provider fails to delete a machine that no longer exists.
      destroyStack: () =>
        known ? Promise.reject(new Error("error: Error deleting instance: 404")) : Promise.resolve(false),
      refreshStack: (_: unknown, target: string) => {
        assert.equal(target, "**:Instance::*", "only the instances are refreshed");
        known = false;
        return Promise.resolve();
      },
    };
    const onProgress = (): void => assert.fail("expected a clean teardown");
    assert.deepEqual(await deleteMachines({ name: "c", state: {} }, onProgress, pulumi), []);
  });
});
