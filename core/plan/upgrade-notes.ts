import { isPortable } from "../config/images/image-source";
import type { CellSpec } from "../config/spec";
import { upgradedCell } from "../config/test-upgrade";
import { replacedNodes } from "./changes/stages";
import { list } from "../base/text";
import { planCluster } from "./cluster";
import { needsCgroupView } from "./containers/cgroup-view";
import { editedPlan } from "./edited-plan";
import { unresolvedInputs } from "./sample-inputs";

/** Warns if a cell's `test.upgrade` to a build ends tasks, which an upgrade of Mesos on a real machine does not. */
export function upgradeWarnings(cell: CellSpec): string[] {
  const { cluster, upgradeTo, upgradeBuild } = cell;
  const upgraded = upgradedCell(cell);
  if (upgraded === undefined || upgradeBuild === undefined) return [];
  const before = planCluster(cluster, unresolvedInputs(cluster));
  const after = editedPlan(before, upgraded, unresolvedInputs(upgraded, cluster));
  const agents = replacedNodes(before, after).flatMap(({ key, role }) => (role === "agent" ? key : []));
  const start = `warning: test.upgrade to ${upgradeTo}`;
  if (agents.length > 0) {
    const mayStay =
      cluster.agents.every(({ image }) => image.kind === "apache") && upgraded.agents.every(isPortable);
    const rule = mayStay
      ? "that version needs other settings of the containers"
      : "tasks survive only from image: apache to a deb or an installTree without base, on agents without install or java";
    return [`${start} replaces ${list(agents)}, which ends the tasks there\n  ${rule}`];
  }
  // Only the engine knows its cgroups, and no note asks it.
  const changesView = cluster.agents.some(
    (group, g) => needsCgroupView(cluster, group) !== needsCgroupView(upgraded, upgraded.agents[g] ?? group),
  );
  return changesView
    ? [
        `${start} replaces the agents with Docker tasks if their host has only cgroup v2, which ends the tasks there`,
      ]
    : [];
}
