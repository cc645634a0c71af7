// This is apart from the parser, because public declarations import it and must not reach zod.
import type { UpgradeBuildInput } from "../../config/inferred.generated";

/** The cluster fields that can be overridden on the command line. */
export interface ClusterOverrides {
  readonly version?: string | undefined;
  /** Whether `version` also replaces the masters' and agents' own versions, as in an upgrade. Default: false. */
  readonly isUpgrade?: boolean | undefined;
  /** The target of an upgrade, if it has its own source. It replaces `version` and `image`. */
  readonly build?: UpgradeBuildInput | undefined;
  readonly image?: string | undefined;
  readonly name?: string | undefined;
}
