import type { XmlElement } from "./junit-xml";
import { sum } from "../../../core/base/collections";

/** Durations are rounded, and a file's time is that of the kernel's last tick. */
const toleranceMilliseconds = 50;

/**
 * Estimates when each test case began, in milliseconds. Few tools write that, so this counts back from the moment at
 * which the file was written, and corrects the result with any timestamps. No estimate is more than a tick early.
 * Returns nothing if the cases cannot have run one after another.
 */
export function startsOfCases(root: XmlElement, written: number): Map<XmlElement, number> {
  const starts = new Map<XmlElement, number>();
  /** Returns the latest start of an element that ended by `limit`, or NaN. */
  const latestStart = (element: XmlElement, limit: number): number => {
    const duration = secondsIn(element.attributes.time) * 1000;
    const stamp = stampOf(element.attributes.timestamp, written);
    const end = Math.min(limit, duration > 0 ? stamp + duration : Infinity);
    if (element.name === "testcase") {
      starts.set(element, end - duration);
      return end - duration;
    }
    const children = element.children.filter(({ name }) => name === "testsuite" || name === "testcase");
    const stamps = new Map(children.map((child) => [child, stampOf(child.attributes.timestamp, written)]));
    if ([...stamps.values()].every(Number.isFinite))
      children.sort((a, b) => (stamps.get(a) ?? 0) - (stamps.get(b) ?? 0));
    const start = children.reduceRight((next, child) => latestStart(child, next), end);
    const inside = sum(children.map((child) => secondsIn(child.attributes.time) * 1000));
    return duration > 0 && inside > 1.05 * duration + toleranceMilliseconds ? NaN : start;
  };
  const first = latestStart(root, written);
  return first < written ? starts : new Map<XmlElement, number>();
}

/** Parses `1.5`, or `1,234.5` as some tools write it. Anything else counts as zero. */
export function secondsIn(text = ""): number {
  const seconds = Number(text.replaceAll(",", ""));
  return Number.isFinite(seconds) && seconds > 0 ? seconds : 0;
}

/** Returns the latest moment that a timestamp can mean, or Infinity if there is no plausible one. */
function stampOf(text: string | undefined, written: number): number {
  if (text === undefined) return Infinity;
  // Without a zone, Gradle and Jest mean UTC, and pytest means local time.
  const readings = [Date.parse(text), Date.parse(`${text}Z`)].filter(
    (time) => time <= written + toleranceMilliseconds && time > written - 86_400_000,
  );
  return readings.length === 0 ? Infinity : Math.max(...readings) + (text.includes(".") ? 1 : 1000);
}
