// The scheduler's decisions. They are pure, and schedule.ts carries them out.
import type { Capacity, Needs } from "../../../core/checks/capacity";
import { sum } from "../../../core/base/collections";

/**
 * Which work on a cell's cluster may happen outside its turn: its start (`ahead`) and its removal, only its `removal`,
 * or `none`. No cluster starts ahead while there is one that may not.
 */
export type Overlap = "ahead" | "removal" | "none";

/** A cell's current activity. It has a cluster from `starting` on. */
export type CellStage =
  | "unprepared"
  | "preparing"
  | "queued"
  | "starting"
  | "waiting"
  | "testing"
  | "removing";

/** A cell without a result. */
export interface ScheduledCell extends Needs {
  readonly overlap: Overlap;
  readonly stage: CellStage;
  /** When the stage began. */
  readonly since: number;
  /** A cell's test runs only in its turn. */
  readonly turn: "pending" | "held" | "over";
}

/** A measurement of a machine. */
export interface Load {
  /** When the measurement began. It does not show the load of work that began later. */
  readonly since: number;
  /** How many processors the clusters can use, and how many of those were idle on average. */
  readonly processors: number;
  readonly idle: number;
  /** In bytes. Unlike the capacity, it reflects what the tests themselves use. */
  readonly freeMemory: number;
}

export interface Situation<J extends ScheduledCell> {
  /** The cells that have a cluster, in the order in which they started. */
  readonly started: readonly J[];
  /** The other cells, in the order in which they should start. */
  readonly queue: readonly J[];
  /** Whether no further cell may get its turn. */
  readonly isStopping: boolean;
  /** Undefined until the first measurement. */
  readonly load: Load | undefined;
  /** Set if the clusters are on another machine. The fields above, except `load`, then concern only that machine. */
  readonly remote?: Remote<J> | undefined;
}

/** The cells of all machines share this one, which runs Pulumi for each of them. */
export interface Remote<J extends ScheduledCell> {
  /** A measurement of the other machine. */
  readonly load: Load | undefined;
  /** The cells that have a cluster on a third machine. */
  readonly elsewhere: readonly J[];
  /** How many cells may have their turn on all machines together. */
  readonly slots: number;
  /** How many clusters may be starting at once, so that none misses its `readyTimeout` for lack of processor time here. */
  readonly starts: number;
}

export interface SchedulerStep<J extends ScheduledCell> {
  /**
   * `prepare` finds a cell's images. `start` creates its cluster and gives it its turn, which `start-ahead` leaves to a
   * later `give-turn`. `skip` ends a cell that has not had its turn.
   */
  readonly kind: "prepare" | "start" | "start-ahead" | "give-turn" | "skip";
  readonly job: J;
}

/**
 * How many cells resolve their images at once. More would not be faster, because the downloads share the same
 * network connection.
 */
export const maxPreparations = 3;

/** Returns what to do now, or undefined if nothing can be done until the situation changes. */
export function nextStep<J extends ScheduledCell>(
  situation: Situation<J>,
  capacity: Capacity,
): SchedulerStep<J> | undefined {
  const { started, queue, isStopping } = situation;
  const early = started.find(({ turn }) => turn === "pending");
  if (isStopping) return step("skip", early ?? queue[0]);
  const freeSlots = freeSlotsOf(situation, capacity, ({ turn }) => turn === "held");
  if (freeSlots > 0 && early !== undefined) return step("give-turn", early);
  const [next] = queue;
  if (next?.stage === "queued" && fits(next, situation, capacity)) {
    if (freeSlots > 0) return step("start", next);
    if (mayStartAhead(next, situation, capacity)) return step("start-ahead", next);
  }
  return step("prepare", toPrepare(situation, freeSlots));
}

function step<J extends ScheduledCell>(
  kind: SchedulerStep<J>["kind"],
  job: J | undefined,
): SchedulerStep<J> | undefined {
  return job && { kind, job };
}

/** Counts the slots that remain if each cell of some kind takes one. */
function freeSlotsOf(
  situation: Situation<ScheduledCell>,
  { slots }: Capacity,
  takesOne: (cell: ScheduledCell) => boolean,
): number {
  const { started, remote } = situation;
  const overall = (remote?.slots ?? Infinity) - startedAnywhere(situation).filter(takesOne).length;
  return Math.min(slots - started.filter(takesOne).length, overall);
}

function startedAnywhere({ started, remote }: Situation<ScheduledCell>): ScheduledCell[] {
  return [...started, ...(remote?.elsewhere ?? [])];
}

/** A cell that exceeds the whole capacity runs alone. */
function fits(job: ScheduledCell, situation: Situation<ScheduledCell>, capacity: Capacity): boolean {
  const { memory, engineMemory = Infinity, clusters = Infinity } = capacity;
  const onEngine = [...situation.started, job];
  const here = [...startedAnywhere(situation), job];
  const fitsEngine =
    onEngine.length <= clusters && sum(onEngine.map((one) => one.engineMemory ?? 0)) <= engineMemory;
  return (
    (onEngine.length === 1 || fitsEngine) &&
    (here.length === 1 || sum(here.map((one) => one.memory)) <= memory) &&
    here.filter(isStarting).length < (situation.remote?.starts ?? Infinity)
  );
}

function mayStartAhead(job: ScheduledCell, situation: Situation<ScheduledCell>, capacity: Capacity): boolean {
  const { started, load, remote } = situation;
  const soonHere = sum([...startedAnywhere(situation).filter(isStarting), job].map(({ memory }) => memory));
  const soonOnEngine = sum([...started.filter(isStarting), job].map(({ engineMemory = 0 }) => engineMemory));
  return (
    [...started, job].every(({ overlap }) => overlap === "ahead") &&
    freeSlotsOf(situation, capacity, ({ turn }) => turn !== "held") > 0 &&
    soonHere <= (load?.freeMemory ?? 0) &&
    (remote === undefined || soonOnEngine <= (remote.load?.freeMemory ?? 0)) &&
    hasSpareProcessors(situation)
  );
}

function isStarting({ stage }: ScheduledCell): boolean {
  return stage === "starting";
}

/** A cell that could start now gets its images at once. The others get theirs one by one, and yield to the tests. */
function toPrepare<J extends ScheduledCell>(situation: Situation<J>, freeSlots: number): J | undefined {
  const { started, queue } = situation;
  const position = queue.findIndex(({ stage }) => stage === "unprepared");
  const preparing = queue.filter(({ stage }) => stage === "preparing").length;
  const isUndisturbed = started.every(({ stage }) => stage !== "testing") || hasSpareProcessors(situation);
  const may = position < freeSlots ? preparing < maxPreparations : preparing === 0 && isUndisturbed;
  return may ? queue[position] : undefined;
}

/** Whether a cluster could start without taking processor time from other work. */
function hasSpareProcessors({ started, queue, load, remote }: Situation<ScheduledCell>): boolean {
  const cells = [...started, ...queue];
  if (remote === undefined) return isIdleEnough(load, cells);
  return isIdleEnough(remote.load, cells) && isIdleEnough(load, [...cells, ...remote.elsewhere]);
}

function isIdleEnough(load: Load | undefined, cells: readonly ScheduledCell[]): boolean {
  if (load === undefined) return false;
  // A start keeps about one and a half processors busy. A smaller machine never has that many idle, but needs more than
  // half of its own, so that one busy thread on two processors prevents a start.
  const perStart = Math.min(1.5, 0.6 * load.processors);
  const unmeasured = ({ stage, since }: ScheduledCell): number => {
    if (stage === "starting") return perStart;
    return since > load.since && ["preparing", "testing", "removing"].includes(stage) ? 1 : 0;
  };
  return load.idle - sum(cells.map(unmeasured)) >= perStart;
}
