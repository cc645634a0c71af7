import { isOwnTask } from "../../../core/drills/earlier";
import { isActive } from "../../../core/observation/operator-state";
import type { DrillResult, Lane } from "../../report/run-report";
import { shownId } from "../../report/text";
import { agentOf, type Facts, ownFrameworks } from "./facts";
import { judgeClaims } from "./judge";

/** Limits that keep a report small and its timeline readable. */
const limits = { frameworks: 6, tasks: 12, changes: 40 };

/** Converts the data collected during a drill to the result that is stored in the report. */
export function drillResult(facts: Facts): DrillResult {
  const { drill, history, after } = facts;
  const leaders = history.leaders.map(({ at, master }) => ({ at, state: master ?? "none" }));
  const frameworks = ownFrameworks(facts).map(({ name, changes, inactiveSince: at }) =>
    lane(
      "framework",
      shownId(name),
      at === undefined ? changes : [...changes, { at, state: "inactive" }].sort((a, b) => a.at - b.at),
    ),
  );
  const tasks = [...history.tasks.values()]
    .filter((task) => isOwnTask(task, facts.earlier) && task.changes.some(({ state }) => isActive(state)))
    // If there are too many tasks for the report, keep the lost tasks first, then the tasks with the most state
    // changes.
    .map((task, index) => ({
      task,
      index,
      rank: task.changes.some(({ lost }) => lost) ? Infinity : task.changes.length,
    }))
    .sort((a, b) => (a.rank === b.rank ? 0 : b.rank - a.rank));
  const kept = tasks.slice(0, limits.tasks).sort((a, b) => a.index - b.index);
  return {
    name: drill.name,
    targets: drill.targets,
    started: drill.started,
    seconds: Math.max(0, Date.parse(drill.ended) - Date.parse(drill.started)) / 1000,
    ended: new Date(after.at).toISOString(),
    claims: judgeClaims(facts),
    lanes: [
      ...(leaders.length === 0 ? [] : [lane("leader", "leading master", leaders)]),
      ...frameworks.slice(0, limits.frameworks),
      ...kept.map(({ task }) =>
        lane("task", `${shownId(task.id)} on ${agentOf(task, facts) ?? "an agent"}`, task.changes),
      ),
    ],
    omittedLanes: Math.max(0, frameworks.length - limits.frameworks) + tasks.length - kept.length,
  };
}

function lane(
  kind: Lane["kind"],
  name: string,
  changes: readonly { readonly at: number; readonly state: string }[],
): Lane {
  const kept =
    changes.length > limits.changes
      ? changes.toSpliced(limits.changes / 2, changes.length - limits.changes)
      : changes;
  return { kind, name, changes: kept.map(({ at, state }) => ({ at: new Date(at).toISOString(), state })) };
}
