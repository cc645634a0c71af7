// A machine that fails makes its cells fail. So a verdict counts only if the machines of its lease worked until then.
import type { PreparedCluster } from "../../../core/model/cluster-change";
import { readRecord } from "../../../core/records/cluster-record";
import { isPass, type Judged } from "../../report/judged-cell";
import { oneLine } from "../../report/text";
import type { CellOutcome } from "../../worker/protocol";
import type { PoolMachine } from "../machines/machine";
import type { LostAttempt } from "../scheduling/schedule";
import type { Attempt } from "./context";
import type { Lease } from "./lease";
import { abandon, noteAbandoned, removeInWorker } from "./removal";
import { probeFor } from "./stall";

/** A cluster that cannot be created on this many machines is at fault itself. */
const maxOpinions = 3;

/** A reason to run a cell again, with the machines that gave it. */
interface Setback extends Omit<LostAttempt, "lostMachine"> {
  readonly machines: readonly PoolMachine[];
}

/** Calls `act` as soon as a verdict is known to count. On other machines, that of a failure shows only after the removal. */
export function ifCounts(lease: Lease, judged: Judged, act: () => void): void {
  if (lease.machines.length === 0 || isCertain(judged)) act();
  else void lease.disturbed().then(({ length }) => length === 0 && isPass(judged) && act());
}

/**
 * Decides whether an attempt counts, and removes or abandons what a failed machine has kept it from removing.
 * @param cluster undefined if it could not be planned
 * @returns the outcome that counts, or else why the cell must run again
 */
export async function settleLease(
  attempt: Attempt,
  outcome: CellOutcome,
  cluster: PreparedCluster | undefined,
): Promise<CellOutcome | LostAttempt> {
  const { run, lease } = attempt;
  const { machines } = lease;
  if (machines.length === 0 || run.options.giveUp.aborted) return outcome;
  if (goesWithPool(attempt)) return { ...outcome, left: [] };
  for (const { tried } of machines) tried.add(attempt.about.name);
  const setback = await setbackOf(attempt, outcome, cluster);
  const disturbed = outcome.left.length > 0 ? await lease.disturbedSoFar() : [];
  const culprits = setback?.machines ?? disturbed;
  const remains = outcome.left.length > 0 || (outcome.kept && setback !== undefined);
  const mustClear = lease.lost.aborted || (remains && culprits.length > 0);
  if (mustClear) await clear(attempt, cluster, culprits);
  if (setback === undefined)
    return mustClear ? { ...outcome, kept: false, left: [], engineStop: undefined } : outcome;
  const { machines: named, ...rest } = setback;
  return { ...rest, lostMachine: namesOf(named) };
}

/** The removal of a cloud pool, which follows an interruption, takes the clusters that span it along. */
function goesWithPool({ run: { options, hosts }, lease }: Attempt): boolean {
  return options.signal.aborted && lease.machines.every(({ listed }) => hosts?.isOwn(listed) === true);
}

async function setbackOf(
  attempt: Attempt,
  { judged, facts }: CellOutcome,
  cluster: PreparedCluster | undefined,
): Promise<Setback | undefined> {
  const { lease, signal } = attempt;
  if (signal.aborted || isCertain(judged)) return undefined;
  const disturbed = await lease.disturbed();
  const lost = lease.machines.filter((machine) => machine.lost.aborted);
  if (lost.length > 0 && (disturbed.length > 0 || judged.verdict === "interrupted"))
    return { machines: lost };
  const why = attempt.run.filter.sentence(oneLine(judged.reason, 300));
  if (disturbed.length > 0)
    return { machines: disturbed, problem: `${namesOf(disturbed)} did not answer for a while (${why})` };
  if (isPass(judged) || lost.length > 0) return undefined;
  // All answer again, so we can no longer tell which engine has restarted.
  if (facts.engineStop !== undefined) return { machines: lease.machines };
  const broken = cluster && (await brokenMachines(attempt, cluster));
  if (attempt.signal.aborted) return undefined;
  const hasFailedCreation =
    ["error", "precondition"].includes(facts.up.kind) && !attempt.timeline.has("test");
  return broken ?? (hasFailedCreation ? secondOpinion(attempt, why) : undefined);
}

/** Probes the machines after the cluster's removal, so that a test that fills a disk itself still fails. */
async function brokenMachines(attempt: Attempt, { plan }: PreparedCluster): Promise<Setback | undefined> {
  const probes = attempt.lease.machines.map(async (machine) => {
    const fault = await probeFor(attempt, plan, machine);
    if (fault === undefined) return [];
    // If it has only just been lost, it may come back.
    if (await machine.answers()) machine.leaveOut(fault.why);
    return [machine];
  });
  const machines = (await Promise.all(probes)).flat();
  if (machines.length === 0) return undefined;
  const problem = machines.map(({ name, problem: why = "" }) => `${name} is left out: ${why}`).join("; ");
  return { machines, problem, isBlameless: machines.every(({ lost }) => !lost.aborted) };
}

/** An engine can refuse a cluster for countless reasons. Whether another one accepts it shows who is at fault. */
function secondOpinion({ lease, about, turn }: Attempt, why: string): Setback | undefined {
  const { pool, machines } = lease;
  // A cluster that started ahead is created again in its turn anyway.
  if (pool === undefined || turn.isAhead) return undefined;
  const others = pool.available.filter(
    (one) => !machines.includes(one) && one.listed.pool === machines[0]?.listed.pool,
  );
  if (!pool.isExpectingMore && others.every(({ tried }) => tried.has(about.name))) return undefined;
  if (pool.suspect(about.name, machines, why) >= maxOpinions) return undefined;
  return {
    machines,
    problem: `${namesOf(machines)} could not create its cluster (${why})`,
    isBlameless: true,
  };
}

/** Removes a cluster from the machines that are not lost, and abandons the rest of it. */
async function clear(
  { run, lease: { machines }, about }: Attempt,
  cluster: PreparedCluster | undefined,
  culprits: readonly PoolMachine[],
): Promise<void> {
  const name = cluster?.spec.name ?? about.name;
  const lost = machines.filter((machine) => machine.lost.aborted);
  const others = machines.filter((machine) => !lost.includes(machine));
  if (others.length === 0 || readRecord(name) === undefined) return abandon(run, name, lost);
  noteAbandoned(name, lost);
  const giveUp = AbortSignal.any([run.options.giveUp, ...others.map((machine) => machine.lost)]);
  const forget = lost.map((machine) => machine.name);
  const left = await removeInWorker({ ...run, options: { ...run.options, giveUp } }, name, { forget });
  if (left.length === 0) return;
  await abandon(run, name, machines);
  // The remains would be in the cell's way. A machine that joins again is cleaned first.
  const inTheWay = lost.length === 0 ? culprits : others;
  for (const machine of inTheWay) machine.lose(`${name} could not be removed from it`);
}

/** A pass without its evidence may be due to the machine too. */
function isCertain(judged: Judged): boolean {
  return isPass(judged) && (judged.untested ?? judged.unverified) === undefined;
}

function namesOf(machines: readonly PoolMachine[]): string {
  return machines.map(({ name }) => name).join(" or ");
}
