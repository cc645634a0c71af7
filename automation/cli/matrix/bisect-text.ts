import { advise } from "../../../core/base/advice";
import { clip, count, plural, printableLines } from "../../../core/base/text";
import { comparisonLines, confounderLines, withoutPreamble } from "../../report/explanation";
import { marks, standingOf } from "../../report/summary";
import type { Bisection } from "../../runs/bisect/bisect";
import { isConclusive, type Tested } from "../../runs/bisect/earlier-results";

/**
 * Formats the tested versions, followed by the answer.
 * @param columns the maximum width of a row
 */
export function bisectionText(result: Bisection, columns = 80): string {
  const { tested, cells, versions } = result;
  const rows = tested.map((one) => {
    const { version, verdict, reused } = one;
    const isLeftOut = !isConclusive(verdict) && ![result.good, result.bad].includes(version);
    const word = isLeftOut ? "left out" : `${standingOf(one)}${reused ? " earlier" : ""}`;
    return { ...one, mark: isLeftOut ? marks.skipped : marks[standingOf(one)], word };
  });
  const width = (of: "version" | "word"): number => Math.max(0, ...rows.map((row) => row[of].length));
  const table = rows.map((row) => {
    const begin = [row.mark, row.version.padEnd(width("version")), row.word.padEnd(width("word"))].join("  ");
    const [reason = ""] = standingOf(row) === "passed" ? [] : withoutPreamble(row.reason).split("\n", 1);
    return `${begin}  ${clip(reason, Math.max(1, columns - begin.length - 2))}`.trimEnd();
  });
  const reused = tested.filter((one) => one.reused).length;
  const ran = cells === 0 ? "no cell ran" : `${count(cells, "cell")} ran`;
  const verdicts = `${reused} ${plural(reused, "verdict comes from an earlier run", "verdicts come from earlier runs")}`;
  const old = reused === 0 ? "" : `; ${verdicts} (to test again, add --fresh)`;
  return [
    ...table,
    "",
    ...answerLines(result),
    `${ran} to search ${versions} ${plural(versions, "version", "releases and candidates")}${old}`,
  ]
    .map(printableLines)
    .join("\n");
}

function answerLines(bisection: Bisection): string[] {
  const { answer, alike, good, bad, tested, withoutImage, confounders } = bisection;
  const of = (version: string): Tested | undefined => tested.find((one) => one.version === version);
  if (answer.kind === "interrupted") return ["interrupted"];
  if (answer.kind !== "found")
    return [...[good, bad].flatMap((end) => failure(of(end))), `no answer: ${answer.why}`];
  const { first, before, uncertain, back } = answer;
  const result = (version: string): string =>
    of(version)?.verdict === "passed"
      ? "passes"
      : of(version)?.verdict === "failed"
        ? "fails"
        : "gets no ready cluster";
  const same = alike.length === 0 ? "" : ` (the same commit as ${alike.join(", ")})`;
  const flaky = uncertain.filter((version) => of(version)?.verdict === "flaky");
  const untested = [...uncertain.filter((version) => !flaky.includes(version)), ...withoutImage];
  const lines = (versions: readonly string[], line: (list: string) => string): string[] =>
    versions.length === 0 ? [] : [line(versions.join(", "))];
  return [
    ...[before, first].flatMap((version) => failure(of(version), bisection)),
    `the test ${result(before)} on ${before} and ${result(first)} on ${first}${same}`,
    ...confounderLines({ confounders }),
    ...(flaky.length + untested.length === 0 && confounders === undefined
      ? [`so the change came with ${first}`]
      : []),
    ...lines(untested, (list) => `the change may also be in ${list}, which could not be tested`),
    ...lines(
      flaky,
      (list) => `the change may also be in ${list}, where the test is flaky; test more often, with --retry`,
    ),
    ...lines(
      back,
      (list) => `the verdict changes more than once: after ${first}, it is that of ${good} again in ${list}`,
    ),
    `what changed in Mesos: ${advise("explain", `${before}..${first}`)}`,
  ];
}

/** The full explanation of why a version did not pass. */
function failure(tested: Tested | undefined, { difference, confounders }: Partial<Bisection> = {}): string[] {
  if (tested === undefined || tested.verdict === "passed") return [];
  const { version, verdict, reason, cause, logs } = tested;
  const details = [
    ...reason.split("\n"),
    ...(cause === null
      ? []
      : `${difference?.outcome === "found" ? "hint" : "likely cause"}: ${cause}`.split("\n")),
    ...(difference === undefined
      ? []
      : comparisonLines(difference, `${difference.against.displayName}, which passed`, { confounders })),
    ...(logs === null ? [] : [`logs: ${logs}`]),
  ];
  return [`${version}: ${verdict}`, ...details.map((line) => `  ${line}`), ""];
}
