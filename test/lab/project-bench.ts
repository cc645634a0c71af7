// The benchmark's part `project`, which runs one cell of a large project on a lab host. bench/main.ts starts this script.
import { randomBytes } from "node:crypto";
import { cliProgram, execute, limits, progress, row, text } from "../../bench/common";
import { alternate } from "../../bench/rounds";
import { median, Samples } from "../../bench/samples";
import { localBase } from "../../core/images/debian-base";
import { reportOf, Scratch } from "../helpers/harness";
import { runOn, startMachines } from "./machines";

const matrix = text("Matrix", {
  cluster: { mesos: { version: "1.11.0", image: "apache" }, timings: "fast" },
  axes: { "masters.count": [1] },
  test: { image: localBase, framework: false, command: ["cp", "edited", "written"] },
});
const runs = ["first run", "second run", "first run with --reuse", "second run with --reuse"];

async function main(rounds: number): Promise<void> {
  const interrupted = new AbortController();
  for (const name of ["SIGINT", "SIGTERM"]) process.on(name, () => interrupted.abort());
  const { signal } = interrupted;
  progress("booting a lab host");
  await using lab = await startMachines(1);
  using project = new Scratch();
  // 200 MB of sources and 300 MB of archives, which do not compress.
  for (let i = 0; i < 29_950; i++) project.file(`src/${i % 1500}/${i}`, randomBytes(3340).toString("hex"));
  for (let i = 0; i < 50; i++) project.file(`lib/${i}`, randomBytes(6e6));
  project.file("matrix.yaml", matrix);
  const samples = new Samples((name, value) => progress(`  ${name}: ${value.toFixed(1)}`));
  const cli = (...args: string[]) => execute(cliProgram, args, { ...limits, cwd: project.path });

  const side = (place: string, on: string) => async (): Promise<void> => {
    let warm: string | undefined;
    try {
      for (const name of runs) {
        signal.throwIfAborted();
        project.file("edited", randomBytes(8));
        const reuse = name.endsWith("--reuse") ? ["--reuse"] : [];
        const { stdout } = await samples.time(`${name}, ${place}`, () =>
          cli("run", "matrix.yaml", "--json", "--on", on, ...reuse),
        );
        if (reuse.length > 0) warm = reportOf(stdout).cells[0]?.cluster;
      }
    } finally {
      if (warm !== undefined) await cli("down", warm);
    }
  };
  await alternate("500 MB in 30,000 files", { rounds, signal }, [
    side("one host", JSON.stringify(runOn(lab))),
    side("this machine", "local"),
  ]);

  const rows = runs.map((name) => {
    const [there = 0, here = 0] = ["one host", "this machine"].map((place) =>
      median(samples.of(`${name}, ${place}`)),
    );
    return row(name, there.toFixed(1), here.toFixed(1), (there / here).toFixed(2));
  });
  const head = ["Measurement", "One host", "This machine", "Ratio"];
  process.stdout.write(`${[row(...head), row(...head.map(() => "---")), ...rows].join("\n")}\n`);
}

void main(Number(process.argv[2] ?? 3));
