/** A line, or a block of lines, that is indented differently from its neighbours. */
export interface MovedLine {
  /** The line number, starting at 1. */
  readonly line: number;
  /** Actual and expected indentation, in spaces. */
  readonly has: number;
  readonly wants: number;
}

/** Files longer than this are not searched for indentation mistakes, because the search parses the file many times. */
const MAX_TEXT_LENGTH = 50_000;

/**
 * Finds a misindented line, because the parser usually reports the error on a later line that is correct. Tries
 * aligning each candidate line, or its whole block, with a neighbour to see whether the text becomes valid YAML.
 * Returns undefined if no single line explains the error.
 * @param at the 1-based line at which the parser failed
 * @param faultsIn counts the problems left in a text; returns undefined for invalid YAML
 */
export function movedLine(
  text: string,
  at: number,
  faultsIn: (text: string) => number | undefined,
): MovedLine | undefined {
  if (text.length > MAX_TEXT_LENGTH) return undefined;
  const lines = text.split("\n");
  const found: (MovedLine & { readonly faults: number })[] = [];
  for (const i of suspects(lines, at - 1)) {
    const has = indentOf(lines[i] ?? "") ?? 0;
    const block = blockLength(lines, i, has);
    for (const wants of neighbours(lines, i).filter((one) => one !== has)) {
      for (const length of new Set([1, block])) {
        const faults = faultsIn(moved(lines, i, length, wants - has));
        if (faults !== undefined) found.push({ line: i + 1, has, wants, faults });
      }
    }
  }
  // On a tie, prefer the line whose indentation is rarest in the file.
  const steps = lines.map(indentOf);
  const alike = ({ has }: MovedLine): number => steps.filter((one) => one === has).length;
  return found.toSorted((a, b) => a.faults - b.faults || alike(a) - alike(b) || a.line - b.line)[0];
}

/**
 * Lists the lines that may be misindented: the failing line, its neighbours, and the parent keys of the previous line.
 */
function suspects(lines: readonly string[], at: number): number[] {
  const found = [at, at + 1];
  let least = Infinity;
  for (let i = at - 1; i >= 0 && least > 0; i -= 1) {
    const indent = indentOf(lines[i] ?? "");
    if (indent === undefined || indent >= least) continue;
    found.push(i);
    least = indent;
  }
  return found.filter((i) => wellFormedLine.test(lines[i] ?? ""));
}

/** Matches a well-formed key or list item. Any other line has a problem that indentation cannot fix. */
const wellFormedLine =
  /^ *(?:- +)*(?:[\w.@/-]+|"[^"]*"|'[^']*'):(?: +(?:[^\s[{"'].*|\[.*\]|\{.*\}|"[^"]*"|'[^']*'))?\s*(?:#.*)?$|^ *- /;

/** Returns a line's indentation, or undefined for blank lines and comments. */
function indentOf(line: string): number | undefined {
  const [, spaces = "", first = ""] = /^( *)(\S?)/.exec(line) ?? [];
  return first === "" || first === "#" ? undefined : spaces.length;
}

/** Counts the lines in a block, which is the starting line plus the more deeply indented lines that follow it. */
function blockLength(lines: readonly string[], start: number, indent: number): number {
  const end = lines.findIndex((line, i) => i > start && (indentOf(line) ?? Infinity) <= indent);
  return (end < 0 ? lines.length : end) - start;
}

/** Returns the indentation levels of the nearby non-blank lines, as candidates for the correct indentation. */
function neighbours(lines: readonly string[], at: number): number[] {
  const before = lines.slice(0, at).map(indentOf);
  const after = lines.slice(at + 1).map(indentOf);
  const real = (indent: number | undefined): indent is number => indent !== undefined;
  const last = before.findLast(real) ?? 0;
  return [...new Set([...before.filter(real).slice(-3), ...after.filter(real).slice(0, 2), last + 2])];
}

function moved(lines: readonly string[], start: number, length: number, by: number): string {
  return lines
    .map((line, i) => {
      if (i < start || i >= start + length || indentOf(line) === undefined) return line;
      return by > 0 ? " ".repeat(by) + line : line.slice(Math.min(-by, indentOf(line) ?? 0));
    })
    .join("\n");
}
