import { rmSync } from "node:fs";
import * as path from "node:path";
import type { ClusterChange } from "../../../plan/cluster-change";
import type { TestLibmesos } from "../../../plan/test-libmesos";
import type { PreparedCluster } from "../../../plan/prepared-cluster";
import { runChild, shellCode } from "../../system/child-process";
import { engineFacts } from "../../cluster/engine-review";
import { findEndpoints, testEnvironment } from "../../cluster/endpoints";
import { planChange } from "../../cluster/change";
import { dangerRefusal } from "../../cluster/danger-text";
import { prepareLibmesos } from "../../cluster/libmesos";
import { proveAgain } from "../../cluster/prove-again";
import { recordEarlier } from "../../drills/earlier";
import { changeRecord } from "../../inventory/cluster-record";
import { localPlan } from "../../inventory/deployed";
import { same } from "../../../plan/changes/same";
import { tempFolder } from "../../system/temp-folders";
import { clusterNotes } from "../../../plan/notes";
import { PreconditionError } from "../../../engine/precondition";
import { isKnown } from "../../pulumi/backend";
import { installPlugins } from "../../pulumi/plugins";
import { reachCluster } from "../../cluster/connect";
import { leftoversOf } from "../../inventory/engine-labels";
import { commandWithVariables } from "../../matrix/cell/test-variables";
import { requireNeverWarm } from "../../matrix/warm/blueprint";
import { newOwnership } from "../../inventory/ownership";
import { after } from "../../inventory/expiry";
import { extendCluster } from "../../inventory/lease";
import { holdCluster, requireHoldable } from "../../inventory/hold";
import { located } from "../../inventory/host-addresses";
import { requireOpenssl } from "../../cluster/authority";
import { testAccess } from "../../cluster/test-access";
import { observeContact } from "../../cluster/contact";
import { keptClusterLines, noFramework } from "../../report/summary";
import type { UpOutcome } from "../../worker/protocol";
import { startWorker, withSignalForwarding } from "../../worker/spawn";
import { deployedUnlessAbandoned } from "./abandoned";
import { clusterOf, exitCodes, type ClusterOptions } from "./cluster-options";
import { remove } from "./down";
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
  const up = skip ? await checkReady(change.after, signal) : await bringUp(change, keep, interruption);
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
  if (given.command.length === 0) {
    const endpoints = (await findEndpoints(located(prepared.plan), up.leader)) ?? lostLeader(spec.name);
    answer(options, endpoints, readyText(endpoints));
    return 0;
  }
  const end = await runCommandOn(
    prepared,
    { leader: up.leader, libmesos, isFresh: existing === undefined },
    given.command,
    signal,
  ).catch((error: unknown) => ({
    error,
  }));
  if (options.keep === true) keptClusterLines(spec.name).forEach(say);
  if (!keep) working(`removing ${spec.name}`);
  const removed = keep || (await remove(spec.name, interruption));
  if (signal.aborted) return 130;
  if (typeof end !== "number") throw end.error;
  return end === 0 && !removed ? 1 : end;
}

/** Suggests how to investigate a cluster that did not become ready. */
function inspectionHint(name: string, kept: boolean): string {
  if (!kept) return `it was removed; to keep it for inspection: ${currentCommandLine("up", ["--keep"])}`;
  const [status, logs, down] = ["status", "logs", "down"].map((verb) => `mesos-matrix ${verb} ${name}`);
  return `it still exists; inspect it with ${status} or ${logs}\nto remove it: ${down}`;
}

function lostLeader(name: string): never {
  throw new PreconditionError(`${name} lost its leading master right after it became ready\nrun up again`);
}

/** Checks whether an existing cluster is ready. Used if there are no changes to apply. */
async function checkReady(cluster: PreparedCluster, signal: AbortSignal): Promise<UpOutcome> {
  try {
    return await proveAgain(cluster, { signal, onProgress: (_phase, text) => working(text) });
  } finally {
    rest();
  }
}

async function bringUp(
  change: ClusterChange,
  keepFailed: boolean,
  interruption: Interruption,
): Promise<UpOutcome> {
  const worker = startWorker({ kind: "up", change, keepFailed }, ({ text, warning }) => {
    if (text !== "") (warning === true ? warn : working)(text);
  });
  const end = await withSignalForwarding(worker, interruption);
  rest();
  return "answer" in end
    ? end.answer
    : { kind: "error", message: `the worker process ended unexpectedly (${end.died})` };
}

async function runCommandOn(
  { spec, ownership, plan }: PreparedCluster,
  {
    leader,
    libmesos,
    isFresh,
  }: {
    readonly leader: string | undefined;
    readonly isFresh: boolean;
    readonly libmesos: TestLibmesos | undefined;
  },
  command: readonly string[],
  signal: AbortSignal,
): Promise<number> {
  using _earlier = await recordEarlier(plan, { isFresh, signal });
  const out = tempFolder("up");
  try {
    const about = { cell: ownership.cell, tag: spec.masters.version, out, libmesos };
    return await reachCluster(
      located(plan),
      async ({ endpoints = lostLeader(spec.name) }) => {
        using access = await testAccess(plan, endpoints);
        const env = { ...testEnvironment(endpoints, about), ...access.variables };
        const argv = commandWithVariables(command, env);
        const contactSoFar = await observeContact(located(plan).readiness);
        const code = shellCode(await runChild({ argv, env, timeout: undefined, signal, log: undefined }));
        if (code === 0 && (await contactSoFar()) === "none")
          say(`${noFramework}; the master's address was in MESOS_MATRIX_MASTER`);
        return code;
      },
      signal,
      leader,
    );
  } finally {
    rmSync(out, { recursive: true, force: true });
  }
}
