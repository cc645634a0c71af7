import { copyFileSync, rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { packageRoot } from "../core/system/paths";
import { execute, limits } from "./common";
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
 * Measures Pulumi's commands on this project. The baseline is a plain program with the same containers, network and
 * volumes, which it takes from our stack's state.
 */
export async function measureFullStack(bench: Bench): Promise<void> {
  const { folder, samples } = bench;
  const stack = `${bench.name}-stack`;
  const state = path.join(folder, "state.json");
  const plainProject = {
    name: "plain",
    runtime: { name: "nodejs", options: { typescript: false } },
    main: path.join(__dirname, "plain-program.js"),
    config: { state },
  };
  writeFileSync(path.join(folder, "Pulumi.yaml"), JSON.stringify(plainProject));
  let hasImages = false;

  const measure = async (side: "pulumi" | "plain"): Promise<void> => {
    const cwd = side === "pulumi" ? packageRoot : folder;
    const config = path.join(cwd, `Pulumi.${stack}.yaml`);
    const pulumi = (...args: string[]): Promise<{ stdout: string }> =>
      execute(path.join(packageRoot, "bin", "pulumi"), [...args, "--stack", stack], { ...limits, cwd });
    if (side === "pulumi") copyFileSync(bench.stackConfig, config);
    try {
      await pulumi("stack", "init", "--no-select");
      // A preview builds the missing images.
      if (!hasImages) await pulumi("preview");
      hasImages = true;
      for (const [name, args] of Object.entries(stackCommands))
        await samples.time(`${side} ${name}`, () => pulumi(...args));
      if (side === "pulumi") writeFileSync(state, (await pulumi("stack", "export")).stdout);
      await samples.time(`${side} destroy`, () => pulumi("destroy", ...unasked));
    } catch (error) {
      await pulumi("destroy", ...unasked).catch(() => undefined);
      throw error;
    } finally {
      await pulumi("stack", "rm", "--yes").catch(() => undefined);
      rmSync(config, { force: true });
    }
  };
  await alternate("pulumi", bench, [() => measure("pulumi"), () => measure("plain")]);
}
