import type * as pulumi from "@pulumi/pulumi";
import type { GcpMachines } from "./cluster.generated";

/** A value that may be a Pulumi input, or may contain Pulumi inputs at any depth. */
export type DeepInput<T> =
  | pulumi.Input<
      T extends readonly (infer Item)[] ? readonly DeepInput<Item>[] : T extends object ? Inputs<T> : T
    >
  | pulumi.OutputInstance<T>;

/** The keys of `T`, each of which also takes Pulumi inputs. */
export type Inputs<T> = { readonly [Key in keyof T]: DeepInput<T[Key]> };

/** The arguments of `GcpHosts`. Any value but `count` may be a Pulumi input. */
export interface GcpMachinesArgs extends Inputs<Omit<GcpMachines, "count">> {
  /**
   * The number of machines. It is a plain number, because a preview must list them.
   * @default 1
   */
  readonly count?: number;
}
