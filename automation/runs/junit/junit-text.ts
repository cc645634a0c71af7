import { readable } from "../../report/text";
import { clip } from "../../../core/base/text";

/** The Unicode symbol for NUL. The symbols for the other control characters follow it in order. */
const firstSymbol = 0x2400;

/**
 * Replaces the characters that XML forbids but tools write anyway, raw or as references. A control character becomes
 * its symbol, such as ␛, which `shownText` turns back. Yields pieces, so that the caller can refuse a file early.
 */
export function* legalPieces(xml: string): Generator<string> {
  // The second part of the pattern keeps a character reference in one piece.
  for (const [piece] of xml.matchAll(/[^]{1,65536}[#\w;]{0,16}/g)) {
    yield piece
      // eslint-disable-next-line no-control-regex -- these are the characters to replace
      .replace(/[\0-\x08\v\f\x0e-\x1f\ufffe\uffff]/g, (char) => substitute(char.charCodeAt(0)) ?? char)
      .replace(/&#(x[\da-fA-F]+|\d+);/g, (whole, code: string) => substitute(Number(`0${code}`)) ?? whole);
  }
}

/** Prepares a text from a JUnit file for a report: without colour codes and raw control characters. */
export function shownText(text: string, longest: number): string {
  // Only the start can be shown. The margin is for colour codes.
  return clip(readable(withControls(text.slice(0, longest + 65_536)), Infinity), longest);
}

function substitute(code: number): string | undefined {
  if (code < 0x20)
    return [0x9, 0xa, 0xd].includes(code) ? undefined : String.fromCharCode(firstSymbol + code);
  return (code >= 0xd800 && code <= 0xdfff) || code === 0xfffe || code === 0xffff ? "\ufffd" : undefined;
}

/** Restores the control characters that `legalPieces` or the test's own tool replaced. */
function withControls(text: string): string {
  return text
    .replace(/[\u2400-\u241f]/g, (symbol) => String.fromCharCode(symbol.charCodeAt(0) - firstSymbol))
    // Surefire writes `&#27;` in an attribute and `&amp#27;` in a stack trace.
    .replace(/&(?:amp)?#([12]?\d|3[01]);/g, (_, code: string) => String.fromCharCode(Number(code)))
    // pytest writes `#x1B`, Gradle `?` and Go U+FFFD. These are also ordinary text, so a colour code must follow.
    .replace(/(?:&?#x1b;?|[?\ufffd])(?=\[[\d;]{0,40}m)/gi, "\x1b");
}
