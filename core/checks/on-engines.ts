import { listContainers, listVolumes } from "../engine/docker-queries";
import { expectedFailure } from "../connection/failure";
import { linkOf, withHosts } from "../connection/host-links";
import { remainingPlan } from "../inventory/deployed";
import type { OnEngine } from "../update/changes/unplanned";
import type { ClusterPlan, ContainerPlan, HostPlan } from "../model/plan";

/**
 * Lists the containers and volumes that have the cluster's name, by the key of their host.
 * @param inStack the ids of the hosts on which the stack has resources
 */
export async function inspectEngines(
  plan: ClusterPlan,
  inStack: readonly string[] | undefined,
): Promise<Map<string, OnEngine>> {
  const found = new Map<string, OnEngine>();
  const filters = { name: [`${plan.cluster}-`] };
  await onEachEngine(remainingPlan({ plan, hosts: inStack })?.hosts ?? [], async (host, engine) => {
    const [containers, volumes] = await Promise.all([
      listContainers(filters, { engine }),
      listVolumes(filters, { engine }),
    ]);
    found.set(host, {
      containers: new Map(containers.map(({ name, state }) => [name, state])),
      volumes: new Map(volumes.map(({ Name, Labels }) => [Name, Labels ?? {}])),
    });
  });
  return found;
}

/** Inspects containers. One that cannot be inspected is skipped, so the caller must treat it as unknown. */
export function inEachContainer<Item extends { readonly container: ContainerPlan }>(
  { hosts }: ClusterPlan,
  items: readonly Item[],
  inspect: (item: Item, engine: string | undefined) => Promise<void>,
): Promise<void> {
  const on = (host: string): Item[] => items.filter(({ container }) => container.host === host);
  return onEachEngine(
    hosts.filter(({ key }) => on(key).length > 0),
    async (host, engine) => {
      // One at a time, because a large cluster would exceed what an engine and sshd accept at once.
      for (const item of on(host)) await inspect(item, engine).catch(unlessUnexpected);
    },
  );
}

async function onEachEngine(
  hosts: readonly HostPlan[],
  inspect: (host: string, engine: string | undefined) => Promise<void>,
): Promise<void> {
  const reachable = hosts.filter((host) => host.kind === "local" || host.login.address !== "");
  await Promise.all(
    reachable.map((host) =>
      withHosts([host], (links) => inspect(host.key, linkOf(links, host.key).engine)).catch(unlessUnexpected),
    ),
  );
}

export function unlessUnexpected(error: unknown): undefined {
  if (expectedFailure(error) === undefined) throw error;
  return undefined;
}
