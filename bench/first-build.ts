import * as path from "node:path";
import { packageRoot } from "../core/system/paths";
import { execute, limits } from "./common";
import { newBase } from "./new-base";
import { alternate, fewRounds } from "./rounds";
import { timed, type Bench } from "./samples";

/** Times building the quickstart's images from nothing but Debian's. */
export async function measureFirstBuild(bench: Bench): Promise<void> {
  await alternate("build", fewRounds(bench), [() => buildFromNothing(bench)]);
}

async function buildFromNothing({ folder, samples }: Bench): Promise<void> {
  await using base = await newBase(folder);
  const args = [path.join(packageRoot, "bench", "build-images.js"), base.reference];
  const { result, seconds, cpu } = await timed(() => execute(process.execPath, args, limits));
  if (!result.stderr.includes("building apache-programs"))
    throw new Error(`the first build used images that the engine already had:\n${result.stderr}`);
  samples.add("first build", seconds, cpu);
}
