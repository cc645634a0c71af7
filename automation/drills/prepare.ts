import type { DrillSpec } from "../../core/model/spec/drill-spec";
import { drillObstacle, factsOfPlan } from "../../core/drills/obstacles";
import { type HostLinks, linkOf } from "../../core/connection/host-links";
import { PreconditionError } from "../../core/base/errors";
import { needsNetworkTools } from "../../core/drills/faults";
import type { ClusterPlan } from "../../core/model/plan";
import { requirePausable } from "../../core/checks/engine-review";
import { downLines, downNodes } from "../../core/checks/stopped-nodes";
import { deliver } from "../../core/images/deliver";
import type { ImageOptions } from "../../core/images/registry/look-up";
import { drillToolsImage } from "../../core/images/sources/helper-images";
import { clearDrills } from "./clear";
import type { FaultSite } from "./network-tools";
import { asPrecondition } from "./with-faults";

/**
 * Performs a drill's slow setup steps in advance, so that the fault can be injected promptly.
 * @throws PreconditionError if the drill is impossible on this cluster, or a node is down
 */
export async function prepareSite(
  plan: ClusterPlan,
  drill: DrillSpec,
  links: HostLinks,
  options: ImageOptions & { readonly beforeTest?: boolean | undefined },
): Promise<FaultSite> {
  const { cluster } = plan;
  const mastersRemedy =
    "write masters: { count: 3 } in its settings, or pass --masters 3 to up if it has no file";
  const obstacle = drillObstacle(drill, factsOfPlan(plan), mastersRemedy);
  if (obstacle !== undefined) throw new PreconditionError(`${obstacle.message}\n${obstacle.remedy}`);
  if (plan.network !== undefined) await requirePausable(drill);
  for (const line of await clearDrills(cluster)) options.onProgress(`after a drill was killed, ${line}`);
  // A cell starts the user's containers as the first part of its test.
  const nodes = plan.readiness.nodes.filter(({ role }) => role !== "user" || options.beforeTest !== true);
  const down = await downNodes({ ...plan.readiness, nodes }, links);
  if (down.length > 0) throw new PreconditionError(downLines(cluster, down).join("\n"));
  const needed = needsNetworkTools(drill, plan.network !== undefined);
  return {
    cluster,
    links,
    tools: needed ? await toolsOnHosts(plan, links, options).catch(asPrecondition(cluster)) : {},
  };
}

/** On hosts, every image has their platform. On the local engine the masters may be emulated, but the tools are not. */
export function toolsPlatform({ network, images }: ClusterPlan): string | undefined {
  return network === undefined ? images.masters?.platform.split("/", 2).join("/") : undefined;
}

async function toolsOnHosts(
  plan: ClusterPlan,
  links: HostLinks,
  options: ImageOptions,
): Promise<FaultSite["tools"]> {
  const { hosts, readiness } = plan;
  const image = await drillToolsImage({ ...options, platform: toolsPlatform(plan) });
  const withMesos = hosts.filter(({ key }) =>
    readiness.nodes.some(({ host, role }) => host === key && (role === "master" || role === "agent")),
  );
  const idOn = async (key: string): Promise<string> => {
    const { engine } = linkOf(links, key);
    return engine === undefined ? image.id : (await deliver(image, { key, engine }, options)).id;
  };
  return Object.fromEntries(
    await Promise.all(withMesos.map(async ({ key }) => [key, await idOn(key)] as const)),
  );
}
