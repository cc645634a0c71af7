import { printableLines } from "../../../core/base/text";
import type { DoctorFinding } from "../../doctor/finding";
import { judgeMachine } from "../../doctor/findings";
import { inspectMachine } from "../../doctor/machine";
import { imagesCheck, tryMachine } from "../../doctor/trial";
import type { Interruption } from "../../terminal/interruption";
import { answer, rest, working } from "../messages";

const marks = { ok: "✓", warn: "!", block: "✗" } as const;

/**
 * `mesos-matrix doctor`: inspects this machine and runs a series of practical checks on it. Exits with 3 if no
 * cluster can start.
 */
export async function doctorCommand(
  options: { readonly json?: boolean },
  { signal }: Interruption,
): Promise<number> {
  const findings = judgeMachine(await inspectMachine());
  if (!findings.some(blocks))
    findings.push(...(await tryMachine({ onProgress: working, signal }).finally(rest)));
  answer(options, findings, findingsText(findings));
  return findings.some(blocks) ? 3 : 0;
}

function blocks({ level }: DoctorFinding): boolean {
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
