import { setTimeout as pause } from "node:timers/promises";
import { withHosts } from "../../../engine/hosts";
import { PreconditionError } from "../../../engine/precondition";
import { marathonFailover } from "../../../mesos/services/marathon-exit-codes";
import { marathonSessionSeconds } from "../../../plan/marathon-session";
import type { ReadinessNode } from "../../../plan/types";
import { hasFinished } from "../../../readiness/judge-user";
import { findLeader } from "../../../readiness/ask";
import { observeContainers } from "../../../readiness/observe";
import { unknownNode } from "../../clusters/access/leader";
import { downLines, findDownNodes } from "../../clusters/access/stopped-nodes";
import { readEarlier } from "../../drills/earlier";
import { leaderView } from "../../drills/leader-view";
import { isMomentReached } from "../../drills/moment";
import { poll } from "../../drills/poll";
import { withFaults } from "../../drills/with-faults";
import { deployedPlan } from "../../clusters/inventory/deployed";
import { holdCluster, requireHoldable } from "../../clusters/inventory/holds/hold";
import { requireOwnEngine } from "../../clusters/inventory/own-engine";
import type { Interruption } from "../interruption";
import { answer, rest, warn, working } from "../messages";

export interface KillCommandOptions {
  readonly whenTaskRuns?: boolean;
  readonly json?: boolean;
}

/** How long to wait for a framework to start its tasks. */
const taskSeconds = 300;

/**
 * How long to wait for the remaining masters to elect a leader. With the default Mesos timeouts, an election
 * takes about ten seconds.
 */
const electionSeconds = 60;

/**
 * `mesos-matrix kill NAME leader|NODE`: kills the node to simulate a crash, then restarts it. If the node is the
 * leading master, the restart waits until another master has taken over. Exits with 4 if no master takes over, or
 * if the user asked to wait for a task and no task ran.
 */
export async function killCommand(
  name: string,
  wanted: string,
  options: KillCommandOptions,
  { signal }: Interruption,
): Promise<number> {
  requireHoldable(name, "fault");
  await requireOwnEngine(name);
  const plan = await deployedPlan(name);
  const { readiness } = plan;
  const marathons = plan.containers.filter(({ role }) => role === "marathon");
  const masters = readiness.nodes.filter(({ role }) => role === "master");
  return withHosts(readiness.hosts, async (links) => {
    if (options.whenTaskRuns === true) {
      const subject = { earlier: readEarlier(name), needsFramework: false };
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
          return view !== undefined && isMomentReached("task", view, subject) ? view : undefined;
        },
        taskSeconds,
        signal,
      );
      rest();
      if (signal.aborted) return 130;
      if (runs === undefined) {
        warn(
          `no ${hidden === undefined ? "" : "visible "}task ran on ${name} within ${taskSeconds} s, so nothing was killed`,
        );
        return 4;
      }
    }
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
        `${wanted} has finished, so there is nothing to kill\nname a node that runs; mesos-matrix status ${name} lists them`,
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
    const successor = key === before?.key && masters.length > 1;
    const site = { cluster: name, links, tools: {}, hosts: readiness.hosts };
    const { after, seconds } = await withFaults([{ kind: "kill", node }], site, async () => {
      const killed = performance.now();
      if (successor) working(`${key} was killed; waiting for a new leader`);
      const after = successor ? await poll(leading, electionSeconds, signal) : before;
      const marathon = marathons.find((one) => one.key === key);
      if (marathon !== undefined) {
        // Wait for the killed Marathon's ZooKeeper session to expire. If Marathon restarted sooner, it would
        // find its old session among the leader candidates and exit with code 104.
        const session = marathonSessionSeconds(plan, marathon);
        working(`${key} was killed; waiting ${session} s for its ZooKeeper session to expire`);
        await pause(session * 1000, undefined, { signal }).catch(() => undefined);
      }
      return { after, seconds: (performance.now() - killed) / 1000 };
    }).finally(rest);
    if (signal.aborted) return 130;
    if (successor && after === undefined) {
      warn(`no other master of ${name} became leader within ${electionSeconds} s; restarting ${key}`);
      return 4;
    }
    const led = successor ? `; ${after?.key ?? ""} leads after ${seconds.toFixed(1)} s` : "";
    answer(
      options,
      { cluster: name, killed: key, leader: after?.key ?? null },
      [
        `${key} was killed${led}`,
        `${key} starts again at its old address (only its port at 127.0.0.1 may change); to wait for it: mesos-matrix wait ${name}`,
        ...(key === before?.key && marathons.length > 0 ? [marathonFailover] : []),
        ...(successor ? [`for a test that begins now:  eval "$(mesos-matrix env ${name})"`] : []),
        "",
      ].join("\n"),
    );
    return 0;
  });
}
