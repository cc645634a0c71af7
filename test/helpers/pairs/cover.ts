// Chooses a few combinations of values that together contain every pair of values that can occur at all.
import { createHash } from "node:crypto";

/** A value for some or all of a model's features. */
export type Choice = Readonly<Record<string, string>>;

export interface Model {
  readonly features: Readonly<Record<string, readonly string[]>>;
  /** Whether the values chosen so far can occur together. Choosing more values never makes that true again. */
  readonly allows: (choice: Choice) => boolean;
}

/** How many candidates compete for each place in the result. More of them give a slightly shorter result. */
const candidates = 30;

/**
 * Returns the same combinations for the same seed. The method is greedy, as in AETG: each candidate starts from a missing
 * pair, and gives the other features, in random order, the value that adds the most missing pairs. Of equally good
 * values, the first one wins.
 */
export function coverPairs(model: Model, seed: number): Choice[] {
  const shuffled = shuffler(seed);
  const missing = new Map(
    allPairs(model).flatMap((pair) => pairsIn(pair).map((key) => [key, pair] as const)),
  );
  const gain = (choice: Choice): number => pairsIn(choice).filter((key) => missing.has(key)).length;
  const bestFirst = (choices: readonly Choice[]): Choice[] =>
    choices
      .map((choice) => ({ choice, adds: gain(choice) }))
      .sort((a, b) => b.adds - a.adds)
      .map(({ choice }) => choice);

  function complete(choice: Choice, [feature, ...rest]: readonly string[]): Choice | undefined {
    if (!model.allows(choice)) return undefined;
    if (feature === undefined) return choice;
    const values = model.features[feature] ?? [];
    for (const next of bestFirst(values.map((value) => ({ ...choice, [feature]: value })))) {
      const whole = complete(next, rest);
      if (whole !== undefined) return whole;
    }
    return undefined;
  }

  const chosen: Choice[] = [];
  while (missing.size > 0) {
    const found = shuffled([...missing])
      .slice(0, candidates)
      .flatMap(([key, pair]) => {
        const whole = complete(pair, shuffled(Object.keys(model.features).filter((name) => !(name in pair))));
        // No combination contains this pair.
        if (whole === undefined) missing.delete(key);
        return whole === undefined ? [] : [whole];
      });
    const [best] = bestFirst(found);
    if (best === undefined) continue;
    for (const key of pairsIn(best)) missing.delete(key);
    chosen.push(best);
  }
  return chosen;
}

/** Lists a choice's pairs, each like `masters=3 tls=on`. */
export function pairsIn(choice: Choice): string[] {
  const values = Object.entries(choice)
    .map(([name, value]) => `${name}=${value}`)
    .sort();
  return values.flatMap((first, i) => values.slice(i + 1).map((second) => `${first} ${second}`));
}

function allPairs({ features }: Model): Choice[] {
  const values = Object.entries(features).map(([name, all]) => all.map((value) => ({ [name]: value })));
  return values.flatMap((firsts, i) =>
    values.slice(i + 1).flatMap((seconds) => firsts.flatMap((a) => seconds.map((b) => ({ ...a, ...b })))),
  );
}

function shuffler(seed: number): <T>(items: readonly T[]) => T[] {
  let drawn = 0;
  const draw = (): number => createHash("sha256").update(`${seed} ${drawn++}`).digest().readUInt32BE();
  return (items) =>
    items
      .map((item) => ({ item, rank: draw() }))
      .sort((a, b) => a.rank - b.rank)
      .map(({ item }) => item);
}
