import type { Evidence, NodeEvidence } from "../evidence";
import { firstLine, nodesWithRole, type Cause } from "./cause";

const remedy = "send ACKNOWLEDGE for each update that has a uuid";

/**
 * Detects a framework that does not acknowledge status updates. Its tasks appear stuck, because an agent sends a
 * task's next update only after the previous one has been acknowledged.
 */
export const unacknowledged: Cause = {
  id: "unacknowledged",
  title: "a framework that does not acknowledge status updates",
  source: "apache/mesos docs/scheduler-http-api.md, src/slave/task_status_update_manager.cpp",
  find: (evidence) => {
    // Do not blame the framework if a master died, because acknowledgements cannot be delivered without a leader.
    if (evidence.engine.some(({ node, action }) => action === "die" && node.startsWith("master")))
      return undefined;
    const agents = nodesWithRole(evidence, "agent");
    const again = firstLine(agents, /Resending task status update (TASK_\w+) .*for task (\S+) of framework/);
    if (again === undefined) return neverAcknowledged(agents, evidence);
    const [, state = "", task = ""] = again.match;
    return `the framework does not acknowledge status updates: ${again.node.plan.key} reported ${state} of the task ${task} repeatedly, and nothing after it\n  ${remedy}`;
  },
};

/**
 * If a framework stays connected for this many seconds after a status update, it has had enough time to
 * acknowledge the update.
 */
const enoughSeconds = 3;

/**
 * Detects a status update that was not acknowledged and has not been resent yet. This case is common, because many
 * tests give up within the ten seconds that an agent waits before resending.
 */
function neverAcknowledged(agents: readonly NodeEvidence[], evidence: Evidence): string | undefined {
  const { test } = evidence;
  if (test === undefined || firstLine(agents, /status update acknowledgement/) !== undefined)
    return undefined;
  const update = /Received (?:task )?status update (TASK_\w+) .*for task (\S+) of framework (\S+)/;
  for (const { log, plan } of agents) {
    const first = log.find(({ text }) => update.test(text));
    if (first === undefined) continue;
    const [, state = "", task = "", framework = ""] = update.exec(first.text) ?? [];
    const left = [...nodesWithRole(evidence, "master").flatMap((master) => master.log), ...log].find(
      ({ text }) => text.includes(framework) && /hut(?:ting)? down framework | disconnected$/.test(text),
    );
    const seconds = Math.floor((Date.parse(left?.at ?? test.ended) - Date.parse(first.at)) / 1000);
    if (seconds >= enoughSeconds)
      return `the framework does not acknowledge status updates: ${plan.key} reported ${state} of the task ${task}, and waited ${seconds} s for an answer\n  ${remedy}`;
  }
  return undefined;
}
