import { failedClaims, isAboutCluster } from "../report/claims";
import type { DrillResult } from "../report/run-report";
import { groupBy } from "../../core/base/collections";
import type { DrillOutcome } from "../observation/evidence/facts";
import { clusterNotReady } from "./moment";
import { plural } from "../../core/base/text";

/** Why a drill did not pass. */
export interface DrillProblem {
  /** Who is responsible: the framework's developer, the cluster's operator, or mesos-matrix. */
  readonly of: "framework" | "cluster" | "drill";
  /** The explanation, with one sentence per line. */
  readonly reason: string;
}

/**
 * Determines why a drill did not pass. If the cluster itself failed to recover, that is reported first,
 * because the framework is not to blame for the consequences.
 */
export function drillProblem({
  name,
  missed,
  error,
  ineffective,
  result,
}: DrillOutcome): DrillProblem | undefined {
  if (error !== undefined)
    return { of: "drill", reason: `the drill ${name} could not be performed: ${error}` };
  if (missed !== undefined)
    return {
      of: missed === clusterNotReady ? "cluster" : "framework",
      reason: `the drill ${name} never began: ${missed}`,
    };
  const failed = result === undefined ? [] : failedClaims(result);
  const ofCluster = [
    ...(ineffective === undefined ? [] : [`the drill ${name} ${ineffective}`]),
    ...failed.filter(isAboutCluster).map(({ message }) => message),
  ];
  if (ofCluster.length > 0) return { of: "cluster", reason: ofCluster.join("\n") };
  if (failed.length === 0) return undefined;
  return { of: "framework", reason: failed.map(({ message }) => message).join("\n") };
}

/** Names and describes the claims that could not be checked. They fail a drill unless the user accepts that. */
export function drillDoubt(
  result: DrillResult | undefined,
): { readonly claims: readonly string[]; readonly text: string } | undefined {
  const unverified = result?.claims.filter((claim) => claim.unverified) ?? [];
  if (unverified.length === 0) return undefined;
  const lines = [...groupBy(unverified, ({ message }) => message)].map(
    ([message, claims]) =>
      `the ${plural(claims.length, "claim")} ${claims.map(({ id }) => id).join(", ")} ${message}`,
  );
  return { claims: unverified.map(({ id }) => id), text: lines.join("\n") };
}
