import assert from "node:assert/strict";
import fc from "fast-check";
import { guardsIn } from "../../../core/pulumi/state";
import { orphansAmong, restoreObjection, type SeenObject } from "../../../core/pulumi/state-recovery";
import { isUnseen, unseenText, waysToStack } from "../../../core/inventory/unseen-stack";
import { LABEL } from "../../../core/model/labels";

const many = { numRuns: 3000 };
const rarely = fc.nat(3).map((n) => n === 0);

describe("the guards in a state", () => {
  it("are both options, with the volumes first", () => {
    const resource = (type: string, name: string, options: object) => ({
      type,
      urn: `urn:pulumi:c::p::${type}::c/${name}`,
      ...options,
    });
    const resources = [
      resource("docker:index/container:Container", "agent-1", { protect: true }),
      resource("docker:index/network:Network", "network", { protect: false }),
      resource("docker:index/volume:Volume", "data", { retainOnDelete: true }),
    ];
    assert.deepEqual(guardsIn(resources), [
      { name: "volume data", option: "retainOnDelete" },
      { name: "container agent-1", option: "protect" },
    ]);
  });
});

const own = "0a1b2c3d";
const other = "ffffffff";
const ownIds = { identities: [own] };

function object(kind: SeenObject["kind"], n: number, id: string, isHelper = false): SeenObject {
  const planned = isHelper
    ? {}
    : { [LABEL.role]: "agent", ...(kind === "container" && { [LABEL.node]: "agent" }) };
  return { kind, id: `id-${n}`, name: `c-${n}`, labels: { [LABEL.id]: id, ...planned } };
}

describe("a recovery", () => {
  const seen = fc
    .array(
      fc.tuple(fc.constantFrom("container", "network", "volume"), fc.constantFrom(own, own, other), rarely),
      { maxLength: 5 },
    )
    .map((all) =>
      all.map(([kind, id, isHelper], n) => ({
        ...object(kind, n, id, isHelper),
        isHelper: isHelper && kind !== "network",
      })),
    );
  const ids = fc.subarray(["id-0", "id-1", "id-2", "id-3", "id-4"]);

  it("restores a copy exactly if it has a plan and everything that exists, and nothing is out of sight", async () => {
    const facts = fc.record({
      copy: fc.record({ ids, hasPlan: fc.boolean() }),
      seen,
      unseen: fc.subarray(["h2"]),
    });
    const property = fc.property(facts, (all) => {
      const accounts = all.seen.every(
        ({ id, isHelper }) => isHelper || (all.copy.hasPlan && all.copy.ids.includes(id)),
      );
      assert.equal(restoreObjection(all) === undefined, accounts && all.unseen.length === 0);
    });
    await fc.assert(property, many);
  });

  const nodes = (...numbers: number[]): SeenObject[] => numbers.map((n) => object("container", n, own));
  const helper = { ...object("container", 9, own, true), labels: { [LABEL.role]: "recorder" } };
  for (const [objection, objects, unseen, hasPlan] of [
    ["cannot be compared with h1, h2", [], ["h1", "h2"], true],
    ["has no plan", nodes(0), [], false],
    ["lacks c-1, c-2, c-3", [...nodes(3, 0, 1, 2, 1), helper], [], true],
    ["lacks c-1, c-2, c-3 and 2 more", nodes(1, 2, 3, 4, 5), [], true],
  ] as const)
    it(`says of a copy that it ${objection}`, () => {
      assert.equal(restoreObjection({ copy: { ids: ["id-0"], hasPlan }, seen: objects, unseen }), objection);
    });

  it("removes exactly the stack's own nodes and networks that its state lacks", async () => {
    const property = fc.property(seen, ids, (all, recorded) => {
      const expected = all.filter(
        ({ kind, id, labels, isHelper }) =>
          kind !== "volume" && !isHelper && labels[LABEL.id] === own && !recorded.includes(id),
      );
      assert.deepEqual(orphansAmong(all, ownIds, recorded), expected);
    });
    await fc.assert(property, many);
  });
});

describe("a stack", () => {
  for (const [wasCreated, found, isRecordedPlace, expected] of [
    [true, "nothing", true, true],
    [undefined, "nothing", true, true],
    [false, "nothing", false, false],
    [true, "an empty stack", true, false],
    [true, "an empty stack", false, true],
    [true, "the cluster", false, false],
  ] as const)
    it(`${expected ? "is" : "is not"} unseen if its creation is ${wasCreated}, and ${isRecordedPlace ? "the recorded" : "another"} place has ${found}`, () => {
      assert.equal(isUnseen({ wasCreated, found, isRecordedPlace }), expected);
    });

  for (const [stack, isInService, finding, ways] of [
    [
      "acme/p/c",
      true,
      "this login does not see its stack acme/p/c in B",
      [waysToStack.service, waysToStack.backend],
    ],
    [undefined, true, "this login does not see its stack in B", [waysToStack.service, waysToStack.backend]],
    [undefined, false, "its stack is not in B", [waysToStack.backend]],
  ] as const)
    it(`is reported with "${finding}", and the ways to find it before the way to give it up`, () => {
      assert.deepEqual(unseenText("c", { stack, backend: "B", isInService }).split("\n"), [
        `c may still run, but ${finding}`,
        ...ways,
        "if its state is lost, remove the cluster: mesos-matrix down c --without-state",
      ]);
    });
});
