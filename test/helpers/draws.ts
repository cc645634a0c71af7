import { uniformInt } from "pure-rand/distribution/uniformInt";
import { xorshift128plus } from "pure-rand/generator/xorshift128plus";

/** Draws whole numbers from 0 to `max`. fast-check's `sample` gives the same, but only as a promise. */
export function drawNumbers(seed: number, count: number, max: number): number[] {
  const generator = xorshift128plus(seed);
  return Array.from({ length: count }, () => {
    generator.jump();
    return uniformInt(generator.clone(), 0, max);
  });
}
