import { advise } from "../../../../core/base/advice";
import { isMarathonFailover } from "../../../../core/mesos/services/marathon-exit-codes";
import type { EngineEvent, Evidence, NodeEvidence } from "../evidence";
import { nodesWithRole, type Cause } from "./cause";

const unreachable = /refused|reset|hang up|time[d -]?out|failed to connect|max retries|\b50[23]\b/i;

/**
 * Detects a test that failed because Marathon restarted. It matches only if the test's failure mentions
 * Marathon.
 */
export const marathonRestarted: Cause = {
  id: "marathon-restarted",
  title: "a test that needed Marathon while it restarted after a failover",
  source: "mesosphere/marathon src/main/scala/mesosphere/marathon/MarathonScheduler.scala: disconnected",
  find: (evidence) => {
    const { test } = evidence;
    if (test === undefined) return undefined;
    const exit = failovers(evidence).find(({ at }) => at >= test.started && at <= test.ended);
    const addresses = nodesWithRole(evidence, "marathon").map(({ plan }) => plan.address);
    const complains = test.lines.some(
      ({ text }) => unreachable.test(text) && text.split(/[^\d.]+/).some((word) => addresses.includes(word)),
    );
    if (exit === undefined || !complains) return undefined;
    return `the test could not reach Marathon: ${exit.node} exited with code ${exit.exitCode ?? "?"}, as it does when it loses the leading master or ZooKeeper\n  retry for a minute, or run ${advise("wait", "NAME")} first`;
  },
};

/**
 * Wraps a failure detector so that it ignores Marathon restarts that follow a failover, because such restarts are
 * normal.
 */
export function despiteFailovers(cause: Cause): Cause {
  return { ...cause, find: (evidence) => cause.find(withoutFailovers(evidence)) };
}

function withoutFailovers(evidence: Evidence): Evidence {
  // If the cluster never became ready, do not ignore Marathon's restarts, because they may be the cause.
  if (evidence.up.kind !== "ready") return evidence;
  const exits = failovers(evidence);
  const engine = evidence.engine.filter((event) => !exits.includes(event));
  const onlyFailedOver = ({ plan: { key } }: NodeEvidence): boolean =>
    exits.some(({ node }) => node === key) &&
    !engine.some(({ node, action }) => node === key && action === "die");
  const finalState = { status: "running", exitCode: 0, restarts: 0, outOfMemory: false, error: "" };
  return {
    ...evidence,
    engine,
    nodes: evidence.nodes.map((node) => (onlyFailedOver(node) ? { ...node, finalState } : node)),
  };
}

/** Lists the Docker events that show Marathon exiting deliberately because of a failover. */
function failovers(evidence: Evidence): EngineEvent[] {
  return nodesWithRole(evidence, "marathon").flatMap(({ plan, version }) =>
    evidence.engine
      .filter(({ node }) => node === plan.key)
      .filter(
        ({ action, exitCode }, i, own) =>
          action === "die" &&
          isMarathonFailover(version, exitCode) &&
          !["kill", "oom"].includes(own[i - 1]?.action ?? ""),
      ),
  );
}
