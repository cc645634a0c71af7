import { progress } from "./common";
import type { Bench } from "./samples";

/**
 * Runs each side once per round, and reverses their order after each round, so that neither a drift in the machine's
 * speed nor the work that one side leaves behind favours a side.
 */
export async function alternate(
  part: string,
  { rounds, signal }: Pick<Bench, "rounds" | "signal">,
  sides: readonly (() => Promise<unknown>)[],
): Promise<void> {
  for (let round = 1; round <= rounds; round++) {
    progress(`${part}: round ${round} of ${rounds}`);
    for (const side of round % 2 === 1 ? sides : sides.toReversed()) {
      signal.throwIfAborted();
      await side();
    }
  }
}

/** Limits a part to three rounds. Each of its rounds takes minutes, and varies less than a cluster's start does. */
export function fewRounds(bench: Bench): Bench {
  return { ...bench, rounds: Math.min(bench.rounds, 3) };
}
