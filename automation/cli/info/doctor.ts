import { examineMachine, blocks, findingsText } from "../../doctor/doctor";
import type { Interruption } from "../../terminal/interruption";
import { answer, rest, working } from "../messages";

/**
 * `mesos-matrix doctor`: inspects this machine and runs a series of practical checks on it. Exits with 3 if no
 * cluster can start.
 */
export async function doctorCommand(
  options: { readonly json?: boolean },
  { signal }: Interruption,
): Promise<number> {
  const findings = await examineMachine({ onProgress: working, signal }).finally(rest);
  answer(options, findings, findingsText(findings));
  return findings.some(blocks) ? 3 : 0;
}
