import { setTimeout as pause } from "node:timers/promises";
import { capacityOfMachines } from "../../../core/checks/capacity";
import { engineFacts, reviewCellsForLocalEngine } from "../../../core/checks/engine-review";
import type { TestSpec } from "../../../core/model/spec/spec";
import type { WorkOptions } from "../../../core/engine/docker";
import type { MachineConnection } from "../../../core/hosts/machines/connect";
import { onMachine } from "../../../core/system/machine-selection";
import { abandon, removeInWorker } from "../attempt/removal";
import { prepareEngine, type PreparedEngine } from "../prepare/prepare-engine";
import { steadyClock } from "../results/timeline";
import type { Run } from "../run-context";
import type { Load } from "../scheduling/next-step";
import type { SchedulableMachine } from "../scheduling/schedule";
import { clustersOf } from "../selection/selection";
import type { PoolMachine } from "./machine";

/** Another machine that is ready for the run's cells. */
export interface PreparedMachine extends PoolMachine, PreparedEngine, SchedulableMachine {
  readonly connection: MachineConnection;
}

/** Checks the run's cells against a machine's engine, and gets what the first of them needs. */
export function prepareMachine(
  run: Run,
  member: PoolMachine,
  connection: MachineConnection,
  options: WorkOptions & { readonly test: TestSpec; readonly reuse: boolean },
): Promise<PreparedMachine> {
  const { machine } = connection;
  const remove = async (cluster: string): Promise<readonly string[]> => {
    const giveUp = AbortSignal.any([run.options.giveUp, member.lost]);
    const left = await onMachine(machine, () =>
      removeInWorker({ ...run, options: { ...run.options, giveUp } }, cluster),
    );
    if (left.length === 0 || (await member.answers())) return left;
    await abandon(run, cluster, [member]);
    return [];
  };
  return onMachine(machine, async () => {
    const facts = await engineFacts();
    const cells = await reviewCellsForLocalEngine(run.cells);
    const engine = await prepareEngine(run, cells, { ...options, remove });
    const { slots, engineMemory } = capacityOfMachines([facts], clustersOf(run.cells));
    const room = { slots: Math.min(slots, engine.clusters), engineMemory, clusters: engine.clusters };
    const load = watchMachine(connection, facts.cpus ?? 1, run.options);
    return Object.assign(member, engine, { connection, room, load });
  });
}

/** Measures a machine every second, until its connection ends. The result returns the latest measurement. */
function watchMachine(
  connection: MachineConnection,
  processors: number,
  { lookAhead }: Run["options"],
): () => Load | undefined {
  let load: Load | undefined;
  const measure = async (): Promise<void> => {
    let since = steadyClock();
    for (let before = await connection.sample(); before !== undefined;) {
      await pause(1000, undefined, { ref: false });
      const now = await connection.sample();
      if (now === undefined) return;
      const share = (now.ticks.idle - before.ticks.idle) / Math.max(1, now.ticks.all - before.ticks.all);
      const idle = lookAhead === "always" ? Infinity : share * processors;
      load = { since, processors, idle, freeMemory: now.freeMemory };
      since = steadyClock();
      before = now;
    }
  };
  if (lookAhead !== "never") void measure();
  return () => load;
}
