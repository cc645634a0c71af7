import { readableLine } from "../report/text";
import { count, joinRemedy, printable, printableLines } from "../../core/base/text";
import { lostLine, type RunEvent, type RunView } from "../runs/events";
import { finishedLine, retryLine, shownPhase, type ShownPhase, ShownVerdicts } from "./lines";
import { onMachineText } from "../report/summary";

/**
 * The display label of each phase. The `ready` phase is not labelled "ready", because the cluster only becomes
 * ready when that phase ends.
 */
const words: Readonly<Record<ShownPhase, string>> = {
  images: "images",
  create: "create",
  ready: "wait until ready",
  turn: "wait for its turn",
  start: "start your containers",
  test: "test",
  destroy: "destroy",
};

const longestLine = 500;

/** How often, in seconds, to print a reminder that a cell is still in the same phase. */
const pause = 30;

/**
 * Writes one plain line per event, for logs and pipes.
 * @param verbose also show every change of a status text, and the tests' output
 */
export function plainView(write: (text: string) => void, verbose = false): RunView {
  const running = new Map<
    string,
    { readonly phase: ShownPhase; readonly text: string; readonly since: number }
  >();
  const verdicts = new ShownVerdicts();
  const ticker = setInterval(() => {
    for (const [cell, { text, since }] of running) {
      const seconds = Math.round((performance.now() - since) / 1000);
      if (seconds >= pause)
        write(
          `${printable(cell)}: ${seconds} s so far${text === "" ? "" : `: ${readableLine(joinRemedy(text), longestLine)}`}\n`,
        );
    }
  }, pause * 1000).unref();
  return {
    show(event) {
      switch (event.kind) {
        case "note":
        case "images":
        case "baseline":
          write(`${printableLines(event.text)}\n`);
          return;
        case "prepared":
          return;
        case "started":
          write(`${count(event.total, "cell")}\n`);
          return;
        case "retry":
          running.delete(event.cell);
          verdicts.delete(event.cell);
          write(`${printable(retryLine(event))}\n`);
          return;
        case "lost":
          running.delete(event.cell);
          verdicts.delete(event.cell);
          write(`${printable(lostLine(event))}\n`);
          return;
        case "phase": {
          const { cell, text } = event;
          const phase = shownPhase(event);
          const before = running.get(cell);
          // Print a line only when the phase changes, because the status text within a phase changes too
          // often.
          const samePhase = before?.phase === phase;
          if (!samePhase) write(`${printable(`${cell}: ${words[phase]}${onMachineText(event)}`)}\n`);
          running.set(cell, { phase, text, since: samePhase ? before.since : performance.now() });
          if (verbose) write(details(event, phase));
          return;
        }
        case "judged":
        case "finished":
          if (event.kind === "finished") running.delete(event.result.displayName);
          if (verdicts.update(event.result)) write(`${finishedLine(event.result)}\n`);
          return;
      }
    },
    close: () => clearInterval(ticker),
  };
}

function details({ cell, text, output }: RunEvent & { kind: "phase" }, phase: ShownPhase): string {
  const name = printable(cell);
  if (output === undefined) return text === "" ? "" : `${name}: ${words[phase]}: ${printableLines(text)}\n`;
  const left = output.leftOut === 0 ? [] : [`... ${output.leftOut} more lines`];
  const lines = [...left, ...output.lines.map((line) => readableLine(line, longestLine))];
  return lines.map((line) => `${name} | ${line}\n`).join("");
}
