import { parseDuration, parseInteger } from "./flags/values";
import { badRequest, empty, plain, type HttpReply } from "./http/message";
import type { Log } from "./log";

/** Where every level falls back to. */
const ORIGINAL = 0;

/**
 * How much a process logs, glog's verbosity: set for a while, then as it was at the start. Source: class Logging in
 * 3rdparty/libprocess/include/process/logging.hpp.
 */
export class LoggingLevel {
  private level = ORIGINAL;
  private until = Number.NEGATIVE_INFINITY;

  constructor(private readonly log: Log) {}

  /** The level at a time in ms. */
  at(now: number): number {
    return now < this.until ? this.level : ORIGINAL;
  }

  /** Sets a level that is not below the original one, for a while in ms. */
  set(level: number, durationMs: number, now: number): void {
    if (level !== this.at(now)) this.log(`Setting verbose logging level to ${level}`);
    this.level = level;
    this.until = now + durationMs;
  }
}

/** GET_LOGGING_LEVEL. */
export function loggingLevel(logging: LoggingLevel, now: number): { level: number } {
  return { level: logging.at(now) };
}

/** SET_LOGGING_LEVEL; the call was found valid. */
export function setLoggingLevel(
  logging: LoggingLevel,
  call: { readonly set_logging_level?: unknown },
  now: number,
): HttpReply {
  const { level, duration } = call.set_logging_level as { level: number; duration: { nanoseconds: number } };
  logging.set(level, duration.nanoseconds / 1e6, now);
  return empty(200);
}

/** Answers `/logging/toggle`. Source: Logging::toggle in 3rdparty/libprocess/src/logging.cpp. */
export function answerLoggingToggle(logging: LoggingLevel, query: URLSearchParams, now: number): HttpReply {
  const wanted = query.get("level");
  const duration = query.get("duration");
  if (wanted === null && duration === null) return plain(200, `${logging.at(now)}\n`);
  if (duration === null) return badRequest("Expecting 'duration=value' in query.\n");
  if (wanted === null) return badRequest("Expecting 'level=value' in query.\n");
  try {
    const level = parseInteger(wanted);
    if (level < ORIGINAL) return badRequest(`Invalid level '${level}'.\n`);
    logging.set(level, parseDuration(duration), now);
    return empty(200);
  } catch (error) {
    return badRequest(`${error instanceof Error ? error.message : String(error)}.\n`);
  }
}
