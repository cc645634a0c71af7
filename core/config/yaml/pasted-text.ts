import { ConfigError } from "../problems/problem";

/** Unicode spaces that web pages and word processors substitute for plain ones. */
const OTHER_SPACES = /[\u00A0\u2000-\u200A\u202F\u3000]/g;

/** The part of a line before its value: indentation, list markers, and a key with its colon. */
const LEAD =
  /^[ \u00A0\u2000-\u200A\u202F\u3000]*(?:-[ \u00A0\u2000-\u200A\u202F\u3000]+)*(?:[^\s:#'"]+:[ \u00A0\u2000-\u200A\u202F\u3000]+)?/gm;

/**
 * Replaces Unicode spaces with plain spaces wherever YAML requires them. Also replaces the lone carriage returns that
 * some programs use as line endings. Character offsets are preserved.
 */
export function withPlainWhitespace(text: string): string {
  return text.replace(/\r(?!\n)/g, "\n").replace(LEAD, (lead) => lead.replace(OTHER_SPACES, " "));
}

/** Throws ConfigError if the YAML was pasted together with its Markdown code fence. */
export function refuseFence(text: string, file: string): void {
  const lines = text.split(/\r?\n/);
  const first = lines.findIndex((line) => line.trim() !== "");
  const fence = /^\s*(```+|~~~+)/.exec(lines[first] ?? "")?.[1];
  if (fence === undefined) return;
  const last = lines.findIndex((line, i) => i > first && line.trim().startsWith(fence));
  const which = last < 0 ? `line ${first + 1}` : `lines ${first + 1} and ${last + 1}`;
  throw new ConfigError([
    {
      place: { file, line: first + 1, column: 1 },
      path: "",
      message: "the file begins with a Markdown fence, which is not YAML",
      cure: `remove ${which}`,
    },
  ]);
}
