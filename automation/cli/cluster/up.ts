import * as path from "node:path";
import type { ClusterChange } from "../../../plan/cluster-change";
import type { PreparedCluster } from "../../../plan/prepared-cluster";
import { engineFacts } from "../../clusters/checks/engine-review";
import { planChange } from "../../clusters/change/change";
import { dangerRefusal } from "../../clusters/change/danger-text";
import { prepareLibmesos } from "../../clusters/checks/libmesos";
import { proveAgain } from "../../clusters/change/prove-again";
import { changeRecord } from "../../clusters/inventory/cluster-record";
import { isStillDeployed, localPlan } from "../../clusters/inventory/deployed";
import { same } from "../../../plan/changes/same";
import { clusterNotes } from "../../../plan/notes";
import { PreconditionError } from "../../../engine/precondition";
import { isKnown } from "../../clusters/pulumi/backend";
import { installPlugins } from "../../clusters/pulumi/plugins";
import { requireEndpoints } from "../../clusters/access/connect";
import { leftoversOf } from "../../clusters/inventory/engine-labels";
import { requireNeverWarm } from "../../clusters/warm/blueprint";
import { newOwnership } from "../../clusters/inventory/ownership";
import { after } from "../../clusters/inventory/expiry";
import { extendCluster } from "../../clusters/inventory/lease";
import { holdCluster, requireHoldable } from "../../clusters/inventory/holds/hold";
import { located } from "../../clusters/inventory/host-addresses";
import { requireOpenssl } from "../../clusters/security/authority";
import { keptClusterLines } from "../../report/summary";
import type { UpJob } from "../../worker/protocol";
import { concurrentChangeOutcome, type UpOutcome } from "../../clusters/pulumi/up-outcome";
import { startWorker, withSignalForwarding } from "../../worker/spawn";
import { deployedUnlessAbandoned } from "./abandoned";
import { clusterOf, exitCodes, type ClusterOptions } from "./cluster-options";
import type { Interruption } from "../interruption";
import { answer, rest, say, warn, working } from "../messages";
import { currentCommandLine } from "../typed";
import { readyText } from "./ready-text";

export interface UpCommandOptions extends ClusterOptions {
  /** The lifetime in seconds, which overrides the file's `ttl`. */
  readonly ttl?: number;
  readonly refreshImages?: boolean;
  readonly json?: boolean;
  readonly yes?: boolean;
  readonly keep?: boolean;
  readonly fixedPorts?: boolean;
}

/**
 * `mesos-matrix up [FILE] [-- CMD...]`: starts a cluster. If CMD is given, this runs it and returns its exit
 * code. Otherwise the cluster is left running.
 */
export async function upCommand(
  given: { readonly file: string | undefined; readonly command: readonly string[] },
  options: UpCommandOptions,
  interruption: Interruption,
): Promise<number> {
  const written = clusterOf(given.file, options);
  const { ttl } = options;
  const spec = { ...written, ttl: ttl ?? written.ttl };
  requireNeverWarm(spec.name);
  requireHoldable(spec.name, "update");
  working(`looking for the images of ${spec.name}`);
  const { signal } = interruption;
  // Query the Docker engine first, so that a hung engine is detected quickly by this call's short timeout. The
  // result is cached for the planning step.
  if (spec.target.kind === "local") await engineFacts();
  await requireOpenssl([spec]);
  const here = { image: undefined, env: process.env };
  const libmesos =
    given.command.length === 0 ? undefined : await prepareLibmesos(spec, here, { say, signal });
  const isToStay = given.command.length === 0 || options.keep === true;
  const deployed = await deployedUnlessAbandoned(spec.name, isToStay, interruption);
  const existing = deployed?.ownership;
  if (ttl !== undefined && existing !== undefined && existing.expires === undefined) {
    throw new PreconditionError(
      `${spec.name} was created without a ttl, and cannot get one later\nleave out --ttl, or first run: mesos-matrix down ${spec.name}`,
    );
  }
  // Never remove a cluster that existed before this command.
  const keep = existing !== undefined || options.keep === true;
  const isTemporary = !keep && !isToStay;
  const change = await planChange(spec, {
    deployed,
    ownership: existing ?? newOwnership(spec, isTemporary ? { kind: "process" } : undefined),
    refresh: options.refreshImages === true,
    fixedPorts: options.fixedPorts,
    inStages: options.isUpgrade === true,
    onReview: (review) => clusterNotes(spec, review).forEach(say),
    say,
    signal,
  });
  const refusal = options.yes === true ? undefined : dangerRefusal(change);
  if (refusal !== undefined) {
    warn(refusal);
    return 2;
  }
  await installPlugins([spec.target.kind], { say, signal });
  using _hold = isTemporary ? holdCluster(spec.name, "test", { work: "up" }) : undefined;
  interruption.cleaning = () =>
    keep ? `${spec.name} stays` : `removing ${spec.name}; Ctrl-C again leaves it as it is`;
  working(existing === undefined ? `starting ${spec.name}` : `updating ${spec.name}`);
  // Skip the worker process only if nothing changed and the Pulumi backend is local. With a remote backend, the
  // worker is still needed to update the local cluster record, which `status` and `env` depend on.
  const skip = change.unchanged && isKnown(spec.name) === true;
  const isFresh = existing === undefined && !skip;
  // As in a cell, a new cluster's own containers start with the test.
  const deferred = isFresh && given.command.length > 0 ? { startsContainers: true as const } : {};
  const apply = (one: ClusterChange): Promise<UpOutcome> =>
    bringUp({ kind: "up", change: one, keepFailed: keep, ...deferred }, interruption);
  const up = skip
    ? await checkReady(change.after, signal)
    : await (options.isUpgrade === true ? upgrade(change, apply, signal) : apply(change));
  const prepared = (up.kind === "ready" ? up.moved : undefined) ?? change.after;
  // Commands such as `upgrade` read the recorded file, so it must be the one that the cluster's plan came from.
  if (up.kind === "ready" || (up.kind !== "locked" && same(localPlan(spec.name), prepared.plan))) {
    const { image, masters, agents } = options;
    const file = given.file === undefined ? undefined : path.resolve(given.file);
    changeRecord(spec.name, { given: { file, image, masters, agents } });
  }
  if (up.kind !== "ready") {
    if (interruption.giveUp.aborted)
      warn(`${spec.name} was not removed\nremove it with: mesos-matrix down ${spec.name}`);
    if (signal.aborted) {
      // Tell the user that the interrupted cluster was removed, but only for a local cluster with no leftovers.
      const here = spec.target.kind === "local";
      if (here && !keep && (await leftoversOf(spec.name)).length === 0) say(`${spec.name} is removed`);
      return 130;
    }
    warn(up.message);
    if (up.kind !== "precondition" && up.kind !== "locked") say(inspectionHint(spec.name, keep));
    return exitCodes[up.kind];
  }
  if (ttl !== undefined && existing !== undefined) {
    const expires = await extendCluster(spec.name, after(new Date(), ttl));
    if (expires !== undefined) say(`${spec.name} lives until ${expires}`);
  }
  const noLeader = (): Error => lostLeader(spec.name);
  if (given.command.length === 0) {
    const endpoints = await requireEndpoints(located(prepared.plan), { leader: up.leader, noLeader });
    answer(options, endpoints, readyText(endpoints));
    return 0;
  }
  // An unchanged `up` spends most of its time loading modules, and does not need these.
  const { runCommandOn } = await import("./up-test.js");
  const { remove } = await import("./down.js");
  const test = { command: given.command, leader: up.leader, libmesos, isFresh, noLeader };
  const end = await runCommandOn(prepared, test, signal).catch((error: unknown) => ({ error }));
  if ("message" in end) warn(end.message);
  else if (options.keep === true) keptClusterLines(spec.name).forEach(say);
  if (!keep) working(`removing ${spec.name}`);
  const removed = keep || (await remove(spec.name, interruption));
  if (signal.aborted) return 130;
  if ("error" in end) throw end.error;
  if ("code" in end) return end.code === 0 && !removed ? 1 : end.code;
  if (keep || removed) say(inspectionHint(spec.name, keep));
  return exitCodes[end.kind];
}

/** Suggests how to investigate a cluster that did not become ready. */
function inspectionHint(name: string, kept: boolean): string {
  if (!kept) return `it was removed; to keep it for inspection: ${currentCommandLine("up", ["--keep"])}`;
  const [status, logs, down] = ["status", "logs", "down"].map((verb) => `mesos-matrix ${verb} ${name}`);
  return `it still exists; inspect it with ${status} or ${logs}\nto remove it: ${down}`;
}

function lostLeader(name: string): Error {
  return new PreconditionError(`${name} lost its leading master right after it became ready\nrun up again`);
}

/** Checks whether an existing cluster is ready. Used if there are no changes to apply. */
async function checkReady(cluster: PreparedCluster, signal: AbortSignal): Promise<UpOutcome> {
  try {
    return await proveAgain(cluster, { signal, onProgress: (_phase, text) => working(text) });
  } finally {
    rest();
  }
}

/** Applies an upgrade, one node at a time if it replaces containers. */
async function upgrade(
  change: ClusterChange,
  apply: (change: ClusterChange) => Promise<UpOutcome>,
  signal: AbortSignal,
): Promise<UpOutcome> {
  const { applyInStages, findStages } = await import("../../clusters/change/in-stages.js");
  const stages = await findStages(change, signal);
  if (stages.length === 0) return apply(change);
  const { name, masters } = change.after.spec;
  // Each stage's worker holds the cluster too, but only until that stage ends.
  using _hold = holdCluster(name, "update");
  if (!(await isStillDeployed(name, change.before))) return concurrentChangeOutcome(name);
  return await applyInStages(change, stages, {
    to: masters.commit ?? masters.version,
    apply,
    onStep: say,
    signal,
  });
}

async function bringUp(job: UpJob, interruption: Interruption): Promise<UpOutcome> {
  const worker = startWorker(job, ({ text, warning }) => {
    if (text !== "") (warning === true ? warn : working)(text);
  });
  const end = await withSignalForwarding(worker, interruption);
  rest();
  return "answer" in end
    ? end.answer
    : { kind: "error", message: `the worker process ended unexpectedly (${end.died})` };
}
