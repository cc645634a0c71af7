import type { RunView } from "../runs/events";
import { isoTime, steadyClock } from "../runs/results/timeline";
import { jsonView } from "./json";
import { type LiveOptions, liveView } from "./live";
import { plainView } from "./plain";
import type { Stream } from "./wrap";

export const logFormats = ["text", "json"] as const;

export interface ViewOptions extends LiveOptions {
  /** Hide progress messages, and show only the command's errors. */
  readonly quiet?: boolean;
  /** Show every status change, and the tests' output. */
  readonly verbose?: boolean;
  readonly logFormat?: "text" | "json";
}

/** Whether standard error is a terminal that can be redrawn. */
export function isLive({ verbose }: ViewOptions): boolean {
  const { CI: ci = "", TERM: term } = process.env;
  return verbose !== true && process.stderr.isTTY && ci === "" && term !== "dumb";
}

/**
 * Chooses how a run is displayed on standard error. A terminal gets a live display. In CI, or if there is no
 * terminal, the output is plain lines.
 */
export function chooseView(options: ViewOptions): RunView {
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
