// Pure.
import { count, list } from "../../core/base/text";
import { groupBy, sum } from "../../core/base/collections";
import type { CellAgent, CellResult } from "./run-report";
import { oneLine } from "./text";

const longestText = 100;

/** Lists the agents that ran tasks, and are not known to have a version of the cluster's own agents. */
function strayAgents(agents: readonly CellAgent[] = []): CellAgent[] {
  return agents.filter(
    ({ tasks, foreign, version, otherVersion }) =>
      tasks > 0 && foreign && (otherVersion ?? version === undefined),
  );
}

/** Says which tasks ran on stray agents, or returns undefined if none did. */
export function strayTasksText(agents: readonly CellAgent[] = []): string | undefined {
  const stray = strayAgents(agents);
  if (stray.length === 0) return undefined;
  return `${taskTotal(stray)} of ${count(taskTotal(agents), "task")} ran outside the cluster's agents, on ${list(byVersion(stray))}`;
}

/**
 * Describes the agents as the masters saw them. It leaves out the tasks, so that cells with the same agents share a
 * line, and is empty if the cell's report has no agents.
 */
export function agentTexts({ agents = [] }: Pick<CellResult, "agents">): string[] {
  const foreign = agents.filter((agent) => agent.foreign);
  const ofForeign = (some: readonly CellAgent[], what: string): string[] =>
    byVersion(some).map((text) => `${text}, outside the cluster's agents, with ${what}`);
  return [
    ...byVersion(agents.filter((agent) => !agent.foreign)),
    ...ofForeign(
      foreign.filter(({ tasks }) => tasks > 0),
      "tasks",
    ),
    ...ofForeign(
      foreign.filter(({ tasks }) => tasks === 0),
      "no task",
    ),
  ];
}

function byVersion(agents: readonly CellAgent[]): string[] {
  return [...groupBy(agents, ({ version = "" }) => version)].map(([version, group]) => {
    const names = list(group.map(({ name }) => oneLine(name, longestText)));
    return `${version === "" ? "an unknown version" : `Mesos ${oneLine(version, longestText)}`} (${names})`;
  });
}

export function taskTotal(agents: readonly CellAgent[]): number {
  return sum(agents.map(({ tasks }) => tasks));
}
