import { addAbortListener, once } from "node:events";
import * as path from "node:path";
import { ConfigError, type Problem } from "../../core/validation/problem";
import type { ClusterSpec } from "../../core/model/spec/spec";
import { PreconditionError } from "../../core/base/errors";
import { startProgram } from "../../core/system/program";
import type { Caller } from "../operations/caller";
import type { PreviewReport } from "../preview/report";

export interface PreviewJob {
  readonly spec: ClusterSpec;
  readonly file: string;
  readonly refresh: boolean;
}

type Answer =
  | { readonly report: PreviewReport }
  | { readonly problems: readonly Problem[] }
  | { readonly failure: string; readonly isPrecondition: boolean };

export type PreviewMessage = { readonly line: string } | Answer;

/** Compares a cluster with what is deployed, in a process of its own (preview-main.ts). */
export async function previewInChild(
  job: PreviewJob,
  { onProgress, signal }: Caller,
): Promise<PreviewReport> {
  const { child } = startProgram(process.execPath, [path.join(__dirname, "preview-main.js")], {
    // Use a separate process group, so that Ctrl-C reaches Pulumi only once.
    detached: true,
    stdio: ["ignore", 2, 2, "ipc"],
  });
  const answers: Answer[] = [];
  child.on("message", (message: PreviewMessage) => {
    if ("line" in message) onProgress(message.line);
    else answers.push(message);
  });
  // "close" never comes if the parent disconnects, and "exit" may come before the last message.
  const ended = Promise.all([once(child, "exit"), once(child, "disconnect")]);
  child.send(job, () => undefined);
  using _abort = addAbortListener(signal, () => child.connected && child.disconnect());
  await ended;
  signal.throwIfAborted();
  const [answer] = answers;
  if (answer === undefined)
    throw new Error(`the preview's process ended with ${child.signalCode ?? child.exitCode ?? "?"}`);
  if ("report" in answer) return answer.report;
  if ("problems" in answer) throw new ConfigError(answer.problems);
  throw answer.isPrecondition ? new PreconditionError(answer.failure) : new Error(answer.failure);
}
