import assert from "node:assert/strict";
import { stepsOf } from "../../helpers/losses/chain";
import { chains } from "../../helpers/losses/chains";
import { untriedKeys } from "../../helpers/losses/edits/untried";
import { changedKeys, clusterKeys } from "../../helpers/losses/keys";

describe("the edits of the suite previews", () => {
  const steps = chains.flatMap((chain) => stepsOf(chain).map((step) => ({ ...step, tool: chain.tool })));
  const tried = new Set(steps.flatMap(({ before, after }) => changedKeys(before, after)));
  const excused = Object.values(untriedKeys).flat();
  const isWithin = (key: string, parent: string): boolean =>
    key === parent || key.startsWith(`${parent}.`) || key.startsWith(`${parent}[]`);

  it("change every key of a cluster, unless untried.ts says why they cannot", () => {
    const forgotten = clusterKeys.filter(
      (key) => !tried.has(key) && !excused.some((one) => isWithin(key, one)),
    );
    assert.deepEqual(forgotten, [], "add an edit or a reason in test/helpers/losses/edits");
  });

  it("leave untried.ts no key that has an edit, or that does not exist", () => {
    assert.deepEqual(
      excused.filter((key) => tried.has(key) || !clusterKeys.includes(key)),
      [],
    );
  });

  it("count for the keys whose values they change, at any depth", () => {
    const before = { agents: [{ count: 1, java: true }], containers: { db: { image: "a", user: "b" } } };
    const after = { agents: [{ count: 2, java: true }], containers: { db: { image: "a" } } };
    assert.deepEqual(changedKeys(before, after), [
      "agents",
      "agents[].count",
      "containers",
      "containers.*.user",
    ]);
  });

  it("go through pulumi up about as often as through mesos-matrix up", () => {
    const share = steps.filter(({ tool }) => tool === "pulumi up").length / steps.length;
    assert.ok(share > 0.4 && share < 0.6, String(share));
  });
});
