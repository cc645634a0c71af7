import { wrapWords } from "../text";

/** The width that leaves room for a few levels of quotation in an 80-column mail. */
const mailColumns = 72;

/**
 * Wraps one line of text for a mail. A word that is longer than a line is split.
 * @param start the beginning of the first line, in ASCII
 * @param indent the indentation of the other lines
 */
export function hanging(start: string, text: string, indent = start.length): string[] {
  const room = mailColumns - Math.max(indent, start.length);
  const words = (text.match(/\S+/g) ?? []).flatMap((word) => piecesOf(word, room));
  return wrapWords(start, words.join(" "), indent, (line) => widthOf(line) <= mailColumns);
}

function piecesOf(word: string, room: number): string[] {
  const pieces: string[] = [];
  for (const character of word) {
    const last = pieces.pop() ?? "";
    pieces.push(...(widthOf(last + character) <= room ? [last + character] : [last, character]));
  }
  return pieces;
}

/** Never less than the true width: every character from the first wide block of Unicode on counts twice. */
function widthOf(text: string): number {
  return text.length + (text.match(/[\u1100-\ud7ff\ue000-\uffff]/g)?.length ?? 0);
}
