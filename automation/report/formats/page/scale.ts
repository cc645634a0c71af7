import { markup, type Markup } from "../../../../core/base/markup";

/** The possible tick spacings in seconds. A chart uses the smallest spacing that gives at most five intervals. */
const steps = [1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1200, 1800, 3600, 7200, 14_400, 28_800];

/** The time range of a chart, in milliseconds. */
export interface TimeRange {
  readonly start: number;
  readonly length: number;
}

/** Converts milliseconds since the chart's start to a percentage of a bar's width. */
export function place(milliseconds: number, { length }: TimeRange): string {
  return Math.min(100, Math.max(0, (milliseconds * 100) / length)).toFixed(2);
}

/**
 * Builds the row of tick labels, and the grid lines to draw in every bar.
 * @param zero the scale's origin, in milliseconds since the chart's start
 */
export function timeScale(
  span: TimeRange,
  zero = 0,
): { readonly row: Markup; readonly lines: readonly Markup[] } {
  const seconds = (span.length - zero) / 1000;
  const step = steps.find((one) => seconds / one <= 5) ?? Math.ceil(seconds / 5 / 86_400) * 86_400;
  const ticks = Array.from({ length: Math.floor(seconds / step) + 1 }, (_, i) => ({
    at: zero + i * step * 1000,
    label: tick(i * step, step),
  }));
  const labels = ticks
    .filter(({ at }) => at <= span.length * 0.92)
    .map(({ at, label }) => markup`<text x="${place(at, span)}%" y="12">${label}</text>`);
  return {
    row: markup`<li class="scale" aria-hidden="true"><svg class="bar" focusable="false">${labels}</svg></li>`,
    lines: ticks.map(
      ({ at }) => markup`<rect class="tick" x="${place(at, span)}%" width="1" height="100%"/>`,
    ),
  };
}

function tick(seconds: number, step: number): string {
  if (seconds === 0 || step < 60) return `${seconds} s`;
  return step < 3600 ? `${seconds / 60} min` : `${seconds / 3600} h`;
}
