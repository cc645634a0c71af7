/**
 * The default size limit. It is slightly below GitHub's limit of 65,536 characters per comment, to leave room
 * for text around the report.
 */
export const commentLimit = 64_000;

/**
 * Formats a line as a code span, so that CommonMark and GitHub do not interpret its content. Pipes are replaced
 * with a broken bar (`¦`), because a pipe ends a table cell even inside a code span. Escaping the pipe is not
 * reliable, because that fails if it follows a backslash.
 */
export function code(line: string): string {
  if (line === "") return "";
  const text = line.replaceAll("|", "¦");
  const fence = "`".repeat(longestRun(text) + 1);
  const pad = /^`|`$|^ .* $/.test(text) ? " " : "";
  return `${fence}${pad}${text}${pad}${fence}`;
}

/** Formats lines as a code block, with a fence longer than any in the text. */
export function codeBlock(lines: readonly string[]): string {
  const text = lines.join("\n");
  const fence = "`".repeat(Math.max(3, longestRun(text) + 1));
  return `${fence}text\n${text}\n${fence}\n`;
}

/** Formats a table row. The cells must not contain pipes or newlines. */
export function tableRow(cells: readonly string[]): string {
  return `| ${cells.join(" | ")} |\n`;
}

/** Returns as many texts from the start of the list as fit in `room` characters. */
export function fit(texts: readonly string[], room: number): string[] {
  let used = 0;
  const over = texts.findIndex((text) => (used += text.length) > room);
  return texts.slice(0, over < 0 ? texts.length : over);
}

function longestRun(text: string): number {
  return Math.max(0, ...[...text.matchAll(/`+/g)].map(([run]) => run.length));
}
