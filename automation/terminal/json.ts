import { escapedJson } from "../report/formats/json";
import type { RunEvent, RunView } from "../runs/events";

/** Writes one JSON object per line, for programs that follow a run. `verbose` adds the tests' output. */
export function jsonView(write: (text: string) => void, now: () => string, verbose: boolean): RunView {
  return {
    show(event) {
      const eventFields = fields(event, verbose);
      if (eventFields !== undefined) write(`${escapedJson(JSON.stringify({ at: now(), ...eventFields }))}\n`);
    },
    close: () => undefined,
  };
}

function fields(event: RunEvent, verbose: boolean): object | undefined {
  if (event.kind === "prepared" || event.kind === "judged") return undefined;
  if (event.kind === "finished") {
    const { displayName, name, verdict, exitCode, seconds, reason, untested, unverified, machine } =
      event.result;
    return {
      event: event.kind,
      cell: displayName,
      name,
      verdict,
      exitCode,
      seconds,
      reason,
      untested,
      unverified,
      machine,
    };
  }
  if (event.kind === "phase") {
    const { cell, phase, text, output, machine } = event;
    if (output !== undefined && !verbose) return undefined;
    return { event: event.kind, cell, phase, text, machine, ...(output === undefined ? {} : { output }) };
  }
  const { kind, ...rest } = event;
  return { event: kind, ...rest };
}
