import { isMarathonFailover } from "../mesos/services/marathon-exit-codes";
import { atLeast, isVersion } from "../mesos/versions";
import { count } from "../base/text";
import type { ReadinessNode } from "../model/plan";
import { versionMismatch } from "./reported-version";
import {
  isElected,
  leaderAmong,
  leadingMarathon,
  type Missing,
  type NodeObservation,
} from "../observation/observation";

export interface ReadinessJudgement {
  readonly missing: readonly Missing[];
  /** Nodes that run a different version or commit than requested. This is fatal, so there is no point in waiting. */
  readonly wrongVersions: readonly { readonly node: ReadinessNode; readonly reports: string }[];
  /** Nodes that were asked to run a specific commit but do not report any commit. */
  readonly nodesWithoutCommit: readonly ReadinessNode[];
  /** Containers that have exited permanently or keep crashing. */
  readonly dead: readonly NodeObservation[];
  readonly leader: ReadinessNode | undefined;
  /** A progress summary for display, such as `1/1 masters, 2/3 agents`. */
  readonly progress: string;
}

/** The roles of the services other than Mesos and Marathon. */
const services: readonly ReadinessNode["role"][] = ["leader-proxy", "mesos-dns", "load-balancer"];

/** A container that has restarted this many times is considered to be crashing, rather than just slow to start. */
const crashLoopRestarts = 5;

/**
 * Decides from the observations whether a cluster is ready. All masters must be healthy, with exactly one leader. All
 * agents must be registered with the leader, and the registrar must have recovered (since Mesos 1.0). Every node must
 * run the requested version. See mesos/api for each release's endpoints and metric names.
 */
export function judge(all: readonly NodeObservation[]): ReadinessJudgement {
  // The user's containers start later, and are not Mesos' fault if they fail. judge-user.ts decides about them.
  const seen = all.filter(({ node }) => node.role !== "user");
  const of = (role: ReadinessNode["role"]): NodeObservation[] => seen.filter((o) => o.node.role === role);
  const masters = of("master");
  const agents = of("agent");
  const marathons = of("marathon");
  const asked = [...masters, ...agents, ...marathons];
  const leaders = masters.filter(isElected);
  const [leader] = leaders;
  const registered = agents.filter((o) => o.metrics["slave/registered"] === 1);
  const active = leader?.metrics["master/slaves_active"] ?? 0;
  const missing: Missing[] = [
    ...seen.filter((o) => o.container?.status !== "running").map(down),
    ...asked.filter(isUnresponsive).map(({ node, error }) => ({
      node,
      goal: `${node.key} answers on port ${node.port}`,
      condition: `${node.key} answers on port ${node.port}${error === undefined ? "" : ` (${error})`}`,
    })),
    ...(leaders.length === 1
      ? []
      : [
          {
            node: undefined,
            condition: `one master leads (${leaders.length === 0 ? "none does" : `${leaders.length} do`} now, by master/elected)`,
          },
        ]),
    ...masters
      .filter((o) => o.healthy && !isVoting(o))
      .map(({ node }) => ({
        node,
        condition: `${node.key} has recovered its log (registrar/log/recovered = 1)`,
      })),
    ...agents
      .filter((o) => o.healthy && o.metrics["slave/registered"] !== 1)
      .map(({ node }) => ({ node, condition: `${node.key} is registered (slave/registered = 1)` })),
    ...(leader === undefined || active === agents.length
      ? []
      : [
          {
            node: leader.node,
            condition: `the leading master counts ${count(agents.length, "agent")} (master/slaves_active is still ${active})`,
          },
        ]),
    ...unmetMarathonConditions(marathons, leader, masters),
    ...[...masters, ...agents]
      .filter((o) => o.healthy && o.version === undefined)
      .map(({ node }) => ({ node, condition: `${node.key} reports its version` })),
    ...seen.flatMap(({ node, unmet }) =>
      unmet.map((condition) => ({ node, condition, goal: condition.replace(/ \(.*/s, "") })),
    ),
  ];
  const complete =
    masters.every((o) => o.healthy) && leaders.length === 1 && registered.length === agents.length;
  return {
    missing,
    wrongVersions: asked.flatMap((o) => {
      const reports = versionMismatch(o);
      return reports === undefined ? [] : [{ node: o.node, reports }];
    }),
    nodesWithoutCommit: asked
      .filter(
        ({ node, version, commit }) =>
          node.commit !== undefined && version !== undefined && commit === undefined,
      )
      .map(({ node }) => node),
    dead: seen.filter(isDead),
    leader: leaderAmong(masters)?.node,
    progress: [
      `${masters.filter((o) => o.healthy).length}/${masters.length} masters`,
      leaders.length === 1 ? "leader elected" : "no leader yet",
      `${registered.length}/${agents.length} agents`,
      ...(marathons.length === 0
        ? []
        : [`${marathons.filter((o) => o.healthy).length}/${marathons.length} Marathons`]),
      ...seen
        .filter((o) => services.includes(o.node.role))
        .map((o) => `${o.node.key} ${o.healthy ? "ready" : "not ready"}`),
      // Once all nodes are up, the node counts no longer explain the wait, so also show the first unmet condition.
      ...(complete && missing[0] !== undefined
        ? [`waiting until ${missing[0].goal ?? missing[0].condition}`]
        : []),
    ].join(", "),
  };
}

/** Whether a master counts towards the registry's quorum. A new one does so only once it has caught up. */
export function isVoting({ node, healthy, metrics }: NodeObservation): boolean {
  return healthy && (!needsRegistrar(node) || metrics["registrar/log/recovered"] === 1);
}

function down({ node, container }: NodeObservation): Missing {
  const state =
    container === undefined
      ? "it does not exist"
      : `it is ${container.status}, last exit code ${container.exitCode}, ${count(container.restarts, "restart")}`;
  const goal = `container ${node.container} runs`;
  return { node, goal, condition: `${goal} (${state})` };
}

function isUnresponsive({ container, healthy }: NodeObservation): boolean {
  return container?.status === "running" && !healthy;
}

function isDead({ node, container }: NodeObservation): boolean {
  // Never treat a running container as dead, because its restarts may have happened long ago. If it is still crashing,
  // it will soon exit again, and its exit code will then be available.
  if (container === undefined || container.status === "running") return false;
  if (container.status === "exited" || container.status === "dead") return true;
  // Ignore the restart count if Marathon exited because of a master failover. Marathon exits at every failover and
  // Docker never resets the count, so a high count does not mean that it is crashing.
  const isExpected = node.role === "marathon" && isMarathonFailover(node.version, container.exitCode);
  return container.restarts >= crashLoopRestarts && !isExpected;
}

/** Whether a master must report the `registrar/log/recovered` metric, which exists from Mesos 1.0 on. */
function needsRegistrar(node: ReadinessNode): boolean {
  if (node.withoutLog === true) return false;
  const tag = node.version;
  return tag === undefined || !isVersion(tag) || atLeast(tag, "1.0.0-rc1");
}

/**
 * Returns Marathon's unmet readiness conditions. Every instance must respond, all instances must agree on a leader, and
 * the framework must be registered with the leading master.
 */
function unmetMarathonConditions(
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
