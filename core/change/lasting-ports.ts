// Docker picks a new port on 127.0.0.1 each time that a container starts, but a stack's outputs and the resources that read
// them keep the first. So a lasting cluster pins its ports when it creates a container.
import { createServer } from "node:net";
import { PreconditionError } from "../base/errors";
import { shortDigest } from "../base/short-digest";
import type { WorkOptions } from "../engine/docker";
import { inspectContainers, listContainers, liveStates } from "../engine/docker-queries";
import type { DockerContainer } from "../engine/docker-types";
import type { Ownership } from "../model/inputs";
import { LABEL } from "../model/labels";
import type { ClusterPlan, ContainerPlan, PortPlan } from "../model/plan";
import { hasFixedPorts, isPinned, pinnedPorts } from "../placement/fixed-ports";
import { reserve } from "../system/reservation";
import { operationsBetween } from "../update/changes/operations";
import type { ChangeRequest } from "../update/request";

/**
 * Pins the ports of the containers that an update creates or replaces. A container whose port another program has taken
 * while it was down gets another, because it could not start again.
 * @throws PreconditionError if no port is free
 */
export async function withPinnedPorts(
  plan: ClusterPlan,
  { deployed: before, ownership }: Pick<ChangeRequest, "deployed" | "ownership">,
  { onProgress, signal }: WorkOptions,
): Promise<ClusterPlan> {
  if (plan.network === undefined || !isLasting(ownership) || hasFixedPorts(plan)) return plan;
  const deployed = before?.plan;
  // Other lasting clusters keep the ports of their stopped containers too.
  const lasting = await listContainers({ label: [LABEL.creator] }, { signal });
  const names = new Set([...plan.containers, ...lasting].map(({ name }) => name));
  const existing = await inspectContainers([...names], { signal });
  const used = new Set([
    ...existing.flatMap(boundPorts),
    ...(deployed?.containers ?? []).flatMap(({ publish }) => publish.flatMap(({ at }) => at ?? [])),
  ]);
  const replaced = (deployed === undefined ? [] : operationsBetween(deployed, plan)).flatMap(
    ({ kind, key, operation }) => (kind === "container" && operation === "replace" ? key : []),
  );

  const pin = async ({ key, name }: ContainerPlan, published: PortPlan): Promise<PortPlan> => {
    const own = existing.find(({ Name }) => Name === `/${name}`);
    const binding = own?.HostConfig.PortBindings?.[`${published.port}/${published.protocol}`]?.[0];
    // An unfinished update may have created the container without storing its plan.
    const at = [Number(binding?.HostPort), published.at].find(isPinned);
    if (at === undefined) {
      const exists = own !== undefined || deployed?.containers.some((old) => old.key === key) === true;
      if (exists && !replaced.includes(key)) return published;
    } else {
      if (await canUse(at, own, existing)) return { ...published, at };
      onProgress(`${key} gets a new port, because another program has taken 127.0.0.1:${at}`);
    }
    return { ...published, at: await reservePort(plan.cluster, used) };
  };

  const containers: ContainerPlan[] = [];
  for (const container of plan.containers) {
    const publish: PortPlan[] = [];
    for (const published of container.publish) publish.push(await pin(container, published));
    containers.push({ ...container, publish });
  }
  return { ...plan, containers };
}

/** A temporary cluster has an owner, or if it is warm, an id without a creator. */
function isLasting({ owner, id, creator }: Ownership): boolean {
  return owner === undefined && (id === undefined || creator !== undefined);
}

async function canUse(
  port: number,
  own: DockerContainer | undefined,
  existing: readonly DockerContainer[],
): Promise<boolean> {
  if (own !== undefined && liveStates.includes(own.State.Status)) return true;
  // We cannot probe the ports of an engine on another machine, but its containers and its error show them.
  const isRefused = own?.State.Status === "created" && own.State.Error.includes(`:${port}`);
  const isHeld = existing.some((one) => one.State.Status === "running" && boundPorts(one).includes(port));
  return !isRefused && !isHeld && (await isFree(port));
}

/**
 * Starts at a port that depends on the cluster's name. So a preview and its update agree, and two users, who do not share
 * their reservations, rarely try the same port.
 */
async function reservePort(cluster: string, used: Set<number>): Promise<number> {
  const { first, count } = pinnedPorts;
  const start = Number.parseInt(shortDigest(cluster), 16);
  for (let i = 0; i < count; i++) {
    const port = first + ((start + i) % count);
    if (used.has(port) || !(await isFree(port)) || !reserve("ports-local", String(port), cluster)) continue;
    used.add(port);
    return port;
  }
  throw new PreconditionError(
    `no port of 127.0.0.1 from ${first} to ${first + count - 1} is free for ${cluster}\nstop the programs that listen there`,
  );
}

function boundPorts({ HostConfig }: DockerContainer): number[] {
  return Object.values(HostConfig.PortBindings ?? {}).flatMap((bindings) =>
    (bindings ?? []).map(({ HostPort }) => Number(HostPort)),
  );
}

function isFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer((client) => client.destroy());
    server.once("error", () => resolve(false));
    server.listen(port, "127.0.0.1", () => server.close(() => resolve(true)));
  });
}
