import { writeFileSync } from "node:fs";
import * as path from "node:path";
import { cli, progress, specOf, text } from "./common";
import { composeCommand, measureCompose } from "./compose";
import { bringUpByDocker, floorPlan, removeByDocker } from "./docker-baseline";
import { alternate } from "./rounds";
import type { Bench } from "./samples";

const cluster = {
  mesos: { version: "1.11.0", image: "apache" },
  zookeeper: { count: 3 },
  masters: { count: 3 },
  agents: [{ count: 3, resources: "cpus:1;mem:512" }],
};

/**
 * Times creating a cluster with `up`, running `up` again, and running `down`. For comparison, each round also times the
 * same operations with the plain docker client and with Compose.
 */
export async function measureCluster(bench: Bench): Promise<void> {
  const { name, folder, samples } = bench;
  const compose = await composeCommand();
  if (compose === undefined) progress("Compose is not installed, so it is not measured");
  const file = path.join(folder, "cluster.yaml");
  writeFileSync(file, text("Cluster", { name, cluster }));
  const plan = await floorPlan(specOf(`${name}-floor`, cluster));
  const byDocker = async (): Promise<void> => {
    await samples.time("docker client: start", () => bringUpByDocker(plan));
    await samples.time("docker client: remove", () => removeByDocker(plan));
  };
  const ours = async (): Promise<void> => {
    await samples.time("up", () => cli("up", file));
    await samples.time("up: no change", () => cli("up", file));
    await samples.time("down", () => cli("down", name));
  };
  const byCompose = compose === undefined ? [] : [() => measureCompose(compose, plan, samples)];
  try {
    await alternate("cluster", bench, [byDocker, ours, ...byCompose]);
  } catch (error) {
    for (const one of [name, `${name}-floor`]) await cli("down", one).catch(() => undefined);
    throw error;
  }
}
