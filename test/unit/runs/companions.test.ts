import assert from "node:assert/strict";
import type { UpFailure } from "../../../core/model/cluster-change";
import type { Companion } from "../../../automation/runs/cell/companions/companion";
import { Companions } from "../../../automation/runs/cell/companions/companions";

describe("a test's companions", () => {
  it("stop starting at a failure, but all end, in reverse order, and are released once", async () => {
    const calls: string[] = [];
    const companion = (name: string, failure?: UpFailure): Companion => ({
      start: () => {
        calls.push(`start ${name}`);
        return Promise.resolve(failure);
      },
      end: () => {
        calls.push(`end ${name}`);
        return { warnings: [{ id: "rule", text: name }] };
      },
      [Symbol.asyncDispose]: () => {
        calls.push(`free ${name}`);
        return Promise.resolve();
      },
    });
    const up: UpFailure = { kind: "not-ready", message: "b is unhealthy" };
    {
      await using all = new Companions([companion("a"), undefined, companion("b", up), companion("c")]);
      assert.equal(await all.start(), up);
      const found = await all.end({ up });
      assert.deepEqual([found.up, found.warnings.map(({ text }) => text)], [up, ["a", "b", "c"]]);
      await all[Symbol.asyncDispose]();
    }
    assert.equal(calls.join(", "), "start a, start b, end c, end b, end a, free a, free b, free c");
  });
});
