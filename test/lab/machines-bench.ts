// The benchmark's part `machines`, which runs matrices on lab hosts. bench/main.ts starts this script.
import { cliProgram, execute, limits, progress, row, text } from "../../bench/common";
import { watchMemory } from "../../bench/memory";
import { alternate } from "../../bench/rounds";
import { median, Samples } from "../../bench/samples";
import { Scratch } from "../helpers/harness";
import { distant, runOn, startMachines } from "./machines";

const cluster = { mesos: { version: "1.11.0", image: "apache" }, timings: "fast" };

async function main(rounds: number, longRounds: number): Promise<void> {
  const interrupted = new AbortController();
  for (const name of ["SIGINT", "SIGTERM"]) process.on(name, () => interrupted.abort());
  const { signal } = interrupted;
  progress("booting three lab hosts");
  await using lab = await startMachines(3);
  using far = await distant(lab.host(1), 40);
  using project = new Scratch();
  const samples = new Samples((name, value) => progress(`  ${name}: ${value.toFixed(1)}`));

  const side = (what: string, cells: number, seconds: number, on: unknown) => async (): Promise<void> => {
    const axes = { "masters.env.CELL": Array.from({ length: cells }, (_, i) => `${i + 1}`) };
    const file = project.file(
      "matrix.yaml",
      text("Matrix", {
        cluster,
        axes,
        runOn: on,
        test: { command: ["sleep", `${seconds}`], untested: "warn" },
      }),
    );
    // The hosts share this machine's processors, so only `times` can tell what the run itself costs.
    const script = '"$0" run "$1" >&2 && times';
    const running = execute("bash", ["-c", script, cliProgram, file], { ...limits, cwd: project.path });
    const peak = watchMemory(running.child.pid!);
    const { stdout } = await samples.time(what, () => running).finally(peak);
    const cpu = [...stdout.matchAll(/(\d+)m([\d.]+)s/g)].reduce(
      (sum, [, m, s]) => sum + Number(m) * 60 + Number(s),
      0,
    );
    samples.add(`${what}: own CPU per cell`, cpu / cells);
    samples.add(`${what}: peak MB`, peak().total);
  };
  const one = runOn(lab, lab.hosts.slice(0, 1));
  const names = {
    here: "4 tests of 1 s, this machine",
    near: "4 tests of 1 s, one host",
    far: "4 tests of 1 s, one host 40 ms away",
    one: "24 tests of 30 s, one host",
    three: "24 tests of 30 s, three hosts",
  };
  await alternate("short tests", { rounds, signal }, [
    side(names.here, 4, 1, "local"),
    side(names.near, 4, 1, one),
    side(names.far, 4, 1, runOn(lab, [far])),
  ]);
  await alternate("long tests", { rounds: longRounds, signal }, [
    side(names.three, 24, 30, runOn(lab)),
    side(names.one, 24, 30, one),
  ]);

  const of = (name: string): number => median(samples.of(name));
  const pairs = [
    [names.near, names.here],
    [names.far, names.here],
    [names.three, names.one],
  ] as const;
  const rows = pairs.map(([ours, baseline]) => {
    const own = [of(`${ours}: own CPU per cell`).toFixed(1), of(`${ours}: peak MB`).toFixed(0)];
    return row(
      ours,
      of(ours).toFixed(1),
      baseline,
      of(baseline).toFixed(1),
      (of(ours) / of(baseline)).toFixed(2),
      ...own,
    );
  });
  const head = [
    "Measurement",
    "Seconds",
    "Baseline",
    "Seconds",
    "Ratio",
    "Our CPU seconds per cell",
    "Our peak MB",
  ];
  process.stdout.write(`${[row(...head), row(...head.map(() => "---")), ...rows].join("\n")}\n`);
}

// A round of the long tests takes nine minutes, and varies little.
void main(Number(process.argv[2] ?? 5), Number(process.argv[3] ?? 1));
