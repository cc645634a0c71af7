import { joinRemedy, printable, printableLines } from "../../core/base/text";
import { withoutPreamble } from "../report/explanation";
import { needsReason, onMachineText, clusterMark, standingOf } from "../report/summary";
import { duration, oneLine, readableLine } from "../report/text";
import { lostLine, type RunEvent, type ShownVerdict, type RunView } from "../runs/events";
import { Footer, type Terminal } from "./foot";
import { finishedLine, markOf, retryLine, shownPhase, type ShownPhase, ShownVerdicts } from "./lines";
import { clock, secondsSince } from "./status-line";
import { sum } from "../../core/base/collections";

interface Running {
  readonly since: number;
  readonly machine: string | undefined;
  phase: ShownPhase;
  phaseSince: number;
  text: string;
}

/** The table that watch mode displays, with a row for every cell of the run. */
interface CellTable {
  /** Display names, in the order of the rows. */
  readonly cells: readonly string[];
  /** A line of help text that lists the keyboard shortcuts. */
  readonly hint: string;
}

export interface LiveOptions {
  /** If given, every cell keeps its own row, provided that the terminal is tall enough. */
  readonly table?: CellTable;
  /** Whether the verdicts will be printed on this terminal afterwards, so that the display must leave none behind. */
  readonly summaryFollows?: boolean;
}

/** The redraw interval in milliseconds. */
const pause = 100;

const longestName = 40;

/**
 * A live display at the bottom of a terminal. It shows the phase of each running cell, and a footer with counts
 * and the time left. Finished cells scroll up, unless a summary follows. Cells that do not fit on the screen
 * appear only in the counts.
 */
export function liveView(terminal: Terminal, colours = false, options: LiveOptions = {}): RunView {
  const { table, summaryFollows = false } = options;
  const rows = table !== undefined && table.cells.length <= terminal.rows - 3 ? table.cells : undefined;
  const verdicts = new ShownVerdicts();
  const running = new Map<string, Running>();
  const retries = new Map<string, string>();
  const times: number[] = [];
  let counts = { total: 0, slots: 1, done: 0 };
  let images: { readonly kind: string; readonly text: string; readonly since: number } | undefined;
  const foot = new Footer(terminal);
  const footer = (): string => {
    const { total, slots, done } = counts;
    const cells = [...running.values()];
    const removing = cells.filter(({ phase }) => phase === "destroy").length;
    const waiting = cells.filter(({ phase }) => phase === "turn").length;
    // Like a finished cell's time, this leaves out the wait for its turn.
    const elapsed = cells.map(({ phase, since, phaseSince }) =>
      phase === "turn" ? (phaseSince - since) / 1000 : secondsSince(since),
    );
    const left = secondsLeft({ times, running: elapsed, waiting: total - done - running.size, slots });
    const words = left === undefined || done === total ? [] : [formatTimeLeft(left)];
    if (removing > 0) words.unshift(`${removing} being removed`);
    if (waiting > 0) words.unshift(`${waiting} waiting`);
    return [`${done}/${total} cells done`, `${running.size - removing - waiting} running`, ...words].join(
      ", ",
    );
  };
  /** Passes come first, so that a full screen drops them before any failure. */
  const pastLines = (): string[] => [
    ...(rows === undefined ? [...verdicts.values()] : [])
      .toSorted((a, b) => Number(needsReason(a)) - Number(needsReason(b)))
      .map((result) => finishedLine(result, colours)),
    ...retries.values(),
  ];
  const window = (): string[] => {
    const preparing = images === undefined ? [] : [`${images.kind} ${clock(images.since)}  ${images.text}`];
    if (counts.total === 0) return preparing;
    const hint = table === undefined ? [] : [table.hint];
    const room = Math.max(1, terminal.rows - 2 - hint.length - preparing.length);
    const width = Math.min(
      longestName,
      Math.max(0, ...(rows ?? [...running.keys()]).map((name) => name.length)),
    );
    const cells =
      rows?.map((name) => tableRow(name.padEnd(width), running.get(name), verdicts.get(name), colours)) ??
      [...running].map(([name, cell]) => runningLine(name.padEnd(width), cell));
    const hidden = cells.length - room;
    const shown = hidden > 0 ? [...cells.slice(0, room - 1), `… and ${hidden + 1} more`] : cells;
    const past = summaryFollows && hidden < 0 ? pastLines().slice(hidden) : [];
    return [...past, ...shown, ...preparing, footer(), ...hint];
  };
  const draw = (above: string): void => foot.draw(above, window());
  const showVerdict = (result: ShownVerdict): void => {
    retries.delete(result.displayName);
    const scrolls = verdicts.update(result) && rows === undefined && !summaryFollows;
    draw(scrolls ? `${finishedLine(result, colours)}\n` : "");
  };
  const ticker = setInterval(() => draw(""), pause);
  return {
    show(event: RunEvent) {
      switch (event.kind) {
        case "note":
          draw(`${printableLines(event.text)}\n`);
          return;
        case "images":
        case "baseline": {
          const since = images?.kind === event.kind ? images.since : performance.now();
          images = { kind: event.kind, text: printable(joinRemedy(event.text)), since };
          draw("");
          return;
        }
        case "prepared":
          images = undefined;
          return;
        case "started":
          images = undefined;
          counts = { ...counts, total: event.total, slots: event.slots };
          return;
        case "retry":
          verdicts.delete(event.cell);
          retries.set(event.cell, printable(retryLine(event)));
          draw(summaryFollows ? "" : `${printable(retryLine(event))}\n`);
          return;
        case "lost":
          running.delete(event.cell);
          verdicts.delete(event.cell);
          draw(`${printable(lostLine(event))}\n`);
          return;
        case "phase":
          running.set(event.cell, after(running.get(event.cell), event));
          return;
        case "judged":
          showVerdict(event.result);
          return;
        case "finished":
          counts = { ...counts, done: counts.done + 1 };
          running.delete(event.result.displayName);
          if (event.result.started !== null && event.result.verdict !== "skipped")
            times.push(event.result.seconds);
          showVerdict(event.result);
          return;
      }
    },
    close() {
      clearInterval(ticker);
      foot.draw("", []);
    },
  };
}

function after(before: Running | undefined, event: RunEvent & { kind: "phase" }): Running {
  const phase = shownPhase(event);
  const text = event.text;
  const now = performance.now();
  const same = before?.phase === phase ? before : undefined;
  const line = readableLine(joinRemedy(text), 500);
  const waited = before?.phase === "turn" && same === undefined ? now - before.phaseSince : 0;
  return {
    since: (before?.since ?? now) + waited,
    machine: event.machine,
    phase,
    phaseSince: same?.phaseSince ?? now,
    text: line === "" ? (same?.text ?? "") : line,
  };
}

function tableRow(
  name: string,
  cell: Running | undefined,
  result: ShownVerdict | undefined,
  colours: boolean,
): string {
  if (result === undefined)
    return cell === undefined ? `·  ${printable(name)}  queued` : `›  ${runningLine(name, cell)}`;
  const { seconds, reason } = result;
  const note = oneLine(joinRemedy(withoutPreamble(reason)), 500);
  return `${markOf(result, colours)}  ${printable(name)}  ${standingOf(result).padEnd(7)} ${duration(seconds)}${clusterMark(result)}  ${note}`.trimEnd();
}

/** Formats a running cell, such as `mesos=1.7.1  test 00:41  last line`. */
function runningLine(name: string, { machine, phase, phaseSince, text }: Running): string {
  // Show the "ready" phase as "wait", because the cluster is not ready until that phase ends.
  const word = phase === "ready" || phase === "turn" ? "wait" : phase;
  const what = phase === "turn" && text === "" ? "for its turn" : text;
  return `${printable(name)}  ${word.padEnd(7)} ${clock(phaseSince)}${onMachineText({ machine })}  ${what}`;
}

/**
 * Estimates the seconds until the last cell finishes, based on the cells that have finished. Returns undefined
 * if no cell has finished yet.
 * @param cells.times the durations of the finished cells
 * @param cells.running the seconds since each running cell started
 */
function secondsLeft(cells: {
  readonly times: readonly number[];
  readonly running: readonly number[];
  readonly waiting: number;
  readonly slots: number;
}): number | undefined {
  const { times, running, waiting, slots } = cells;
  if (times.length === 0) return undefined;
  const usual = sum(times) / times.length;
  const rest = running.map((seconds) => Math.max(0, usual - seconds));
  const work = sum(rest) + waiting * usual;
  // The estimate must be at least the time that the slowest remaining cell needs, because running cells in
  // parallel does not make any one of them faster.
  return Math.max(work / slots, ...rest, waiting > 0 ? usual : 0);
}

/** Formats an estimate, such as `about 40 s left` or `about 3 min left`. */
function formatTimeLeft(seconds: number): string {
  return seconds < 90
    ? `about ${Math.max(1, Math.round(seconds / 10)) * 10} s left`
    : `about ${Math.round(seconds / 60)} min left`;
}
