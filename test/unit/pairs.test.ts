import assert from "node:assert/strict";
import * as fc from "fast-check";
import { parseWithoutFiles } from "../../core/config/files/load";
import { type Choice, coverPairs, pairsIn } from "../helpers/pairs/cover";
import {
  type Configuration,
  configuration,
  configurations,
  features,
  isMatrix,
  refused,
  titleOf,
} from "../helpers/pairs/features";
import { clusterText, matrixText } from "../helpers/pairs/files";

const pairsOf = (choices: readonly Choice[]): string[] => [...new Set(choices.flatMap(pairsIn))].sort();

describe("the covering of pairs", () => {
  it("lists the pairs of a choice, whatever the order of its features", () => {
    assert.deepEqual(pairsIn({ c: "3", a: "1", b: "2" }), ["a=1 b=2", "a=1 c=3", "b=2 c=3"]);
  });

  it("contains exactly the pairs of all allowed combinations, even if conflicts exclude a pair only indirectly", async () => {
    const index = fc.nat(4);
    const sizes = fc.array(fc.integer({ min: 1, max: 3 }), { minLength: 2, maxLength: 5 });
    const conflicts = fc.array(fc.tuple(index, fc.nat(2), index, fc.nat(2)), { maxLength: 8 });
    await fc.assert(
      fc.property(sizes, conflicts, fc.nat(), (counts, pairs, seed) => {
        const values = counts.map(
          (length, i) => [`f${i}`, Array.from({ length }, (_, value) => String(value))] as const,
        );
        const allows = (choice: Choice): boolean =>
          !pairs.some(([a, x, b, y]) => choice[`f${a}`] === String(x) && choice[`f${b}`] === String(y));
        const every = values.reduce<Choice[]>(
          (choices, [name, all]) =>
            choices.flatMap((choice) => all.map((value) => ({ ...choice, [name]: value }))),
          [{}],
        );
        const chosen = coverPairs({ features: Object.fromEntries(values), allows }, seed);
        assert.ok(chosen.every((choice) => allows(choice) && Object.keys(choice).length === counts.length));
        assert.deepEqual(pairsOf(chosen), pairsOf(every.filter(allows)));
      }),
      { numRuns: 50 },
    );
  });
});

describe("the configurations of the suite pairs", () => {
  let chosen: Configuration[] = [];
  before(() => (chosen = configurations(1)));

  /** Returns the reasons for which `check` would refuse a configuration. */
  function refusalsOf(one: Configuration): string[] {
    try {
      const file = parseWithoutFiles(
        isMatrix(one) ? matrixText(one) : clusterText(one, "pairs"),
        "config.yaml",
      );
      return file.kind === "Cluster"
        ? []
        : file.matrix.cells.flatMap((cell) => cell.refused.map(({ message }) => message));
    } catch (error) {
      return [String(error)];
    }
  }

  it("are few, the same for one seed, and different for another", () => {
    assert.ok(chosen.length <= 30, `there are ${chosen.length}`);
    assert.deepEqual(configurations(1), chosen);
    assert.notDeepEqual(configurations(2), chosen);
  });

  it("use every value of every feature", () => {
    for (const [name, values] of Object.entries(features))
      assert.deepEqual(new Set(chosen.map((one: Choice) => one[name])), new Set(values), name);
  });

  it("can be repeated from their titles", () => {
    assert.deepEqual(chosen.map(titleOf).map(configuration), chosen);
    assert.throws(() => configuration("tls=yes"), /tls=yes is not in/);
  });

  it("all pass the check of their file", () => {
    // Unit tests do not run Compose, so the same containers are checked in the config.
    for (const one of chosen)
      assert.deepEqual(refusalsOf({ ...one, containersIn: "config" }), [], titleOf(one));
  });

  it("leave out a pair as refused only while the check refuses it", () => {
    for (const pair of refused) {
      const title = Object.entries<readonly string[]>(pair).map(([name, [value = ""]]) => `${name}=${value}`);
      assert.notDeepEqual(
        refusalsOf(configuration(title.join(" "))),
        [],
        `${title.join(" ")} is now accepted`,
      );
    }
  });
});
