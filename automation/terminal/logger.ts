import { printableLines } from "../../core/base/text";
import { isoTime, steadyClock } from "../runs/results/timeline";
import { jsonView } from "./json";
import { statusLine } from "./status-line";
import { isLive, type ViewOptions } from "./view";
import { widthOf, wrapped } from "./wrap";

/** A logger that writes to standard error. It is used by commands that do not show a matrix run's progress. */
export interface Logger {
  /** Reports progress. */
  readonly info: (text: string) => void;
  /** Prints a warning, even in quiet mode. */
  readonly warn: (text: string) => void;
  /** Shows the current activity on the terminal's last line. If there is no terminal, logs it as progress. */
  readonly working: (text: string) => void;
  /** Clears the status line, so that other code can write to the terminal. */
  readonly rest: () => void;
}

/** Chooses a logger that writes either plain text or one JSON object per message. */
export function chooseLogger(options: ViewOptions): Logger {
  const { quiet, logFormat } = options;
  const line = isLive(options) && logFormat !== "json" ? statusLine(process.stderr) : undefined;
  const write = (text: string): void => {
    if (line === undefined) process.stderr.write(wrapped(text, widthOf(process.stderr)));
    else line.write(text);
  };
  const json = jsonView(write, () => isoTime(steadyClock()), true);
  const warn = (text: string): void => {
    if (logFormat === "json") json.show({ kind: "note", text });
    else write(`${printableLines(text)}\n`);
  };
  const nothing = (): void => undefined;
  if (quiet === true) return { info: nothing, warn, working: nothing, rest: nothing };
  if (line !== undefined) return { info: warn, warn, working: line.working, rest: line.rest };
  let last = "";
  const working = (text: string): void => {
    if (text !== last) warn(text);
    last = text;
  };
  return { info: warn, warn, working, rest: nothing };
}
