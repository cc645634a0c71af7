import assert from "node:assert/strict";
import { drawHistory, knobs, pasts, type Round, usualSeeds } from "../../helpers/losses/history";

const edited = ({ before, after }: Round): string[] => knobs.filter((knob) => before[knob] !== after[knob]);

describe("the histories of the suite previews", () => {
  const histories = usualSeeds.map((seed) => drawHistory(seed));

  it("are the same for the same seed, and each has every kind of past", () => {
    assert.deepEqual(drawHistory(usualSeeds[0]!), histories[0]);
    for (const rounds of histories)
      assert.deepEqual(new Set(rounds.map(({ past }) => past.kind)), new Set(pasts));
  });

  it("change every setting between them", () => {
    assert.deepEqual(new Set(histories.flat().flatMap(edited)), new Set(knobs));
  });

  it("make two or three edits at once, besides those that undo their past", () => {
    for (const round of histories.flat().filter(({ past }) => !["failed", "rollback"].includes(past.kind)))
      assert.ok([2, 3].includes(edited(round).length), edited(round).join());
  });
});
