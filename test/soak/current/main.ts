// `npm run test:soak -- current [-- PART ...]` clones HEAD onto an emulated host with the newest Docker. It then runs
// the project's commands there as a non-root user with a clean environment.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { packageRoot } from "../../../core/system/paths";
import { currentFacts, CurrentMachine } from "../../lab/current-machine";
import { run } from "../../lab/run";

interface Part {
  readonly script: string;
  /** Patterns that the script's standard output must match. The script must also exit with 0. */
  readonly expected: readonly RegExp[];
}

const releases = ["1.4.3", "1.8.1", "1.11.0"];

const parts: Readonly<Record<string, Part>> = {
  start: {
    script: "npm start && cat .mesos-matrix/runs/*/report.md",
    expected: [/^3 of 3 cells passed/m, /3 of 3 cells ran a real Mesos/],
  },
  releases: {
    script: `npm run test:soak -- releases -- ${releases.map((release) => `--only mesos=${release}`).join(" ")} 2>&1`,
    expected: releases.map((release) => new RegExp(`^\\| ${release} \\|( ✓ \\|)+$`, "m")),
  },
  images: { script: "npm run test:release images", expected: [] },
};

async function main(args: readonly string[]): Promise<number> {
  const unknown = args.find((name) => !Object.hasOwn(parts, name));
  if (unknown !== undefined) {
    report(`There is no part "${unknown}".\nChoose from: ${Object.keys(parts).join(", ")}`);
    return 2;
  }
  // Handle Ctrl-C, so that this process can remove the emulated host before it exits.
  const interrupted = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM"]) process.once(signal, () => interrupted.abort());

  await using machine = await CurrentMachine.start("testing");
  const { docker, facts } = await machine.facts();
  assert.deepEqual(facts, currentFacts);
  const commit = await clone(machine);
  const [node, npm] = (await machine.must("node --version; npm --version")).split("\n");
  const heading = `${commit} on Docker ${docker}, Node ${node ?? ""}, npm ${npm ?? ""}`;

  const results: { line: string; passed: boolean }[] = [];
  for (const [name, part] of Object.entries(parts)) {
    if (args.length > 0 && !args.includes(name)) continue;
    report(`\n== ${part.script} (${heading})`);
    const started = performance.now();
    const problem = await problemOf(machine, part, interrupted.signal);
    if (interrupted.signal.aborted) return 130;
    const seconds = Math.round((performance.now() - started) / 1000);
    results.push({ line: `${name}: ${problem ?? "passed"}, ${seconds} s`, passed: problem === undefined });
  }
  const failed = results.filter(({ passed }) => !passed).length;
  report(`\n== ${heading}\n  ${results.map(({ line }) => line).join("\n  ")}`);
  process.stdout.write(`${results.length - failed} passed, ${failed} failed\n`);
  return failed === 0 ? 0 : 1;
}

/** Clones the repository onto the lab machine, and returns the cloned commit. */
async function clone(machine: CurrentMachine): Promise<string> {
  if (run("git", "-C", packageRoot, "status", "--porcelain") !== "")
    report("warning: changes that are not committed are not tested");
  run("git", "-C", packageRoot, "bundle", "create", machine.file("clone.bundle"), "HEAD");
  await machine.handOver();
  await machine.must("git clone --quiet clone.bundle mesos-matrix");
  return machine.must("git -C mesos-matrix rev-parse --short HEAD");
}

/**
 * Runs the script for one part of this test and shows its output. Returns the failure reason, or undefined if
 * the script passed.
 */
async function problemOf(
  machine: CurrentMachine,
  part: Part,
  signal: AbortSignal,
): Promise<string | undefined> {
  const [program = "", ...args] = machine.command(`cd mesos-matrix && ${part.script}`);
  const child = spawn(program, args, { stdio: ["ignore", "pipe", "inherit"], signal });
  let output = "";
  child.stdout.setEncoding("utf8").on("data", (text: string) => {
    output += text;
    process.stdout.write(text);
  });
  const [code] = (await once(child, "close").catch(() => [null])) as [number | null];
  if (code !== 0) return `failed with exit code ${String(code)}`;
  const missing = part.expected.find((pattern) => !pattern.test(output));
  return missing === undefined ? undefined : `its output lacks ${String(missing)}`;
}

function report(text: string): void {
  process.stderr.write(`${text}\n`);
}

void main(process.argv.slice(2)).then((code) => (process.exitCode = code));
