import { loadMatrixFile } from "../../config/load";
import {
  asReleased,
  asReleasedMatrix,
  fromReleased,
  type ReleasedEvent,
  type ReleasedMatrix,
} from "../runs/released";
import * as runner from "../runs/run";
import type { RunReport } from "../report/run-report";

export interface RunOptions extends Omit<runner.RunOptions, "onEvent"> {
  readonly onEvent?: (event: ReleasedEvent) => void;
}

/** Reads and validates a `kind: Matrix` file. @throws ConfigError with every problem */
export function readMatrixFile(...args: Parameters<typeof loadMatrixFile>): ReleasedMatrix {
  return asReleasedMatrix(loadMatrixFile(...args));
}

/**
 * Runs the cells of a matrix, each in its own stack. Reports are always written to `<out>/<run>/`, even if the run
 * fails or is interrupted.
 * @throws ConfigError if no cell is selected, or a file is missing or invalid after `test.build`
 * @throws PreconditionError if a prerequisite is missing; this is checked before any cluster is created
 */
export async function runMatrix(matrix: ReleasedMatrix, options: RunOptions = {}): Promise<RunReport> {
  return runner.runMatrix(fromReleased(matrix), {
    ...options,
    onEvent: (event) => options.onEvent?.(asReleased(event)),
  });
}
