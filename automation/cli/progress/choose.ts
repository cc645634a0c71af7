import { printableLines } from "../../../config/problems/wording";
import { isoTime, steadyClock } from "../../runs/results/timeline";
import type { View } from "../../runs/events";
import { jsonView } from "./json";
import { type LiveOptions, liveView } from "./live";
import { plainView } from "./plain";
import { statusLine } from "./status-line";
import { type Stream, widthOf, wrapped } from "../wrap";

export interface ViewOptions extends LiveOptions {
  /** Hide progress messages, and show only the command's errors. */
  readonly quiet?: boolean;
  /** Show every status change, and the tests' output. */
  readonly verbose?: boolean;
  readonly logFormat?: LogFormat;
}

export const logFormats = ["text", "json"] as const;
export type LogFormat = (typeof logFormats)[number];

/** A logger that writes to standard error. It is used by commands that do not show a matrix run's progress. */
export interface Logger {
  /** Reports progress. */
  readonly say: (text: string) => void;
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
  if (quiet === true) return { say: nothing, warn, working: nothing, rest: nothing };
  if (line !== undefined) return { say: warn, warn, working: line.working, rest: line.rest };
  let last = "";
  const working = (text: string): void => {
    if (text !== last) warn(text);
    last = text;
  };
  return { say: warn, warn, working, rest: nothing };
}

/** Whether standard error is a terminal that can be redrawn. */
function isLive({ verbose }: ViewOptions): boolean {
  const { CI: ci = "", TERM: term } = process.env;
  return verbose !== true && process.stderr.isTTY && ci === "" && term !== "dumb";
}

/**
 * Chooses how a run is displayed on standard error. A terminal gets a live display. In CI, or if there is no
 * terminal, the output is plain lines.
 */
export function chooseView(options: ViewOptions): View {
  const { quiet, verbose, logFormat } = options;
  const { stderr } = process;
  const write = (text: string): unknown => stderr.write(text);
  const nothing = (): void => undefined;
  if (quiet === true) return { show: nothing, close: nothing };
  if (logFormat === "json") return jsonView(write, () => isoTime(steadyClock()), verbose === true);
  if (!isLive(options)) return plainView(write, verbose === true);
  return liveView(stderr, hasColours(stderr), options);
}

export function hasColours({ isTTY }: Stream): boolean {
  const { NO_COLOR: noColour = "", TERM: term } = process.env;
  return isTTY === true && noColour === "" && term !== "dumb";
}
