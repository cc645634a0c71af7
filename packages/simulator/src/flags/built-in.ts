import { flagDefault, type MesosRole } from "../../../../core/mesos/flags/flags";

/** What the table of flags leaves to the build and the machine, as the packages of Apache's releases have it. */
const OF_BUILD: readonly (readonly [inTable: string, value: string])[] = [
  ["<PKGDATADIR>", "/usr/share/mesos"],
  ["<PKGLIBEXECDIR>", "/usr/libexec/mesos"],
  ["<TMPDIR>", "/tmp"],
  // Nothing is isolated here, whoever runs it.
  ["<linux when root and cgroup freezer usable, else posix>", "posix"],
  ["</var/run/mesos when writable (root), else TMPDIR/mesos/runtime>", "/var/run/mesos"],
];

/** The default of a flag on a machine; undefined where it has none. */
export function builtInDefault(role: MesosRole, version: string, name: string): string | undefined {
  const known = flagDefault(role, version, name);
  return OF_BUILD.reduce((text, [inTable, value]) => text?.replace(inTable, value), known);
}
