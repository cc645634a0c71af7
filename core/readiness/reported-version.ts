import { printable } from "../base/text";
import { allVersions, compareVersions, findVersion, isVersion, tagKind, releaseOf } from "../mesos/versions";
import type { NodeObservation } from "../observation/observation";

/** How many characters of a commit hash to show in messages. */
const shown = 12;
const longestText = 100;

/**
 * Describes the build that a node is running if it differs from the requested version or commit. Returns undefined if
 * the build matches or is unknown. Release candidates and Clusterd report an Apache release number, so they can only be
 * identified by their commit.
 */
export function versionMismatch(observation: NodeObservation): string | undefined {
  const other = otherBuild(observation);
  // The text comes from the image.
  return other === undefined ? undefined : printable(other.slice(0, longestText));
}

function otherBuild({ node, version, commit, tag }: NodeObservation): string | undefined {
  if (version === undefined || node.reports === undefined) return undefined;
  if (node.commit !== undefined) {
    if (commit === undefined) return isOlderThanNewBase(version, node.version) ? version : undefined;
    if (sameCommit(node.commit, commit)) return undefined;
    return `${version} of commit ${commit.slice(0, shown)}`;
  }
  const asked = findVersion(node.version ?? "");
  if (!matchesVersion(node.reports, version) && version !== asked?.alsoReports) return version;
  if (node.role === "marathon" || node.version === undefined) return undefined;
  const sibling = [version, tag?.replace(/^v/, "")].find((one) => isSibling(node.version ?? "", one));
  if (asked === undefined && sibling !== undefined) return sibling;
  if (commit === undefined || (asked !== undefined && sameCommit(asked.commit, commit))) return undefined;
  // Report a mismatch only if the commit belongs to another Mesos tag. An unknown commit may be a vendor's build of the
  // right version.
  const other = allVersions().findLast((known) => sameCommit(known.commit, commit));
  // A new version may be cut from the last known commit of the master branch.
  if (other === undefined || (asked === undefined && other.kind === "master")) return undefined;
  return `${other.tag} (commit ${other.commit.slice(0, shown)})`;
}

/**
 * Whether a build reports an older version than its base allows. A listed base such as `master` may only be there to
 * choose the rules, so this applies to the others.
 */
function isOlderThanNewBase(reported: string, base = ""): boolean {
  if (findVersion(base) !== undefined || !isVersion(base) || !isVersion(releaseOf(reported))) return false;
  return compareVersions(releaseOf(reported), releaseOf(base)) < 0;
}

/**
 * Whether a build names itself as another candidate, or another release of Clusterd, than the requested one. A release
 * and a candidate may be the same commit, so they do not contradict each other.
 */
function isSibling(asked: string, named: string | undefined): boolean {
  return named !== undefined && named !== asked && isVersion(named) && tagKind(named) === tagKind(asked);
}

/** Whether a reported version matches the requested one, ignoring a distributor's suffix as in `1.7.1-1.0`. */
function matchesVersion(asked: string, reported: string): boolean {
  return reported === asked || reported.startsWith(`${asked}-`) || reported.startsWith(`${asked}+`);
}

/** Compares two commit hashes, either of which may be abbreviated. */
function sameCommit(one: string, other: string): boolean {
  return one.startsWith(other) || other.startsWith(one);
}
