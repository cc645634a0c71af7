import type { UnreadFile } from "../../report/run-report";
import type { ChildEnd, ChildOptions } from "../../../core/system/child-process";

/** The process that runs a test: its own command, or the Docker client that is attached to its container. */
export interface TestProcess extends Pick<ChildOptions, "argv" | "env"> {
  /** Returns how the test ended, given how the process did. */
  readonly confirm?: (end: ChildEnd) => Promise<ChildEnd>;
  /** Makes the files that the test wrote available to the user. Returns any warnings. */
  readonly collectFiles?: () => Promise<string[]>;
  /** Copies results from outside the project into the cell's folder. Returns those that could not be copied. */
  readonly copyResults?: () => Promise<UnreadFile[]>;
  readonly remove?: () => Promise<void>;
}
