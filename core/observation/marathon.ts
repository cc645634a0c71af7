import type { ReadinessNode } from "../model/plan";
import { httpGet, type Route } from "../engine/http-get";
import type { Missing, NodeObservation } from "./observation";

/** Queries `/ping`, which any running Marathon answers, and `/v2/info`, which needs a leader. */
export async function queryMarathon(
  route: Route,
): Promise<Pick<NodeObservation, "healthy" | "version" | "error" | "marathon">> {
  const ping = await httpGet(route, "/ping");
  const info = await httpGet(route, "/v2/info");
  const healthy = ping.status === 200;
  const error = healthy ? undefined : `/ping answers ${ping.status}`;
  if (info.status !== 200) return { healthy, version: undefined, error, marathon: undefined };
  const {
    version,
    leader,
    frameworkId,
    marathon_config: config,
  } = JSON.parse(info.body) as Record<string, unknown>;
  const master = text((config as { mesos_leader_ui_url?: unknown } | undefined)?.mesos_leader_ui_url);
  return {
    healthy,
    version: text(version),
    error,
    marathon: { leader: text(leader), frameworkId: text(frameworkId), master },
  };
}

/**
 * Returns Marathon's unmet readiness conditions. Every instance must respond, all instances must agree on a leader, and
 * the framework must be registered with the leading master.
 */
export function unmetMarathonConditions(
  marathons: readonly NodeObservation[],
  leadingMaster: NodeObservation | undefined,
  masters: readonly NodeObservation[],
): Missing[] {
  if (marathons.length === 0) return [];
  const [first] = marathons;
  const answering = marathons.filter(({ healthy }) => healthy);
  const leader = leadingMarathon(marathons);
  const known = marathons.some(({ marathon }) => marathon?.frameworkId !== undefined);
  const active = leadingMaster?.metrics["master/frameworks_active"] ?? 0;
  // Check that Marathon is connected to the current leading master. An active framework on the leader is not
  // enough, because it may be a different framework. Marathon also keeps responding for a few seconds after a
  // master failover, before it exits.
  const followed = masters.find(({ node }) =>
    marathons.some(
      ({ marathon }) => marathon?.master?.replace(/^\w+:\/\/|\/$/g, "") === `${node.address}:${node.port}`,
    ),
  );
  const isBehind = leadingMaster !== undefined && followed !== undefined && followed !== leadingMaster;
  return [
    ...(leader !== undefined && isBehind
      ? [
          {
            node: leader,
            condition: `${leader.key} follows ${leadingMaster.node.key} (it restarts when the leading master changes)`,
          },
        ]
      : []),
    ...answering
      .filter(({ marathon }) => marathon?.leader === undefined)
      .map(({ node }) => ({ node, condition: `${node.key} knows a leading Marathon (/v2/info: leader)` })),
    ...(answering.length > 0 &&
    leader === undefined &&
    answering.every(({ marathon }) => marathon?.leader !== undefined)
      ? [{ node: first?.node, condition: "all Marathons name one leader among them (/v2/info: leader)" }]
      : []),
    ...(leader !== undefined && !(known && active > 0)
      ? [
          {
            node: leader,
            condition: `${leader.key} is registered at the leading master (frameworkId, master/frameworks_active >= 1)`,
          },
        ]
      : []),
  ];
}

/** Returns the leading Marathon instance, or undefined until all instances agree on the leader. */
export function leadingMarathon(marathons: readonly NodeObservation[]): ReadinessNode | undefined {
  const named = new Set(marathons.flatMap(({ marathon }) => marathon?.leader ?? []));
  if (named.size !== 1) return undefined;
  return marathons.find(({ node }) => named.has(`${node.address}:${node.port}`))?.node;
}

function text(value: unknown): string | undefined {
  return typeof value === "string" && value !== "" ? value : undefined;
}
