import { mock } from "node:test";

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
  mock.method(owner, real.name, (...args: never[]) => {
    calls.push(args);
    return answer(...args);
  });
  return calls;
}

export function restoreFunctions(): void {
  mock.reset();
}
