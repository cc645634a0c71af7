import { commitName, withBuild } from "../axes/axis-builds";
import type { UpgradeBuildInput } from "../inferred.generated";
import { nodesOf } from "../../model/spec/nodes";
import { isMapping } from "../../base/json";
import { formatPath } from "../../validation/fault";
import { withRemedy } from "../../base/text";
import { holdsOneVersion } from "../cluster/shared-images";
import type { ClusterSpec } from "../../model/spec/spec";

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
