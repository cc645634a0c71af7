/**
 * Joins names for a message: `agent-1`, `agent-1 and agent-2`, `agent-1, agent-2 and 7 more`. `Intl.ListFormat` would
 * make every `check` wait for its locale data.
 */
export function list(names: readonly string[], limit = 6): string {
  if (names.length <= 1) return names[0] ?? "";
  if (names.length <= limit) return `${names.slice(0, -1).join(", ")} and ${names.at(-1) ?? ""}`;
  return `${names.slice(0, limit - 1).join(", ")} and ${names.length - limit + 1} more`;
}

/** Like `list`, but with commas only: `a, b, c`, or `a, b, c and 4 more`. */
export function listFirst(names: readonly string[], most: number): string {
  const shown = names.slice(0, most).join(", ");
  return names.length > most ? `${shown} and ${names.length - most} more` : shown;
}

/** Formats a count with its noun: `1 agent`, `3 agents`. */
export function count(number: number, noun: string): string {
  return `${number} ${plural(number, noun)}`;
}

/** Picks the form that agrees with a number: `plural(n, "claim")`, `plural(n, "is", "are")`. */
export function plural(number: number, one: string, several = `${one}s`): string {
  return number === 1 ? one : several;
}

/** Joins alternatives: `a`, `a or b`, `a, b or c`. */
export function oneOf(words: readonly string[]): string {
  const last = words.at(-1) ?? "";
  return words.length < 2 ? last : `${words.slice(0, -1).join(", ")} or ${last}`;
}

/**
 * Escapes everything that a terminal would interpret or hide: control and format characters (escape
 * sequences, bidirectional overrides, zero-width characters), line separators and lone surrogates.
 */
export function printable(text: string): string {
  return text.replace(/[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Cs}]/gu, (char) => {
    const code = char.codePointAt(0) ?? 0;
    return code > 0xff ? `\\u{${code.toString(16)}}` : `\\x${code.toString(16).padStart(2, "0")}`;
  });
}

/** Escapes terminal control characters in a text, but keeps its line breaks. */
export function printableLines(text: string): string {
  return text.split("\n").map(printable).join("\n");
}

/** Formats a problem with its remedy indented below it, so that consecutive problems are easy to tell apart. */
export function withRemedy(problem: string, ...remedy: readonly string[]): string {
  return [problem, ...remedy].join("\n  ");
}

/** Joins a problem and its remedy into a single line, for output that cannot span several lines. */
export function joinRemedy(text: string): string {
  return text.replace(/:\n\s*/g, ": ").replace(/\n\s*/g, "; ");
}

/** Shows each repeated line once, with its count, at the place where it last occurred. */
export function withCounts(lines: readonly string[]): string[] {
  const counts = new Map<string, number>();
  for (const line of lines) {
    const times = (counts.get(line) ?? 0) + 1;
    counts.delete(line);
    counts.set(line, times);
  }
  return [...counts].map(([line, times]) => (times === 1 ? line : `${line} (${times} times)`));
}

/** Pads the cells of each column to one width. A column that is empty in all rows is left out. */
export function alignedRows(rows: readonly (readonly string[])[]): string[] {
  const widthAt = (i: number): number => Math.max(...rows.map((row) => row[i]?.length ?? 0));
  return rows.map((row) =>
    row
      .map((cell, i) => cell.padEnd(widthAt(i)))
      .filter((cell) => cell !== "")
      .join("  ")
      .trimEnd(),
  );
}

/** Indents every line of a message, for nesting it under a heading. */
export function indented(text: string): string {
  return `  ${text.replaceAll("\n", "\n  ")}`;
}

export function capitalized(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** Truncates to `longest` characters, ending with `…`. */
export function clip(text: string, longest: number): string {
  if (text.length <= longest) return text;
  // Do not split a surrogate pair.
  return `${text.slice(0, longest - 1).replace(/[\ud800-\udbff]$/, "")}…`;
}

// Creating a collator costs far more than a comparison, and too much to do it at every start.
let numeric: Intl.Collator | undefined;

/** Compares the numbers in two texts by value, so that 1.10 comes after 1.9, and agent-10 after agent-9. */
export function byNumbers(a: string, b: string): number {
  numeric ??= new Intl.Collator("en", { numeric: true });
  return numeric.compare(a, b);
}
