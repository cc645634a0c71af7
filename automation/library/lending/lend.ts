import { mkdirSync } from "node:fs";
import * as path from "node:path";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { clientAddress } from "../../../core/engine/docker-address";
import { LABEL } from "../../../core/model/labels";
import type { PreparedCluster, UpFailure, UpOutcome } from "../../../core/model/cluster-change";
import type { TestLibmesos } from "../../../core/model/test-libmesos";
import type { ClusterPlan } from "../../../core/model/plan";
import { type ClusterAccess, withAccess } from "../../clusters/access/access";
import type { Endpoints } from "../../clusters/access/endpoints";
import { engineFacts } from "../../../core/checks/engine-review";
import { secretsToHide } from "../../../core/security/keys";
import { prepareLibmesos } from "../../../core/checks/libmesos";
import type { Registry } from "../../../core/model/spec/image-references";
import { listenToEngine } from "../../observation/evidence/engine-events";
import { containerWarnings } from "../../runs/test/user-containers";
import { startTest } from "../../runs/test/test-start";
import { type ProcessGuard, startGuard } from "../../../core/system/guard";
import { guardedFolder } from "../../../core/system/temp-folders";
import type { Progress } from "../../worker/protocol";
import { startApps } from "../../clusters/update/prove-again";
import { startWorker, withSignalForwarding } from "../../worker/spawn";
import { ClusterError } from "../../../core/model/cluster-error";
import type { FailedLoan, SavedEvidence } from "./evidence";
import { Reconnections } from "./reconnections";
import { holdNew, holdWarm, type HeldCluster, type Reuse } from "./source";

/** A ready cluster, as its borrower sees it. */
export interface Loan {
  readonly cluster: PreparedCluster;
  readonly endpoints: Endpoints;
  readonly env: Readonly<Record<string, string>>;
  /** Whether the cluster was warm. */
  readonly reused: boolean;
  /**
   * Finds the leader and the addresses again after a fault. Earlier tunnels and files stay, since a framework may still
   * use them. Resolves to undefined if there is no leader, or the cluster is out of reach.
   */
  readonly reconnect: () => Promise<ClusterAccess | undefined>;
  /** Saves the evidence under `parent`, or in the folder that the options name, if any. Never rejects. */
  readonly saveEvidence: (parent?: string) => Promise<SavedEvidence>;
}

/** A cluster that was lent to this process, or that belongs to its cell. */
export interface BorrowedCluster extends Omit<Loan, "cluster"> {
  readonly name: string;
  readonly plan: () => Promise<ClusterPlan>;
  readonly registry: () => Registry | undefined;
}

export interface LendOptions {
  /** If set, a local cluster is taken from the warm ones, and is reset and kept afterwards. */
  readonly reuse: Reuse | undefined;
  /** The folder that gets a subfolder with the evidence of each failure. */
  readonly evidence: string | undefined;
  /** Stops the start of the cluster, which is then removed. */
  readonly signal: AbortSignal;
  /** Stops waiting for the cleanup, which then continues in the background. */
  readonly giveUp: AbortSignal;
  readonly onProgress: (text: string) => void;
  /** Receives the lines that the user should see even without progress output. */
  readonly warn: (text: string) => void;
}

/**
 * Provides a ready cluster for as long as `use` runs, and then removes it or keeps it warm. That also happens if
 * this process is killed. Both `mesos-matrix lend` and `startCluster` are built on this function.
 * @throws ClusterError if the cluster does not start or cannot be removed
 * @throws PreconditionError if a prerequisite is missing on this machine
 */
export async function lendCluster<Result>(
  spec: ClusterSpec,
  use: (loan: Loan) => Promise<Result>,
  options: LendOptions,
): Promise<Result> {
  const { reuse, evidence, onProgress, signal } = options;
  signal.throwIfAborted();
  const isLocal = spec.target.kind === "local";
  // This query has a short timeout, so it detects a hung engine quickly.
  if (isLocal) await engineFacts();
  const engine = isLocal ? await clientAddress() : undefined;
  // Report an unusable folder now, and not after a test has failed.
  if (evidence !== undefined) mkdirSync(evidence, { recursive: true });
  const libmesos = await prepareLibmesos(spec, { image: undefined, env: process.env }, options);
  if (reuse !== undefined && !isLocal)
    onProgress("only clusters on this machine can be reused; this one is new");
  using folder = guardedFolder("lend");
  const out = folder.path;
  const held = await (reuse !== undefined && isLocal
    ? holdWarm(spec, reuse, options)
    : holdNew(spec, options));
  const { name } = held.change.after.spec;
  const guard = guardCluster(name, engine);
  const events =
    evidence === undefined || !isLocal
      ? undefined
      : listenToEngine(`${LABEL.cluster}=${name}`, path.dirname(out), () => path.basename(out));
  const end = { warm: false };
  try {
    const { cluster, leader } = await readyCluster(held, out, options);
    end.warm = await held.prepareReuse(cluster.plan);
    signal.throwIfAborted();
    return await lendReady(
      cluster,
      use,
      { leader, reused: held.leader !== undefined, out, libmesos },
      options,
    );
  } finally {
    events?.stop();
    const left = end.warm ? [] : await remove(name, options);
    held.release(end.warm);
    // If anything is left, the guard tries again once this process has ended.
    requireRemoved(left);
    guard.dismiss();
  }
}

/**
 * Starts a process that removes the cluster if this one dies.
 * @param engine the local engine's address, which is pinned because the user may switch Docker contexts
 */
function guardCluster(name: string, engine: string | undefined): ProcessGuard {
  const pinned = engine === undefined ? {} : { DOCKER_HOST: engine, DOCKER_CONTEXT: undefined };
  return startGuard([process.execPath, path.join(__dirname, "guard-main.js"), name], pinned);
}

/** Creates the cluster unless it is warm. `leader` is the key of the leading master, if it is known. */
async function readyCluster(
  { change, leader }: HeldCluster,
  out: string,
  options: LendOptions,
): Promise<{ readonly cluster: PreparedCluster; readonly leader: string | undefined }> {
  if (leader !== undefined) {
    const { signal, onProgress } = options;
    const up = await startApps(change.after, leader, {
      signal,
      onProgress: (_phase, text) => onProgress(text),
    });
    if (up.kind === "ready") return { cluster: change.after, leader: up.leader };
    throw await startError(change.after, up, out, options);
  }
  options.signal.throwIfAborted();
  options.onProgress(`starting ${change.after.spec.name}`);
  const worker = startWorker(
    { kind: "up", change, keepFailed: true, startsContainers: true },
    reportTo(options),
  );
  const end = await withSignalForwarding(worker, options);
  options.signal.throwIfAborted();
  const up: UpOutcome =
    "answer" in end
      ? end.answer
      : { kind: "error", message: `the worker process ended unexpectedly (${end.died})` };
  if (up.kind === "ready") return { cluster: up.moved ?? change.after, leader: up.leader };
  throw await startError(change.after, up, out, options);
}

async function startError(
  cluster: PreparedCluster,
  up: UpFailure,
  out: string,
  options: LendOptions,
): Promise<ClusterError> {
  const hasEvidence = up.kind !== "precondition" && up.kind !== "locked";
  const notes = hasEvidence
    ? (await evidenceOf({ cluster, up, since: undefined, out }, options.evidence)).notes
    : [];
  return new ClusterError(up.kind, [up.message, ...notes].join("\n"));
}

async function lendReady<Result>(
  cluster: PreparedCluster,
  use: (loan: Loan) => Promise<Result>,
  {
    leader,
    reused,
    out,
    libmesos,
  }: { leader: string | undefined; reused: boolean; out: string; libmesos: TestLibmesos | undefined },
  options: LendOptions,
): Promise<Result> {
  const { spec, plan } = cluster;
  const { signal, onProgress, warn } = options;
  using test = await startTest(plan, { isFresh: true, observesContact: false, signal, onProgress });
  if (test.failure !== undefined) throw await startError(cluster, test.failure, out, options);
  const noLeader = (): Error =>
    new ClusterError("not-ready", `${spec.name} lost its leading master right after it became ready`);
  const borrower = { out, leader, libmesos, signal, noLeader, onLost: warn };
  return await withAccess(plan, borrower, async ({ endpoints, env }) => {
    // The borrower may remove the containers that have the keys.
    const keys = await secretsToHide(plan);
    const failed = { cluster, up: { kind: "ready" as const }, since: new Date().toISOString(), out, keys };
    const saveEvidence = async (parent = options.evidence): Promise<SavedEvidence> => {
      const saved = await evidenceOf(failed, parent);
      saved.notes.forEach(warn);
      return saved;
    };
    const reconnections = new Reconnections(warn);
    const reconnect: Loan["reconnect"] = () => reconnections.open(plan, { ...borrower, leader: undefined });
    const result = await use({ cluster, endpoints, env, reused, reconnect, saveEvidence }).finally(() =>
      reconnections.close(),
    );
    if (!signal.aborted) for (const text of await containerWarnings(plan, failed.since)) warn(text);
    return result;
  });
}

/** Loads the code that collects evidence only if it is needed, so that a warm cluster is lent sooner. */
async function evidenceOf(failed: FailedLoan, evidence: string | undefined): Promise<SavedEvidence> {
  return evidence === undefined
    ? { notes: [] }
    : (await import("./evidence.js")).saveEvidence(failed, evidence);
}

/** @returns descriptions of what could not be removed */
async function remove(name: string, options: LendOptions): Promise<readonly string[]> {
  if (options.giveUp.aborted) return [`all of ${name}`];
  options.onProgress(`removing ${name}`);
  const worker = startWorker({ kind: "down", forget: [], name }, reportTo(options));
  const end = await withSignalForwarding(worker, { signal: options.giveUp, giveUp: options.giveUp });
  return "answer" in end ? end.answer.left : [`unknown (the removal ended with ${end.died})`];
}

function requireRemoved(left: readonly string[]): void {
  if (left.length > 0) throw new ClusterError("not-removed", `could not be removed: ${left.join(", ")}`);
}

function reportTo({ onProgress, warn }: LendOptions): (news: Progress) => void {
  return ({ text, warning }) => {
    if (text !== "") (warning === true ? warn : onProgress)(text);
  };
}
