import { printable } from "../../../config/problems/wording";
import { marks } from "../../report/summary";
import type { Bisection } from "./bisect";

/** The answer in words, after what it rests on. */
export function bisectionText(result: Bisection): string {
  const { tested, cells } = result;
  const width = Math.max(0, ...tested.map(({ version }) => version.length));
  const rows = tested.map(({ version, verdict, run, reused, reason }) => {
    const where = run === null ? "" : `${reused ? "of the earlier run" : "run"} ${run}`;
    const why = verdict === "passed" ? "" : (reason.split("\n")[0] ?? "");
    return [marks[verdict], version.padEnd(width), verdict.padEnd(9), where, why]
      .filter(Boolean)
      .join("  ")
      .trimEnd();
  });
  const reused = tested.filter((one) => one.reused).length;
  const ran = cells === 0 ? "no cell ran" : `${cells} ${cells === 1 ? "cell" : "cells"} ran`;
  const verdicts = reused === 1 ? "1 verdict is" : `${reused} verdicts are`;
  const old = reused === 0 ? "" : `; ${verdicts} of earlier runs, and --fresh uses none of these`;
  const count = `${ran} to search ${result.versions} versions${old}`;
  return [...rows, "", ...answerLines(result), count].map(printable).join("\n");
}

function answerLines({ answer, alike, good, tested }: Bisection): string[] {
  if (answer.kind !== "found")
    return [answer.kind === "interrupted" ? "interrupted" : `no answer: ${answer.why}`];
  const { first, before, uncertain, back } = answer;
  const verdict = (version: string): string => tested.find((one) => one.version === version)?.verdict ?? "";
  const same = alike.length === 0 ? "" : ` (the same commit as ${alike.join(", ")})`;
  const change = `${verdict(good)} becomes ${verdict(first)}`;
  const cause = [first, before, good]
    .map((version) => tested.find((one) => one.version === version)?.cause)
    .find(Boolean);
  const flaky = uncertain.filter((version) => verdict(version) === "flaky");
  const refused = uncertain.filter((version) => verdict(version) !== "flaky");
  return [
    uncertain.length === 0
      ? `first changed version: ${first}${same}: ${change}; ${before} is the last before it`
      : `the change is after ${before} and not later than ${first}${same}: ${change}`,
    ...(cause === undefined ? [] : [`likely cause: ${cause}`]),
    `what else changed in it: mesos-matrix explain version:${first}`,
    ...(flaky.length === 0
      ? []
      : [`flaky next to the change: ${flaky.join(", ")}; test them more often, with --retry`]),
    ...(refused.length === 0 ? [] : [`could not be tested: ${refused.join(", ")}`]),
    ...(back.length === 0
      ? []
      : [
          `the verdict changes more than once: after ${first}, it is that of ${good} again in ${back.join(", ")}`,
        ]),
  ];
}
