import { writeFileSync } from "node:fs";
import { text } from "node:stream/consumers";
import { errorMessage } from "../base/errors";
import { survivingKill } from "../system/survive-kill";
import type { ReadinessPlan } from "../model/plan";
import { cellStartsVariable, newClusterVariable, reportVariable } from "../model/update-variables";
import { proveReady } from "./prove";

/**
 * Entry point of the readiness resource. Reads a ReadinessPlan from stdin; exits with 0 when ready, or 4 on
 * timeout.
 */
async function main(): Promise<number> {
  const input = await text(process.stdin);
  const plan = JSON.parse(input) as ReadinessPlan;
  const isNew = process.env[newClusterVariable] !== undefined;
  // The first check of a local cluster changes nothing and opens no connection to a host, so it can simply be killed.
  return isNew && plan.hosts.every(({ kind }) => kind === "local")
    ? check(plan, isNew, new AbortController().signal)
    : survivingKill(input, (signal) => check(plan, isNew, signal));
}

async function check(plan: ReadinessPlan, isNew: boolean, signal: AbortSignal): Promise<number> {
  const options = { signal, onProgress: (line: string) => void process.stderr.write(`${line}\n`) };
  const failure = isNew ? undefined : await (await import("./rollout/rollout.js")).rollOut(plan, options);
  const starts = process.env[cellStartsVariable] === "true" ? "before-apps" : "all";
  let proof = failure ?? (await proveReady(plan, { ...options, starts }));
  // This must not wait for the end of the update: the apps are deployed next, and the update may fail.
  const culprit = "ready" in proof ? undefined : proof.blame?.container;
  const isMesosReady =
    "ready" in proof || plan.nodes.some(({ user, container }) => user !== undefined && container === culprit);
  if (!isNew && isMesosReady) {
    const hasRestarted = await (await import("./rollout/gone-agents.js")).dismissOldIds(plan, [], options);
    if (hasRestarted && "ready" in proof) proof = await proveReady(plan, { ...options, starts });
  }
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
