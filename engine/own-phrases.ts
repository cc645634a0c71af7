// A finished sentence no longer shows which words are ours and which it quotes. But ours are in this program's string
// literals, which cannot contain a user's secret.
import { readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";

/** The compiled folders whose sentences can reach a report. */
const folders = ["automation", "config", "engine", "plan", "readiness"];

const comment = /^\s*(?:\/\/|\/?\*)/;
/** What ends a stretch of literal text: a quotation mark, an escape, or a placeholder. */
const delimiter = /["'`}]|\\.|\$?\{/;

let program: string | undefined;
const known = new Map<string, readonly string[]>();

/** Returns the stretches of our own literal text that contain a value. The program is read on the first call. */
export function ownPhrasesWith(value: string): readonly string[] {
  let phrases = known.get(value);
  if (phrases !== undefined) return phrases;
  const pieces = linesWith(value, (program ??= readProgram()))
    .filter((line) => !comment.test(line))
    .flatMap((line) => line.split(delimiter).map((piece) => piece.trim()));
  phrases = [...new Set(pieces)].filter((piece) => piece.includes(value));
  if (known.size < 1000) known.set(value, phrases);
  return phrases;
}

function linesWith(value: string, text: string): string[] {
  const lines: string[] = [];
  for (let at = text.indexOf(value); at >= 0 && at < text.length;) {
    const end = text.indexOf("\n", at) + 1 || text.length;
    lines.push(text.slice(text.lastIndexOf("\n", at) + 1, end));
    at = text.indexOf(value, end);
  }
  return lines;
}

function readProgram(): string {
  try {
    return folders
      .map((name) => path.join(__dirname, "..", name))
      .flatMap((folder) =>
        readdirSync(folder, { recursive: true, encoding: "utf8" }).map((file) => path.join(folder, file)),
      )
      .filter((file) => file.endsWith(".js"))
      .map((file) => readFileSync(file, "utf8"))
      .join("\n");
  } catch {
    // The program may be being compiled again. Without the phrases, more is hidden, but never less.
    return "";
  }
}
