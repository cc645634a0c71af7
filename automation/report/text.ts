// Pure.
import { clip, printable } from "../../core/base/text";
import { longestId } from "../observation/exchange/mask";

/**
 * Terminal escape sequences (ECMA-48): control sequences, strings such as window titles, and two-character
 * sequences. Node's `stripVTControlCharacters` leaves parts of some behind, such as the X of `ESC [2X`.
 */
/* eslint-disable no-control-regex -- these characters are what it is about */
const sequences =
  /(?:\u001b\[|\u009b)[0-?]*[ -/]*[@-~]|\u001b[\]PX^_][^\u0007\u001b\u009c]*(?:\u0007|\u001b\\|\u009c)?|\u001b[ -/]*[0-~]/g;
/* eslint-enable no-control-regex */

/**
 * Makes a line of output readable: removes terminal escapes, keeps only the final state of an overwritten
 * line, and escapes invisible characters.
 */
export function readableLine(line: string, longest: number): string {
  const shown = line.replace(sequences, "").trimEnd().split("\r").at(-1) ?? "";
  return clip(shown.split("\t").map(printable).join("\t"), longest);
}

/** Applies `readableLine` to every line of a text. */
export function readable(text: string, longestLine: number): string {
  return text
    .split("\n")
    .map((line) => readableLine(line, longestLine))
    .join("\n");
}

/** Collapses any text into one short line. */
export function oneLine(text: string, longest: number): string {
  return clip(printable(text.replace(sequences, "").replace(/\s+/g, " ").trim()), longest);
}

/**
 * Formats an id, a role or a name for a message. It is shown whole, because many differ only at the end. Cutting out
 * the middle instead could leave the end of a secret, which the filter would not recognise.
 */
export function shownId(id: string): string {
  return oneLine(id, longestId);
}

/**
 * Wraps one line of text at its spaces. A word that is too long gets a line of its own.
 * @param start the beginning of the first line
 * @param indent the indentation of the other lines
 */
export function wrapWords(
  start: string,
  text: string,
  indent: number,
  fits: (line: string) => boolean,
): string[] {
  const [first = "", ...words] = text.trimEnd().match(/\s*\S+/g) ?? [];
  const lines: string[] = [];
  let line = start + first;
  for (const word of words) {
    if (fits(line + word)) line += word;
    else {
      lines.push(line);
      line = " ".repeat(indent) + word.trimStart();
    }
  }
  return [...lines, line.trimEnd()];
}

/** Formats a duration, such as `41.2 s` or `3 min 5 s`. */
export function duration(seconds: number): string {
  if (seconds < 100) return `${seconds.toFixed(1)} s`;
  const whole = Math.round(seconds);
  return `${Math.floor(whole / 60)} min ${whole % 60} s`;
}
