import { readFileSync } from "node:fs";
import * as path from "node:path";
import { patient, root } from "../harness";

export interface TrialScheduler {
  readonly file: string;
  readonly correct: boolean;
  readonly guarantee: string;
  /** The drill and the step that bring out the bug. */
  readonly drill?: string;
  readonly step?: string;
}

const folder = path.join(root, "test/fixtures/trial-schedulers");

/** A model wrote and labelled these schedulers without seeing the claims' source or running a sweep. */
export const trialSchedulers = JSON.parse(
  readFileSync(path.join(folder, "truth.json"), "utf8"),
) as readonly TrialScheduler[];

/** Returns a matrix file that sweeps a scheduler, which has 29 seconds to recover once it has restarted. */
export function trialFile(
  { file, guarantee }: TrialScheduler,
  drills: readonly string[],
  restartSeconds = 1,
): string {
  return JSON.stringify({
    ...{ apiVersion: "mesos-matrix/v1", kind: "Matrix" },
    cluster: {
      mesos: { version: "1.11.0", image: "apache" },
      masters: { flags: patient },
      agents: [{ resources: "cpus:1;mem:512;disk:512" }],
    },
    axes: { drill: drills },
    test: {
      command: [path.join(folder, "test.sh"), file, String(restartSeconds)],
      drill: { when: "every", recovery: `${restartSeconds + 29}s`, guarantee },
      timeout: "5m",
    },
  });
}
