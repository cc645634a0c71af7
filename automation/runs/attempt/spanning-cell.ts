// Plans a cell whose `cluster.target` has ssh hosts, on those of them that work, are least loaded, and have its ports free.
import { sum } from "../../../core/base/collections";
import { PreconditionError } from "../../../core/base/errors";
import { list } from "../../../core/base/text";
import { allWhenSettled } from "../../../core/base/wait";
import { announcePorts, type PortNotice } from "../../../core/hosts/neighbours";
import type { ClusterSpec, SshTarget } from "../../../core/model/spec/spec";
import { PortsHeldError } from "../../../core/hosts/reserve-ports";
import type { ClusterChange } from "../../../core/model/cluster-change";
import { type CandidateHost, canHold, type CellHost, chooseHosts, onlyOnHosts } from "./cell-hosts";
import { sshHostsOf } from "../../../core/model/host-moves";
import { type HeldPorts, portsTakenBy, portsTakenOn } from "../../../core/placement/port-claims";
import type { ClusterPlan } from "../../../core/model/plan";
import { releaseAll } from "../../../core/system/reservation";
import type { LeasePool } from "../machines/lease-pool";
import type { TargetHost } from "../machines/target-hosts";
import { type Attempt, reportProgress } from "./context";
import { PortWait } from "./port-wait";

export interface SpanningCell {
  readonly change: ClusterChange;
  /** The cell counts as running on its hosts, and has their ports, until this is disposed of. */
  readonly stay: AsyncDisposable;
}

type Planner = (spec: ClusterSpec) => Promise<ClusterChange>;

/**
 * @param earlier the plan of an earlier attempt that could not be removed. The cell then stays on those hosts.
 * @throws PreconditionError if the hosts cannot hold the cell, or its ports are not going to be free
 */
export async function planSpanningCell(
  attempt: Attempt,
  target: SshTarget,
  plan: Planner,
  earlier: ClusterPlan | undefined,
): Promise<SpanningCell> {
  const { run, cell, about, lease } = attempt;
  const { hosts: pool } = run;
  if (pool === undefined) throw new Error("a run whose cells span hosts has none");
  const ports = new PortWait(attempt, pool);
  for (;;) {
    lease.take([]);
    const usable = await usableHosts(attempt, pool, target);
    const candidates = usable.map((one) => candidate(one, about.name, ports.heldOn(one.listed.host)));
    const bound = candidates.filter(({ host }) => earlier?.hosts.some(({ key }) => key === host.name));
    const choice =
      bound.length > 0
        ? { chosen: bound.map(({ host }) => ({ host, nodes: [] })) }
        : chooseHosts(cell.cluster, candidates);
    if ("clashes" in choice) {
      await ports.wait(
        candidates.map(({ host }) => host),
        choice.clashes,
      );
      continue;
    }
    try {
      const planned = await planOn(attempt, usable, choice.chosen, plan);
      if (planned !== undefined) return planned;
    } catch (error) {
      if (bound.length > 0 || !(error instanceof PortsHeldError)) throw error;
      ports.learn(error);
    }
  }
}

/**
 * Lists the hosts that work. If the cell cannot do without the others, it waits until they are back or replaced.
 * @throws PreconditionError if they stay away
 */
async function usableHosts(
  attempt: Attempt,
  pool: LeasePool<TargetHost>,
  { hostsFrom }: SshTarget,
): Promise<readonly TargetHost[]> {
  const { cell, turn, signal } = attempt;
  for (let isFirst = true; ; isFirst = false) {
    signal.throwIfAborted();
    const listed = pool.listed.filter((one) => one.pool === hostsFrom);
    const usable = listed.flatMap((one) => pool.available.find((host) => host.is(one)) ?? []);
    const hosts = usable.map((one) => one.listed.host);
    const suffices =
      hosts.length > 0 &&
      canHold(
        cell.cluster,
        hosts,
        listed.map(({ host }) => host),
      );
    if (!suffices || turn.queued() > 0) pool.recover();
    if (suffices) return usable;
    if (isFirst) pool.retry();
    const missing = listed.filter((one) => !usable.some((host) => host.is(one)));
    const names = list(missing.map(({ name }) => name));
    if (!pool.isExpectingMore) {
      const reasons = missing.map((one) => pool.problemOf(one));
      throw new PreconditionError([`it cannot run without ${names}`, ...reasons].join("\n"));
    }
    reportProgress(attempt, "create", `waiting for ${names}`);
    await pool.waitForChange(Infinity, signal);
  }
}

/** @param held the ports that the host has shown to be taken, besides those of the run's own cells */
function candidate(
  { listed, facts, otherNodes, nodes, tried }: TargetHost,
  cluster: string,
  held: readonly HeldPorts[],
): CandidateHost {
  const ofCells = [...nodes].flatMap(([holder, own]) =>
    own.flatMap((node) => portsTakenBy(node)).map((range) => ({ range, holder })),
  );
  const load = (otherNodes + sum([...nodes.values()].map(({ length }) => length))) / facts.cpus;
  return { host: listed.host, load, wasTried: tried.has(cluster), held: [...ofCells, ...held] };
}

/** Returns undefined if a run on another machine has chosen one of the ports at the same time. */
async function planOn(
  attempt: Attempt,
  usable: readonly TargetHost[],
  chosen: readonly CellHost[],
  plan: Planner,
): Promise<SpanningCell | undefined> {
  const { cell, about, signal, lease } = attempt;
  const nodesOn = new Map(chosen.map(({ host, nodes }) => [host.name, nodes]));
  const leased = usable.filter(({ name }) => nodesOn.has(name));
  const notices: PortNotice[] = [];
  const leave = async (hasRun: boolean): Promise<void> => {
    await Promise.all(notices.map((notice) => notice[Symbol.asyncDispose]()));
    releaseAll(about.name);
    for (const { nodes } of leased) nodes.delete(about.name);
    // Two cells that cannot be planned would keep waking each other.
    if (hasRun) lease.pool?.notify();
  };
  lease.take(leased);
  for (const { name, nodes } of leased) nodes.set(about.name, nodesOn.get(name) ?? []);
  let planned: SpanningCell | undefined;
  try {
    const hosts = chosen.map(({ host }) => host);
    const change = await plan(onlyOnHosts(cell.cluster, hosts));
    const { after } = change;
    await allWhenSettled(
      sshHostsOf(after.plan).map(async (host) =>
        notices.push(await announcePorts(host, about.name, portsTakenOn(after, host.key), signal)),
      ),
    );
    if (notices.some(({ isContested }) => isContested)) return undefined;
    if (attempt.timeline.has("turn")) reportProgress(attempt, "create", "");
    planned = { change, stay: { [Symbol.asyncDispose]: () => leave(true) } };
    return planned;
  } finally {
    if (planned === undefined) await leave(false);
  }
}
