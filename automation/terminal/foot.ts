import { widthOf, wrapped } from "./wrap";
import { columnsOf, truncateToWidth } from "./columns";
import { sum } from "../../core/base/collections";

export interface Terminal {
  readonly columns: number;
  readonly rows: number;
  write(text: string): unknown;
}

/** A footer at the bottom of the terminal that is redrawn on every change. Output above it is left alone. */
export class Footer {
  #widths: readonly number[] = [];

  constructor(readonly terminal: Terminal) {}

  /** @param above complete lines to print permanently, or an empty string */
  draw(above: string, lines: readonly string[]): void {
    const shown = lines.map((line) => truncateToWidth(line, this.terminal.columns - 1));
    const wrappedText = wrapped(above, widthOf({ isTTY: true, columns: this.terminal.columns }));
    this.terminal.write(this.#erase() + wrappedText + shown.map((line) => `${line}\n`).join(""));
    this.#widths = shown.map(columnsOf);
  }

  /**
   * Returns the escape sequences that erase the footer, including any lines that wrapped when the terminal was
   * narrowed. The cursor first moves to the start of the line, because Ctrl-C prints `^C` and shifts it. Lines are
   * erased one by one, because tmux copies the screen into its history if the screen is cleared all at once.
   */
  #erase(): string {
    const { columns } = this.terminal;
    const rows = sum(this.#widths.map((width) => Math.max(1, Math.ceil(width / columns))));
    return rows === 0 ? "" : `\r${"\u001b[1A\u001b[2K".repeat(rows)}`;
  }
}
