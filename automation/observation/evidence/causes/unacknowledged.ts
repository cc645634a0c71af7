import { Ledger, type OpenUpdate, wrongAgent } from "../../../drills/claims/ledger";
import { oneLine, shownId } from "../../../report/text";
import type { Evidence, TestEvidence } from "../evidence";
import { type Cause, everythingSent, nodesWithRole } from "./cause";
import { taskLabel } from "../../../report/reason-labels";

/**
 * If a framework stays connected for this many seconds after a status update, it has had enough time to
 * acknowledge the update.
 */
const enoughSeconds = 3;

/**
 * Detects a framework that does not acknowledge status updates. Its tasks appear stuck, because an agent sends a
 * task's next update only after the previous one has been acknowledged.
 */
export const unacknowledged: Cause = {
  id: "unacknowledged",
  title: "a framework that does not acknowledge status updates",
  source: "apache/mesos docs/scheduler-http-api.md, src/slave/task_status_update_manager.cpp",
  find: (evidence) => {
    const { test } = evidence;
    if (test === undefined) return undefined;
    const ledger = new Ledger();
    for (const message of everythingSent(evidence) ?? []) ledger.add(message);
    const { open, acknowledged } = ledger.duties();
    const ends = connectionEnds(evidence);
    for (const update of open) {
      const { framework, timesSent, refusal, misdirected } = update;
      // One open update among acknowledged ones held nothing up, unless the agent had to repeat it.
      if (framework === undefined || (timesSent === 1 && acknowledged.has(framework))) continue;
      const seconds = secondsToAnswer(
        update,
        test,
        [update.master, framework].flatMap((key) => ends.get(key) ?? []),
      );
      if (seconds < enoughSeconds) continue;
      const remedy =
        refusal === undefined
          ? misdirected === true
            ? wrongAgent
            : "send ACKNOWLEDGE for each update that has a uuid"
          : `the master answered its ACKNOWLEDGE with ${oneLine(refusal, 150)}`;
      const sent = `Mesos sent ${oneLine(update.state, 40)} of ${taskLabel(shownId(update.task))}`;
      return `the framework does not acknowledge status updates: ${sent}${timesSent === 1 ? "" : ` ${timesSent} times`}, and waited ${seconds} s for an answer\n  ${remedy}`;
    }
    return undefined;
  },
};

function secondsToAnswer(
  { since }: OpenUpdate,
  { drill, ended }: TestEvidence,
  ends: readonly number[],
): number {
  const until = Math.min(Date.parse(ended), ...ends.filter((end) => end >= since - 1000));
  // A drill's fault may block the update or its answer.
  const from =
    drill === undefined || until < Date.parse(drill.started)
      ? since
      : Math.max(since, Date.parse(drill.ended));
  return Math.floor((until - from) / 1000);
}

/**
 * Returns when each master stopped, by key, and when each framework left, by id. The record has messages only, so the
 * end of a connection comes from the engine and from the masters' logs.
 */
function connectionEnds(evidence: Evidence): Map<string, number[]> {
  const stops = evidence.engine.filter(({ action }) => action === "die" || action === "pause");
  const departures = nodesWithRole(evidence, "master").flatMap(({ log }) =>
    log.flatMap(({ at, text }) => {
      const [, gone, node = gone] =
        /Framework (\S+) .* disconnected$|Removing framework (\S+)/.exec(text) ?? [];
      return node === undefined ? [] : { node, at };
    }),
  );
  const ends = new Map<string, number[]>();
  for (const { node, at } of [...stops, ...departures]) ends.getOrInsert(node, []).push(Date.parse(at));
  return ends;
}
