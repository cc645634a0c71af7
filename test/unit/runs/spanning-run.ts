// A run whose cells are planned on the fake machine's hosts, but never started.
import type { Attempt } from "../../../automation/runs/attempt/context";
import { Lease } from "../../../automation/runs/attempt/lease";
import { planSpanningCell, type SpanningCell } from "../../../automation/runs/attempt/spanning-cell";
import type { LeasePool } from "../../../automation/runs/machines/lease-pool";
import { openHosts, type TargetHost } from "../../../automation/runs/machines/target-hosts";
import { CellTimeline } from "../../../automation/runs/results/timeline";
import { prepareRemote } from "../../../core/hosts/prepare";
import type { ClusterChange } from "../../../core/model/cluster-change";
import type { ClusterPlan } from "../../../core/model/plan";
import type { ClusterSpec, SshTarget } from "../../../core/model/spec/spec";
import { planCluster } from "../../../core/plan/cluster";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import { recordHosts } from "../../../core/records/host-record";
import { useSharedHosts } from "../hosts/shared-hosts";

export interface StartedCell extends SpanningCell {
  readonly attempt: Attempt;
  /** The names of its hosts. */
  readonly hosts: string;
}

function newRun() {
  const stop: AbortController = new AbortController();
  return {
    stop,
    id: "0a1b2c3d",
    test: { timeout: 600 },
    options: { signal: stop.signal, giveUp: new AbortController().signal } as object,
    /** How many cells wait. */
    queued: 0,
    pools: [] as { name: string }[],
    cloud: {},
    hosts: undefined as LeasePool<TargetHost> | undefined,
    /** Replaces the pause between two checks for free ports. */
    onWait: undefined as (() => void) | undefined,
    afterPlanning: (): void => undefined,
  };
}

/** The hosts of a test's first cell become those of its run. Later cells may list only the first few of them. */
export function useSpanningRun() {
  const machines = useSharedHosts();
  const notes: string[] = [];
  const run = {
    ...newRun(),
    notes,
    note: (text: string) => notes.push(text),
    emit: () => undefined,
    filter: { sentence: (text: string) => text },
  };
  let stays: AsyncDisposable[];
  let opened: Promise<LeasePool<TargetHost>> | undefined;

  beforeEach(() => {
    Object.assign(run, newRun());
    notes.length = 0;
    stays = [];
    opened = undefined;
  });
  afterEach(async () => {
    await Promise.all(stays.map((stay) => stay[Symbol.asyncDispose]()));
    await run.hosts?.close();
  });

  const open = async (cluster: ClusterSpec): Promise<LeasePool<TargetHost>> => {
    const withCells = { ...run, cells: [{ cell: { cluster, refused: [] } }] };
    const pool = await openHosts(withCells as never, cluster, run.pools as never, {} as never);
    const wait = pool.waitForChange.bind(pool);
    pool.waitForChange = (...args) => (run.onWait ? Promise.resolve().then(run.onWait) : wait(...args));
    return (run.hosts = pool);
  };
  const hostsFor = (cluster: ClusterSpec): Promise<LeasePool<TargetHost>> => (opened ??= open(cluster));
  const plan = async (spec: ClusterSpec): Promise<ClusterChange> => {
    const options = { onProgress: () => undefined, signal: undefined, refusesHeldPorts: true };
    const planned = planCluster(spec, {
      ...unresolvedInputs(spec),
      remote: await prepareRemote(spec, options),
    });
    recordHosts(planned);
    run.afterPlanning();
    return { after: { spec, plan: planned } } as ClusterChange;
  };
  const start = async (cluster: ClusterSpec, earlier?: ClusterPlan): Promise<StartedCell> => {
    const target = cluster.target as SshTarget;
    const pool = await hostsFor(cluster);
    pool.listed = pool.listed.slice(0, target.hosts.length);
    const queued = { cell: { cluster, displayName: cluster.name }, about: { name: cluster.name } };
    const attempt = {
      ...queued,
      run,
      lease: new Lease(pool, queued as never, run.stop.signal),
      turn: { queued: () => run.queued, isAhead: false },
      timeline: new CellTimeline(() => 0),
      signal: run.stop.signal,
      onProgress: () => undefined,
    } as unknown as Attempt;
    const cell = await planSpanningCell(attempt, target, plan, earlier);
    stays.push(cell.stay);
    const { hosts } = cell.change.after.spec.target as SshTarget;
    return { ...cell, attempt, hosts: hosts.map(({ name }) => name).join() };
  };
  return { machines, run, start, hostsFor };
}
