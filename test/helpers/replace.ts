import { mock } from "node:test";

type AnyFunction = (...args: never[]) => unknown;

/** The fields of a result that a test needs. */
type Some<T> = unknown extends T
  ? T
  : T extends AnyFunction | ReadonlyMap<unknown, unknown> | ReadonlySet<unknown>
    ? T
    : T extends readonly (infer Item)[]
      ? readonly Some<Item>[]
      : { readonly [Key in keyof T]?: Some<T[Key]> };

type Replacement<Real> = Real extends (...args: infer Args) => infer Result
  ? (...args: Args) => Some<Awaited<Result>> | Promise<Some<Awaited<Result>>>
  : never;

type ArgumentsOf<Real> = Real extends (...args: infer Args) => unknown ? Args : never;

/**
 * Replaces an exported function for its callers in other files, until the fake machine stops. The compiler checks the
 * name, the arguments and the result. This is for what that machine lacks, such as workers and Google's APIs.
 * @returns the arguments of each call, as a list that grows
 */
export function replace<Module extends object, Name extends keyof Module>(
  module: Module,
  name: Name,
  replacement: Replacement<Module[Name]>,
): ArgumentsOf<Module[Name]>[] {
  const calls: unknown[] = [];
  const noting = (...args: never[]): unknown => (calls.push(args), (replacement as AnyFunction)(...args));
  const { mock: earlier } = module[name] as { mock?: { mockImplementation(other: AnyFunction): void } };
  // Node restores the oldest mock first, so a function must not be mocked twice.
  if (earlier === undefined) mock.method(module, name as never, noting as never);
  else earlier.mockImplementation(noting);
  return calls as ArgumentsOf<Module[Name]>[];
}
