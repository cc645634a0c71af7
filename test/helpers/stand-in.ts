import { mock } from "node:test";

const replacements: { restore(): void }[] = [];

/**
 * Replaces one of the product's exported functions until the test ends, for all of its callers in other files. Unit tests
 * use this for functions that ask Docker, ssh or Pulumi. Call `afterEach(restoreFunctions)`.
 * @returns the arguments of each call, as a list that grows
 */
export function standIn(
  real: (...args: never[]) => unknown,
  answer: (...args: never[]) => unknown,
): unknown[][] {
  const calls: unknown[][] = [];
  const owner = Object.values(require.cache)
    .map((module) => module?.exports as Record<string, () => unknown> | undefined)
    .find((exports) => exports && Object.getOwnPropertyDescriptor(exports, real.name)?.value === real);
  if (owner === undefined) throw new Error(`no loaded module exports ${real.name}`);
  const replaced = mock.method(owner, real.name, (...args: never[]) => {
    calls.push(args);
    return answer(...args);
  });
  replacements.push(replaced.mock);
  return calls;
}

export function restoreFunctions(): void {
  mock.reset();
  // Node restores the oldest first, which leaves the earlier stand-in of a function that was replaced twice.
  for (const replacement of replacements.splice(0).reverse()) replacement.restore();
}
