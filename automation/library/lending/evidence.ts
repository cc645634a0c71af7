import { cpSync, mkdirSync } from "node:fs";
import * as path from "node:path";
import { failureMessage } from "../../../engine/failure";
import { keyedFilter, newKey } from "../../../engine/redact";
import { contentsOf } from "../../../plan/contents";
import { learnPlan, learnVariablesOf } from "../../../plan/hidden/in-cluster";
import type { PreparedCluster } from "../../../plan/prepared-cluster";
import { keepEvidence } from "../../observation/evidence/keep";
import { learnFromNodes } from "../../observation/evidence/values-on-nodes";
import { located } from "../../clusters/inventory/host-addresses";
import { hideInFolder } from "../../runs/hide-secrets";
import { unknownCause } from "../../report/summary";
import { generatedSecrets, readContents } from "../../system/secrets";
import type { UpOutcome } from "../../clusters/pulumi/up-outcome";

/** What is known about a loan that failed. */
export interface FailedLoan {
  readonly cluster: PreparedCluster;
  readonly up: UpOutcome;
  /** The ISO time at which the borrower got the cluster. Undefined if the cluster never became ready. */
  readonly since: string | undefined;
  /** The folder in `MESOS_MATRIX_OUT`. */
  readonly out: string;
  /** The cluster's keys, which the borrower may have written to that folder. */
  readonly keys?: readonly string[];
}

export interface SavedEvidence {
  /** Absent if the evidence was not saved. */
  readonly folder?: string;
  /** The lines to show to the user. */
  readonly notes: readonly string[];
}

/**
 * Saves the same files as a failed cell has, in a new subfolder of `parent`. Never throws, because a problem with
 * the evidence must not hide the failure itself.
 */
export async function saveEvidence(
  { cluster, up, since, out, keys = [] }: FailedLoan,
  parent: string,
): Promise<SavedEvidence> {
  const { spec, plan } = cluster;
  const ended = new Date().toISOString();
  // The time is needed in the name, because a warm cluster keeps its name from test to test.
  const folder = path.join(parent, `${ended.replaceAll(/[-:]|\.\d+/g, "")}-${spec.name}`);
  const outcome = { code: undefined, signal: undefined, timedOut: false };
  const test = since === undefined ? undefined : { started: since, ended, outcome, lines: [] };
  try {
    mkdirSync(folder, { recursive: true });
    cpSync(out, folder, {
      recursive: true,
      filter: (file) => !path.basename(file).startsWith(".mesos-matrix"),
    });
    const { secrets } = readContents(contentsOf(spec).filter(({ secret }) => secret));
    const source = { plan: located(plan), out: folder };
    const filter = keyedFilter(newKey()).declare([
      ...Object.values(secrets),
      ...generatedSecrets(spec),
      ...keys,
    ]);
    learnPlan(plan, filter);
    learnVariablesOf(spec, filter);
    const unasked = test === undefined ? [] : await learnFromNodes(source.plan, filter);
    const { cause, warnings } = await keepEvidence(source, up, test, filter);
    const likely = cause.id === unknownCause ? [] : [`likely cause: ${cause.text}`];
    const notes = [
      ...unasked,
      ...warnings,
      ...hideInFolder(folder, filter),
      ...likely,
      `evidence: ${folder}`,
    ];
    return { folder, notes };
  } catch (error) {
    return { notes: [`the evidence could not be saved: ${failureMessage(error)}`] };
  }
}
