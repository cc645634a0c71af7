import type { PreparedCluster } from "../../plan/prepared-cluster";
import { type NotReady, proveReady } from "../../readiness/prove";
import { located } from "../inventory/host-addresses";
import type { UpOutcome } from "../worker/protocol";
import { waitForNames } from "./app-names";
import { keepApps } from "./apps";

/** Images on their way to hosts, how many of the cluster's containers exist, then what readiness still waits for. */
export type OnCreation = (phase: "images" | "create" | "ready", text: string) => void;

export interface Progress {
  readonly signal: AbortSignal;
  readonly onProgress: OnCreation;
}

/** The last step of `up`. @param leader who led when readiness was proven; apps may take minutes after that */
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

/** Proves that a cluster that was there before is ready now, and its apps are as its file says. */
export async function proveAgain(prepared: PreparedCluster, options: Progress): Promise<UpOutcome> {
  const { signal, onProgress } = options;
  const plan = located(prepared.plan);
  const proof = await proveReady(plan.readiness, { signal, onProgress: () => undefined });
  if (!("ready" in proof)) return notReady(proof, plan.cluster);
  const wrong = await keepApps(plan, (line) => onProgress("ready", line));
  if (wrong !== undefined) return { kind: "not-ready", message: `${plan.cluster} is not ready: ${wrong}` };
  return readyWithApps(prepared, proof.leader.key, options);
}

/** What `up` answers where readiness was not proven. */
export function notReady({ kind, message }: NotReady, name: string): UpOutcome {
  return { kind, message: kind === "not-ready" ? `${name} is ${message}` : message };
}
