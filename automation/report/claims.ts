// Pure.
import { joinRemedy } from "../../core/base/text";
import type { CellResult, Claim, DrillResult, TestCase } from "./run-report";
import { duration } from "./text";

/** How a claim (a recovery check in a drill) is labelled. The report stores the last three as `skipped`. */
type OutcomeWord = "passed" | "failed" | "unverified" | "waived" | "skipped";

const claimMarks: Readonly<Record<OutcomeWord, string>> = {
  passed: "✓",
  failed: "✗",
  unverified: "!",
  waived: "–",
  skipped: "–",
};

export function claimMark(claim: Claim): string {
  return claimMarks[outcomeWord(claim)];
}

/**
 * Whether the cluster, rather than the framework, is to blame if this recovery check fails. The ids are needed for
 * reports from earlier releases, which have no `blame`.
 */
export function isAboutCluster({ id, blame }: Claim): boolean {
  return blame === "cluster" || id === "leader" || id === "whole";
}

/** Returns the word that is shown for a claim's outcome. */
export function outcomeWord({
  outcome,
  waived,
  unverified,
}: Pick<Claim, "outcome" | "waived" | "unverified">): OutcomeWord {
  return waived === true ? "waived" : unverified === true ? "unverified" : outcome;
}

/** Builds a note for each claim that a run's drills waived. */
export function waivers(cells: readonly CellResult[]): string[] {
  const waived = cells.flatMap(({ drill }) => drill?.claims.filter((claim) => claim.waived) ?? []);
  return [...new Set(waived.map(({ id, title }) => `the claim ${id} is waived: "${title}"`))];
}

export function failedClaims({ claims }: DrillResult): Claim[] {
  return claims.filter(({ outcome }) => outcome === "failed");
}

/** Summarizes a drill, such as `leader-dies on master-2 for 2.4 s`. */
export function drillSummary({ name, targets, seconds }: DrillResult): string {
  return `${name}${targets.length === 0 ? "" : ` on ${targets.join(", ")}`} for ${duration(seconds)}`;
}

/** Counts a drill's recovery checks by outcome, such as `5 claims held, 1 skipped`. */
export function claimCounts({ claims }: DrillResult): string {
  const count = (wanted: OutcomeWord): number =>
    claims.filter((claim) => outcomeWord(claim) === wanted).length;
  const others = (["failed", "unverified", "waived", "skipped"] as const).flatMap((one) =>
    count(one) === 0 ? [] : [`${count(one)} ${one}`],
  );
  return [`${count("passed")} of ${claims.length} claims held`, ...others].join(", ");
}

/** Formats two lines for each of a drill's recovery checks: the check's title, then what was observed. */
export function claimLines({ claims }: DrillResult): string[] {
  return claims.flatMap((claim) => [
    `${claimMark(claim)} ${claim.title}`,
    ...claim.message.split("\n").map((line) => `    ${line}`),
  ]);
}

export function claimCases({ name, claims }: DrillResult): TestCase[] {
  const suite = `drill ${name}`;
  return claims.map((claim) => ({
    suite,
    classname: suite,
    name: claim.title,
    // In JUnit reports, a failure points to the framework and an error to its environment.
    outcome: claim.outcome === "failed" && isAboutCluster(claim) ? "error" : claim.outcome,
    seconds: 0,
    message: joinRemedy(claim.message),
    detail: claim.message,
  }));
}
