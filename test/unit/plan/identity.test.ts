import assert from "node:assert/strict";
import { byOwner, type Labelled, type OwnIds, ownIdsWith } from "../../../core/model/identity";
import { LABEL } from "../../../core/model/labels";

const mine = "1111111111111111";
const theirs = "2222222222222222";
const volume = (name: string, id?: string, more = {}): Labelled => ({
  id: name,
  labels: { [LABEL.run]: "stack-dev", ...(id === undefined ? {} : { [LABEL.id]: id }), ...more },
});
const node = (name: string, id?: string): Labelled => volume(name, id, { [LABEL.node]: "master-1" });
const helper: Labelled = { id: "helper", labels: {} };
const withId: OwnIds = { identities: [mine] };
const released: OwnIds = { identities: ["stack-dev"], dockerIds: ["known"] };

describe("the owner of objects that have one cluster name", () => {
  const cases: [string, OwnIds, Labelled[], own: string, others: string][] = [
    ["goes by the id, although the run labels agree", withId, [node("a", mine), node("b", theirs)], "a", "b"],
    ["is not a new stack, if they have no id", withId, [node("a")], "", "a"],
    ["is not a released stack, if they have an id", released, [node("a", theirs)], "", "a"],
    [
      "is a released stack that knows one of the containers",
      released,
      [node("known"), node("b"), volume("v")],
      "known b v",
      "",
    ],
    ["is not a released stack that knows none of them", released, [node("a"), volume("v")], "", "a v"],
    ["is a released stack, if only volumes are left", released, [volume("v")], "v", ""],
    ["also owns the helpers", withId, [node("a", mine), helper], "a helper", ""],
    ["owns no helper beside another cluster", withId, [node("b", theirs), helper], "", "b helper"],
    ["is never a stack that has nothing", { identities: [] }, [helper], "", "helper"],
    [
      "ignores the lease of an earlier cluster",
      withId,
      [volume("l", theirs, { [LABEL.lease]: "kept" })],
      "",
      "",
    ],
    [
      "is not a stack that merely plans the same run label",
      ownIdsWith({ identities: [] }, { run: "stack-dev", cell: "dev", expires: undefined }),
      [node("a")],
      "",
      "a",
    ],
  ];
  for (const [title, ownIds, objects, ...expected] of cases)
    it(title, () => {
      const { own, others } = byOwner(objects, ownIds);
      assert.deepEqual(
        [own, others].map((some) => some.map(({ id }) => id).join(" ")),
        expected,
      );
    });
});
