import { addAbortListener } from "node:events";
import { realpathSync } from "node:fs";
import * as path from "node:path";
import { InvalidArgumentError } from "commander";
import { forThisShell } from "../../../core/system/invocation";
import { expectedFailure } from "../../../core/connection/failure";
import { defaultIdleTimeout } from "../../../core/records/warm-record";
import { ClusterError } from "../../../core/model/cluster-error";
import { lendCluster, type LendOptions, type Loan } from "../../library/lending/lend";
import type { Interruption } from "../../terminal/interruption";
import { rest, info, warn } from "../messages";
import { watchBorrower } from "./borrower";
import { clusterOf, exitCodes, type ClusterOptions } from "./cluster-options";

export interface LendCommandOptions extends Omit<ClusterOptions, "name"> {
  readonly reuse?: boolean;
  readonly idleTimeout?: number;
  readonly evidence?: string;
}

/**
 * `mesos-matrix lend [FILE]`: prints one line of JSON, which describes either a ready cluster or the error. It holds
 * the cluster until the caller writes a line, closes standard input or dies.
 */
export async function lendCommand(
  file: string | undefined,
  options: LendCommandOptions,
  interruption: Interruption,
): Promise<number> {
  const { signal, giveUp } = interruption;
  using borrower = watchBorrower();
  const unwanted = new AbortController();
  const start = { over: false };
  const answer = (value: object): void => {
    if (!start.over) process.stdout.write(`${JSON.stringify(value)}\n`);
    start.over = true;
  };
  void borrower.ended.then(() => {
    if (!start.over) unwanted.abort();
  });
  const interrupted = new Promise<void>((resolve) => addAbortListener(signal, () => resolve()));
  const use = async ({ endpoints, env, reused, saveEvidence }: Loan): Promise<void> => {
    rest();
    info(`${endpoints.cluster} is ready, and stays up until standard input closes`);
    answer({ cluster: endpoints.cluster, reused, env, endpoints });
    const end = await Promise.race([borrower.ended, interrupted]);
    if (end !== "passed" && !signal.aborted) await saveEvidence();
  };
  try {
    const spec = clusterOf(file, options);
    interruption.cleaning = () => "cleaning up; after another Ctrl-C, that continues in the background";
    const stop = AbortSignal.any([signal, unwanted.signal]);
    await lendCluster(spec, use, {
      ...settingsOf(file, options),
      signal: stop,
      giveUp,
      onProgress: info,
      warn,
    });
    return signal.aborted ? 130 : 0;
  } catch (error) {
    const failure = failureOf(error, signal.aborted, unwanted.signal.aborted);
    if (failure === undefined) throw error;
    warn(failure.error);
    answer({ ...failure, error: forThisShell(failure.error) });
    return failure.exitCode;
  }
}

function settingsOf(
  file: string | undefined,
  { reuse, idleTimeout, evidence }: LendCommandOptions,
): Pick<LendOptions, "reuse" | "evidence"> {
  // Use the file's folder, because an IDE and a build tool often start the same test in different folders.
  const folder = file === undefined ? process.cwd() : realpathSync(path.dirname(file));
  return {
    reuse: reuse === true ? { folder, idleTimeout: idleTimeout ?? defaultIdleTimeout } : undefined,
    evidence: evidence === undefined ? undefined : path.resolve(evidence),
  };
}

/** Returns undefined for an error that indicates a bug of ours. */
function failureOf(
  error: unknown,
  interrupted: boolean,
  unwanted: boolean,
): { readonly error: string; readonly exitCode: number } | undefined {
  if (error instanceof ClusterError && !interrupted)
    return { error: error.message, exitCode: error.kind === "not-removed" ? 1 : exitCodes[error.kind] };
  if (interrupted) return { error: "interrupted", exitCode: 130 };
  if (error instanceof InvalidArgumentError) return { error: error.message, exitCode: 2 };
  const expected = expectedFailure(error);
  if (expected !== undefined)
    return { error: expected.message, exitCode: { tool: 1, config: 2, precondition: 3 }[expected.kind] };
  const early =
    "standard input or the caller ended before the cluster was ready\ngive lend a pipe, and keep it open for as long as you need the cluster";
  return unwanted ? { error: early, exitCode: 2 } : undefined;
}
