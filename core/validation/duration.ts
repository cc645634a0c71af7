import { sum } from "../base/collections";
import { type Rule, show } from "./fault";

const SYNTAX = /^(?=\d)(?:\d{1,6}h)?(?:\d{1,6}m)?(?:\d{1,6}s)?$/;
const DAY = 24 * 60 * 60;
const MONTH = 30 * DAY;

const units: Readonly<Record<string, number>> = { us: 0.001, ms: 1, s: 1000, m: 60_000, h: 3_600_000 };

/** Converts a duration of Compose, such as `1m30s` or `0.5s`, to milliseconds. Returns undefined if it is invalid. */
export function milliseconds(text: string): number | undefined {
  const part = /(\d{1,6}(?:\.\d{1,6})?)(us|ms|s|m|h)/g;
  if (text === "" || text.replaceAll(part, "") !== "") return undefined;
  const parts = [...text.matchAll(part)].map(([, amount, unit = ""]) => Number(amount) * (units[unit] ?? 0));
  return Math.ceil(sum(parts));
}

/** Converts one of our durations, which have only whole hours, minutes and seconds, to seconds. */
export function parseDuration(text: string): number | undefined {
  return SYNTAX.test(text) ? (milliseconds(text) ?? 0) / 1000 : undefined;
}

/** Checks that a timeout has a unit and is between one second and one day. */
export const durationRule: Rule<string> = (text) => {
  const { fault, seconds } = read(text);
  if (fault !== undefined) return fault;
  if (seconds === 0) return { message: `${show(text)} is too short`, remedy: "write at least 1s" };
  if (seconds > DAY) return { message: `${show(text)} is longer than a day`, remedy: "write 24h or less" };
  return undefined;
};

/** Checks that a cluster's lifetime has a unit and is between one minute and thirty days. */
export const ttlRule: Rule<string> = (text) => {
  const { fault, seconds } = read(text);
  if (fault !== undefined) return fault;
  if (seconds < 60) return { message: `${show(text)} is shorter than a minute`, remedy: "write at least 1m" };
  if (seconds > MONTH)
    return { message: `${show(text)} is longer than thirty days`, remedy: "write 720h or less" };
  return undefined;
};

function read(text: string): { readonly fault: ReturnType<Rule<string>>; readonly seconds: number } {
  const seconds = parseDuration(text);
  if (seconds !== undefined) return { fault: undefined, seconds };
  const why = /^\d+$/.test(text) ? "has no unit" : "is not a duration in whole hours, minutes and seconds";
  return {
    fault: { message: `${show(text)} ${why}`, remedy: "write it like 90s, 2m, 1m30s or 1h" },
    seconds: 0,
  };
}
