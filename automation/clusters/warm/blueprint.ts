// A reset recreates a cluster's containers and volumes from Docker's description of the originals, without using
// Pulumi. Building them from the plan instead would duplicate the Pulumi code, and the two implementations could
// drift apart.
import { existsSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { advise } from "../../../core/base/advice";
import { runsOnPodman } from "../../../core/engine/podman";
import { engineRequest } from "../../../core/engine/docker-api";
import { inspectContainers, listVolumes } from "../../../core/engine/docker-queries";
import type { DockerContainer } from "../../../core/engine/docker-types";
import { PreconditionError } from "../../../core/base/errors";
import { LABEL, type Labels } from "../../../core/model/labels";
import { logSettings } from "../../../core/model/log-rotation";
import type { ClusterPlan, ContainerPlan } from "../../../core/model/plan";
import { stackFolder } from "../../../core/pulumi/stack-folder";
import { replaceFile } from "../../../core/system/replace-file";
import { allWhenSettled } from "../../../core/base/wait";

/**
 * The settings of a cluster's containers and volumes before its first test. Secrets are not included: a reset
 * reads them from the old containers.
 */
export interface Blueprint {
  readonly containers: Readonly<Record<string, ContainerSettings>>;
  readonly volumes: readonly { readonly Name: string; readonly Labels: Labels | null }[];
  /**
   * The number of frameworks that were registered when the cluster was new. This includes Marathon and any
   * frameworks deployed as apps.
   */
  readonly frameworks: number;
}

type ContainerSettings = Pick<DockerContainer, "Config" | "HostConfig">;

/** Saves the blueprint of a cluster that Pulumi has just created. */
export async function saveBlueprint(plan: ClusterPlan, frameworks: number): Promise<void> {
  const [containers, volumes] = await Promise.all([
    inspectContainers(plan.containers.map(({ name }) => name)),
    listVolumes({ label: [`${LABEL.cluster}=${plan.cluster}`] }),
  ]);
  const withoutSecrets = ({ Name, Config }: DockerContainer): DockerContainer["Config"] => {
    const { secretEnv = {}, privateEnv = [] } = plan.containers.find(({ name }) => `/${name}` === Name) ?? {};
    const hidden = [...Object.keys(secretEnv), ...privateEnv];
    return {
      ...Config,
      Env: Config.Env?.filter((line) => !hidden.includes(line.split("=")[0] ?? "")) ?? null,
    };
  };
  const blueprint: Blueprint = {
    containers: Object.fromEntries(
      containers.map((one) => [
        one.Name.slice(1),
        { Config: withoutSecrets(one), HostConfig: one.HostConfig },
      ]),
    ),
    volumes: volumes.map(({ Name, Labels }) => ({ Name, Labels })),
    frameworks,
  };
  replaceFile(fileOf(plan.cluster), JSON.stringify(blueprint));
}

export function hasBlueprint(cluster: string): boolean {
  return existsSync(fileOf(cluster));
}

export function readBlueprint(cluster: string): Blueprint {
  return JSON.parse(readFileSync(fileOf(cluster), "utf8")) as Blueprint;
}

/**
 * Refuses to update a cluster that was created to be reset, even if the user later kept it with `--keep`. The
 * update would fail, because after a reset Pulumi's state refers to containers that no longer exist.
 * @throws PreconditionError
 */
export function requireNeverWarm(cluster: string): void {
  if (!hasBlueprint(cluster)) return;
  throw new PreconditionError(
    `${cluster} was created by run --reuse or by a sweep, and such a cluster cannot be changed\ncreate a cluster of your own with ${advise("up")}`,
  );
}

/**
 * Creates the volumes and starts the containers in the cluster's existing network. The user's are only created.
 * @param files for each container name, a tar archive to unpack into the container before it starts
 * @param secrets for each container name, its secret variables
 */
export async function buildFrom(
  blueprint: Blueprint,
  plan: ClusterPlan,
  files: ReadonlyMap<string, Buffer>,
  secrets: ReadonlyMap<string, readonly string[]> = new Map(),
): Promise<void> {
  await allWhenSettled(blueprint.volumes.map((volume) => engineRequest("POST", "/volumes/create", volume)));
  const start = async (container: ContainerPlan, networkOwner?: string): Promise<void> => {
    const settings = blueprint.containers[container.name];
    if (settings === undefined) throw new Error(`the blueprint lacks ${container.name}`);
    const Env = [...(settings.Config.Env ?? []), ...(secrets.get(container.name) ?? [])];
    const body = creationBody(
      { ...settings, Config: { ...settings.Config, Env } },
      container,
      plan.network?.name ?? "",
      networkOwner,
    );
    const answer = await engineRequest("POST", `/containers/create?name=${container.name}`, body);
    const { Id } = JSON.parse(answer) as { readonly Id: string };
    const archive = files.get(container.name);
    if (archive !== undefined) await engineRequest("PUT", `/containers/${Id}/archive?path=/`, archive);
    if (container.role !== "user") await engineRequest("POST", `/containers/${Id}/start`, undefined);
    const joiners = plan.containers.filter(({ networkOf }) => networkOf === container.key);
    await allWhenSettled(joiners.map((joiner) => start(joiner, Id)));
  };
  await allWhenSettled(
    plan.containers.filter(({ networkOf }) => networkOf === undefined).map((one) => start(one)),
  );
}

/** Builds the body of a container creation request. Source: moby/moby api/swagger.yaml, ContainerCreate. */
function creationBody(
  { Config, HostConfig: reported }: ContainerSettings,
  container: ContainerPlan,
  network: string,
  networkOwner: string | undefined,
): object {
  const { key, hostname = key, aliases = [], address, publish } = container;
  // Podman reports the ports that it chose, which may be taken by now, and a swappiness that it refuses on cgroup v2.
  const bindings = publish.map(({ port, protocol, at = 0, on = "127.0.0.1" }): [string, object[]] => [
    `${port}/${protocol}`,
    [{ HostIp: on, HostPort: String(at) }],
  ]);
  const ports = bindings.length === 0 ? {} : { PortBindings: Object.fromEntries(bindings) };
  // Podman, which calls every runtime `oci`, does not report the limit of a log.
  const { logOpts } = logSettings(container, { onPodman: true });
  const log = runsOnPodman(reported) ? { LogConfig: { ...reported.LogConfig, Config: logOpts } } : {};
  const HostConfig = { ...reported, ...ports, ...log, MemorySwappiness: undefined };
  // Omit the host name and exposed ports if the container shares another container's network. Docker reports these
  // settings for such a container, but rejects them in a creation request.
  if (networkOwner !== undefined)
    return {
      ...Config,
      Hostname: "",
      ExposedPorts: undefined,
      HostConfig: { ...HostConfig, NetworkMode: `container:${networkOwner}` },
    };
  const endpoint = { Aliases: [hostname, ...aliases], IPAMConfig: { IPv4Address: address } };
  return {
    ...Config,
    HostConfig: { ...HostConfig, NetworkMode: network },
    NetworkingConfig: { EndpointsConfig: { [network]: endpoint } },
  };
}

function fileOf(cluster: string): string {
  return path.join(stackFolder(cluster), "blueprint.json");
}
