// Decides which machine gets which cell. next-step.ts then decides when each machine starts its cells. Pure.
import type { ScheduledCell } from "./next-step";

/** A machine with its cells that have no result yet. */
export interface MachineState<M> {
  readonly machine: M;
  readonly slots: number;
  /** How many cells have their turn there or wait for it, whether they have started or not. */
  readonly cells: number;
}

/** A cell that has not started. */
export interface WaitingCell<M> extends Pick<ScheduledCell, "overlap"> {
  /** The machine that it is meant for so far. */
  readonly machine: M | undefined;
  /** The machine that has its warm cluster. */
  readonly home: M | undefined;
  /** The machines that cannot run it. */
  readonly unfit: ReadonlySet<M>;
  /** Set if it has run before: the machines on which it did not pass. */
  readonly tried: readonly M[] | undefined;
}

export interface CellPlacement<M, C> {
  readonly cell: C;
  readonly machine: M;
}

/** How suitable a machine is for a cell. */
export interface MachineStanding {
  /** The work that it has for each of its processors. */
  readonly load: number;
  /** Set if an earlier attempt ran there. A failure on another machine as well shows that this one is not to blame. */
  readonly wasTried?: boolean;
  /** Decides between equal loads, in favour of the larger machine. */
  readonly slots?: number;
}

/** The order in which a cell takes machines, whether it needs one or several. Equals keep their order. */
export function bestFirst<T extends MachineStanding>(machines: readonly T[]): T[] {
  return machines.toSorted(
    (a, b) =>
      Number(a.wasTried === true) - Number(b.wasTried === true) ||
      a.load - b.load ||
      (b.slots ?? 0) - (a.slots ?? 0),
  );
}

/**
 * Gives a cell without a machine to the least busy one. A machine takes only the cells that it will soon need, because
 * it prepares their images, and we cannot know which machine will be free first.
 * @param choose picks the cell that suits a machine best
 */
export function nextPlacement<M, C extends WaitingCell<M>>(
  machines: readonly MachineState<M>[],
  queue: readonly C[],
  choose: (cells: readonly C[], machine: M) => C | undefined,
): CellPlacement<M, C> | undefined {
  const free = queue.filter(({ machine }) => machine === undefined);
  const ranked = (tried: readonly M[] = []): MachineState<M>[] =>
    bestFirst(
      machines.map((one) => ({ ...one, load: busyness(one), wasTried: tried.includes(one.machine) })),
    );
  for (const cell of free) {
    const { tried, home, unfit } = cell;
    const fit = tried === undefined ? machines.filter(({ machine }) => machine === home) : ranked(tried);
    const { machine } = fit.find((one) => !unfit.has(one.machine)) ?? {};
    if (machine !== undefined) return { cell, machine };
  }
  for (const state of ranked()) {
    const { machine } = state;
    const rounds = ({ overlap }: C): number => (overlap === "ahead" ? 2 : 1);
    const cell = choose(
      free.filter((one) => !one.unfit.has(machine) && busyness(state) < rounds(one)),
      machine,
    );
    if (cell !== undefined) return { cell, machine };
  }
  return undefined;
}

/** Moves a cell that has to wait to a machine that has a free slot. Call this only when no cell can start. */
export function nextMove<M, C extends WaitingCell<M>>(
  machines: readonly MachineState<M>[],
  queue: readonly C[],
): CellPlacement<M, C> | undefined {
  for (const idle of machines.filter((state) => busyness(state) < 1)) {
    const { machine } = idle;
    const cell = queue.findLast((one) => {
      const owner = machines.find((state) => state.machine === one.machine);
      // Waiting one round for a warm cluster is better than creating a second one.
      const rounds = one.machine === one.home ? 2 : 1;
      const isWelcome = !one.unfit.has(machine) && one.tried?.includes(machine) !== true;
      return owner !== undefined && busyness(owner) > rounds && isWelcome;
    });
    if (cell !== undefined) return { cell, machine };
  }
  return undefined;
}

function busyness({ cells, slots }: MachineState<unknown>): number {
  return cells / slots;
}
