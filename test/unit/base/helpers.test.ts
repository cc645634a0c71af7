import assert from "node:assert/strict";
import * as path from "node:path";
import { setImmediate as nextTurn } from "node:timers/promises";
import { valueAt } from "../../../core/base/json";
import { listFirst, plural } from "../../../core/base/text";
import { allWhenSettled } from "../../../core/base/wait";
import { tryLstat, tryReadFolder, tryReadJson, tryReadText } from "../../../core/system/try-read";
import { Scratch } from "../../helpers/harness";

describe("the shared helpers", () => {
  it("use the singular only for 1", () => {
    assert.deepEqual(
      [0, 1, 2].map((n) => plural(n, "claim")),
      ["claims", "claim", "claims"],
    );
    assert.deepEqual(
      [0, 1, 2].map((n) => plural(n, "is", "are")),
      ["are", "is", "are"],
    );
  });

  it("count the names that a list leaves out", () => {
    assert.equal(listFirst(["a", "b"], 2), "a, b");
    assert.equal(listFirst(["a", "b", "c"], 2), "a, b and 1 more");
  });

  it("follow a path through own keys and indexes only", () => {
    assert.equal(valueAt({ agents: [{ count: 2 }] }, ["agents", 0, "count"]), 2);
    assert.equal(valueAt({}, ["constructor"]), undefined);
    assert.equal(valueAt({ agents: null }, ["agents", 0]), undefined);
  });

  it("report a failure only after the other work has ended", async () => {
    let hasEnded = false;
    const slow = nextTurn().then(() => void (hasEnded = true));
    await assert.rejects(allWhenSettled([Promise.reject(new Error("refused")), slow]), /refused/);
    assert.ok(hasEnded);
  });

  it("read what exists, and treat a missing or damaged file as absent", () => {
    using scratch = new Scratch();
    const whole = scratch.file("whole.json", '{"pid": 7}');
    const missing = path.join(whole, "below-a-file");

    assert.deepEqual(tryReadJson(whole), { pid: 7 });
    assert.deepEqual(
      tryReadFolder(path.dirname(whole)).map(({ name }) => name),
      ["whole.json"],
    );
    assert.equal(tryLstat(whole)?.isFile(), true);

    assert.equal(tryReadJson(scratch.file("cut.json", '{"pid"')), undefined);
    assert.equal(tryReadText(missing), undefined);
    assert.equal(tryLstat(missing), undefined);
    assert.deepEqual(tryReadFolder(missing), []);
  });
});
