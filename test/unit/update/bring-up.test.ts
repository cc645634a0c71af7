import assert from "node:assert/strict";
import { bringUp } from "../../../automation/clusters/update/up";
import * as updateStack from "../../../automation/clusters/update/update-stack";
import * as planning from "../../../core/change/change";
import * as subnets from "../../../core/checks/subnet";
import { readRecord } from "../../../core/records/cluster-record";
import { lastUpdateFailed } from "../../../core/inventory/deployed";
import { fromRecord } from "../../../core/inventory/find-stack";
import { reconcile } from "../../../core/inventory/reconcile";
import type { ClusterChange } from "../../../core/model/cluster-change";
import { preparedCluster } from "../../helpers/prepared-cluster";
import { replace } from "../../helpers/replace";
import { clusterSpec, planInputs } from "../fixtures";
import { useFakeMachine } from "../fake/machine";

describe("bringing up a test's cluster", () => {
  const ownership = { run: "0a1b2c3d", cell: "c", owner: "1.1@here", expires: undefined };
  const after = preparedCluster(clusterSpec({ name: "c", readyTimeout: 0 }), planInputs(1, { ownership }));
  const options = { signal: new AbortController().signal, onProgress: (): void => undefined };
  const creation = {
    before: undefined,
    after,
    diff: { operations: [], changes: [] },
    ownIds: { identities: [ownership.run] },
  } as unknown as ClusterChange;
  const machine = useFakeMachine();

  const updateExisting = (): ReturnType<typeof bringUp> => {
    machine.addStack("c", {});
    return bringUp(
      { ...creation, before: { ...reconcile(undefined, undefined), ownership } },
      { ...options, found: { ...fromRecord("c"), state: {} } },
    );
  };

  it("records the stack and the applied plan once Pulumi has succeeded", async () => {
    assert.equal((await bringUp(creation, options)).kind, "ready");
    assert.deepEqual([readRecord("c")?.hasStack, lastUpdateFailed("c")], [true, false]);
  });

  it("records an update that fails as unfinished", async () => {
    machine.fail(/^pulumi up/, "error: no such image");
    assert.match(JSON.stringify(await bringUp(creation, options)), /"kind":"error".*no such image/);
    assert.equal(lastUpdateFailed("c"), true);
  });

  for (const [error, moves] of [
    ["Pool overlaps with other one", true],
    ["networks have overlapping IPv4", true],
    ["subnet 10.1.0.0/20 is already used", true],
    ["port is already used", false],
  ] as const)
    it(`${moves ? "changes" : "keeps"} its subnet if the engine says "${error}"`, async () => {
      replace(updateStack, "update", (_stack, _change, errors) => {
        errors.push("update failed", error);
        throw new Error("update failed");
      });
      replace(planning, "planChange", () => creation);
      const avoided = replace(subnets, "avoidSubnet", () => undefined);
      await bringUp(creation, options);
      assert.equal(avoided.length > 0, moves);
    });

  it("records nothing, and has the caller leave the cluster alone, if Pulumi refuses an existing stack", async () => {
    machine.fail(/^pulumi up/, "error: incorrect passphrase");
    assert.deepEqual([(await updateExisting()).kind, machine.remains()], ["locked", ["stack"]]);
  });

  it("checks an existing cluster itself, because Pulumi may have had nothing to do", async () => {
    assert.match(JSON.stringify(await updateExisting()), /"kind":"not-ready"/);
  });
});
