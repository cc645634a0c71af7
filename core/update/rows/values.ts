// Puts changed values into the short, plain form that a row shows: no JSON, and only the part of a long value that differs.
import { isMapping, parseJson } from "../../base/json";
import { clip } from "../../base/text";
import { same } from "../../base/same";
import { howChanged } from "../changes/changed-values";
import type { ChangedKey } from "../../model/changes";

const longest = 32;

/** Describes a changed value. A structure is described by the innermost values that differ. */
export function changedKeysOf(key: string, before: unknown, after: unknown): ChangedKey[] {
  const from = structured(before);
  const to = structured(after);
  if (isMapping(from) && isMapping(to))
    return Object.keys({ ...from, ...to }).flatMap((name) =>
      same(from[name], to[name]) ? [] : changedKeysOf(`${key}.${name}`, from[name], to[name]),
    );
  if (Array.isArray(from) && Array.isArray(to) && from.length === to.length && from.some(isMapping))
    return from.flatMap((one, i) => (same(one, to[i]) ? [] : changedKeysOf(`${key}[${i}]`, one, to[i])));
  const was = plain(from);
  const is = plain(to);
  if (was === is || (from !== undefined && was === undefined) || (to !== undefined && is === undefined))
    return [{ key, how: howChanged(from, to) }];
  if (was === undefined) return [{ key, to: clip(is ?? "", longest) }];
  if (is === undefined) return [{ key, from: clip(was, longest) }];
  const parts = differingParts(was, is);
  return [{ key, from: parts.from, to: parts.to }];
}

/** Describes a change of `resources` or `attributes` by the entries that differ: `cpus:1 -> cpus:2`. */
export function entrySettings(
  key: string,
  before: string | undefined,
  after: string | undefined,
): ChangedKey[] {
  if ([before, after].some((text) => typeof structured(text) === "object"))
    return changedKeysOf(key, before, after);
  const only = (text = "", other = ""): string | undefined =>
    text
      .split(";")
      .filter((entry) => !other.split(";").includes(entry))
      .join(";") || undefined;
  const from = only(before, after);
  const to = only(after, before);
  if (from === undefined && to === undefined) return [{ key, how: "changed" }];
  return from === undefined && to !== undefined && before !== undefined
    ? [{ key, to: clip(to, longest), how: "added" }]
    : changedKeysOf(key, from, to);
}

/** Leaves out the words with which two long texts both begin and end, except for one on each side. */
export function differingParts(from: string, to: string, limit = longest): { from: string; to: string } {
  if (from.length <= limit && to.length <= limit) return { from, to };
  const was = wordsOf(from);
  const is = wordsOf(to);
  const shortest = Math.min(was.length, is.length);
  let head = 0;
  while (head < shortest && was[head] === is[head]) head++;
  let tail = 0;
  while (tail < shortest - head && was.at(-1 - tail) === is.at(-1 - tail)) tail++;
  const cut = (words: readonly string[], context: number): string => {
    const start = Math.max(0, head - context);
    const end = words.length - Math.max(0, tail - context);
    return `${start > 0 ? "…" : ""}${words.slice(start, end).join("").trim()}${end < words.length ? "…" : ""}`;
  };
  const isInsertion = head + tail === shortest;
  const context = isInsertion || (cut(was, 1).length <= limit && cut(is, 1).length <= limit) ? 1 : 0;
  const parts = { from: clip(cut(was, context), limit + 8), to: clip(cut(is, context), limit + 8) };
  if (parts.from !== parts.to) return parts;
  // The difference is inside one long word, such as a digest.
  const at = Math.max(
    0,
    from.split("").findIndex((char, i) => char !== to[i]),
  );
  const start = Math.max(0, (from === to.slice(0, from.length) ? from.length : at) - 8);
  return { from: clip(`…${from.slice(start)}`, limit), to: clip(`…${to.slice(start)}`, limit) };
}

/** Splits a text after each separator, so that joining the words gives the text again. */
function wordsOf(text: string): string[] {
  return text.split(/(?<=[\s,;:/=@&?])/);
}

function structured(value: unknown): unknown {
  return typeof value === "string" && /^\s*[[{]/.test(value) ? (parseJson(value) ?? value) : value;
}

/** Returns undefined for a value that only JSON could show. */
function plain(value: unknown): string | undefined {
  if (typeof value === "string") return value === "" ? '""' : value.replaceAll(/\s*\n\s*/g, " ");
  if (typeof value === "number" || typeof value === "boolean" || value === null) return String(value);
  if (!Array.isArray(value) || value.some((one) => typeof one === "object")) return undefined;
  return value.length === 0 ? "none" : value.join(" ");
}
