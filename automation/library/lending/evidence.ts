import { cpSync, lstatSync, mkdirSync } from "node:fs";
import * as path from "node:path";
import { failureMessage } from "../../../core/connection/failure";
import { keyedFilter, newRedactionKey } from "../../../core/redaction/redact";
import { contentsOf } from "../../../core/plan/contents";
import type { SecretFilter } from "../../../core/redaction/filter";
import { learnPlan, learnVariablesOf } from "../../../core/redaction/in-cluster";
import type { PreparedCluster, UpOutcome } from "../../../core/model/cluster-change";
import { keepEvidence } from "../../observation/evidence/keep";
import { learnFromNodes } from "../../observation/evidence/values-on-nodes";
import { located } from "../../../core/records/host-record";
import { redactFolder } from "../../runs/results/redact-results";
import { filterOrWithhold } from "../../runs/results/withhold";
import { unknownCause } from "../../report/summary";
import { rewriteFile } from "../../../core/system/rewrite-file";
import { generatedSecrets, readContents } from "../../../core/system/secrets";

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
  const outcome = { code: undefined, signal: undefined, timedOut: false };
  const test = since === undefined ? undefined : { started: since, ended, outcome, lines: [] };
  try {
    const { secrets } = readContents(contentsOf(spec).filter(({ secret }) => secret));
    const reachable = located(plan);
    const filter = keyedFilter(newRedactionKey()).declare([
      ...Object.values(secrets),
      ...generatedSecrets(spec),
      ...keys,
    ]);
    learnPlan(plan, filter);
    learnVariablesOf(spec, filter);
    const unasked = test === undefined ? [] : await learnFromNodes(reachable, filter);
    // The time is needed in the name, because a warm cluster keeps its name from test to test.
    const folder = newFolder(path.join(parent, `${ended.replaceAll(/[-:]|\.\d+/g, "")}-${spec.name}`));
    const unfiltered = copyTestFiles(out, folder, filter);
    const { cause, warnings } = await keepEvidence({ plan: reachable, out: folder }, up, test, filter);
    const likely = cause.id === unknownCause ? [] : [`likely cause: ${cause.text}`];
    const notes = [
      ...unasked,
      ...unfiltered,
      ...warnings,
      ...redactFolder(folder, filter),
      ...likely,
      `evidence: ${folder}`,
    ];
    return { folder, notes };
  } catch (error) {
    return { notes: [`the evidence could not be saved: ${failureMessage(error)}`] };
  }
}

/** Adds a number if the folder exists, because two tests can fail within a second. */
function newFolder(wanted: string): string {
  for (let i = 1; ; i++) {
    const folder = i === 1 ? wanted : `${wanted}-${i}`;
    if (mkdirSync(folder, { recursive: true }) !== undefined) return folder;
  }
}

/**
 * Copies what the borrower wrote, and hides the known secrets in every text file. Unlike a cell, a loan does not say
 * which files are reports.
 * @returns a warning for each file that could not be filtered
 */
function copyTestFiles(out: string, folder: string, filter: SecretFilter): string[] {
  const files: string[] = [];
  cpSync(out, folder, {
    recursive: true,
    filter: (file) => {
      if (path.basename(file).startsWith(".mesos-matrix")) return false;
      if (lstatSync(file).isFile()) files.push(path.relative(out, file));
      return true;
    },
  });
  return files.flatMap((name) => {
    // Our own file is filtered later, value by value.
    if (name === "cluster.json") return [];
    let isBinary = false;
    return filterOrWithhold(folder, name, (file) =>
      rewriteFile(file, (bytes) => {
        isBinary ||= bytes.includes(0);
        return isBinary ? bytes : Buffer.from(filter.known(bytes.toString("latin1")), "latin1");
      }),
    );
  });
}
