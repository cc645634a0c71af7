import { parseJson } from "../../base/json";

/** Why a value is invalid for a flag's type, and what the user probably meant. */
export interface ValueFault {
  /** A description of what is wrong with the value, worded to complete the sentence "<value> is ...". */
  readonly why: string;
  /** The value in Mesos' syntax, if it can be guessed. */
  readonly meant: string | undefined;
  /** A valid value. */
  readonly example: string;
}

const DURATION = /^(\d+(?:\.\d+)?)(ns|us|ms|secs|mins|hrs|days|weeks)$/;
const BYTES = /^(\d{1,18})(B|KB|MB|GB|TB)$/;
const NUMBER = /^[+-]?(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?$/;

const UNITS: Readonly<Record<string, string>> = Object.fromEntries(
  Object.entries({
    ns: ["nanos", "nanoseconds"],
    us: ["micros", "microseconds"],
    ms: ["msec", "msecs", "millis", "milliseconds"],
    secs: ["s", "sec", "second", "seconds"],
    mins: ["m", "min", "minute", "minutes"],
    hrs: ["h", "hr", "hour", "hours"],
    days: ["d", "day"],
    weeks: ["w", "week"],
  }).flatMap(([unit, others]) => [unit, ...others].map((other) => [other, unit])),
);

const SECONDS: Readonly<Record<string, number>> = {
  ...{ ns: 1e-9, us: 1e-6, ms: 1e-3, secs: 1 },
  ...{ mins: 60, hrs: 3600, days: 86_400, weeks: 604_800 },
};

/** Converts a duration in Mesos' syntax, such as `15secs`, to seconds. Returns undefined for any other format. */
export function durationSeconds(text: string): number | undefined {
  const [, amount, unit = ""] = DURATION.exec(text) ?? [];
  return amount === undefined ? undefined : Number(amount) * (SECONDS[unit] ?? 1);
}

const SMALLER = { KB: "B", MB: "KB", GB: "MB", TB: "GB" } as const;

const checks: Readonly<Record<string, (text: string) => ValueFault | undefined>> = {
  bool: (text) =>
    /^(?:true|false|1|0)$/.test(text)
      ? undefined
      : { why: "neither true nor false", meant: suggestBoolean(text), example: "true" },
  int: (text) =>
    /^[+-]?\d{1,19}$/.test(text)
      ? undefined
      : { why: "not a whole number", meant: /^\d{1,9}\.0+$/.exec(text)?.[0].split(".")[0], example: "3" },
  double: (text) =>
    NUMBER.test(text) ? undefined : { why: "not a number", meant: undefined, example: "0.5" },
  duration: (text) =>
    DURATION.test(text)
      ? undefined
      : {
          why: "not a duration with a unit (ns, us, ms, secs, mins, hrs, days, weeks)",
          meant: suggestDuration(text),
          example: "10secs",
        },
  bytes: (text) =>
    BYTES.test(text)
      ? undefined
      : {
          why: "not a whole number with a size unit (B, KB, MB, GB, TB)",
          meant: suggestBytes(text),
          example: "2GB",
        },
  "int-list": (text) =>
    /^\d{1,9}(?:,\d{1,9})*$/.test(text)
      ? undefined
      : { why: "not a list of whole numbers", meant: undefined, example: '"0,1"' },
  json: (text) =>
    isPath(text) || isJson(text)
      ? undefined
      : {
          why: "neither JSON nor the path of a file with JSON",
          meant: undefined,
          example: `'{"key": "value"}'`,
        },
  path: (text) =>
    isPath(text)
      ? undefined
      : { why: "not an absolute path in the container", meant: undefined, example: "/etc/file" },
};

/**
 * Validates `text` against a flag type from data/flags.json; returns undefined if it is valid. Durations,
 * sizes and booleans follow stout's duration.hpp, bytes.hpp and flags/parse.hpp.
 */
export function flagValueFault(type: string, text: string): ValueFault | undefined {
  return Object.hasOwn(checks, type) ? checks[type]?.(text) : undefined;
}

function isPath(text: string): boolean {
  return /^(?:file:\/\/)?\/./.test(text);
}

function isJson(text: string): boolean {
  const value = parseJson(text);
  return typeof value === "object" && value !== null;
}

function suggestBoolean(text: string): string | undefined {
  const word = text.toLowerCase();
  if (["true", "yes", "on", "y"].includes(word)) return "true";
  return ["false", "no", "off", "n"].includes(word) ? "false" : undefined;
}

function suggestDuration(text: string): string | undefined {
  const [, amount, word = ""] = /^(\d{1,12}(?:\.\d{1,9})?)\s*([A-Za-z]*)$/.exec(text.trim()) ?? [];
  if (amount === undefined) return undefined;
  if (word === "") return `${amount}secs`;
  const unit = Object.hasOwn(UNITS, word.toLowerCase()) ? UNITS[word.toLowerCase()] : undefined;
  return unit === undefined ? undefined : `${amount}${unit}`;
}

function suggestBytes(text: string): string | undefined {
  const [, amount, letter = ""] = /^(\d{1,9}(?:\.\d{1,3})?)\s*([KMGT]?)i?B?$/i.exec(text.trim()) ?? [];
  // Do not guess the unit of a bare number, because Mesos measures memory in MB whereas most tools use bytes.
  if (amount === undefined || /^[\d.]+$/.test(text.trim())) return undefined;
  const unit = `${letter.toUpperCase()}B`;
  if (!amount.includes(".")) return `${amount}${unit}`;
  const smaller = Number(amount) * 1024;
  return unit in SMALLER && Number.isInteger(smaller)
    ? `${smaller}${SMALLER[unit as keyof typeof SMALLER]}`
    : undefined;
}
