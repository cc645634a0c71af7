/** The width that leaves room for a few levels of quotation in an 80-column mail. */
export const mailColumns = 72;

/**
 * Wraps one line of text for a mail. A word that is longer than a line is split.
 * @param start the beginning of the first line, in ASCII
 * @param indent the indentation of the other lines
 */
export function hanging(start: string, text: string, indent = start.length): string[] {
  const lines: string[] = [];
  let [line, isEmpty] = [start, true];
  const next = (): void => {
    lines.push(line);
    [line, isEmpty] = [" ".repeat(indent), true];
  };
  for (const word of text.split(" ").filter((one) => one !== "")) {
    if (!isEmpty && widthOf(`${line} ${word}`) > mailColumns) next();
    if (!isEmpty) line += " ";
    for (const character of word) {
      if (widthOf(line + character) > mailColumns) next();
      line += character;
    }
    isEmpty = false;
  }
  return [...lines, line.trimEnd()];
}

/** Never less than the true width: every character from the first wide block of Unicode on counts twice. */
function widthOf(text: string): number {
  return text.length + (text.match(/[\u1100-\ud7ff\ue000-\uffff]/g)?.length ?? 0);
}
