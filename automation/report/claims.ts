import type { Claim, DrillResult, TestCase } from "./run-report";
import { duration } from "./text";

/** The symbol for each outcome of a claim (a recovery check in a drill). */
export const claimMarks: Readonly<Record<Claim["outcome"], string>> = {
  passed: "✓",
  failed: "✗",
  skipped: "–",
};

/** Whether the cluster, rather than the framework, is to blame if this recovery check fails. */
export function isAboutCluster({ id }: Claim): boolean {
  return id === "leader" || id === "whole";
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
  const count = (wanted: Claim["outcome"]): number =>
    claims.filter(({ outcome }) => outcome === wanted).length;
  const others = (["failed", "skipped"] as const).flatMap((one) =>
    count(one) === 0 ? [] : [`${count(one)} ${one}`],
  );
  return [`${count("passed")} of ${claims.length} claims held`, ...others].join(", ");
}

/** Formats two lines for each of a drill's recovery checks: the check's title, then what was observed. */
export function claimLines({ claims }: DrillResult): string[] {
  return claims.flatMap(({ title, outcome, message }) => [
    `${claimMarks[outcome]} ${title}`,
    ...message.split("\n").map((line) => `    ${line}`),
  ]);
}

export function claimCases({ name, claims }: DrillResult): TestCase[] {
  const suite = `drill ${name}`;
  return claims.map(({ title, outcome, message }) => ({
    suite,
    classname: suite,
    name: title,
    outcome,
    seconds: 0,
    message,
    detail: message,
  }));
}
