import { joinRemedy, printable } from "../../core/base/text";
import { Footer, type Terminal } from "./foot";

/**
 * How often the status line is redrawn, in milliseconds. Its clock shows only whole seconds, so this is often enough.
 */
const pause = 250;

export interface StatusLine {
  /** Writes complete lines above the status line. */
  readonly write: (lines: string) => void;
  /** Shows the current activity and the time elapsed since the first call. */
  readonly working: (text: string) => void;
  /** Clears the line. */
  readonly rest: () => void;
}

/**
 * A status line at the bottom of a terminal, for commands that work on one cluster: `00:12  2/3 containers`.
 */
export function statusLine(terminal: Terminal): StatusLine {
  const foot = new Footer(terminal);
  let at: { readonly text: string; readonly since: number; readonly ticker: NodeJS.Timeout } | undefined;
  const draw = (above = ""): void =>
    foot.draw(above, at === undefined ? [] : [`${clock(at.since)}  ${at.text}`]);
  return {
    write: draw,
    working(text) {
      const since = at?.since ?? performance.now();
      at = {
        since,
        ticker: at?.ticker ?? setInterval(draw, pause).unref(),
        text: printable(joinRemedy(text)),
      };
      draw();
    },
    rest() {
      if (at === undefined) return;
      clearInterval(at.ticker);
      at = undefined;
      draw();
    },
  };
}

/** Formats the time since a `performance.now()` value, such as `00:41`. */
export function clock(since: number): string {
  const seconds = secondsSince(since);
  const two = (value: number): string => String(value).padStart(2, "0");
  return `${two(Math.floor(seconds / 60))}:${two(seconds % 60)}`;
}

export function secondsSince(moment: number): number {
  return Math.floor((performance.now() - moment) / 1000);
}
