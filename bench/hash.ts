// `npm run bench -- hash` compares the CPU time of hashing a build context with that of reading its files.
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import * as path from "node:path";
import { sourceHash } from "../core/images/sources/source-files";
import { median } from "./samples";

const count = 2000;
const rounds = 9;

async function cpuMilliseconds(work: () => unknown): Promise<number> {
  const before = process.cpuUsage();
  await work();
  const { user, system } = process.cpuUsage(before);
  return (user + system) / 1000;
}

async function measure(context: string): Promise<void> {
  const files = Array.from({ length: count }, (_, i) => path.join(context, `part-${i % 40}`, `${i}.txt`));
  for (const file of files) {
    mkdirSync(path.dirname(file), { recursive: true });
    writeFileSync(file, file.padEnd(1024, "."));
  }
  writeFileSync(path.join(context, "Dockerfile"), "FROM scratch\nCOPY . /\n");
  const hash = async (): Promise<void> => {
    if ((await sourceHash({ kind: "build", context }, true)) === undefined)
      throw new Error("the context could not be hashed");
  };
  const hashing: number[] = [];
  const reading: number[] = [];
  for (let round = 0; round < rounds; round += 1) {
    hashing.push(await cpuMilliseconds(hash));
    reading.push(await cpuMilliseconds(() => files.map((file) => readFileSync(file))));
  }
  const row = (label: string, ours = NaN, floor = NaN): string =>
    `  ${label.padEnd(14)}${ours.toFixed(0)} / ${floor.toFixed(0)} = ${(ours / floor).toFixed(1)}\n`;
  process.stdout.write(
    `listing and hashing ${count} files of 1 KiB / reading them, in milliseconds of CPU time (the aim is at most 3):\n` +
      row("first round", hashing[0], reading[0]) +
      row(`median of ${rounds}`, median(hashing), median(reading)),
  );
}

const folder = mkdtempSync(path.join(tmpdir(), "mesos-matrix-bench-"));
void measure(folder).finally(() => rmSync(folder, { recursive: true, force: true }));
