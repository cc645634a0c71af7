import type { ClusterSpec, FileValue, FlagValue, SecretValue } from "../../config/spec";
import { flagFileForm, flagFileIsSecret } from "../../mesos/flags/flag-files";
import { absenceOf } from "../../config/flags/flag-names";
import { flagsAt, flagStatus } from "../../mesos/flags/flag-history";
import type { MesosRole } from "../../mesos/flags/flags";
import type { UploadPlan } from "../types";

/** The masters or one agent group, together with the flags that the user set for them. */
export interface FlagOwner {
  /** The config section: `masters` or `agents[0]`. */
  readonly name: string;
  readonly role: MesosRole;
  readonly version: string;
  readonly flags: Readonly<Record<string, FlagValue>>;
}

/** A file that a flag refers to. Its content is read when the cluster is created. */
export interface FlagFile {
  /** The name under which the plan refers to the file's content. */
  readonly name: string;
  readonly flag: string;
  readonly version: string;
  readonly source: FileValue | SecretValue;
  /** Whether the content must never be shown. */
  readonly secret: boolean;
}

/** The user's flags for the masters or one agent group: their values by flag name, and the files that they refer to. */
export interface UserFlags {
  readonly values: Readonly<Record<string, string>>;
  readonly uploads: readonly UploadPlan[];
}

/** Lists the masters and each agent group with their flags, in plan order. */
export function flagOwners(spec: ClusterSpec): FlagOwner[] {
  const owner = (
    name: string,
    role: MesosRole,
    { version, flags }: { version: string; flags: FlagOwner["flags"] },
  ): FlagOwner => ({ name, role, version, flags: flagsAt(role, version, spec.flags, flags) });
  return [
    owner("masters", "master", spec.masters),
    ...spec.agents.map((group, g) => owner(`agents[${g}]`, "agent", group)),
  ];
}

/** The container path of the file that a flag refers to. */
export function flagFilePath(flag: string): string {
  return `/etc/mesos-matrix/flags/${flag}`;
}

/** Resolves the flags of the masters or an agent group, replacing files with their container paths. */
export function userFlags(owner: FlagOwner): UserFlags {
  const uploads: UploadPlan[] = [];
  const values = Object.entries(owner.flags).map(([flag, value]): [string, string] => {
    if (typeof value === "string") return [flag, value];
    const { name, secret } = flagFile(owner, flag, value);
    const path = flagFilePath(flag);
    uploads.push(secret ? { path, secret: name } : { path, file: name });
    // Pass a bare path to flags that expect a path, because they would not strip `file://`. Pass a URL to other flags,
    // because a bare path is deprecated for flags that take JSON.
    return [flag, flagFileForm(owner.role, owner.version, flag) === "path" ? path : `file://${path}`];
  });
  return { values: Object.fromEntries(values), uploads };
}

/** Lists the files that the cluster's flags refer to. */
export function flagFiles(spec: ClusterSpec): FlagFile[] {
  return flagOwners(spec).flatMap((owner) =>
    Object.entries(owner.flags).flatMap(([flag, value]) =>
      typeof value === "string" ? [] : [flagFile(owner, flag, value)],
    ),
  );
}

/**
 * Returns a note for each cluster-wide flag that is omitted because a node's Mesos version does not support it. A flag
 * that no version supports for the node's role (master or agent) is omitted without a note.
 */
export function flagNotes(spec: ClusterSpec): string[] {
  const notes = flagOwners(spec).flatMap(({ role, version }) =>
    Object.keys(spec.flags).flatMap((name) => {
      const standing = flagStatus(role, version, name);
      if (standing.kind !== "absent") return [];
      return [`${role}s of ${version} start without --${name}: ${absenceOf(standing)}`];
    }),
  );
  return [...new Set(notes)];
}

function flagFile(owner: FlagOwner, flag: string, source: FileValue | SecretValue): FlagFile {
  return {
    name: `${owner.name}.flags.${flag}`,
    flag,
    version: owner.version,
    source,
    secret: "secret" in source || flagFileIsSecret(flag),
  };
}

/**
 * A flag's name and value. For a renamed flag, all names are listed, newest first. The first name that the Mesos
 * version accepts is used.
 */
export type Flag = readonly [names: string | readonly string[], value: string];
