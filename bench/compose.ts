import { execFile } from "node:child_process";
import { writeFileSync } from "node:fs";
import * as path from "node:path";
import { promisify } from "node:util";
import { networkName } from "../core/model/logical-names";
import type { ClusterPlan } from "../core/model/plan";
import { scratchFolder } from "./common";
import { copyUploads, untilReady } from "./docker-baseline";
import type { Samples } from "./samples";

const run = promisify(execFile);

/** Returns the command that runs Docker Compose, or undefined if Compose is not installed. */
export async function composeCommand(): Promise<readonly string[] | undefined> {
  for (const words of [["docker", "compose"], ["docker-compose"]]) {
    const [command = "", ...rest] = words;
    const isInstalled = await run(command, [...rest, "version"]).then(
      () => true,
      () => false,
    );
    if (isInstalled) return words;
  }
  return undefined;
}

/**
 * Times three Docker Compose operations on the planned containers: the first `up` (until Mesos is ready), a second
 * `up`, and `down`.
 */
export async function measureCompose(
  [command = "", ...words]: readonly string[],
  plan: ClusterPlan,
  samples: Samples,
): Promise<void> {
  using folder = scratchFolder();
  const file = path.join(folder.path, "compose.json");
  writeFileSync(file, JSON.stringify(composeFile(plan)));
  const compose = (...args: string[]): Promise<unknown> =>
    run(command, [...words, "--file", file, "--project-name", plan.cluster, ...args], { timeout: 300_000 });
  try {
    await samples.time("Compose: start", async () => {
      await compose("create");
      await Promise.all(plan.containers.map(copyUploads));
      await compose("up", "--detach");
      await untilReady(plan);
    });
    await samples.time("Compose: no change", () => compose("up", "--detach"));
  } finally {
    await samples.time("Compose: down", () => compose("down", "--volumes", "--timeout", "0"));
  }
}

function composeFile({ cluster, containers, network, volumes, labels }: ClusterPlan): object {
  const entry = <T>(name: string, value: T): [string, T] => [name, value];
  return {
    services: Object.fromEntries(
      containers.map((one) =>
        entry(one.key, {
          image: one.image,
          container_name: one.name,
          hostname: one.key,
          restart: one.restart,
          labels: one.labels,
          environment: one.env,
          command: one.argv,
          ...(one.entrypoint.length === 0 ? {} : { entrypoint: one.entrypoint }),
          networks: { cluster: { ipv4_address: one.address } },
          volumes: one.mounts.map((mount) => `${mount.volume}:${mount.path}`),
          ports: one.publish.map(({ port, protocol }) => `127.0.0.1::${port}/${protocol}`),
        }),
      ),
    ),
    networks: {
      cluster: { name: networkName(cluster), labels, ipam: { config: [{ subnet: network?.subnet }] } },
    },
    volumes: Object.fromEntries(volumes.map(({ key, name }) => entry(key, { name, labels }))),
  };
}
