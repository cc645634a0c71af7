import type { UpFailure } from "../../../../core/model/cluster-change";
import type { Build } from "../../../report/run-report";
import type { Warning } from "../../../report/warnings";
import type { TestFacts } from "../cell";

/** Work that accompanies a cell's test, such as a recording or a drill. The methods are called in this order. */
export interface Companion {
  /** The test waits for this. If it rejects or returns a failure, neither later companions nor the test start. */
  start?(): Promise<UpFailure | undefined> | Promise<void>;
  /** Called at the moment when the test's command starts. */
  onCommand?(): void;
  /** Observes whatever could change while the test's files are read, and other companions end. */
  afterCommand?(): Promise<void>;
  /**
   * Ends the work, and returns the facts to add or replace. It is called even if `start` was not, and must not reject.
   * @param facts those of the test, and of the companions that have ended
   */
  end(facts: TestFacts): Promise<Partial<CellFindings>> | Partial<CellFindings>;
  /** Releases whatever had to stay until the evidence was saved. */
  [Symbol.asyncDispose]?(): Promise<void>;
}

/** The facts for the judge, and what goes only into the report. */
export interface CellFindings extends TestFacts {
  readonly builds: readonly Build[];
  readonly warnings: readonly Warning[];
}
