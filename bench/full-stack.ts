import { copyFileSync, cpSync, mkdirSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { packageRoot } from "../core/system/paths";
import { execute, limits, progress } from "./common";
import { alternate } from "./rounds";
import type { Bench } from "./samples";

const unasked = ["--yes", "--skip-preview"];

/** The commands that come before `destroy`, in their order. */
export const stackCommands = {
  "preview: new": ["preview"],
  up: ["up", ...unasked],
  preview: ["preview", "--expect-no-changes"],
  "up: no change": ["up", ...unasked, "--expect-no-changes"],
};

/**
 * Measures Pulumi's commands on the walkthrough's program, with our package installed from its tarball. The baseline is a
 * plain program with the same containers, network and volumes, which it takes from our stack's state.
 */
export async function measureFullStack(bench: Bench): Promise<void> {
  const { samples } = bench;
  const stack = `${bench.name}-stack`;
  const project = path.join(bench.folder, "walkthrough");
  // Inside the other project, so that both load the same packages.
  const plainProject = path.join(project, "plain");
  mkdirSync(plainProject, { recursive: true });
  await installWalkthrough(project);
  writeFileSync(path.join(plainProject, "Pulumi.yaml"), "name: plain\nruntime: nodejs\n");
  copyFileSync(path.join(packageRoot, "bench", "plain-program.ts"), path.join(plainProject, "index.ts"));
  // A user's shell has no cache of compiled modules.
  const env = { ...process.env, NODE_COMPILE_CACHE: undefined };
  const program = path.join(process.env.MESOS_MATRIX_PULUMI_ROOT ?? "", "bin", "pulumi");
  let hasImages = false;

  const measure = async (side: "pulumi" | "plain"): Promise<void> => {
    const cwd = side === "pulumi" ? project : plainProject;
    const pulumi = (...args: string[]): Promise<{ stdout: string }> =>
      execute(program, [...args, "--stack", stack], { ...limits, cwd, env });
    if (side === "pulumi") copyFileSync(bench.stackConfig, path.join(cwd, `Pulumi.${stack}.yaml`));
    try {
      await pulumi("stack", "init", "--no-select");
      // A preview builds the missing images.
      if (!hasImages) await pulumi("preview");
      hasImages = true;
      for (const [name, args] of Object.entries(stackCommands))
        await samples.time(`${side} ${name}`, () => pulumi(...args));
      if (side === "pulumi")
        writeFileSync(path.join(plainProject, "state.json"), (await pulumi("stack", "export")).stdout);
      await samples.time(`${side} destroy`, () => pulumi("destroy", ...unasked));
    } catch (error) {
      await pulumi("destroy", ...unasked).catch(() => undefined);
      throw error;
    } finally {
      await pulumi("stack", "rm", "--yes").catch(() => undefined);
    }
  };
  await alternate("pulumi", bench, [() => measure("pulumi"), () => measure("plain")]);
}

/** Copies the walkthrough's project, and installs its packages and ours. */
async function installWalkthrough(project: string): Promise<void> {
  progress("pulumi: installing the package from its tarball");
  cpSync(path.join(packageRoot, "examples", "walkthrough"), project, { recursive: true });
  const packed = await execute("npm", ["pack", "--silent", "--pack-destination", project], limits);
  await execute("npm", ["install", `./${packed.stdout.trim()}`], { ...limits, cwd: project });
}
