import { randomUUID } from "node:crypto";
import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { localBase } from "../automation/images/debian-base";
import { packageRoot } from "../automation/system/paths";
import { docker } from "../engine/docker";
import { execute, limits, progress } from "./common";
import { alternate } from "./rounds";
import { timed, type Bench } from "./samples";
import { earlierCommit } from "./table";

/** A round takes minutes, and varies less than a cluster's start does. */
const maxRounds = 3;

/** Times building the quickstart's images from nothing but Debian's, with this checkout and with an earlier release. */
export async function measureFirstBuild(bench: Bench): Promise<void> {
  const earlier = await earlierCheckout(bench);
  await alternate("build", { ...bench, rounds: Math.min(bench.rounds, maxRounds) }, [
    () => buildFromNothing("first build", packageRoot, bench),
    ...(earlier === undefined
      ? []
      : [() => buildFromNothing(`first build at ${earlierCommit}`, earlier, bench)]),
  ]);
}

async function earlierCheckout({ folder }: Bench): Promise<string | undefined> {
  const [checkout, archive] = [path.join(folder, "earlier"), path.join(folder, "earlier.tar")];
  try {
    await execute("git", ["archive", "--output", archive, earlierCommit], limits);
  } catch {
    progress(`build: this clone lacks commit ${earlierCommit}, so there is no baseline`);
    return undefined;
  }
  progress(`build: compiling ${earlierCommit}`);
  mkdirSync(checkout);
  await execute("tar", ["-x", "-f", archive, "-C", checkout], limits);
  symlinkSync(path.join(packageRoot, "node_modules"), path.join(checkout, "node_modules"));
  const compiler = path.join("node_modules", "typescript-native", "bin", "tsc");
  await execute(process.execPath, [compiler, "--noCheck"], { ...limits, cwd: checkout });
  return checkout;
}

/**
 * Builds on a copy of the base image that no build has seen. No image or cached layer matches it, so the engine's other
 * images need not be removed.
 */
async function buildFromNothing(what: string, checkout: string, { folder, samples }: Bench): Promise<void> {
  const id = randomUUID();
  const [base, label] = [`mesos-matrix/bench-base:${id}`, `mesos-matrix-bench=${id}`];
  const context = path.join(folder, id);
  mkdirSync(context);
  // The recorder's image has no base, but gets a copy of this file.
  const steps = [`FROM ${localBase}`, `LABEL ${label}`, `RUN echo bench-${id}:x:64999: >>/etc/group`];
  writeFileSync(path.join(context, "Dockerfile"), steps.join("\n"));
  let recorder = "";
  try {
    await docker(["build", "--quiet", "--force-rm", "--tag", base, context], { timeout: 300 });
    const args = [path.join(packageRoot, "bench", "build-images.js"), checkout, base];
    const { result, seconds, cpu } = await timed(() =>
      execute(process.execPath, args, { ...limits, cwd: checkout }),
    );
    recorder = result.stdout.trim();
    if (!result.stderr.includes("building apache-programs"))
      throw new Error(`${what} used images that the engine already had:\n${result.stderr}`);
    samples.add(what, seconds, cpu);
  } finally {
    if (recorder !== "") await docker(["rmi", recorder], { timeout: 300 });
    await docker(["image", "prune", "--all", "--force", "--filter", `label=${label}`], { timeout: 300 });
  }
}
