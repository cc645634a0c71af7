import type { GcpTargetSpec } from "../../config/spec";
import type { Ownership } from "../../plan/inputs";

/** A request for machines. */
export interface HostsOrder {
  /** The name of the stack. */
  readonly name: string;
  readonly target: GcpTargetSpec;
  readonly ownership: Ownership;
  /** Whether a cluster on these machines needs cgroup v1. Defaults to true. */
  readonly cgroupV1?: boolean;
}
