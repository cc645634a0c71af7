import { LABEL } from "../model/labels";
import { networkName } from "../model/logical-names";
import { inspectContainers, type QueryOptions } from "./docker-queries";
import type { DockerContainer } from "./docker-types";

/** A container's status and how to reach it. */
export interface ContainerState {
  /** Docker's container status, such as `created`, `running`, `restarting` or `exited`. */
  readonly status: string;
  readonly exitCode: number;
  readonly outOfMemory?: true;
  readonly restarts: number;
  /** When it was created, last started and last finished, in milliseconds on its engine's clock. */
  readonly times?: { readonly created: number; readonly started: number; readonly finished: number };
  /** The result of its health check, if it has one: `starting`, `healthy` or `unhealthy`. */
  readonly health?: {
    readonly status: string;
    readonly last: { readonly exitCode: number; readonly output: string } | undefined;
  };
  /** Maps the container's TCP ports to the ports where they are published on 127.0.0.1. */
  readonly published: Readonly<Record<number, number>>;
  /** Maps the container's UDP ports to the ports where they are published on 127.0.0.1. */
  readonly publishedUdp: Readonly<Record<number, number>>;
  /** The cluster network that the container is attached to, if any. */
  readonly network?: { readonly cluster: string; readonly name: string; readonly gateway: string };
}

/** Returns the states of these containers by name, omitting any that do not exist. */
export async function containerStates(
  names: readonly string[],
  options: QueryOptions = {},
): Promise<Map<string, ContainerState>> {
  const inspected = await inspectContainers(names, options);
  // An agent with Docker tasks is in another container's network namespace, and only that container lists its ports.
  const owners = new Set(inspected.flatMap((one) => networkOwnerOf(one) ?? []));
  const missing = [...owners].filter((id) => inspected.every(({ Id }) => Id !== id));
  const others = missing.length === 0 ? [] : await inspectContainers(missing, options);
  const complete = withSharedPorts([...inspected, ...others]).slice(0, inspected.length);
  return new Map(complete.map((c) => [c.Name.replace(/^\//, ""), containerStateOf(c)]));
}

/** Copies the published ports of each container to any containers that share its network namespace. */
export function withSharedPorts(containers: readonly DockerContainer[]): DockerContainer[] {
  return containers.map((container) => {
    const ownerId = networkOwnerOf(container);
    const owner = containers.find(({ Id }) => Id === ownerId);
    return owner === undefined ? container : { ...container, NetworkSettings: owner.NetworkSettings };
  });
}

function networkOwnerOf({ HostConfig }: DockerContainer): string | undefined {
  return /^container:(.+)/.exec(HostConfig.NetworkMode)?.[1];
}

export function containerStateOf(container: DockerContainer): ContainerState {
  const published: Record<number, number> = {};
  const publishedUdp: Record<number, number> = {};
  for (const [port, bindings] of Object.entries(container.NetworkSettings.Ports)) {
    const host = bindings?.[0]?.HostPort;
    const ports = port.endsWith("/udp") ? publishedUdp : published;
    if (host !== undefined) ports[Number.parseInt(port, 10)] = Number(host);
  }
  const cluster = container.Config.Labels?.[LABEL.cluster] ?? "";
  const name = networkName(cluster);
  const gateway = container.NetworkSettings.Networks?.[name]?.Gateway ?? "";
  const { Health: health } = container.State;
  const check = health?.Log?.at(-1);
  const last = check && { exitCode: check.ExitCode, output: check.Output };
  return {
    ...(health ? { health: { status: health.Status, last } } : {}),
    ...(gateway === "" ? {} : { network: { cluster, name, gateway } }),
    status: container.State.Status,
    exitCode: container.State.ExitCode,
    ...(container.State.OOMKilled ? { outOfMemory: true } : {}),
    restarts: container.RestartCount,
    times: {
      created: Date.parse(container.Created),
      started: Date.parse(container.State.StartedAt),
      finished: Date.parse(container.State.FinishedAt),
    },
    published,
    publishedUdp,
  };
}
