import { setTimeout as pause } from "node:timers/promises";
import { advise } from "../../core/base/advice";
import { type HostLinks, withHosts } from "../../core/connection/host-links";
import { PreconditionError } from "../../core/base/errors";
import type { ClusterPlan, ReadinessNode } from "../../core/model/plan";
import { hasFinished } from "../../core/observation/judge-user";
import { findLeader } from "../../core/observation/ask";
import { observeContainers } from "../../core/observation/observe";
import { unknownNode } from "./leader";
import { downLines, findDownNodes } from "../../core/checks/stopped-nodes";
import { marathonSessionSeconds } from "../../core/model/node-settings";
import { logFault } from "../../core/records/fault-log";
import { cause } from "../drills/actions";
import { readEarlier } from "../drills/earlier";
import { leaderView } from "../drills/leader-view";
import { isMomentReached, subjectAfter } from "../drills/moment";
import { poll } from "../drills/poll";
import { asPrecondition, withFaults } from "../drills/with-faults";
import { holdCluster } from "../../core/records/holds/hold";
import type { Caller } from "./caller";

export interface KillRequest {
  /** A node's key, or `leader`. */
  readonly node: string;
  readonly whenTaskRuns: boolean;
  /** Whether the node starts again, which then also happens if this process dies. */
  readonly restart: boolean;
}

export type KillOutcome =
  | {
      readonly kind: "killed";
      readonly killed: string;
      readonly wasLeader: boolean;
      readonly leader: string | undefined;
      /** How many seconds another master took to become the leader, if one had to. */
      readonly failover: number | undefined;
    }
  | { readonly kind: "timeout"; readonly message: string };

/** How long to wait for a framework to start its tasks. */
const taskSeconds = 300;

/**
 * How long to wait for the remaining masters to elect a leader. With the default Mesos timeouts, an election
 * takes about ten seconds.
 */
const electionSeconds = 60;

/**
 * Kills a node to simulate a crash. If it was the leading master, waits until another master has taken over.
 * @throws PreconditionError if the node is unknown or already down
 */
export async function killNode(
  plan: ClusterPlan,
  request: KillRequest,
  caller: Caller,
): Promise<KillOutcome> {
  const { cluster: name, readiness } = plan;
  const { node: wanted, restart } = request;
  const { signal, working, rest } = caller;
  return withHosts(readiness.hosts, async (links) => {
    const noTask = request.whenTaskRuns ? await waitForTask(plan, links, caller) : undefined;
    if (noTask !== undefined) return { kind: "timeout", message: noTask };
    // Hold the cluster only now, because the test may need to repair a node before its task can run.
    using _hold = holdCluster(name, "fault", { work: `kill ${wanted}` });
    const leading = async (): Promise<ReadinessNode | undefined> =>
      (await findLeader(readiness, links))?.node;
    const before = await leading();
    const node = wanted === "leader" ? before : readiness.nodes.find(({ key }) => key === wanted);
    const seen = await observeContainers(readiness, links);
    // Undoing the fault would run it again.
    if (seen.some((one) => one.node === node && hasFinished(one)))
      throw new PreconditionError(
        `${wanted} has finished, so there is nothing to kill\nname a node that runs; ${advise("status", name)} lists them`,
      );
    const down = findDownNodes(seen).filter((one) =>
      node === undefined
        ? wanted === "leader" && one.node.role === "master"
        : one.node === node && one.state !== "paused",
    );
    if (down.length > 0) throw new PreconditionError(downLines(name, down).join("\n"));
    if (node === undefined)
      throw new PreconditionError(
        unknownNode(
          name,
          wanted,
          readiness.nodes.map(({ key }) => key),
        ),
      );
    const { key } = node;
    const wasLeader = key === before?.key;
    const masters = readiness.nodes.filter(({ role }) => role === "master").length;
    const survivors = masters - 1 - findDownNodes(seen).filter((one) => one.node.role === "master").length;
    // A test that leaves its masters down may want the cluster to lose its quorum.
    const successor = wasLeader && (restart ? masters > 1 : survivors > masters / 2);
    const site = { cluster: name, links, tools: {}, hosts: readiness.hosts };
    const { after, seconds } = await (restart ? withFaults : withLastingFaults)(
      [{ kind: "kill", node }],
      site,
      async () => {
        const killed = performance.now();
        if (successor) working(`${key} was killed; waiting for a new leader`);
        const after = successor ? await poll(leading, electionSeconds, signal) : before;
        const marathon = plan.containers.find((one) => one.role === "marathon" && one.key === key);
        if (marathon !== undefined) {
          // Wait for the killed Marathon's ZooKeeper session to expire. If Marathon restarted sooner, it would
          // find its old session among the leader candidates and exit with code 104.
          const session = marathonSessionSeconds(plan, marathon);
          working(`${key} was killed; waiting ${session} s for its ZooKeeper session to expire`);
          await pause(session * 1000, undefined, { signal }).catch(() => undefined);
        }
        return { after, seconds: (performance.now() - killed) / 1000 };
      },
    ).finally(rest);
    signal.throwIfAborted();
    if (successor && after === undefined) {
      const message = `no other master of ${name} became leader within ${electionSeconds} s`;
      return { kind: "timeout", message: restart ? `${message}; restarting ${key}` : message };
    }
    const leader = restart || after?.key !== key ? after?.key : undefined;
    return { kind: "killed", killed: key, wasLeader, leader, failover: successor ? seconds : undefined };
  });
}

/** Like `withFaults`, but leaves the faults in place. */
const withLastingFaults: typeof withFaults = async (faults, site, hold) => {
  logFault(
    site.cluster,
    faults.map(({ node }) => node.key),
  );
  for (const fault of faults) await cause(fault, site).catch(asPrecondition(site.cluster));
  return hold();
};

/** @returns a message if no task ran in time */
async function waitForTask(
  { cluster: name, readiness }: ClusterPlan,
  links: HostLinks,
  { signal, warn, working, rest }: Caller,
): Promise<string | undefined> {
  const subject = { earlier: readEarlier(name), needsFramework: false };
  const began = performance.now();
  working(`waiting until a task runs on ${name}`);
  // Keep waiting if something is hidden, because the test's own task may be visible.
  let hidden: string | undefined;
  const onHidden = (problem: string): void => {
    if (hidden === undefined) warn(problem);
    hidden = problem;
  };
  const runs = await poll(
    async () => {
      const view = await leaderView(readiness, links, onHidden);
      const seconds = (performance.now() - began) / 1000;
      const now = view && subjectAfter(seconds, "task", view, subject);
      return view && now && isMomentReached("task", view, now) ? view : undefined;
    },
    taskSeconds,
    signal,
  );
  rest();
  signal.throwIfAborted();
  if (runs !== undefined) return undefined;
  return `no ${hidden === undefined ? "" : "visible "}task ran on ${name} within ${taskSeconds} s, so nothing was killed`;
}
