import type { RunReport } from "../run-report";

/** Renders `report.json`. Terminal control characters are escaped, so it is safe to print. */
export function jsonReport(report: RunReport): string {
  return `${escapedJson(JSON.stringify(report, null, 2))}\n`;
}

/** Escapes terminal control characters in JSON. */
export function escapedJson(text: string): string {
  // Leave newlines unescaped. They are the only control characters outside the JSON's strings, where an escape
  // would be invalid.
  return text.replace(/(?!\n)[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, escaped);
}

function escaped(char: string): string {
  return Array.from({ length: char.length }, (_, i) => {
    return `\\u${char.charCodeAt(i).toString(16).padStart(4, "0")}`;
  }).join("");
}
