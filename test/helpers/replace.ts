import { mock } from "node:test";

type Functions<Module> = {
  [Name in keyof Module]: Module[Name] extends (...args: never[]) => unknown ? Name : never;
}[keyof Module];

/**
 * Replaces an exported function for its callers in other files, until `mock.reset()`. The compiler checks its signature.
 * This is for what the fake machine lacks, such as workers and Google's APIs.
 */
export function replace<Module extends object, Name extends Functions<Module>>(
  module: Module,
  name: Name,
  replacement: Module[Name],
): void {
  const real = module[name] as { mock?: { mockImplementation(other: unknown): void } };
  // Node restores the oldest mock first, so a function must not be mocked twice.
  if (real.mock === undefined) mock.method(module, name as never, replacement as never);
  else real.mock.mockImplementation(replacement);
}
