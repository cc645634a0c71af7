// Which hosts of `cluster.target` a cell may use. A run goes on without a host that does not answer, if its cells can.
import { errorMessage, PreconditionError } from "../../../core/base/errors";
import { list, withRemedy } from "../../../core/base/text";
import { within } from "../../../core/base/wait";
import type { SshHostSpec, SshTarget } from "../../../core/model/spec/spec";
import { HostError } from "../../../core/ssh/link";
import { measureLoad } from "../../../core/hosts/host-load";
import { listedHosts } from "../../../core/hosts/hosts-of-stack";
import { canHold } from "./cell-hosts";
import type { Pool } from "../machines/cloud-pools";
import { poolOptions } from "../prepare/prepare-run";
import { type Attempt, reportProgress } from "./context";

/** How often a run replaces one cloud machine. The limit stops a test that itself brings its machine down. */
const maxReplacements = 3;

/**
 * Lists the hosts that are not lost. If the cell cannot do without the others, it waits for new cloud machines, or gets the
 * user's lost hosts too, since they may be back.
 * @throws PreconditionError if a cloud machine that it needs could not be replaced
 */
export async function usableHosts(attempt: Attempt, target: SshTarget): Promise<readonly SshHostSpec[]> {
  const { run, cell, turn, signal } = attempt;
  const all = await listedHosts(target);
  if (all.length > 1) await Promise.all(all.map((host) => measureOnce(attempt, host)));
  const lost = all.filter((host) => run.targetHosts.isLost(host));
  const left = all.filter((host) => !lost.includes(host));
  const suffices = canHold(cell.cluster, left, all);
  const pool = poolOf(attempt);
  if (pool === undefined && !suffices) return all;
  for (const host of lost) noteLoss(attempt, host);
  if (pool === undefined || (suffices && turn.queued() === 0)) return left;
  const replacements = Promise.all(lost.map((host) => replaceOnce(attempt, pool, host)));
  if (suffices) return left;

  const names = list(lost.map(({ name }) => name));
  reportProgress(attempt, "create", `waiting for the replacement of ${names}`);
  const failures = await within(replacements, Infinity, (): undefined[] => [], signal);
  signal.throwIfAborted();
  if (failures.includes(undefined)) return usableHosts(attempt, target);
  throw new PreconditionError(withRemedy(`it cannot run without ${names}`, ...failures.map(String)));
}

/** Checks some hosts after a failure. Returns those that do not answer, which count as lost from now on. */
export async function markLostHosts(attempt: Attempt, hosts: readonly SshHostSpec[]): Promise<SshHostSpec[]> {
  const { run, cell } = attempt;
  const lost = hosts.map(async (host) => {
    const answer = await measureLoad(host, cell.cluster, run.options.signal);
    if (!(answer instanceof HostError)) return [];
    run.targetHosts.stateOf(host).lost ??= answer.message;
    return [host];
  });
  return (await Promise.all(lost)).flat();
}

/** Tells the user of a lost host, once in a run. */
export function noteLoss(attempt: Attempt, host: SshHostSpec): void {
  const state = attempt.run.targetHosts.stateOf(host);
  if (state.isNoted === true) return;
  state.isNoted = true;
  // The reason's remedy is for a host that the user can repair.
  attempt.run.note(
    poolOf(attempt) === undefined
      ? `the run goes on without ${state.lost ?? host.name}`
      : `the cloud machine ${host.name} no longer answers`,
  );
}

/** Returns the cloud machines that the run has created for this cell. */
export function poolOf({ run, cell: { cluster } }: Attempt): Pool | undefined {
  const { target } = cluster;
  return run.pools.find(({ name }) => target.kind === "ssh" && target.hostsFrom === name);
}

function measureOnce({ run, cell }: Attempt, host: SshHostSpec): Promise<void> {
  const state = run.targetHosts.stateOf(host);
  return (state.measured ??= measureLoad(host, cell.cluster, run.options.signal).then((answer) => {
    if (answer instanceof HostError) state.lost = answer.message;
    else state.load = answer;
  }));
}

function replaceOnce({ run }: Attempt, pool: Pool, host: SshHostSpec): Promise<string | undefined> {
  const { targetHosts, options, note } = run;
  const replace = async (): Promise<string | undefined> => {
    const machine = `${host.name} of ${pool.name}`;
    if (targetHosts.replaced.filter((one) => one === machine).length >= maxReplacements)
      return `${host.name} was lost again after ${maxReplacements} replacements`;
    targetHosts.replaced.push(machine);
    const failure = await run.cloud.replace(pool, host.name, poolOptions(run)).catch(errorMessage);
    if (failure === undefined) targetHosts.invalidate(host);
    else if (!options.signal.aborted) note(`${host.name} could not be replaced: ${failure}`);
    return failure;
  };
  return (targetHosts.stateOf(host).replacement ??= replace());
}
