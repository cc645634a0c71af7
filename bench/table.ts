import { row } from "./common";
import { cpuOf, median, type Samples } from "./samples";

/** The rows of the table. Each names a measurement and, optionally, its baseline. */
function rows(cells: number): (readonly [ours: string, baseline?: string])[] {
  const scaled = ["per cell", "peak MB, all our processes", "peak MB, main process"];
  return [
    ...["taking turns", "two at once"].flatMap((how) => [
      [`waiting tests, ${how}`, `the tests alone, ${how}`] as const,
      [`waiting tests, ${how}`, `docker client: waiting tests, ${how}`] as const,
    ]),
    ["waiting tests, two at once: peak MB, all our processes", `${cells} cells: peak MB, all our processes`],
    ["clone to verdict, cached", "clone to verdict, no cache"],
    ["run", "docker client: matrix"],
    ["run, recorded", "run"],
    ["a cell, recorded", "a cell"],
    ["run --reuse, after the resets", "docker client: matrix"],
    ["run --reuse, at once", "docker client: matrix"],
    ["save to test, after the resets"],
    ["save to test, right after a round"],
    ["up", "docker client: start"],
    ["up", "Compose: start"],
    ["pulumi up", "docker client: start"],
    ["up: no change", "Compose: no change"],
    ["pulumi up: no change", "Compose: no change"],
    ["down", "docker client: remove"],
    ["down", "Compose: down"],
    ...scaled.map((what) => [`${10 * cells} cells: ${what}`, `${cells} cells: ${what}`] as const),
    ["first build"],
    ["lend --reuse: warm", "lend: cold"],
    ["lend: gone after kill -9"],
    ["lend --reuse: warm after kill -9"],
  ];
}

/** Formats the results as a Markdown table. A measurement without values has no row. */
export function table(samples: Samples, cells: number): string {
  const has = (name: string): boolean => samples.of(name).length > 0;
  const side = (name: string): string[] => [
    name,
    spread(samples.of(name), amount),
    has(cpuOf(name)) ? amount(median(samples.of(cpuOf(name)))) : "",
  ];
  const ratio = (ours: string, baseline: string): string =>
    spread(ratios(samples.of(ours), samples.of(baseline)), (value) => value.toFixed(2));
  const all = rows(cells);
  const lines = all.flatMap(([ours, baseline = ""], i) => {
    if (!has(ours)) return [];
    if (!has(baseline)) return all[i - 1]?.[0] === ours ? [] : [row(...side(ours), "", "", "", "", "")];
    return [
      row(...side(ours), ...side(baseline), ratio(ours, baseline), ratio(cpuOf(ours), cpuOf(baseline))),
    ];
  });
  const head = ["Measurement", "Seconds", "CPU", "Baseline", "Seconds", "CPU", "Ratio", "CPU ratio"];
  return [row(...head), row(...head.map(() => "---")), ...lines].join("\n");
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
