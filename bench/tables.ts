import { row } from "./common";
import { cpuOf, type Samples, separator } from "./samples";

/**
 * The rows of the comparison table. Each names a mesos-matrix measurement and, optionally, its Docker
 * baseline.
 */
const pairs: readonly (readonly [ours: string, baseline?: string])[] = [
  ["run", "docker client: matrix"],
  ["run", "run without a record"],
  ["run --reuse: second run", "docker client: matrix"],
  ["run --reuse: second run", "run --reuse without a record"],
  ["run --watch: save to test"],
  ["run --watch: save to test, during the reset"],
  ["lend --reuse: warm", "lend: cold"],
  ["up", "docker client: start"],
  ["up", "Compose: start"],
  ["pulumi up", "docker client: start"],
  ["up: no change", "Compose: no change"],
  ["pulumi up: no change", "Compose: no change"],
  ["down", "docker client: remove"],
  ["down", "Compose: down"],
];

/** Formats the results as Markdown tables: the comparison with Docker, and then the time per phase. */
export function tables(samples: Samples): string {
  const has = (name: string | undefined): name is string => samples.of(name ?? "").length > 0;
  const figure = (seconds: number): string => seconds.toFixed(seconds < 3 ? 2 : 1);
  const timeOf = (name: string): string[] => {
    const all = samples.of(name);
    const range = `${figure(Math.min(...all))}–${figure(Math.max(...all))}`;
    return [
      name,
      `${figure(samples.median(name))} (${range})`,
      has(cpuOf(name)) ? samples.median(cpuOf(name)).toFixed(1) : "",
    ];
  };
  const comparisons = pairs.flatMap(([ours, baseline], i) => {
    if (!has(ours)) return [];
    if (!has(baseline)) return pairs[i - 1]?.[0] === ours ? [] : [row(...timeOf(ours), "", "", "", "")];
    const ratio = samples.median(ours) / samples.median(baseline);
    return [row(...timeOf(ours), ...timeOf(baseline), ratio.toFixed(2))];
  });
  const phases = samples.names
    .filter((name) => name.includes(separator) && !name.startsWith(cpuOf("")))
    .map((name) => row(...name.split(separator), samples.median(name).toFixed(1)));
  return [
    row("Command", "Seconds", "CPU", "Baseline", "Seconds", "CPU", "Ratio"),
    row("---", "---", "---", "---", "---", "---", "---"),
    ...comparisons,
    ...(phases.length === 0
      ? []
      : ["", row("Command", "Phase", "Seconds"), row("---", "---", "---"), ...phases]),
  ].join("\n");
}
