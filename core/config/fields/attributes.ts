import { type Finding, type Rule, show } from "../../validation/fault";
import { RANGES, SET } from "./resources";

export const attributeNameRule: Rule<string> = (name) =>
  /^[A-Za-z_][\w.-]*$/.test(name)
    ? undefined
    : {
        message: `${show(name)} is not a valid attribute name (letters, digits, _ . and -, starting with a letter)`,
        remedy: "write it like rack or os.release",
      };

/** Checks an attribute value in `--attributes` syntax, which may be text, a number, a list of ranges or a set. */
export const attributeValueRule: Rule<string> = (value) => {
  if (RANGES.test(value) || SET.test(value)) return undefined;
  if (/^[^\s;[\]{}\p{Cc}]+$/u.test(value)) return undefined;
  return {
    message:
      value === ""
        ? "the attribute has no value"
        : `${show(value)} cannot be the value of an attribute: Mesos drops spaces and splits at semicolons`,
    remedy: "write it like rack: a",
  };
};

/** Checks the text form of an agent's `--attributes` flag, such as `rack:a;zone:b`. */
export const attributesRule: Rule<string> = (text) => {
  const names = new Set<string>();
  for (const [name, value] of pairs(text)) {
    const finding = pairFault(name, value, names);
    if (finding !== undefined) return finding;
    names.add(name);
  }
  if (names.size > 0) return undefined;
  return {
    message: `${show(text)} names no attribute`,
    remedy: 'write it like "rack:a", or leave attributes out',
  };
};

/** Parses text that has passed `attributesRule`. */
export function attributesIn(text: string): Record<string, string> {
  return Object.fromEntries(pairs(text).map(([name, value]) => [name, value ?? ""]));
}

function pairs(text: string): [name: string, value: string | undefined][] {
  return text
    .split(";")
    .map((part) => part.trim())
    .filter((part) => part !== "")
    .map((part) => {
      const colon = part.indexOf(":");
      return colon < 0 ? [part, undefined] : [part.slice(0, colon).trim(), part.slice(colon + 1).trim()];
    });
}

function pairFault(
  name: string,
  value: string | undefined,
  before: ReadonlySet<string>,
): Finding | undefined {
  if (value === undefined) {
    const remedy = 'write it like "rack:a;zone:b", or as a mapping: { rack: a, zone: b }';
    return { message: `${show(name)} has no colon between name and value`, remedy };
  }
  if (before.has(name))
    return {
      message: `the attribute ${show(name)} appears twice`,
      remedy: "write it once, such as rack:{a,b} for a set",
    };
  return attributeNameRule(name) ?? attributeValueRule(value);
}
