import { printableLines } from "../../core/base/text";
import type { DoctorFinding } from "./finding";
import { judgeMachine } from "./findings";
import { inspectMachine } from "./machine";
import { imagesCheck, tryMachine, type TrialOptions } from "./trial";

const marks = { ok: "✓", warn: "!", block: "✗" } as const;

/** Inspects this machine, and tries it in practice unless something already blocks every cluster. */
export async function examineMachine(work: TrialOptions): Promise<DoctorFinding[]> {
  const findings = judgeMachine(await inspectMachine());
  return findings.some(blocks) ? findings : [...findings, ...(await tryMachine(work))];
}

export function blocks({ level }: DoctorFinding): boolean {
  return level === "block";
}

/** Formats the findings, followed by a summary line. */
export function findingsText(findings: readonly DoctorFinding[]): string {
  const lines = findings.flatMap(({ level, what, why, mend }) => [
    `${marks[level]} ${what}`,
    ...(why === "" ? [] : why.split("\n").map((line) => `    ${line}`)),
    ...(mend === "" ? [] : [`    $ ${mend}`]),
  ]);
  const count = (level: DoctorFinding["level"]): number =>
    findings.filter((one) => one.level === level).length;
  const blocking = count("block");
  const warnings = count("warn");
  const noImages = findings.some(({ check, level }) => check === imagesCheck && level !== "ok");
  const sum =
    blocking > 0
      ? `no cluster can start here: ${blocking} of ${findings.length} checks failed`
      : `clusters can start here${noImages ? " only from images that you provide" : ""}; ${warnings} of ${findings.length} checks gave a warning`;
  return `${[...lines, sum].map(printableLines).join("\n")}\n`;
}
