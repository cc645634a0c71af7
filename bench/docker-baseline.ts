import { writeFileSync } from "node:fs";
import * as path from "node:path";
import { planChange } from "../core/change/change";
import type { ClusterSpec } from "../core/model/spec/spec";
import type { ClusterPlan, ContainerPlan } from "../core/model/plan";
import { docker } from "../core/engine/docker";
import { proveReady } from "../core/readiness/prove";
import { scratchFolder } from "./common";

/** Plans the baseline cluster, which the benchmark starts with the plain docker client instead of Pulumi. */
export async function floorPlan(spec: ClusterSpec): Promise<ClusterPlan> {
  const ownership = { run: "bench", cell: spec.name, expires: undefined };
  return (
    await planChange(spec, {
      deployed: undefined,
      ownership,
      reportOnly: true,
      onProgress: () => undefined,
      signal: undefined,
    })
  ).after.plan;
}

/**
 * Starts the baseline cluster with the plain docker client. Creates the plan's network and volumes, starts all
 * containers in parallel, and then runs the same readiness check as `up`. The plan must not contain secrets.
 */
export async function bringUpByDocker(plan: ClusterPlan): Promise<void> {
  const { network } = plan;
  if (network === undefined) throw new Error("the baseline can be measured only on the local Docker engine");
  await Promise.all([
    docker([
      "network",
      "create",
      ...labels(plan.labels),
      "--subnet",
      network.subnet,
      "--gateway",
      network.gateway,
      network.name,
    ]),
    ...plan.volumes.map((volume) => docker(["volume", "create", ...labels(plan.labels), volume.name])),
  ]);
  await Promise.all(plan.containers.map((container) => startContainer(plan, network.name, container)));
  await untilReady(plan);
}

/** Runs the same readiness check as `up`. */
export async function untilReady(plan: ClusterPlan): Promise<void> {
  const proof = await proveReady(plan.readiness, { onProgress: () => undefined });
  if (!("ready" in proof)) throw new Error(proof.message);
}

/** Removes all containers with one `docker rm -f`, then the network and the volumes. */
export async function removeByDocker({ containers, network, volumes }: ClusterPlan): Promise<void> {
  await docker(["rm", "--force", "--volumes", ...containers.map(({ name }) => name)]);
  await Promise.all([
    ...(network === undefined ? [] : [docker(["network", "rm", network.name])]),
    docker(["volume", "rm", ...volumes.map(({ name }) => name)]),
  ]);
}

async function startContainer(plan: ClusterPlan, network: string, container: ContainerPlan): Promise<void> {
  const volume = (key: string): string => plan.volumes.find((v) => v.key === key)?.name ?? key;
  const [entrypoint, ...words] = container.entrypoint;
  await docker([
    "create",
    ...["--name", container.name, "--hostname", container.key, "--restart", container.restart],
    ...["--network", network, "--ip", container.address, "--network-alias", container.key],
    ...labels(container.labels),
    ...Object.entries(container.env).flatMap(([name, value]) => ["--env", `${name}=${value}`]),
    ...container.mounts.flatMap((mount) => ["--volume", `${volume(mount.volume)}:${mount.path}`]),
    ...container.publish.flatMap(({ port, protocol }) => ["--publish", `127.0.0.1::${port}/${protocol}`]),
    ...(entrypoint === undefined ? [] : ["--entrypoint", entrypoint]),
    container.image,
    ...words,
    ...container.argv,
  ]);
  await copyUploads(container);
  await docker(["start", container.name]);
}

/** Copies the plan's files into a container that has not started yet. */
export async function copyUploads({ name, uploads }: ContainerPlan): Promise<void> {
  using folder = scratchFolder();
  for (const upload of uploads) {
    const file = path.join(folder.path, path.basename(upload.path));
    writeFileSync(file, "content" in upload ? upload.content : "");
    await docker(["cp", file, `${name}:${upload.path}`]);
  }
}

function labels(all: Readonly<Record<string, string>>): string[] {
  return Object.entries(all).flatMap(([name, value]) => ["--label", `${name}=${value}`]);
}
