// Finds the exception that made libmesos abort a scheduler's driver. Pure.

/** An exception in a log, with the first frame of its stack. */
export interface DriverException {
  readonly text: string;
  readonly place: string | undefined;
  /** The scheduler's callback in which it was thrown, if it was. */
  readonly callback: string | undefined;
  /** Whether it escaped from that callback, which always aborts the driver. */
  readonly hasEscaped: boolean;
  /** Whether the log has it just before the abort. */
  readonly precedesAbort: boolean;
}

/** Source: apache/mesos src/java/src/org/apache/mesos/Scheduler.java. */
const callbacks =
  /\.((?:re)?registered|resourceOffers|offerRescinded|statusUpdate|frameworkMessage|disconnected|slaveLost|executorLost|error)\(/;
const uncaught = /Exception in thread "[^"]*"/;
const throwable = /(?:^|\s)((?:[\w$]+\.)+[\w$]*(?:Exception|Error|Throwable)\b.*)/;
const frame = /^\s+at (\S+\(.*?\))/;
/** Source: apache/mesos src/sched/sched.cpp. */
const abortLine = "] Asked to abort the driver";
/** An exception that is further from the abort's own line is probably unrelated. */
const nearbyLines = 20;

interface Trace {
  readonly start: number;
  end: number;
  readonly isUncaught: boolean;
  text: string;
  place?: string | undefined;
  /** The outermost frame. libmesos calls the scheduler on a thread of its own, so no Java frame is below a callback. */
  bottom?: string;
  hasCause?: true;
}

/** Returns the last exception that escaped a callback, or else the one that a log has just before an abort. */
export function driverException(lines: readonly string[]): DriverException | undefined {
  const traces = tracesIn(lines);
  const callbackOf = ({ bottom = "" }: Trace): string | undefined => callbacks.exec(bottom)?.[1];
  const abort = lines.findLastIndex((line) => line.includes(abortLine));
  const escaped = traces.findLast((one) => one.isUncaught && callbackOf(one) !== undefined);
  const preceding = traces.findLast(({ start, end }) => start < abort && abort - end <= nearbyLines);
  const found =
    escaped ??
    preceding ??
    // A program may log elsewhere than libmesos does, or abort its driver before the exception is printed.
    traces.findLast((one) => one.isUncaught || (abort < 0 && callbackOf(one) !== undefined));
  return (
    found && {
      text: found.text,
      place: found.place,
      callback: callbackOf(found),
      hasEscaped: found === escaped,
      precedesAbort: found === preceding,
    }
  );
}

/** Parses the JVM's stack traces. Other threads may write lines in between. A chain is named by its root cause. */
function tracesIn(lines: readonly string[]): Trace[] {
  const traces: Trace[] = [];
  for (const [index, line] of lines.entries()) {
    const last = traces.at(-1);
    const place = frame.exec(line)?.[1];
    const text = place === undefined ? throwable.exec(line)?.[1] : undefined;
    if (last !== undefined && place !== undefined) {
      last.end = index;
      last.place ??= place;
      if (last.hasCause === undefined) last.bottom = place;
    } else if (last !== undefined && /^\s+Suppressed: /.test(line)) last.hasCause = true;
    else if (last !== undefined && text !== undefined && /^ *Caused by: /.test(line))
      Object.assign(last, { text, place: undefined, hasCause: true, end: index });
    else if (text !== undefined)
      traces.push({ start: index, end: index, isUncaught: uncaught.test(line), text });
  }
  return traces.filter(({ bottom }) => bottom !== undefined);
}
