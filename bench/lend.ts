import { spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import * as path from "node:path";
import { createInterface } from "node:readline";
import { readRecord } from "../core/records/cluster-record";
import { readWarm } from "../core/records/warm-record";
import { waitFor } from "../core/base/wait";
import { cli, cliProgram, limits, progress, text } from "./common";
import type { Bench } from "./samples";

const cluster = { mesos: { version: "1.11.0", image: "apache" }, timings: "fast" };

interface Lent {
  readonly child: ChildProcess;
  readonly cluster: string;
  readonly reused: boolean;
}

/**
 * Measures how long a fixture waits for `mesos-matrix lend`, with and without a warm cluster, and how long the
 * cleanup takes after the test's whole process group is killed.
 */
export async function measureLend({ rounds, name, folder, samples, signal }: Bench): Promise<void> {
  const file = path.join(folder, "lend.yaml");
  writeFileSync(file, text("Cluster", { name, cluster }));
  progress("lend: creating the warm cluster");
  const first = await lend(file, "--reuse");
  const isWarm = (): boolean => readWarm(first.cluster)?.state === "ready";
  try {
    first.child.stdin?.end();
    await once(first.child, "exit");
    await until(isWarm);
    for (let round = 1; round <= rounds; round++) {
      signal.throwIfAborted();
      progress(`lend: round ${round} of ${rounds}`);
      const cold = await samples.time("lend: cold", () => lend(file));
      await samples.time("lend: gone after kill -9", () =>
        killAndWait(cold, () => readRecord(cold.cluster) === undefined),
      );
      const warm = await samples.time("lend --reuse: warm", () => lend(file, "--reuse"));
      await samples.time("lend --reuse: warm after kill -9", () => killAndWait(warm, isWarm));
      if (!warm.reused) throw new Error("the cluster was not reused");
    }
  } finally {
    await cli("down", first.cluster).catch(() => progress(`${first.cluster} was not removed`));
  }
}

/** Does what a fixture does: starts the command and reads its first line. */
async function lend(...args: string[]): Promise<Lent> {
  const child = spawn(cliProgram, ["lend", "--quiet", ...args], {
    stdio: ["pipe", "pipe", "inherit"],
    detached: true,
    timeout: limits.timeout,
  });
  for await (const line of createInterface({ input: child.stdout })) {
    const answer = JSON.parse(line) as Omit<Lent, "child"> & { readonly error?: string };
    if (answer.error === undefined) return { ...answer, child };
  }
  throw new Error("mesos-matrix lend failed");
}

function killAndWait({ child }: Lent, isDone: () => boolean): Promise<void> {
  if (child.pid !== undefined) process.kill(-child.pid, "SIGKILL");
  return until(isDone);
}

async function until(isDone: () => boolean): Promise<void> {
  const { ended } = await waitFor(
    () => Promise.resolve({ state: isDone() ? "ready" : "waiting", value: undefined }),
    { timeoutSeconds: 300, pauseMilliseconds: 50 },
  );
  if (ended !== "ready") throw new Error("the cluster was neither removed nor reset within 300 s");
}
