import { z } from "zod";
import { apacheLibrary, apacheVersions } from "../../mesos/images/apache";
import { nearestVersionsOf } from "../../mesos/images/availability";
import { atLeast, isUnlisted, isVersion, twinOf, type MesosBuild } from "../../mesos/versions";
import { type Rule, show } from "../../validation/fault";
import { field, withRule } from "../../validation/hints";
import { oneOf } from "../../base/text";

const libmesosRule: Rule<string> = (version) => {
  if (apacheLibrary(version) !== undefined) return undefined;
  const near = !isVersion(version) ? apacheVersions() : nearestVersionsOf("apache", version, 2);
  return {
    message: `the Apache Mesos project published no library for ${show(version)}`,
    remedy: `write ${oneOf(near)}`,
  };
};

/** The schema for `libmesos`, which is either a version or `true` to use the same version as the masters. */
export const libmesosSchema = field(
  z.union([
    z.boolean(),
    field(withRule(z.string(), libmesosRule), {
      wanted: "a release of Mesos in quotes",
      example: '"1.11.0"',
      editor: { enum: apacheVersions() },
      type: "string",
    }),
  ]),
  {
    wanted:
      "true (tests get the native library of the masters' release), false, or another release in quotes",
    example: "true",
  },
);

/**
 * Returns the libmesos release that `libmesos: true` selects. If a release candidate is identical to the final release,
 * the final release's library is used. An unlisted build has no published library, and gets the nearest earlier one.
 */
export function libraryFor(build: MesosBuild): string {
  const { version } = build;
  const earlier = isUnlisted(build) ? apacheVersions().findLast((one) => atLeast(version, one)) : undefined;
  return apacheLibrary(twinOf(version) ?? version)?.version ?? earlier ?? version;
}
