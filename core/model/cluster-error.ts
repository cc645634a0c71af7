import type { UpOutcome } from "./cluster-change";

/** Thrown if a cluster did not come up, or could not be removed. */
export class ClusterError extends Error {
  override readonly name = "ClusterError";

  constructor(
    /** The kind of failure. `not-removed` means that the cluster could not be fully removed. */
    readonly kind: Exclude<UpOutcome["kind"], "ready"> | "not-removed",
    message: string,
  ) {
    super(message);
  }
}
