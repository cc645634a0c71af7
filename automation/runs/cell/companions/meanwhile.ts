import { writeFileSync } from "node:fs";
import * as path from "node:path";
import type { CellEvent } from "../../../report/run-report";

/**
 * The names of the files that are created in a test's output folder when an upgrade or a drill has finished.
 */
export const signs = ["upgraded", "drilled"] as const;

/** An operation on the cluster, such as an upgrade or a drill, that runs while the test runs. */
export interface Meanwhile<Outcome> {
  /** Signals that the test has ended, and returns how far the operation got. */
  readonly end: () => Promise<Outcome & { readonly steps: readonly CellEvent[] }>;
}

export interface MeanwhileContext {
  readonly testEnded: AbortSignal;
  /** Adds a line to the cell's events and its progress. */
  readonly step: (text: string) => void;
  /** Creates a file in the test's output folder, so that the test can wait for it. */
  readonly writeMarkerFile: (file: (typeof signs)[number], text: string) => void;
}

/**
 * Starts an operation that runs alongside the test.
 * @param work must not reject, because nothing awaits it until the test ends
 */
export function meanwhile<Outcome>(
  { source, out, onStep }: { source: string; out: string; onStep: (text: string) => void },
  work: (context: MeanwhileContext) => Promise<Outcome>,
): Meanwhile<Outcome> {
  const stop = new AbortController();
  const steps: CellEvent[] = [];
  const ended = work({
    testEnded: stop.signal,
    step: (text) => {
      steps.push({ at: new Date().toISOString(), source, text });
      onStep(text);
    },
    writeMarkerFile: (file, text) => writeFileSync(path.join(out, file), `${text}\n`),
  });
  return {
    end: async () => {
      stop.abort();
      return { ...(await ended), steps };
    },
  };
}
