import type { Fact } from "../../../../core/mesos/fact";
import { inRange } from "../../../../core/mesos/versions";

type Range = readonly [first: string, last: string];

/** What the stream of SUBSCRIBE holds, and the versions that do so. */
export interface OperatorEventRow extends Fact {
  readonly ranges: readonly Range[];
}

const MASTER = "apache/mesos src/master/master.cpp";
const PROTO = "apache/mesos include/mesos/v1/master/master.proto";
const NEWEST = "master";

/** Ranges read at every tag. */
const rows = {
  TASK_ADDED: since("1.0.0-rc2", "subscribers hear of tasks", PROTO),
  TASK_UPDATED: since("1.0.0-rc2", "subscribers hear of new states of tasks", PROTO),
  AGENT_ADDED: since("1.1.0-rc1", "subscribers hear of agents that registered", PROTO),
  AGENT_REMOVED: since("1.1.0-rc1", "subscribers hear of agents that were removed", PROTO),
  FRAMEWORK_ADDED: since("1.4.0-rc1", "subscribers hear of new frameworks", PROTO),
  FRAMEWORK_UPDATED: since("1.4.0-rc1", "subscribers hear of frameworks that subscribed again", PROTO),
  FRAMEWORK_REMOVED: since("1.4.0-rc1", "subscribers hear of frameworks that were removed", PROTO),
  HEARTBEAT: since("1.5.0-rc1", "subscribers hear a heartbeat, and SUBSCRIBED tells how often", PROTO),
  taskStatus: since("1.1.0-rc1", "TASK_UPDATED holds the status; before, the ids and the state", PROTO),
  checks: {
    ranges: [
      ["1.4.2-rc1", "1.4.3"],
      ["1.5.2-rc1", "1.5.3"],
      ["1.6.1-rc1", NEWEST],
    ],
    fact: "TASK_UPDATED tells results of checks and health checks, too",
    source: MASTER,
  },
  everyStatus: since(
    "1.7.0-rc1",
    "TASK_UPDATED tells each state that was not the last one told; before, only what changed the newest state",
    MASTER,
  ),
  tasksAfterFramework: since(
    "1.5.1-rc1",
    "tasks of a framework that an agent brought are told after the agent; before, ahead of it",
    "apache/mesos src/master/master.hpp, src/master/framework.cpp",
  ),
  recoveredFrameworks: {
    ranges: [
      ["1.7.3-rc1", "1.7.3"],
      ["1.9.0-rc1", NEWEST],
    ],
    fact: "FRAMEWORK_ADDED tells frameworks that an agent brought, or that come back to a new leader",
    source: MASTER,
  },
  limit: since(
    "1.8.0-rc1",
    "--max_operator_event_stream_subscribers: one more than that ends the oldest stream",
    MASTER,
  ),
} as const satisfies Record<string, OperatorEventRow>;

/** Everything that is known of the stream. */
export function operatorEvents(): readonly OperatorEventRow[] {
  return Object.values(rows);
}

/** Whether masters of this version send such an event, or do what the row says. */
export function operatorEventHas(name: keyof typeof rows, version: string): boolean {
  return rows[name].ranges.some((range) => inRange(version, range));
}

function since(first: string, fact: string, source: string): OperatorEventRow {
  return { ranges: [[first, NEWEST]], fact, source };
}
