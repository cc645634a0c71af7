import { type Rule, show } from "./fault";

const SYNTAX = /^(?=\d)(?:(\d{1,6})h)?(?:(\d{1,6})m)?(?:(\d{1,6})s)?$/;
const DAY = 24 * 60 * 60;
const MONTH = 30 * DAY;
/** Converts `30s`, `2m`, `1m30s` or `1h` to seconds. Returns undefined for any other format. */
export function parseDuration(text: string): number | undefined {
  const match = SYNTAX.exec(text);
  if (match === null) return undefined;
  const [hours, minutes, seconds] = match
    .slice(1)
    .map((digits) => Number((digits as string | undefined) ?? 0));
  return (hours ?? 0) * 3600 + (minutes ?? 0) * 60 + (seconds ?? 0);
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
