import { type Rule, show } from "./fault";

const SYNTAX = /^(?=\d)(?:(\d{1,6})h)?(?:(\d{1,6})m)?(?:(\d{1,6})s)?$/;
const DAY = 24 * 60 * 60;
const MONTH = 30 * DAY;
const HOW = "write it like 90s, 2m, 1m30s or 1h";

/** Converts `30s`, `2m`, `1m30s` or `1h` to seconds. Returns undefined for any other format. */
export function parseDuration(text: string): number | undefined {
  const match = SYNTAX.exec(text);
  if (match === null) return undefined;
  const [hours, minutes, seconds] = match
    .slice(1)
    .map((digits) => Number((digits as string | undefined) ?? 0));
  return (hours ?? 0) * 3600 + (minutes ?? 0) * 60 + (seconds ?? 0);
}

/** Converts a number to seconds if it looks like milliseconds, as times in JavaScript usually are. */
export function fromMilliseconds(time: number): number | undefined {
  return time >= 1000 && time % 500 === 0 ? Math.ceil(time / 1000) : undefined;
}

/** Checks that a timeout has a unit and is between one second and one day. */
export const durationRule: Rule<string> = (text) => {
  const meant = /^\d{5,8}$/.test(text) ? fromMilliseconds(Number(text)) : undefined;
  if (meant !== undefined)
    return { message: `${show(text)} has no unit`, remedy: `write ${meant}s if you meant milliseconds` };
  const { fault, seconds } = read(text);
  if (fault !== undefined) return fault;
  if (seconds === 0) return { message: `${show(text)} is too short`, remedy: "write at least 1s" };
  if (seconds > DAY) return { message: `${show(text)} is longer than a day`, remedy: "write 24h or less" };
  return undefined;
};

/** Checks that a cluster's lifetime has a unit and is between one minute and thirty days. */
export const ttlRule: Rule<string> = (text) => {
  if (/^[1-9]\d?$/.test(text))
    return {
      message: `${show(text)} has no unit`,
      remedy: `write ${text}h for hours or ${text}m for minutes`,
    };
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
  if (/^\d{1,6}$/.test(text)) {
    const fault = {
      message: `${show(text)} has no unit`,
      remedy: `write ${text}s for seconds or ${text}m for minutes`,
    };
    return { fault, seconds: 0 };
  }
  const guess = guessed(text);
  const remedy = guess === undefined ? HOW : `write ${guess}`;
  const message = `${show(text)} is not a duration in whole hours, minutes and seconds`;
  return { fault: { message, remedy }, seconds: 0 };
}

/** Guesses the intended duration: `2 minutes` -> `2m`, `90 Sec` -> `90s`, `1.5h` -> `1h30m`. */
function guessed(text: string): string | undefined {
  const [, days] = /^(\d{1,2}) ?d(?:ays?)?$/.exec(text) ?? [];
  if (days !== undefined) return `${Number(days) * 24}h`;
  const [, milliseconds] = /^([1-9]\d{2,8}) ?ms$/.exec(text) ?? [];
  if (milliseconds !== undefined) return `${Math.ceil(Number(milliseconds) / 1000)}s`;
  const [, whole, unit] = /^(\d{1,6})\.5([hm])$/.exec(text) ?? [];
  if (whole !== undefined) return unit === "h" ? `${whole}h30m` : `${whole}m30s`;
  const short = text
    .slice(0, 100)
    .toLowerCase()
    .replace(/\s+|,|and|^\+/g, "")
    .replace(/(\d)(?:hours?|hrs?)/g, "$1h")
    .replace(/(\d)(?:minutes?|mins?)/g, "$1m")
    .replace(/(\d)(?:seconds?|secs?)/g, "$1s");
  return short !== text && SYNTAX.test(short) ? short : undefined;
}
