import assert from "node:assert/strict";
import { bringUp } from "../../../automation/clusters/update/up";
import { readRecord } from "../../../core/inventory/cluster-record";
import { lastUpdateFailed } from "../../../core/inventory/deployed";
import { fromRecord } from "../../../core/inventory/find-stack";
import { reconcile } from "../../../core/inventory/reconcile";
import type { ClusterChange } from "../../../core/plan/cluster-change";
import { preparedCluster } from "../../helpers/prepared-cluster";
import { clusterSpec, planInputs } from "../fixtures";
import { ScriptedMachine } from "../removal/scripted-machine";

describe("bringing up a test's cluster", () => {
  const ownership = { run: "0a1b2c3d", cell: "c", owner: "1.1@here", expires: undefined };
  const after = preparedCluster(clusterSpec({ name: "c", readyTimeout: 0 }), planInputs(1, { ownership }));
  const options = { signal: new AbortController().signal, onProgress: (): void => undefined };
  const creation = {
    before: undefined,
    after,
    diff: { operations: [] },
    ownIds: { identities: [ownership.run] },
  } as unknown as ClusterChange;
  let machine: ScriptedMachine;
  beforeEach(() => (machine = new ScriptedMachine()));
  afterEach(() => machine[Symbol.dispose]());

  const updateExisting = (): ReturnType<typeof bringUp> =>
    bringUp(
      { ...creation, before: { ...reconcile(undefined, undefined), ownership } },
      { ...options, found: { ...fromRecord("c"), state: {} } },
    );

  it("records the stack and the applied plan once Pulumi has succeeded", async () => {
    assert.equal((await bringUp(creation, options)).kind, "ready");
    assert.deepEqual([readRecord("c")?.hasStack, lastUpdateFailed("c")], [true, false]);
  });

  it("records an update that fails as unfinished", async () => {
    machine.pulumi('up*) echo "error: no such image" >&2; exit 255 ;;');
    assert.match(JSON.stringify(await bringUp(creation, options)), /"kind":"error".*no such image/);
    assert.equal(lastUpdateFailed("c"), true);
  });

  it("records nothing, and has the caller leave the cluster alone, if Pulumi refuses an existing stack", async () => {
    machine.pulumi('up*) echo "error: incorrect passphrase" >&2; exit 255 ;;');
    assert.deepEqual([(await updateExisting()).kind, machine.remains()], ["locked", []]);
  });

  it("checks an existing cluster itself, because Pulumi may have had nothing to do", async () => {
    assert.match(JSON.stringify(await updateExisting()), /"kind":"not-ready"/);
  });
});
