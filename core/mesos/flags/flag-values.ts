import { parseJson } from "../../base/json";

/** Why a value is invalid for a flag's type. */
export interface ValueFault {
  /** A description of what is wrong with the value, worded to complete the sentence "<value> is ...". */
  readonly why: string;
  /** A valid value. */
  readonly example: string;
}

const DURATION = /^(\d+(?:\.\d+)?)(ns|us|ms|secs|mins|hrs|days|weeks)$/;
const BYTES = /^(\d{1,18})(B|KB|MB|GB|TB)$/;
const NUMBER = /^[+-]?(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?$/;

const SECONDS: Readonly<Record<string, number>> = {
  ...{ ns: 1e-9, us: 1e-6, ms: 1e-3, secs: 1 },
  ...{ mins: 60, hrs: 3600, days: 86_400, weeks: 604_800 },
};

/** Converts a duration in Mesos' syntax, such as `15secs`, to seconds. Returns undefined for any other format. */
export function durationSeconds(text: string): number | undefined {
  const [, amount, unit = ""] = DURATION.exec(text) ?? [];
  return amount === undefined ? undefined : Number(amount) * (SECONDS[unit] ?? 1);
}

const checks: Readonly<Record<string, (text: string) => ValueFault | undefined>> = {
  bool: (text) =>
    /^(?:true|false|1|0)$/.test(text) ? undefined : { why: "neither true nor false", example: "true" },
  int: (text) => (/^[+-]?\d{1,19}$/.test(text) ? undefined : { why: "not a whole number", example: "3" }),
  double: (text) => (NUMBER.test(text) ? undefined : { why: "not a number", example: "0.5" }),
  duration: (text) =>
    DURATION.test(text)
      ? undefined
      : {
          why: "not a duration with a unit (ns, us, ms, secs, mins, hrs, days, weeks)",
          example: "10secs",
        },
  bytes: (text) =>
    BYTES.test(text)
      ? undefined
      : {
          why: "not a whole number with a size unit (B, KB, MB, GB, TB)",
          example: "2GB",
        },
  "int-list": (text) =>
    /^\d{1,9}(?:,\d{1,9})*$/.test(text)
      ? undefined
      : { why: "not a list of whole numbers", example: '"0,1"' },
  json: (text) =>
    isPath(text) || isJson(text)
      ? undefined
      : {
          why: "neither JSON nor the path of a file with JSON",
          example: `'{"key": "value"}'`,
        },
  path: (text) =>
    isPath(text) ? undefined : { why: "not an absolute path in the container", example: "/etc/file" },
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
