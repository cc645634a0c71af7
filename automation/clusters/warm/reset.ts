import type { ClusterPlan } from "../../../plan/types";
import { proveReady } from "../../../readiness/prove";
import { keepApps } from "../change/apps";
import { detachOthers } from "../removal/attached";
import { forgetDrills } from "../inventory/fault-log";
import { localPlan } from "../inventory/deployed";
import { removeLeftovers } from "../inventory/engine-labels";
import { holdCluster } from "../inventory/holds/hold";
import { changeWarm } from "../inventory/warm-record";
import { endLeftoverProcesses } from "../../system/leftover-processes";
import { buildFrom, readBlueprint, type Blueprint } from "./blueprint";
import { awaitSignature, mountedFiles, signatureFrom, type ClusterSignature } from "./signature";
import { turnToReset } from "./slots";
import { secretVariables, uploadArchives } from "./uploads";

export interface ResetOptions {
  readonly onProgress: (line: string) => void;
  readonly signal?: AbortSignal;
  /** Takes the signature as soon as the cluster is ready, which gives a leftover scheduler less time to show itself. */
  readonly signsAtOnce?: true;
}

/**
 * Resets a warm cluster to a clean state by removing its tasks, containers and volumes, as `down` does, and
 * creating them again. Only the network and the stack are kept. The caller may already hold the cluster.
 * @returns the key of the leading master
 * @throws if any step fails; the cluster then stays in the state `resetting`, and is never used again
 */
export async function resetCluster(name: string, options: ResetOptions): Promise<string> {
  using _hold = holdCluster(name, "reset", { nested: true });
  changeWarm(name, { state: "resetting" });
  const plan = localPlan(name);
  if (plan === undefined) throw new Error("its plan is missing");
  const mounted = mountedFiles(plan);
  const blueprint = readBlueprint(name);
  await replaceContainers(plan, blueprint, options);
  // The next test starts the user's containers, so that it sees all that a scheduler among them does.
  const proof = await proveReady(plan.readiness, { ...options, starts: "before-apps" });
  if (!("ready" in proof)) throw new Error(proof.message);
  // Mesos answers only two requests for its metrics per second, so another observation would take half a second.
  const isCurrent = options.signsAtOnce === true && plan.apps.length === 0 && plan.readiness.task !== true;
  const known = isCurrent ? await signatureFrom(proof.seen, plan, mounted) : undefined;
  const sign = async (): Promise<ClusterSignature> => {
    const signed = known ?? (await awaitSignature(plan, options.signal, mounted));
    // Check for extra frameworks. A reset keeps the cluster's addresses, so a scheduler that outlived its
    // test can subscribe to the new master.
    if (signed.frameworks > blueprint.frameworks)
      throw new Error("a framework of an earlier test subscribed again\nmake the test stop its scheduler");
    return signed;
  };
  // Check for a scheduler left over from the last test before deploying the apps. Such a scheduler could hold
  // the offers that the apps need, and make their deployment time out.
  if (plan.apps.length > 0) await sign();
  const problem = await keepApps(plan, () => undefined);
  const { signature, leader } = await sign();
  if (problem !== undefined) throw new Error(problem);
  changeWarm(name, { state: "ready", signature });
  return leader;
}

async function replaceContainers(
  plan: ClusterPlan,
  blueprint: Blueprint,
  options: ResetOptions,
): Promise<void> {
  const name = plan.cluster;
  const [files, secrets] = await Promise.all([uploadArchives(plan), secretVariables(plan)]);

  endLeftoverProcesses(name);
  using _turn = await turnToReset(options.signal);
  await detachOthers(name, false, options.onProgress);
  const left = await removeLeftovers(name, undefined, { keepNetwork: true });
  if (left.length > 0) throw new Error(`could not remove ${left.join(", ")}`);
  // Discard the journal of injected faults that a killed drill may have left behind. The faults ended with the
  // old containers, so they must not be rolled back in the new ones.
  forgetDrills(name);

  options.signal?.throwIfAborted();
  await buildFrom(blueprint, plan, files, secrets);
}
