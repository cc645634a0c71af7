import { writeFileSync } from "node:fs";
import { text } from "node:stream/consumers";
import { errorMessage } from "../engine/error-message";
import type { ReadinessPlan } from "../plan/types";
import { proveReady } from "./prove";
import { newClusterVariable, reportVariable } from "./variables";

/**
 * Entry point of the readiness resource. Reads a ReadinessPlan from stdin; exits with 0 when ready, or 4 on
 * timeout.
 */
async function main(): Promise<number> {
  const plan = JSON.parse(await text(process.stdin)) as ReadinessPlan;
  const cancel = new AbortController();
  process.once("SIGTERM", () => {
    cancel.abort();
  });
  const options = {
    signal: cancel.signal,
    onProgress: (line: string) => void process.stderr.write(`${line}\n`),
  };
  const isNew = process.env[newClusterVariable] !== undefined;
  const failure = isNew ? undefined : await (await import("./rollout.js")).rollOut(plan, options);
  const proof = failure ?? (await proveReady(plan, options));
  if ("ready" in proof) {
    process.stdout.write(`${JSON.stringify({ leader: proof.leader.key })}\n`);
    return 0;
  }
  const report = process.env[reportVariable];
  if (report !== undefined && report !== "") writeFileSync(report, JSON.stringify(proof));
  process.stderr.write(`${proof.message}\n`);
  return 4;
}

main().then(
  (code) => {
    process.exitCode = code;
  },
  (error: unknown) => {
    process.stderr.write(`${errorMessage(error)}\n`);
    process.exitCode = 1;
  },
);
