import type { PreparedCluster } from "../../plan/prepared-cluster";
import { type NotReady, proveReady } from "../../readiness/prove";
import { located } from "../inventory/host-addresses";
import type { UpOutcome } from "../worker/protocol";
import { waitForNames } from "./app-names";
import { keepApps } from "./apps";

/** Reports the progress of `up`: image uploads, container counts, and then the unmet readiness conditions. */
export type OnCreation = (phase: "images" | "create" | "ready", text: string) => void;

export interface Progress {
  readonly signal: AbortSignal;
  readonly onProgress: OnCreation;
}

/**
 * The last step of `up`: waits for the cluster's apps, and returns the outcome.
 * @param leader the leading master when the cluster became ready; it is left out of the outcome if the
 * cluster has apps, because the leader may change while they deploy
 */
export async function readyWithApps(
  prepared: PreparedCluster,
  leader: string | undefined,
  { signal, onProgress }: Progress,
): Promise<UpOutcome> {
  if (prepared.plan.apps.length === 0) return { kind: "ready", leader };
  const say = (line: string): void => onProgress("ready", line);
  await waitForNames({ ...prepared, plan: located(prepared.plan) }, { say, signal });
  return { kind: "ready" };
}

/** Checks that an existing cluster is ready, and that its apps match its config file. */
export async function proveAgain(prepared: PreparedCluster, options: Progress): Promise<UpOutcome> {
  const { signal, onProgress } = options;
  const plan = located(prepared.plan);
  const proof = await proveReady(plan.readiness, { signal, onProgress: () => undefined });
  if (!("ready" in proof)) return notReady(proof, plan.cluster);
  const problem = await keepApps(plan, (line) => onProgress("ready", line));
  if (problem !== undefined)
    return { kind: "not-ready", message: `${plan.cluster} is not ready: ${problem}` };
  return readyWithApps(prepared, proof.leader.key, options);
}

/** Converts a readiness failure to the outcome of `up`. */
export function notReady({ kind, message }: NotReady, name: string): UpOutcome {
  return { kind, message: kind === "not-ready" ? `${name} is ${message}` : message };
}
