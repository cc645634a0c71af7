import { rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { packageRoot } from "../automation/system/paths";
import { cli, execute, limits, progress, specOf, text } from "./common";
import { composeCommand, measureCompose } from "./compose";
import { bringUpByDocker, floorPlan, removeByDocker } from "./docker-baseline";
import { type Bench, type Samples, separator } from "./samples";

const cluster = {
  mesos: { version: "1.11.0", image: "apache" },
  timings: "fast",
  zookeeper: { count: 3 },
  masters: { count: 3 },
  agents: [{ count: 3, resources: "cpus:1;mem:512" }],
};

/**
 * The phases of `up`, each paired with the log message that ends it. The last phase ends when the command
 * exits.
 */
const phases = [
  ["check the file, images and engine", /^starting/],
  ["start Pulumi, create the network", /^1\/9 containers/],
  ["create the containers", /^9\/9 containers/],
  ["wait for Mesos", undefined],
] as const;

/**
 * Times creating a cluster with `up`, running `up` again, and running `down`. For comparison, each round also times the
 * same operations with the plain docker client and with Compose.
 */
export async function measureCluster({ rounds, name, folder, samples }: Bench): Promise<void> {
  const compose = await composeCommand();
  if (compose === undefined) progress("Compose is not installed, so it is not measured");
  const file = path.join(folder, "cluster.yaml");
  writeFileSync(file, text("Cluster", { name, cluster }));
  try {
    for (let round = 1; round <= rounds; round++) {
      progress(`cluster: round ${round} of ${rounds}`);
      const plan = await floorPlan(specOf(`${name}-floor`, cluster));
      await samples.time("docker client: start", () => bringUpByDocker(plan));
      await samples.time("docker client: remove", () => removeByDocker(plan));
      if (compose !== undefined) await measureCompose(compose, plan, samples);
      await upInPhases(file, samples);
      await samples.time("up: no change", () => cli("up", file));
      await samples.time("down", () => cli("down", name));
    }
  } catch (error) {
    for (const one of [name, `${name}-floor`]) await cli("down", one).catch(() => undefined);
    throw error;
  }
}

async function upInPhases(file: string, samples: Samples): Promise<void> {
  let before = Date.now();
  const { stderr } = await samples.time("up", () => cli("--log-format", "json", "up", file));
  const ended = Date.now();
  const events = stderr
    .split("\n")
    .filter((line) => line.startsWith("{"))
    .map((line) => JSON.parse(line) as { at: string; text?: string });
  for (const [phase, ends] of phases) {
    const end =
      ends === undefined ? ended : Date.parse(events.find(({ text = "" }) => ends.test(text))?.at ?? "");
    if (Number.isNaN(end)) throw new Error(`up logged no line like ${String(ends)}:\n${stderr}`);
    samples.add(`up${separator}${phase}`, (end - before) / 1000);
    before = end;
  }
}

/** Measures `pulumi up` on this project, and then a second `pulumi up` that changes nothing. */
export async function measurePulumi({ rounds, name, samples }: Bench): Promise<void> {
  const stack = `${name}-stack`;
  const config = path.join(packageRoot, `Pulumi.${stack}.yaml`);
  const pulumi = (...args: string[]): Promise<unknown> =>
    execute(path.join(packageRoot, "bin", "pulumi"), args, limits);
  const here = ["--yes", "--skip-preview", "--stack", stack];
  for (let round = 1; round <= rounds; round++) {
    progress(`pulumi: round ${round} of ${rounds}`);
    writeFileSync(config, JSON.stringify({ config: { "mesos-matrix:cluster": cluster } }));
    try {
      await pulumi("stack", "init", stack);
      await samples.time("pulumi up", () => pulumi("up", ...here));
      await samples.time("pulumi up: no change", () => pulumi("up", ...here));
    } finally {
      await pulumi("destroy", ...here).catch(() => cli("down", stack));
      await pulumi("stack", "rm", stack, "--yes", "--force").catch(() => undefined);
      rmSync(config, { force: true });
    }
  }
}
