import { wrapWords } from "../report/text";
import { columnsOf } from "./columns";

/** The maximum wrapping width, because longer lines are hard to read. */
const widest = 120;

export interface Stream {
  readonly isTTY?: boolean;
  readonly columns?: number;
}

/** The width to wrap text to. Undefined if the stream is not a terminal. */
export function widthOf({ isTTY, columns = 80 }: Stream): number | undefined {
  return isTTY === true ? Math.min(widest, columns) : undefined;
}

/**
 * Matches text that must not be wrapped, because users copy it. This covers mesos-matrix commands, lines with a
 * prompt or a path, and shell commands that follow a colon, a parenthesis or a double space.
 */
const unbreakable =
  /(?<=^|: |\(| {2})(?:curl|docker|kill|node|unset) [^;,)]*|(?:\beval |\bnpx )?(?:'[^']*\/|\S*)mesos-matrix'? [a-z]+\b(?:'[^']*'|[^;,)])*|`[^`]*`|^(?:\$|logs:|report:) .*/g;

/** A placeholder for a non-breaking space. It never occurs in human-readable text. */
const spacePlaceholder = "\0";

/**
 * Wraps long lines at spaces, but never inside a command, address or path. If a line starts with a label, its
 * continuation lines align with the text after the label. Otherwise they are indented by two more columns.
 */
export function wrapped(text: string, width: number | undefined): string {
  if (width === undefined) return text;
  const fits = (line: string): boolean => columnsOf(line.replaceAll(spacePlaceholder, " ")) <= width;
  const wrappedLine = (line: string): string => {
    if (fits(line)) return line;
    const [indent = ""] = /^ */.exec(line) ?? [];
    const [label = indent] = /^ *\S+(?: \S+){0,2} {2,}/.exec(line) ?? [];
    const start = label.length > width / 3 ? indent : label;
    const hanging = start === indent ? indent.length + 2 : columnsOf(start);
    const body = line
      .slice(start.length)
      .replace(unbreakable, (command) => command.replaceAll(" ", spacePlaceholder));
    return wrapWords(start, body, hanging, fits).join("\n").replaceAll(spacePlaceholder, " ");
  };
  return text.split("\n").map(wrappedLine).join("\n");
}
