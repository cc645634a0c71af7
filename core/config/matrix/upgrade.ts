import { nodesOf } from "../../model/spec/nodes";
import { isMapping } from "../../base/json";
import { type Fault, type Finding, formatPath, show, type View } from "../../validation/fault";
import { plural, withRemedy } from "../../base/text";
import { apacheLibrary, apacheVersions } from "../../mesos/images/apache";
import { isVersion } from "../../mesos/versions";
import type { Review } from "../../model/spec/rule";
import type { CellSpec, ClusterSpec, MastersSpec, RuleNote, UpgradeTarget } from "../../model/spec/spec";
import { commitName, withBuild } from "../axes/axis-builds";
import type { UpgradeBuildInput } from "../inferred.generated";
import { holdsOneVersion } from "../cluster/shared-images";
import { buildImage } from "../images/image-source";

/**
 * Returns a raw cluster config as an upgrade leaves it, so that it can be validated like a new cluster. Masters and
 * agents lose their own `version`, unless they also have their own image, which contains only that version. If
 * the target has its own source, they also lose theirs.
 */
export function upgradeTarget(cluster: unknown, to: string | UpgradeBuildInput): unknown {
  const upgraded = withBuild(cluster, ["mesos", "version"], to);
  const dropped = typeof to === "string" ? ["version"] : ["version", "image"];
  const withoutOwnVersion = (nodes: unknown): unknown =>
    !isMapping(nodes) || holdsOneVersion(nodes.image)
      ? nodes
      : Object.fromEntries(Object.entries(nodes).filter(([key]) => !dropped.includes(key)));
  if (!isMapping(upgraded)) return upgraded;
  const { masters, agents } = upgraded;
  return {
    ...upgraded,
    ...(masters === undefined ? {} : { masters: withoutOwnVersion(masters) }),
    ...(Array.isArray(agents) ? { agents: agents.map(withoutOwnVersion) } : {}),
  };
}

/** Describes the masters and the groups of agents that an upgrade leaves at their own version, each with a remedy. */
export function nodesLeft(upgraded: ClusterSpec, to: string): string[] {
  // The config accepts a tag such as v1.11.0.
  const left = nodesOf(upgraded).filter(({ version }) => version !== to.replace(/^v/i, ""));
  return left.map(({ path, version }) => {
    const key = formatPath(path);
    return withRemedy(
      `${key} is left at Mesos ${version}, because ${key}.image has no other version`,
      `change ${key}.image and ${key}.version, and update the cluster`,
    );
  });
}

/** Names the target of an upgrade as an axis would: by its version, or as `base+commit`. */
export function targetName(to: string | UpgradeBuildInput): string {
  if (typeof to === "string") return to;
  return to.commit === undefined ? (to.version ?? "") : commitName(to.commit, to.base);
}

/** Validates the target Mesos version of `test.upgrade`. */
export function upgradeRule(version: string): Finding | undefined {
  if (apacheLibrary(version) !== undefined) return undefined;
  if (apacheLibrary(`${version}.0`) !== undefined)
    return { message: `${show(version)} is not a known Mesos version`, remedy: `write "${version}.0"` };
  const message = isVersion(version)
    ? `image: apache has no Mesos ${version}`
    : `${show(version)} is not a known Mesos version`;
  return {
    message,
    remedy: `write one of ${apacheVersions().join(", ")}, or { version, image } for your own build`,
  };
}

/** Converts the validated value of `test.upgrade.to`. */
export function buildUpgradeTarget(to: string | UpgradeBuildInput): UpgradeTarget {
  if (typeof to === "string") return { to };
  const { commit, image = "apache" } = to;
  const version = to.version ?? to.base ?? "";
  return { to: targetName(to), build: { version, commit, image: buildImage(image, commit ?? version) } };
}

export function upgradedCluster(cluster: ClusterSpec, { to, build }: UpgradeTarget): ClusterSpec {
  const upgraded = <Nodes extends MastersSpec>(nodes: Nodes): Nodes =>
    build === undefined ? { ...nodes, version: to } : { ...nodes, ...build, twin: undefined };
  return { ...cluster, masters: upgraded(cluster.masters), agents: cluster.agents.map(upgraded) };
}

/** Returns a cell's cluster as `test.upgrade` leaves it, or undefined if the cell has no upgrade. */
export function upgradedCell({
  cluster,
  upgradeTo: to,
  upgradeBuild: build,
}: CellSpec): ClusterSpec | undefined {
  return to === undefined ? undefined : upgradedCluster(cluster, { to, ...(build && { build }) });
}

/** Adds what the rules find only in the upgraded cluster to the review of a cell's own. */
export function withUpgradeReview(before: Review, after: Review, to: string): Review {
  const merged = (known: readonly RuleNote[], found: readonly RuleNote[]): RuleNote[] => [
    ...known,
    ...found
      .filter(({ rule, path }) => !known.some((note) => note.rule === rule && note.path === path))
      .map((note) => afterUpgrade(note, to)),
  ];
  return {
    refused: merged(before.refused, after.refused),
    warnings: merged(before.warnings, after.warnings),
  };
}

/** Marks a problem that the cluster has only after `test.upgrade`. */
export function afterUpgrade<Problem extends Pick<Finding, "message">>(
  problem: Problem,
  to: string,
): Problem {
  return { ...problem, message: `after test.upgrade to ${to}, ${problem.message}` };
}

/**
 * Rejects a `test.upgrade` to a release for clusters whose source may not have it. A target with its own source suits any.
 */
export function upgradeFaults(cells: readonly CellSpec[], document: View): Fault[] {
  const wrong = cells.find(({ cluster }) => !upgradesInPlace(cluster));
  if (wrong === undefined) return [];
  const message = `the cluster of ${wrong.displayName} cannot be upgraded while it runs, which needs image: apache without install:`;
  const remedy = "write image: apache for masters and agents, or to: { version, image }, or remove upgrade";
  return [{ path: document.toDocument(["test", "upgrade"]), at: "key", message, remedy }];
}

export function upgradesInPlace({ masters, agents }: ClusterSpec): boolean {
  return [masters, ...agents].every((node) => node.image.kind === "apache" && !("install" in node));
}

/** Returns a note listing the cells that already run the target version of `test.upgrade`. */
export function upgradeNotes(cells: readonly CellSpec[], to: string): string[] {
  const same = cells.filter(({ cluster: { masters, agents } }) =>
    [masters, ...agents].every(({ version }) => version === to),
  );
  if (same.length === 0) return [];
  const names = same.map(({ displayName }) => displayName).join(", ");
  return [
    `test.upgrade changes nothing in ${names}, which ${plural(same.length, "is", "are")} Mesos ${to} from the start`,
  ];
}
