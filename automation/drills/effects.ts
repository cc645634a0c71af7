import type { DrillName } from "../../core/model/spec/drill-spec";
import type { HostLinks } from "../../core/connection/host-links";
import type { NodeFault } from "../../core/drills/faults";
import { factsOfPlan } from "../../core/drills/obstacles";
import { masterSessionSeconds } from "../../core/model/node-settings";
import type { ClusterPlan, ReadinessNode } from "../../core/model/plan";
import { findLeader } from "../../core/observation/ask";
import { observe } from "../../core/observation/observe";
import { type LeaderView, leaderView } from "./leader-view";

/**
 * The expected effect of an injected fault. If the user did not configure a duration, the fault stays active until
 * this effect is observed.
 */
export interface FaultEffect {
  /** A description of the effect, used to complete the progress message "waiting until ...". */
  readonly awaited: string;
  /** Returns a description of the effect once it has occurred. */
  readonly look: () => Promise<string | undefined>;
  readonly seconds: number;
  /**
   * Set if the effect depends on the framework's behaviour. If such an effect never occurs, the drill continues
   * anyway and leaves the recovery checks to report the problem.
   */
  readonly optional?: true;
}

interface Scene {
  readonly plan: ClusterPlan;
  readonly links: HostLinks;
  readonly leader: ReadinessNode;
  readonly agent: LeaderView["agents"][number];
  /** Whether every framework that is able to detect a dead connection has resubscribed. */
  readonly resubscribed: () => boolean;
  /** Whether a task on the agent has no replacement yet, so that a duplicate could not show. */
  readonly lacksReplacement: () => boolean;
}

/** Extra seconds to wait, on top of the Mesos timeout that triggers the effect. */
const marginSeconds = 50;

/**
 * How many seconds to wait for a framework to notice that its connection has gone silent. A framework may miss five
 * heartbeats, 15 seconds apart, before it reconnects (apache/mesos docs/scheduler-http-api.md). The wait also
 * allows for one extra heartbeat, which may still get through with host networking.
 */
const silenceSeconds = 100;
const heartbeatSeconds = 15;

/**
 * The minimum duration of a connection outage. A framework that uses the libmesos driver never notices the
 * outage, so its connection is restored after this time.
 */
const shortestCutSeconds = 10;

/** How long a partition goes on after the master has given up the agent, if the framework replaces no task. */
const replacementSeconds = 60;

/** Returns the effects to wait for, one after another. Call this after injecting the fault. */
export function effectsOf(name: DrillName, scene: Scene): FaultEffect[] {
  switch (name) {
    case "leader-dies":
    case "leader-freezes":
      return [newLeader(scene)];
    case "agent-restarts":
    case "scheduler-dies":
    case "message-lost":
      return [];
    case "agent-lost":
      return [agentGivenUp(scene)];
    case "agent-partitioned":
      return [agentGivenUp(scene), ...(scene.lacksReplacement() ? [tasksReplaced(scene)] : [])];
    case "zookeeper-quorum-lost":
      return [leaderStepsDown(scene)];
    case "connection-cut":
      return [frameworksReconnect(scene)];
  }
}

/**
 * Returns how long faults that were held for `seconds` were certainly in effect. With host networking, the first
 * heartbeat after a cut may still arrive.
 */
export function effectiveSeconds(faults: readonly Pick<NodeFault, "kind">[], seconds: number): number {
  const leaks = faults.some(({ kind }) => kind === "deafen-sockets");
  return Math.max(0, seconds - (leaks ? heartbeatSeconds : 0));
}

function newLeader({ plan, links, leader: before }: Scene): FaultEffect {
  return {
    awaited: "another master leads",
    seconds: masterSessionSeconds(plan) + marginSeconds,
    look: async () => {
      const now = (await findLeader(plan.readiness, links))?.node;
      return now === undefined || now.key === before.key ? undefined : `${now.key} leads`;
    },
  };
}

function agentGivenUp(scene: Scene): FaultEffect {
  const { key } = scene.agent.node;
  return {
    awaited: `the master gives up ${key}`,
    seconds: factsOfPlan(scene.plan).pings.timeout + marginSeconds,
    look: async () => ((await isGivenUp(scene)) ? `the master has given up ${key}` : undefined),
  };
}

export async function isGivenUp({ plan, links, leader, agent }: Scene): Promise<boolean> {
  const view = await leaderView(plan.readiness, links);
  // Check that the leader has not changed, because a newly elected leader initially lists no agents.
  return view?.leader.key === leader.key && view.agents.every(({ id }) => id !== agent.id);
}

function tasksReplaced({ agent, lacksReplacement }: Scene): FaultEffect {
  return {
    awaited: `the framework replaces its tasks on ${agent.node.key}, for at most ${replacementSeconds} s`,
    seconds: replacementSeconds,
    optional: true,
    look: () =>
      Promise.resolve(lacksReplacement() ? undefined : `the tasks on ${agent.node.key} have replacements`),
  };
}

function leaderStepsDown({ plan, links, leader }: Scene): FaultEffect {
  return {
    awaited: `${leader.key} steps down`,
    seconds: masterSessionSeconds(plan) + marginSeconds,
    look: async () => {
      const [seen] = await observe({ ...plan.readiness, nodes: [leader] }, links);
      return seen?.metrics["master/elected"] === 0 ? `${leader.key} has stepped down` : undefined;
    },
  };
}

function frameworksReconnect({ resubscribed }: Scene): FaultEffect {
  const earliest = performance.now() + shortestCutSeconds * 1000;
  const isOver = (): boolean => performance.now() >= earliest && resubscribed();
  return {
    awaited: "the framework subscribes again",
    seconds: silenceSeconds,
    optional: true,
    look: () =>
      Promise.resolve(isOver() ? "no framework of the test is left on a dead HTTP connection" : undefined),
  };
}
