import type { Phase } from "../worker/protocol";
import type { RunEvent, ShownVerdict } from "../runs/events";
import { printable } from "../../core/base/text";
import { marks, clusterMark, standingOf } from "../report/summary";

/** Formats a finished cell, such as `✓ mesos=1.7.1  41 s`. */
export function finishedLine(result: ShownVerdict, colours = false): string {
  const { displayName, seconds } = result;
  const standing = standingOf(result);
  const word = standing === "passed" ? "" : `  ${standing}`;
  return `${markOf(result, colours)} ${printable(`${displayName}${word}`)}  ${seconds.toFixed(0)} s${clusterMark(result)}`;
}

/** The verdicts that a view has shown, by display name. */
export class ShownVerdicts extends Map<string, ShownVerdict> {
  /** Returns whether the verdict needs a line: it is the cell's first, or differs from the one shown. */
  update(result: ShownVerdict): boolean {
    const before = this.get(result.displayName);
    this.set(result.displayName, result);
    return before === undefined || standingOf(before) !== standingOf(result);
  }
}

/** Returns the symbol for a verdict: green for a pass, red if the verdict fails the run, and otherwise yellow. */
export function markOf(result: ShownVerdict, colours: boolean): string {
  const standing = standingOf(result);
  return colours
    ? coloured(marks[standing], standing === "passed" ? 32 : result.exitCode === 0 ? 33 : 31)
    : marks[standing];
}

/** Formats a retry, such as `mesos=1.7.1: did not pass, attempt 2`. */
export function retryLine({ cell, attempt }: { readonly cell: string; readonly attempt: number }): string {
  return `${cell}: did not pass, attempt ${attempt}`;
}

function coloured(text: string, colour: number): string {
  return `\u001b[${colour}m${text}\u001b[0m`;
}

export type ShownPhase = Phase | "start";

/** A cell is not shown as testing while its containers start, or a container's failure would look like the test's. */
export function shownPhase({ phase, startsContainers }: RunEvent & { kind: "phase" }): ShownPhase {
  return startsContainers === true ? "start" : phase;
}
