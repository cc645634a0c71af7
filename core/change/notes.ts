// Pure.
import { same } from "../base/same";
import { reviewCluster } from "../config/compatibility/review";
import { containerNotes, containerRemarks } from "../config/containers/ignored-keys";
import type { CellSpec, ClusterSpec, MatrixSpec, RuleNote } from "../model/spec/spec";
import { isUnlisted, rulesOf } from "../mesos/versions";
import { flagNotes } from "../plan/containers/user-flags";
import { billingNote } from "../placement/gcp";
import { machinePools } from "../placement/needs";
import type { ClusterChange } from "../model/cluster-change";
import { isPortable } from "../config/images/image-source";
import { replacedNodes } from "../update/changes/stages";
import { list } from "../base/text";
import { upgradedCell } from "../config/matrix/upgrade";
import { planCluster } from "../plan/cluster";
import { editedPlan } from "../update/edited-plan";
import { unresolvedInputs } from "../plan/sample-inputs";
import { noteLine } from "../model/spec/rule";
import { needsCgroupView } from "../plan/containers/preload";

/**
 * Lists the notes to show for a cluster: compatibility warnings, flags that are omitted for some nodes, and cloud
 * costs.
 */
export function clusterNotes(spec: ClusterSpec, review = reviewCluster(spec), isLasting = true): string[] {
  return [...review.warnings.map(warning), ...buildNotes(spec), ...billingNotes(spec, isLasting)];
}

/** Lists whose rules and library an unlisted build gets, a simulated Marathon, and the flags and the keys of containers that are left out. */
export function buildNotes(spec: ClusterSpec, ofContainers = containerNotes): string[] {
  const { masters, libmesos } = spec;
  const library =
    libmesos !== undefined && isUnlisted(masters)
      ? [`tests of ${masters.commit ?? masters.version} get libmesos ${libmesos}, not that build's own`]
      : [];
  return [...ruleNotes(spec), ...library, ...marathonNotes(spec), ...flagNotes(spec), ...ofContainers(spec)];
}

/** Returns a note about cloud costs, if the cluster creates machines. */
export function billingNotes({ target }: ClusterSpec, isLasting = true): string[] {
  return target.kind === "gcp" ? [billingNote(target, isLasting)] : [];
}

/** Lists the notes to show for a matrix: skipped versions, followed by the notes for its cells. */
export function matrixNotes({ cells, notes = [] }: MatrixSpec): string[] {
  return [...notes, ...cellNotes(cells)];
}

/**
 * Lists the notes to show before a run. The containers' ignored keys are left for a failure: the user cannot remove them
 * from a file that Compose uses too, so every run would repeat them.
 */
export function runNotes(cells: readonly CellSpec[]): string[] {
  return cellNotes(cells, containerRemarks);
}

/** Lists the distinct notes for these cells. A note that applies to only some cells says how many are affected. */
function cellNotes(cells: readonly CellSpec[], ofContainers = containerNotes): string[] {
  const counts = new Map<string, number>();
  const texts = cells.flatMap((cell) => [
    ...cell.warnings.map(warning),
    ...(cell.refused.length > 0 ? [] : notesOfCell(cell, ofContainers)),
  ]);
  for (const text of texts) {
    counts.set(text, (counts.get(text) ?? 0) + 1);
  }
  const pools = machinePools(cells.filter(({ refused }) => refused.length === 0));
  return [
    ...[...counts].map(([text, count]) =>
      count === cells.length ? text : text.replace(/$/m, ` (${count} of ${cells.length} cells)`),
    ),
    ...pools.map(({ target }) => billingNote(target)),
  ];
}

/** Lists the notes about a cell's cluster, before and after its upgrade. */
export function notesOfCell(cell: CellSpec, ofContainers = containerNotes): string[] {
  const upgraded = cell.upgradeBuild && upgradedCell(cell);
  const later = upgraded === undefined ? [] : ruleNotes(upgraded);
  return [...new Set([...buildNotes(cell.cluster, ofContainers), ...later, ...upgradeWarnings(cell)])];
}

/** A cluster is reported as real if its Mesos is, which must not be taken to include Marathon. */
function marathonNotes({ marathon, masters }: ClusterSpec): string[] {
  return marathon?.image.kind === "simulator" && masters.image.kind !== "simulator"
    ? [`Marathon ${marathon.version} is simulated; the real one needs an image from a registry`]
    : [];
}

function ruleNotes({ masters, agents }: ClusterSpec): string[] {
  return [...new Set([masters, ...agents].map(({ version }) => version))].flatMap((version) => {
    const { tag = version, date = "" } = rulesOf(version) ?? {};
    const name = tag === "master" ? `master as of ${date}` : tag;
    return tag === version ? [] : [`Mesos ${version} is not in our tables, so the rules of ${name} apply`];
  });
}

function warning(note: RuleNote): string {
  const line = noteLine(note);
  return note.allowed ? line : `${note.verdict === "unknown" ? "not known to work" : "warning"}: ${line}`;
}

/** Says when a cluster will expire, if the change gives it another lifetime, and warns of a limit that it cannot lift. */
export function ttlNotes({
  before,
  after: { plan, spec },
}: Pick<ClusterChange, "before" | "after">): string[] {
  if (before?.applied === undefined) return [];
  const { expires } = plan.lifetime ?? {};
  const end = `${plan.cluster} ${expires === undefined ? "no longer expires" : `lives until at least ${expires}`}`;
  const { limitedMachines: old = [] } = spec.target.kind === "gcp" ? spec.target : {};
  return [
    ...(same(before.applied.lifetime, plan.lifetime) ? [] : [end]),
    ...old.map(
      (key) =>
        `Google deletes ${key} of ${plan.cluster} with its data at ${before.oldMachines?.[key] ?? ""}, because it was created with that limit`,
    ),
  ];
}

/** Warns if a cell's `test.upgrade` to a build ends tasks, which an upgrade of Mesos on a real machine does not. */
function upgradeWarnings(cell: CellSpec): string[] {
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
