import type * as pulumi from "@pulumi/pulumi";
import type { GcpMachines } from "./cluster.generated";

/** A value that may be a Pulumi input, or may contain Pulumi inputs at any depth. */
export type DeepInput<T> =
  | pulumi.Input<
      T extends readonly (infer Item)[]
        ? readonly DeepInput<Item>[]
        : T extends object
          ? Inputs<T>
          : Widened<T>
    >
  | pulumi.OutputInstance<Widened<T>>;

/** The keys of `T`, each of which also takes Pulumi inputs. */
export type Inputs<T> = {
  readonly [Key in keyof T]: DeepInput<T[Key]> | (string extends Key ? undefined : never);
};

/**
 * `T` as TypeScript infers it for a `const`, in which `"fast"` becomes `string`, and each item of an array gets the other
 * items' keys as `undefined`. An editor still offers the valid values, and we check them when the program runs.
 */
export type Widened<T> = T extends readonly (infer Item)[]
  ? readonly Widened<Item>[]
  : T extends object
    ? WidenedKeys<T>
    : T | AnyOther<T>;

/** The keys of `T`, each with its widened type. */
export type WidenedKeys<T> = {
  readonly [Key in keyof T]: Widened<T[Key]> | (string extends Key ? undefined : never);
};

/** The other strings or numbers beside the literal `T`. Without `& {}`, the compiler would merge the literal into them. */
type AnyOther<T> = string extends T
  ? never
  : number extends T
    ? never
    : T extends string
      ? string & {}
      : T extends number
        ? number & {}
        : never;

/** The arguments of `GcpHosts`. Any value but `count` may be a Pulumi input. */
export interface GcpMachinesArgs extends Inputs<Omit<GcpMachines, "count">> {
  /**
   * The number of machines. It is a plain number, because a preview must list them.
   * @default 1
   */
  readonly count?: number;
}
