// Plans a cell whose `cluster.target` has ssh hosts, on those of them that answer, are least loaded, and have its ports free.
import { allWhenSettled } from "../../../core/base/wait";
import type { ClusterSpec, SshHostSpec, SshTarget } from "../../../core/model/spec/spec";
import { isPrecondition } from "../../../core/connection/failure";
import { listedHosts } from "../../../core/hosts/hosts-of-stack";
import { announcePorts, type PortNotice } from "../../../core/hosts/port-notices";
import { PortsHeldError } from "../../../core/hosts/reserve-ports";
import type { ClusterChange } from "../../../core/model/cluster-change";
import { type CellHost, chooseHosts, onlyOnHosts } from "./cell-hosts";
import { sshHostsOf } from "../../../core/model/host-moves";
import { portsTakenOn } from "../../../core/placement/port-claims";
import type { ClusterPlan } from "../../../core/model/plan";
import { releaseAll } from "../../../core/system/reservation";
import { type Attempt, reportProgress } from "./context";
import { PortWait } from "./port-wait";
import { markLostHosts, usableHosts } from "./usable-hosts";

export interface SpreadCell {
  readonly change: ClusterChange;
  /** The cell counts as running on its hosts, and has their ports, until this is disposed of. */
  readonly stay: AsyncDisposable;
}

type Planner = (spec: ClusterSpec) => Promise<ClusterChange>;

/**
 * @param earlier the plan of an earlier attempt that could not be removed. The cell then stays on those hosts.
 * @throws PreconditionError if the hosts cannot hold the cell, or its ports are not going to be free
 */
export async function planSpread(
  attempt: Attempt,
  target: SshTarget,
  plan: Planner,
  earlier: ClusterPlan | undefined,
): Promise<SpreadCell> {
  const { run, cell, about, signal } = attempt;
  const ports = new PortWait(attempt);
  const bound = earlier && { chosen: await hostsOfEarlier(target, earlier) };
  let usable = bound === undefined ? await usableHosts(attempt, target) : [];
  for (;;) {
    signal.throwIfAborted();
    const candidates = usable.map((host) => run.targetHosts.candidate(host, about.name, ports.heldOn(host)));
    const choice = bound ?? chooseHosts(cell.cluster, candidates);
    if ("clashes" in choice) {
      await ports.wait(usable, choice.clashes);
      continue;
    }
    try {
      const planned = await planOn(attempt, choice.chosen, plan);
      if (planned !== undefined) return planned;
    } catch (error) {
      if (bound !== undefined) throw error;
      if (error instanceof PortsHeldError) ports.learn(error);
      else usable = await withoutLostHosts(attempt, target, choice.chosen, error);
    }
  }
}

/** Returns undefined if a run on another machine has chosen one of the ports at the same time. */
async function planOn(
  attempt: Attempt,
  chosen: readonly CellHost[],
  plan: Planner,
): Promise<SpreadCell | undefined> {
  const { run, cell, about, signal } = attempt;
  const hosts = chosen.map(({ host }) => host);
  const notices: PortNotice[] = [];
  const leave = async (hasRun: boolean): Promise<void> => {
    await Promise.all(notices.map((notice) => notice[Symbol.asyncDispose]()));
    releaseAll(about.name);
    run.targetHosts.vacate(about.name, hasRun);
  };
  run.targetHosts.occupy(about.name, chosen);
  let planned: SpreadCell | undefined;
  try {
    const change = await plan(onlyOnHosts(cell.cluster, hosts));
    const { after } = change;
    await allWhenSettled(
      sshHostsOf(after.plan).map(async (host) =>
        notices.push(await announcePorts(host, about.name, portsTakenOn(after, host.key), signal)),
      ),
    );
    if (notices.some(({ isContested }) => isContested)) return undefined;
    for (const host of hosts) run.targetHosts.stateOf(host).lost = undefined;
    if (attempt.timeline.has("turn")) reportProgress(attempt, "create", "");
    planned = { change, stay: { [Symbol.asyncDispose]: () => leave(true) } };
    return planned;
  } finally {
    if (planned === undefined) await leave(false);
  }
}

async function hostsOfEarlier(target: SshTarget, { hosts }: ClusterPlan): Promise<CellHost[]> {
  const listed = await listedHosts(target);
  return listed
    .filter(({ name }) => hosts.some(({ key }) => key === name))
    .map((host) => ({ host, nodes: [] }));
}

/** Returns the hosts to try next. @throws the error, unless it came from a lost host that the cell can do without */
async function withoutLostHosts(
  attempt: Attempt,
  target: SshTarget,
  tried: readonly CellHost[],
  error: unknown,
): Promise<readonly SshHostSpec[]> {
  const hosts = tried.map(({ host }) => host);
  if (!isPrecondition(error) || (await markLostHosts(attempt, hosts)).length === 0) throw error;
  const usable = await usableHosts(attempt, target);
  if (usable.some((host) => attempt.run.targetHosts.isLost(host))) throw error;
  return usable;
}
