// The format of the files in test/fixtures/sweeps. They hold observations, and nothing that the judge derives.
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import type { Aftermath, Facts } from "../../../automation/drills/claims/facts";
import type { MasterObservation } from "../../../automation/drills/claims/history";
import type { StepFault } from "../../../automation/drills/claims/outcome/fault";
import type { PerformedDrill } from "../../../automation/drills/claims/performed";
import type { AttemptFacts, DrillOutcome } from "../../../automation/observation/evidence/facts";
import type { Gap, Message } from "../../../automation/observation/exchange/message";
import type { OperatorState, OperatorTask } from "../../../core/observation/operator-state";
import { root } from "../harness";
import type { ChosenStep } from "./recorded-schedulers";

export interface RecordedSweep {
  readonly baselines: readonly RecordedRun[];
  readonly steps: readonly RecordedStep[];
}

export interface RecordedRun {
  readonly attempt: Omit<AttemptFacts, "drill">;
  readonly lines: readonly (Message | Gap)[];
  /** The last two are from just before the file "drilled" and from after the test. The others are from the wait. */
  readonly checkpoints: readonly Checkpoint[];
}

export interface RecordedStep extends ChosenStep, RecordedRun, Pick<Facts, "nodes" | "earlier"> {
  readonly fault: StepFault;
  readonly performed: PerformedDrill;
  readonly course: Pick<DrillOutcome, "cutShort" | "ineffective">;
  /** The frameworks whose scheduler may not have saved its id before the fault. */
  readonly unsaved: readonly string[];
  readonly drivers: readonly string[];
  readonly pollsBefore: readonly Poll[];
  readonly pollsAfter: readonly Poll[];
  /** How much of the exchange was known when the claims about recovery were judged. */
  readonly witnessed: { readonly until: number; readonly lineCount: number };
  readonly after: Omit<Aftermath, "agentTasks"> & {
    readonly agentTasks: readonly (readonly [string, readonly OperatorTask[]])[];
  };
}

/** The leading master's state, and how many lines of the exchange had arrived by then. */
export interface Checkpoint {
  readonly taken: number;
  readonly lineCount: number;
  readonly state: OperatorState;
}

/** A poll has no state if the master did not respond as the leader. */
export type Poll = MasterObservation | Pick<MasterObservation, "at" | "master">;

export const recordingsFolder: string = path.join(root, "test/fixtures/sweeps");

export function readRecording(name: string): RecordedSweep {
  return JSON.parse(gunzipSync(readFileSync(fileOf(name))).toString()) as RecordedSweep;
}

export function writeRecording(name: string, recording: RecordedSweep): void {
  mkdirSync(recordingsFolder, { recursive: true });
  writeFileSync(fileOf(name), gzipSync(JSON.stringify(recording), { level: 9 }));
}

function fileOf(name: string): string {
  return path.join(recordingsFolder, `${name}.json.gz`);
}
