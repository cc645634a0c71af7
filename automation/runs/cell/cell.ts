import { expectedFailure, failureMessage } from "../../../core/connection/failure";
import type { SecretFilter } from "../../../core/redaction/filter";
import type { ClusterPlan } from "../../../core/model/plan";
import type { UpFailure, UpOutcome } from "../../../core/model/cluster-change";
import { type IntendedFault, intendedFaults } from "../../../core/records/fault-log";
import type { AttemptFacts } from "../../observation/evidence/facts";
import type { Recording } from "../../observation/exchange/recording";
import type { CellJob } from "../../worker/protocol";
import type { JobContext } from "../../worker/serve";

/** The context of every step after `getCluster`. */
export interface Cell extends JobContext {
  readonly up: UpOutcome;
  readonly job: CellJob;
  readonly plan: ClusterPlan;
  readonly secrets: SecretFilter;
  /** Whether the cluster is ready, and the run still wants its test. */
  readonly isTestable: boolean;
  /** Whether the cluster started ahead of its turn, and will not be tested. The runner then ignores the verdict. */
  readonly isUnused: boolean;
  /** Undefined if `test.record` is false, or there will be no test. */
  readonly recording: Recording | undefined;
  /** When the cluster became this test's. Earlier faults and restarts belong to its start, or to another test. */
  readonly since: string;
}

/** The facts that come from the test and its companions. */
export type TestFacts = Omit<AttemptFacts, "interrupted" | "frameworkSeen" | "engineStop">;

export function asFailure(error: unknown): UpFailure {
  const kind = expectedFailure(error)?.kind === "precondition" ? "precondition" : "error";
  return { kind, message: failureMessage(error) };
}

/** Lists the faults that the drill, or the test itself, has caused. */
export function faultsSoFar({ plan, since }: Cell): readonly IntendedFault[] {
  return intendedFaults(plan.cluster, since);
}
