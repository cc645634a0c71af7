import { groupBy } from "../../core/base/collections";
import { agentTexts } from "./agents";
import type { Build, CellResult } from "./run-report";
import { oneLine } from "./text";

const longestText = 100;

/**
 * Describes exactly what a cell tested: each build of Mesos as its nodes reported it, with the id of its image, and
 * the commit of the user's project. The lines are safe for a terminal.
 */
export function testedLines({ builds = [], agents, project, simulated }: CellResult): string[] {
  const same = [...groupBy(builds, (build) => JSON.stringify({ ...build, role: "" })).values()];
  const changes = project?.changed === true ? ", with changes" : "";
  return [
    ...same.flatMap((group) => buildLines(group, simulated)),
    ...agentTexts({ agents }).map((text) => `registered: ${text}`),
    ...(project === undefined ? [] : [`project commit ${oneLine(project.commit, longestText)}${changes}`]),
  ];
}

/** Groups the cells that tested the same builds and commit, and leaves out those of which nothing is known. */
export function testedGroups(
  cells: readonly CellResult[],
): { readonly cells: readonly CellResult[]; readonly lines: readonly string[] }[] {
  const started = cells.filter((cell) => cell.started !== null && testedLines(cell).length > 0);
  return [...groupBy(started, (cell) => testedLines(cell).join("\n")).values()].map((group) => ({
    cells: group,
    lines: testedLines(group[0]),
  }));
}

function buildLines(group: readonly [Build, ...Build[]], simulated: boolean): string[] {
  const [{ version, commit, built, image, upgraded }] = group;
  const text = (value: string): string => oneLine(value, longestText);
  const nodes = `${group.map(({ role }) => role).join(" and ")}${upgraded ? " after the upgrade" : ""}`;
  const date = built === undefined ? "" : `, built ${text(built)}`;
  return [
    `${nodes}: Mesos ${text(version)}${date}${simulated ? " (in a cell that uses the simulator)" : ""}`,
    `  commit ${commit === undefined ? "not reported" : text(commit)}`,
    `  image ${text(image)}`,
  ];
}
