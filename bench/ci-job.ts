import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { localBase } from "../core/images/debian-base";
import { packageRoot } from "../core/system/paths";
import { execute, limits, progress, text } from "./common";
import { newBase } from "./new-base";
import { alternate, fewRounds } from "./rounds";
import { timed, type Bench } from "./samples";

/**
 * Times the steps of the guide's workflow for one cell, on a runner that has only Pulumi, Docker and Debian's image.
 * It measures the committed `HEAD`. The CI's own download of the cache is not included.
 */
export async function measureCiJob(bench: Bench): Promise<void> {
  await using base = await newBase(bench.folder);
  const repository = await repositoryOn(base.reference, bench);
  const cache = path.join(bench.folder, "ci-cache");
  const job = async (isCached: boolean): Promise<void> => {
    await base.clear();
    const runner = freshRunner(bench);
    const own = isCached ? cache : path.join(runner.folder, "ci-cache");
    const tool = (name: string): string => path.join(runner.clone, "packages", "toolchain", name);
    const step = async (what: string, program: string, ...args: string[]): Promise<string> => {
      const options = { ...limits, cwd: runner.folder, env: runner.env };
      const { result, seconds } = await timed(() => execute(program, args, options));
      progress(`    ${what}: ${seconds.toFixed(1)}`);
      return result.stderr;
    };
    const program = path.join(runner.clone, "bin", "mesos-matrix");
    const { result, seconds, cpu } = await timed(async () => [
      await step("clone", "git", "clone", "--quiet", repository, runner.clone),
      await step("restore", process.execPath, tool("cache.js"), "restore", own),
      await step("set-up", process.execPath, tool("setup.js")),
      await step("compile", program, "--version"),
      await step("run", program, "run", "matrix.yaml"),
    ]);
    const log = result.join("");
    if (log.includes("building apache-programs") === isCached)
      throw new Error(`the job ${isCached ? "did not use its cache" : "found its images"}:\n${log}`);
    bench.samples.add(`clone to verdict, ${isCached ? "cached" : "no cache"}`, seconds, cpu);
    if (existsSync(cache)) return;
    await step("save", process.execPath, tool("cache.js"), "save", own);
    renameSync(own, cache);
  };
  await alternate("ci", fewRounds(bench), [() => job(false), () => job(true)]);
}

/** Commits a copy of this repository that builds on another base image, for which there is no setting. */
async function repositoryOn(base: string, { folder }: Bench): Promise<string> {
  const repository = path.join(folder, "repository");
  await execute("git", ["clone", "--quiet", packageRoot, repository], limits);
  const file = path.join(repository, "core", "images", "debian-base.ts");
  writeFileSync(file, readFileSync(file, "utf8").replace(localBase, base));
  const author = ["-c", "user.name=bench", "-c", "user.email=bench@localhost"];
  const commit = ["commit", "--quiet", "--no-gpg-sign", "--all", "--message", "Use another base image"];
  await execute("git", [...author, ...commit], { ...limits, cwd: repository });
  return repository;
}

/** Pulumi's CLI and plugins stay those of this process. */
function freshRunner(bench: Bench): { folder: string; clone: string; env: NodeJS.ProcessEnv } {
  const folder = path.join(bench.folder, "runner");
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder);
  const matrix = {
    name: bench.name,
    cluster: { mesos: { image: "apache" }, timings: "fast" },
    axes: { mesos: ["1.11.0"] },
    test: { command: ["true"], untested: "warn" },
  };
  writeFileSync(path.join(folder, "matrix.yaml"), text("Matrix", matrix));
  const { NODE_COMPILE_CACHE: _, MESOS_MATRIX_PULUMI_ROOT: pulumi = "", ...inherited } = process.env;
  const env = {
    ...inherited,
    PATH: [path.join(pulumi, "bin"), inherited.PATH].join(path.delimiter),
    XDG_CACHE_HOME: path.join(folder, "cache"),
    npm_config_cache: path.join(folder, "npm"),
  };
  return { folder, clone: path.join(folder, "mesos-matrix"), env };
}
