import type { DrillName } from "../../../core/model/spec/drill-spec";

/** A record of a fault that a drill injected and then undid. */
export interface PerformedDrill {
  readonly name: DrillName;
  /** The keys of the nodes that the fault affected. For `connection-cut`, this is the leading master. */
  readonly targets: readonly string[];
  /** The time just before the fault was injected, in ISO format. */
  readonly started: string;
  /** The time at which the fault was completely undone, in ISO format. */
  readonly ended: string;
  /**
   * How long the fault was certainly in effect. This excludes the time that it took to inject and undo the fault,
   * which can be several seconds on a busy machine.
   */
  readonly effectiveSeconds: number;
}
