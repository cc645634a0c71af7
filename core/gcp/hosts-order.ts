import type { GcpTargetSpec } from "../model/spec/spec";
import type { Placements } from "./zones";
import type { Ownership } from "../model/inputs";

/** A request for machines. */
export interface HostsOrder {
  /** The name of the stack. */
  readonly name: string;
  readonly target: GcpTargetSpec;
  readonly ownership: Ownership;
  /** Whether a cluster on these machines needs cgroup v1. Defaults to true. */
  readonly cgroupV1?: boolean;
  /** Default: the target's zones in turn, and its `ttl`. */
  readonly placements?: Placements | undefined;
}

/** A request for the machines of a run. */
export interface PoolOrder extends HostsOrder {
  /** The module that exports `makeHosts`, which declares the machines' resources. */
  readonly program: string;
  /** The Google Cloud project, for the pool's record. */
  readonly project?: string | undefined;
  /** Set if the pool exists, and this machine is lost. `ttl` is the new machine's lifetime in seconds. */
  readonly replacement?: { readonly host: string; readonly ttl: number };
}
