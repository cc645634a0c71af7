import * as path from "node:path";
import { identityOf } from "../../../plan/identity";
import { dangerRefusal } from "../../clusters/change/danger-text";
import { leftoversOf } from "../../clusters/inventory/engine-labels";
import { holdCluster } from "../../clusters/inventory/holds/hold";
import { applyUp, lostLeader, planUp, readyEndpoints } from "../../operations/up";
import { clusterOf, exitCodes, type ClusterOptions } from "./cluster-options";
import type { Interruption } from "../interruption";
import { answer, commandCaller, say, warn, working } from "../messages";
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
  const spec = clusterOf(given.file, options);
  const { signal } = interruption;
  const caller = commandCaller(interruption);
  const { image, masters, agents } = options;
  const file = given.file === undefined ? undefined : path.resolve(given.file);
  const request = { ...options, given: { file, image, masters, agents }, hasTest: given.command.length > 0 };
  const planned = await planUp(spec, request, caller);
  const { change, keep, isTemporary, libmesos } = planned;
  const refusal = options.yes === true ? undefined : dangerRefusal(change);
  if (refusal !== undefined) {
    warn(refusal);
    return 2;
  }
  using _hold = isTemporary ? holdCluster(spec.name, "test", { work: "up" }) : undefined;
  interruption.cleaning = () =>
    keep ? `${spec.name} stays` : `removing ${spec.name}; Ctrl-C again leaves it as it is`;
  const { up, prepared, isFresh } = await applyUp(planned, caller);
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
  const noLeader = (): Error => lostLeader(spec.name);
  if (given.command.length === 0) {
    const endpoints = await readyEndpoints(prepared, up.leader);
    answer(options, endpoints, readyText(endpoints));
    return 0;
  }
  // An unchanged `up` spends most of its time loading modules, and does not need these.
  const { runCommandOn } = await import("./up-test.js");
  const { keptClusterLines } = await import("../../report/summary.js");
  const { remove } = await import("./down.js");
  const test = { command: given.command, leader: up.leader, libmesos, isFresh, noLeader };
  const end = await runCommandOn(prepared, test, signal).catch((error: unknown) => ({ error }));
  if ("message" in end) warn(end.message);
  else if (options.keep === true) keptClusterLines(spec.name).forEach(say);
  if (!keep) working(`removing ${spec.name}`);
  const removed =
    keep || (await remove(spec.name, interruption, { identity: identityOf(prepared.ownership) }));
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
