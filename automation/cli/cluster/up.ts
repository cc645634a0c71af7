import * as path from "node:path";
import { advise } from "../../../core/base/advice";
import { identityOf } from "../../../core/model/identity";
import { dangerRefusal } from "../../../core/change/danger-text";
import { findOpenPorts } from "../../../core/hosts/open-ports";
import { leftoversOf } from "../../../core/inventory/engine-labels";
import { holdCluster } from "../../../core/records/holds/hold";
import { applyUp, planUp, readyEndpoints, type PlannedUp } from "../../operations/up";
import { clusterOf, exitCodes, type ClusterOptions } from "./cluster-options";
import type { Interruption } from "../../terminal/interruption";
import { answer, commandCaller, info, warn, working } from "../messages";
import { currentCommandLine } from "../typed";
import { readyText } from "./ready-text";
import type { UpFailure } from "../../../core/model/cluster-change";
import type { ReadyCluster } from "./up-test";
import { crowdingNotes } from "../../../core/placement/crowding";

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
  const caller = commandCaller(interruption);
  const { image, masters, agents, ttl } = options;
  const file = given.file === undefined ? undefined : path.resolve(given.file);
  const hasTest = given.command.length > 0;
  const planned = await planUp(
    spec,
    { ...options, given: { file, image, masters, agents, ...(ttl === undefined ? {} : { ttl }) }, hasTest },
    caller,
  );

  const origin = { file: given.file, hasOverrides: hasOverrides(options) };
  const refusal = options.yes === true ? undefined : dangerRefusal(planned.change, origin);
  if (refusal !== undefined) {
    warn(refusal);
    return 2;
  }

  using _hold = planned.isTemporary ? holdCluster(spec.name, "test", { work: "up" }) : undefined;
  interruption.cleaning = () =>
    planned.keep ? `${spec.name} stays` : `removing ${spec.name}; Ctrl-C again leaves it as it is`;
  const { up, prepared, isFresh } = await applyUp(planned, caller);
  if (up.kind !== "ready") return await reportFailure(up, planned, interruption);

  for (const line of crowdingNotes(prepared.plan)) warn(line);
  for (const line of (await findOpenPorts(prepared.plan)).lines) info(line);

  if (hasTest)
    return await testAndRemove(
      given.command,
      { ...planned, prepared, isFresh, leader: up.leader },
      interruption,
    );
  const endpoints = await readyEndpoints(prepared, up.leader);
  answer(options, endpoints, readyText(endpoints));
  return 0;
}

function hasOverrides({ name, mesos, image, fixedPorts }: UpCommandOptions): boolean {
  return (name ?? mesos ?? image ?? fixedPorts) !== undefined;
}

/** Prints why the cluster did not become ready and whether it still exists, and returns the exit code. */
async function reportFailure(
  up: UpFailure,
  { spec: { name, target }, keep }: PlannedUp,
  { signal, giveUp }: Interruption,
): Promise<number> {
  if (giveUp.aborted)
    warn(`${name} was not removed\nremove it with: ${advise("down", { name, kind: "lasting" })}`);
  if (signal.aborted) {
    // Only the local engine is checked for leftovers, so nothing is claimed about other hosts.
    if (target.kind === "local" && !keep && (await leftoversOf(name)).length === 0)
      info(`${name} is removed`);
    return 130;
  }
  warn(up.message);
  if (up.kind !== "precondition" && up.kind !== "locked") info(inspectionHint(name, keep));
  return exitCodes[up.kind];
}

/** Runs the user's command, removes the cluster unless it is to stay, and returns the exit code. */
async function testAndRemove(
  command: readonly string[],
  cluster: ReadyCluster,
  interruption: Interruption,
): Promise<number> {
  // An unchanged `up` spends most of its time loading modules, and does not need these.
  const { runCommandOn } = await import("./up-test.js");
  const { keptClusterLines } = await import("../../report/summary.js");
  const { remove } = await import("./down.js");
  const { spec, request, prepared, keep } = cluster;
  const { signal } = interruption;

  const end = await runCommandOn(cluster, command, signal).catch((error: unknown) => ({ error }));
  if ("message" in end) warn(end.message);
  else if (request.keep === true) keptClusterLines(spec.name).forEach(info);

  if (!keep) working(`removing ${spec.name}`);
  const removalFailed =
    !keep && !(await remove(spec.name, interruption, { identity: identityOf(prepared.ownership) }));

  if (signal.aborted) return 130;
  if ("error" in end) throw end.error;
  if ("code" in end) return end.code === 0 && removalFailed ? 1 : end.code;
  if (!removalFailed) info(inspectionHint(spec.name, keep));
  return exitCodes[end.kind];
}

/** Suggests how to investigate a cluster that did not become ready. */
function inspectionHint(name: string, kept: boolean): string {
  if (!kept) return `it was removed; to keep it for inspection: ${currentCommandLine("up", ["--keep"])}`;
  const down = advise("down", { name, kind: "lasting" });
  return `it still exists; inspect it with ${advise("status", name)} or ${advise("logs", name)}\nto remove it: ${down}`;
}
