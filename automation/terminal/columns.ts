import { createRequire } from "node:module";
import type * as Width from "./string-width";

let stringWidth: typeof Width.stringWidth | undefined;
let graphemes: Intl.Segmenter | undefined;

/** Returns the display width of a line in terminal columns. */
export function columnsOf(line: string): number {
  // Load the module on first use. Loading takes 45 ms, and only terminal output needs it.
  stringWidth ??= (createRequire(__filename)("./string-width.js") as typeof Width).stringWidth;
  return stringWidth(line);
}

/** Truncates a line to the terminal's width, because a wrapped line could not be erased again. */
export function truncateToWidth(line: string, columns: number): string {
  if (columnsOf(line) <= columns) return line;
  graphemes ??= new Intl.Segmenter();
  let used = 0;
  for (const { segment, index } of graphemes.segment(line)) {
    used += columnsOf(segment);
    if (used > columns) return line.slice(0, index);
  }
  return line;
}
