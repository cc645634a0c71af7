import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { reconcile } from "../../../core/inventory/reconcile";
import { dockerIdsIn, type StackState } from "../../../core/pulumi/state";
import { stateOf, storedFile, storedStacks } from "../../fixtures/stored/stacks";
import { useFakeMachine } from "../fake/machine";

describe("up with a damaged state and a copy that may replace it", () => {
  const machine = useFakeMachine();
  it("still refuses a danger that is not confirmed", async () => {
    const stored = storedStacks.find(({ release }) => release === "459712c7")!;
    const latest = stateOf(stored).deployment as StackState;
    const { cluster, labels } = reconcile(latest, undefined).plan!;
    machine.add(dockerIdsIn(latest).at(-1)!, { labels, state: "exited" });
    machine.hasImages = true;
    machine.fail(/^pulumi/, "error: failed to load checkpoint");
    const state = machine.file(`mesos-matrix/pulumi/.pulumi/stacks/mesos-matrix/${cluster}.json`, "{");
    machine.file(`${state}.bak`, { checkpoint: { latest } });
    const settings = readFileSync(storedFile(stored.release, "cluster.yaml"), "utf8");
    machine.file("smaller.yaml", settings.replace("mem:512", "mem:256"));

    const { code, stderr } = await machine.run("up", "smaller.yaml");
    assert.match(stderr, /confirm: \[.*tasks-lost/);
    assert.equal(code, 2, stderr);
  });
});
