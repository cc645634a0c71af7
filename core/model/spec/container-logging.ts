// Compose's `logging`. Only its limits count, because evidence and `logs` need a log that Docker can read back.
// Source: docker/docs content/manuals/engine/logging/drivers/json-file.md and local.md.
import { isMapping } from "../../base/json";

/** The size of one log file, and how many are kept, in Docker's spelling. */
export interface LogLimits {
  readonly "max-size"?: string;
  readonly "max-file"?: string;
}

const validLimits = new Map([
  ["max-size", /^(?=.*[1-9])\d+(?:\.\d+)? ?[kmgtp]?i?b?$/i],
  ["max-file", /^[1-9]\d*$/],
]);

/** Splits a service's `logging` into its limits and the keys without effect. Earlier releases accepted any value. */
export function readLogging(logging: unknown): { readonly limits: LogLimits; readonly ignored: string[] } {
  if (logging === undefined) return { limits: {}, ignored: [] };
  const { driver = "json-file", options, ...rest } = isMapping(logging) ? logging : {};
  const given = Object.entries(isMapping(options) ? options : {}).map(
    ([name, value]) => [name, String(value)] as const,
  );
  const valid = given.filter(([name, value]) => validLimits.get(name)?.test(value) === true);
  if (valid.length === 0) return { limits: {}, ignored: ["logging"] };
  return {
    limits: { "max-file": driver === "local" ? "5" : "1", ...Object.fromEntries(valid) },
    ignored: [
      ...(driver === "json-file" ? [] : ["driver"]),
      ...given.filter((one) => !valid.includes(one)).map(([name]) => `options.${name}`),
      ...Object.keys(rest),
    ].map((key) => `logging.${key}`),
  };
}
