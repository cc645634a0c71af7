import { row } from "./common";
import { stackCommands } from "./full-stack";
import { cpuOf, median, type Samples } from "./samples";

/** Names a measurement and, optionally, its baseline. */
type Row = readonly [ours: string, baseline?: string];

function timeRows(cells: number): Row[] {
  return [
    ...["taking turns", "two at once"].flatMap((how) => [
      [`waiting tests, ${how}`, `the tests alone, ${how}`] as const,
      [`waiting tests, ${how}`, `docker client: waiting tests, ${how}`] as const,
    ]),
    ["clone to verdict, cached", "clone to verdict, no cache"],
    ["run", "docker client: matrix"],
    ["run --reuse, after the resets", "docker client: matrix"],
    ["run --reuse, at once", "docker client: matrix"],
    ["save to test, after the resets"],
    ["save to test, right after a round"],
    ["up", "docker client: start"],
    ["up", "Compose: start"],
    ["up: no change", "Compose: no change"],
    ["down", "docker client: remove"],
    ["down", "Compose: down"],
    ...[...Object.keys(stackCommands), "destroy"].map((name): Row => [`pulumi ${name}`, `plain ${name}`]),
    [`${10 * cells} cells: per cell`, `${cells} cells: per cell`],
    ["first build"],
    ["lend --reuse: warm", "lend: cold"],
    ["lend: gone after kill -9"],
    ["lend --reuse: warm after kill -9"],
  ];
}

function memoryRows(cells: number): Row[] {
  const all = "peak MB, all our processes";
  const main = "peak MB, main process";
  return [
    [`waiting tests, two at once: ${all}`, `${cells} cells: ${all}`],
    ...[all, main].map((what): Row => [`${10 * cells} cells: ${what}`, `${cells} cells: ${what}`]),
  ];
}

/** Formats the results as Markdown tables, of times and of memory. A measurement without values has no row. */
export function table(samples: Samples, cells: number): string {
  const times = ["Measurement", "Seconds", "CPU", "Baseline", "Seconds", "CPU", "Ratio", "CPU ratio"];
  const memory = ["Measurement", "MB", "Baseline", "MB", "Ratio"];
  return [tableOf(samples, times, timeRows(cells)), tableOf(samples, memory, memoryRows(cells))]
    .filter((text) => text !== "")
    .join("\n\n");
}

function tableOf(samples: Samples, head: readonly string[], all: readonly Row[]): string {
  const has = (name: string): boolean => samples.of(name).length > 0;
  const ifTimed = (cell: string): string[] => (head.includes("CPU") ? [cell] : []);
  const side = (name: string): string[] => [
    name,
    spread(samples.of(name), amount),
    ...ifTimed(has(cpuOf(name)) ? amount(median(samples.of(cpuOf(name)))) : ""),
  ];
  const ratio = (ours: string, baseline: string): string =>
    spread(ratios(samples.of(ours), samples.of(baseline)), (value) => value.toFixed(2));
  const lines = all.flatMap(([ours, baseline = ""], i) => {
    if (!has(ours) || (!has(baseline) && all[i - 1]?.[0] === ours)) return [];
    const other = has(baseline) ? baseline : "";
    const compared = [ratio(ours, other), ...ifTimed(ratio(cpuOf(ours), cpuOf(other)))];
    return [row(...side(ours), ...side(other), ...compared)];
  });
  return lines.length === 0 ? "" : [row(...head), row(...head.map(() => "---")), ...lines].join("\n");
}

/** Divides round by round. A value that was measured only once is divided by each round of the baseline. */
function ratios(ours: readonly number[], baseline: readonly number[]): number[] {
  return baseline.flatMap((other, round) => {
    const own = ours[ours.length === 1 ? 0 : round];
    return own === undefined ? [] : [own / other];
  });
}

function spread(values: readonly number[], format: (value: number) => string): string {
  if (values.length < 2) return values.map(format).join("");
  return `${format(median(values))} (${format(Math.min(...values))}–${format(Math.max(...values))})`;
}

function amount(value: number): string {
  if (value >= 100) return value.toFixed(0);
  return value.toFixed(value < 3 ? 2 : 1);
}
