import { rmSync } from "node:fs";
import * as path from "node:path";
import { InvalidArgumentError } from "commander";
import { defaultCluster, loadClusterFile } from "../../../config/load";
import type { ClusterSpec } from "../../../config/spec";
import type { PreparedCluster } from "../../../plan/prepared-cluster";
import type { ClusterPlan } from "../../../plan/types";
import { runChild, shellCode } from "../../system/child-process";
import { findEndpoints, testEnvironment } from "../../cluster/endpoints";
import { prepareCluster } from "../../cluster/prepare";
import { proveAgain } from "../../cluster/prove-again";
import { tasksAtRisk } from "../../cluster/tasks-at-risk";
import { refuseHere, reviewHere } from "../../cluster/engine-review";
import { changeRecord, readRecord } from "../../inventory/cluster-record";
import { tempFolder } from "../../system/temp-folders";
import { clusterNotes } from "../../../plan/notes";
import { PreconditionError } from "../../../engine/precondition";
import { isKnown } from "../../pulumi/backend";
import { planInStack } from "../../preview/deployed";
import { nothingToDo } from "../../preview/nothing-to-do";
import { refusal, unconfirmedDangers } from "../../preview/unconfirmed";
import { reachCluster } from "../../cluster/connect";
import { leftoversOf } from "../../inventory/engine-labels";
import { withVariables } from "../../matrix/cell/test-variables";
import { findCluster, newOwnership } from "../../inventory/find-cluster";
import { located } from "../../inventory/host-addresses";
import { wasUnused } from "../../cluster/unused";
import { keptLines, noFramework } from "../../report/summary";
import type { UpOutcome } from "../../worker/protocol";
import { startWorker, underSignals } from "../../worker/spawn";
import { remove } from "./down";
import type { Interruption } from "../interruption";
import { answer, rest, say, warn, working } from "../messages";
import { givenCommand } from "../typed";
import { readyText } from "./ready-text";

export interface UpCommandOptions {
  readonly mesos?: string;
  readonly image?: string;
  readonly name?: string;
  readonly masters?: number;
  readonly agents?: number;
  readonly refreshImages?: boolean;
  readonly json?: boolean;
  readonly yes?: boolean;
  readonly keep?: boolean;
  readonly fixedPorts?: boolean;
}

const exitCodes = { "not-ready": 4, "wrong-version": 1, precondition: 3, locked: 3, error: 1 };

/** `mesos-matrix up [FILE] [-- CMD...]`. Without CMD the cluster stays; with it the exit code is CMD's. */
export async function upCommand(
  given: { readonly file: string | undefined; readonly command: readonly string[] },
  options: UpCommandOptions,
  interruption: Interruption,
): Promise<number> {
  const spec = clusterOf(given.file, options);
  working(`looking for the images of ${spec.name}`);
  const review = await reviewHere(spec);
  clusterNotes(spec, review).forEach(say);
  refuseHere(spec.name, review);
  const { signal } = interruption;
  const deployed = readRecord(spec.name)?.plan ?? (await unrecordedPlan(spec.name));
  const existing = await findCluster(spec.name, deployed);
  const ownership = existing ?? newOwnership(spec);
  const prepared = await prepareCluster(spec, ownership, {
    say,
    signal,
    kept: existing === undefined ? undefined : deployed?.images,
    deployed,
    refresh: options.refreshImages === true,
    fixedPorts: options.fixedPorts,
  });
  const done = existing !== undefined && options.refreshImages !== true && (await nothingToDo(prepared));
  if (existing !== undefined && !done && options.yes !== true) {
    const dangers = await unconfirmedDangers(prepared);
    if (dangers.length > 0) {
      warn(refusal(spec.name, dangers));
      return 2;
    }
    const lost =
      deployed === undefined || spec.confirm.includes("tasks-lost")
        ? []
        : await tasksAtRisk(deployed, prepared.plan);
    if (lost.length > 0) {
      warn(
        [
          `this change of ${spec.name} ends tasks, and nothing was changed:`,
          ...lost.map((line) => `  ! ${line}`),
        ].join("\n"),
      );
      warn("to apply it anyway, give --yes, or write confirm: [tasks-lost]");
      return 2;
    }
  }
  // A cluster that was there before stays.
  const keep = existing !== undefined || options.keep === true;
  interruption.cleaning = () =>
    keep ? `${spec.name} stays` : `removing ${spec.name}; Ctrl-C again leaves it as it is`;
  working(existing === undefined ? `starting ${spec.name}` : `updating ${spec.name}`);
  const up = done ? await look(prepared, signal) : await bringUp(prepared, keep, interruption);
  const { image, masters, agents } = options;
  changeRecord(spec.name, {
    given: { file: given.file === undefined ? undefined : path.resolve(given.file), image, masters, agents },
  });
  if (up.kind !== "ready") {
    if (interruption.giveUp.aborted)
      warn(`${spec.name} is left as it is; remove it with: mesos-matrix down ${spec.name}`);
    if (signal.aborted) {
      // Only this machine's engine is asked.
      const here = spec.target.kind === "local";
      if (here && !keep && (await leftoversOf(spec.name)).length === 0) say(`${spec.name} is removed`);
      return 130;
    }
    warn(up.message);
    if (up.kind !== "precondition" && up.kind !== "locked") say(howToLook(spec.name, keep));
    return exitCodes[up.kind];
  }
  if (given.command.length === 0) {
    const endpoints = (await findEndpoints(located(prepared.plan), up.leader)) ?? lostLeader(spec.name);
    answer(options, endpoints, readyText(endpoints));
    return 0;
  }
  const end = await runCommandOn(prepared, up.leader, given.command, signal).catch((error: unknown) => ({
    error,
  }));
  if (options.keep === true) keptLines(spec.name).forEach(say);
  if (!keep) working(`removing ${spec.name}`);
  const removed = keep || (await remove(spec.name, interruption));
  if (signal.aborted) return 130;
  if (typeof end !== "number") throw end.error;
  return end === 0 && !removed ? 1 : end;
}

/** What can be done about a cluster that did not get ready. */
function howToLook(name: string, kept: boolean): string {
  if (!kept) return `it was removed; to look at it, keep it: ${givenCommand("up", ["--keep"])}`;
  const [status, logs, down] = ["status", "logs", "down"].map((verb) => `mesos-matrix ${verb} ${name}`);
  return `it is still there: look with ${status}, or ${logs}; to remove it: ${down}`;
}

function lostLeader(name: string): never {
  throw new PreconditionError(`${name} lost its leading master right after it got ready; run up again`);
}

/** Of a cluster that is there, and as it is to be: whether it is ready. */
async function look(cluster: PreparedCluster, signal: AbortSignal): Promise<UpOutcome> {
  try {
    return await proveAgain(cluster, { signal, onProgress: (_phase, text) => working(text) });
  } finally {
    rest();
  }
}

async function bringUp(
  cluster: PreparedCluster,
  keepFailed: boolean,
  interruption: Interruption,
): Promise<UpOutcome> {
  const worker = startWorker({ kind: "up", cluster, keepFailed }, undefined, ({ text, warning }) => {
    if (text !== "") (warning === true ? warn : working)(text);
  });
  const end = await underSignals(worker, interruption);
  rest();
  return "answer" in end
    ? end.answer
    : { kind: "error", message: `the worker process ended unexpectedly (${end.died})` };
}

/** The cluster of a file, or one without a file, with what the command line says of it. */
export function clusterOf(
  file: string | undefined,
  { mesos, image, name, masters, agents }: UpCommandOptions,
): ClusterSpec {
  const overrides = {
    ...(mesos === undefined ? {} : { version: mesos }),
    ...(image === undefined ? {} : { image }),
    ...(name === undefined ? {} : { name }),
  };
  if (file === undefined) return defaultCluster(overrides, { masters, agents });
  if (masters === undefined && agents === undefined) return loadClusterFile(file, overrides);
  throw new InvalidArgumentError(
    `--masters and --agents are for a cluster without a file; write the numbers into ${file}`,
  );
}

async function runCommandOn(
  { spec, ownership, plan }: PreparedCluster,
  leader: string | undefined,
  command: readonly string[],
  signal: AbortSignal,
): Promise<number> {
  const out = tempFolder("up");
  try {
    const about = { cell: ownership.cell, tag: spec.masters.version, out };
    return await reachCluster(
      located(plan),
      async ({ endpoints = lostLeader(spec.name) }) => {
        const env = testEnvironment(endpoints, about);
        const argv = command.map((word) => withVariables(word, env));
        const started = performance.now();
        const code = shellCode(await runChild({ argv, env, timeout: undefined, signal, log: undefined }));
        if (code === 0 && (await wasUnused(endpoints, (performance.now() - started) / 1000)))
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

/** A cluster that a colleague made has no record here: only its stack in a shared backend has the plan. */
async function unrecordedPlan(name: string): Promise<ClusterPlan | undefined> {
  if (isKnown(name) === false) return undefined;
  // The worker reports a backend that fails.
  return planInStack(name).catch(() => undefined);
}
