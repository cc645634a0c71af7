import type { ClusterSpec, EnvValue, FileValue, FlagValue, SecretValue } from "../../model/spec/spec";
import { flagFileForm, flagFileIsSecret } from "../../mesos/flags/flag-files";
import { absenceOf, flagsAt, flagStatus } from "../../mesos/flags/flag-history";
import { flagNames, flagRow, type MesosRole } from "../../mesos/flags/flags";
import { flagReadFrom } from "../../mesos/flags/variables";
import { isUnlisted } from "../../mesos/versions";
import { nearest } from "../../base/nearest";
import type { PlanInputs, ResolvedImage } from "../../model/inputs";
import type { UploadPlan } from "../../model/plan";
import { nodeVariables, secretName, variableFilePath } from "./environment";
import { flagFilePath } from "../../model/node-paths";

/** The masters or one agent group, together with the flags that the user set for them. */
export interface FlagOwner {
  /** The config section: `masters` or `agents[0]`. */
  readonly name: string;
  readonly role: MesosRole;
  readonly version: string;
  /** Whether they run a build that the tables do not describe. */
  readonly unlisted: boolean;
  readonly flags: Readonly<Record<string, FlagValue>>;
  readonly env: Readonly<Record<string, EnvValue>>;
}

/** A file that a flag or its variable refers to. Its content is read when the cluster is created. */
export interface FlagFile {
  /** The name under which the plan refers to the file's content. */
  readonly name: string;
  /** Empty for a variable that this version does not read. */
  readonly flag: string;
  /** Whether the user set the flag through its `MESOS_*` variable. */
  readonly isVariable: boolean;
  /** The file's path in the container. */
  readonly path: string;
  readonly role: MesosRole;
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

/**
 * Lists the masters and each agent group with their flags, in plan order. Given their images, it leaves out the flags
 * that an unlisted build turned out not to have.
 */
export function flagOwners(spec: ClusterSpec, images: PlanInputs["images"] = {}): FlagOwner[] {
  const nodes = [
    { ...spec.masters, name: "masters", role: "master" as const },
    ...spec.agents.map((group, g) => ({ ...group, name: `agents[${g}]`, role: "agent" as const })),
  ];
  const isListed = (flag: string): boolean =>
    nodes.some(({ role, version }) => flagStatus(role, version, flag).kind === "known");
  return nodes.map((node) => {
    const { name, role, version } = node;
    const env = nodeVariables(role, node);
    const listed = flagsAt(role, version, spec.flags, node.flags);
    if (!isUnlisted(node)) return { name, role, version, unlisted: false, flags: listed, env };
    // A cluster-wide flag is not meant for this node if the tables assign it to another node, or to the other role.
    const otherRole = role === "master" ? "agent" : "master";
    const common = Object.entries(spec.flags).filter(
      ([flag]) =>
        !isListed(flag) && (flagRow(role, flag) !== undefined || flagRow(otherRole, flag) === undefined),
    );
    const others = [...common, ...Object.entries(node.flags)].filter(([flag]) =>
      ["unknown", "absent"].includes(flagStatus(role, version, flag).kind),
    );
    const flags = [...Object.entries(listed), ...others].filter(([flag]) => hasFlag(images[name], flag));
    return { name, role, version, unlisted: true, flags: Object.fromEntries(flags), env };
  });
}

/** Whether an image has a flag. True if its flags are unknown, so that Mesos decides. */
export function hasFlag(image: Pick<ResolvedImage, "flags"> | undefined, flag: string): boolean {
  return image?.flags?.includes(flag) ?? true;
}

/** Resolves the flags of the masters or an agent group, replacing files with their container paths. */
export function userFlags(owner: FlagOwner): UserFlags {
  const uploads: UploadPlan[] = [];
  const values = Object.entries(owner.flags).map(([flag, value]): [string, string] => {
    if (typeof value === "string") return [flag, value];
    const { name, path, secret } = flagFile(owner, flag, value);
    uploads.push(secret ? { path, secret: name } : { path, file: name });
    // Pass a bare path to flags that expect a path, because they would not strip `file://`. Pass a URL to other flags,
    // because a bare path is deprecated for flags that take JSON.
    return [flag, flagFileForm(owner.role, owner.version, flag) === "path" ? path : `file://${path}`];
  });
  return { values: Object.fromEntries(values), uploads };
}

/** Lists the files that the cluster's flags refer to, whether they are set under `flags` or through variables. */
export function flagFiles(spec: ClusterSpec): FlagFile[] {
  return flagOwners(spec).flatMap((owner) => [
    ...Object.entries(owner.env).flatMap(([variable, value]) =>
      typeof value === "string" ? [] : [variableFile(owner, variable, value)],
    ),
    ...Object.entries(owner.flags).flatMap(([flag, value]) =>
      typeof value === "string" ? [] : [flagFile(owner, flag, value)],
    ),
  ]);
}

/**
 * Returns a note for each flag that is omitted because a node's Mesos version does not support it, and for each flag
 * that is left to an unlisted build. A cluster-wide flag of the other role (master or agent) is omitted without a note.
 */
export function flagNotes(spec: ClusterSpec): string[] {
  const own = [spec.masters, ...spec.agents].map(({ flags }) => flags);
  const notes = flagOwners(spec).flatMap(({ role, version, flags }, i) =>
    Object.keys({ ...spec.flags, ...own[i] }).flatMap((name) => {
      const standing = flagStatus(role, version, name);
      if (standing.kind === "known" || standing.kind === "renamed") return [];
      if (Object.hasOwn(flags, name)) {
        const near = nearest(name, flagNames(role, version));
        const hint = near === undefined ? "" : `; did you mean ${near}?`;
        return [`--${name} is not in our tables for ${version}, so the image decides${hint}`];
      }
      if (standing.kind === "absent")
        return [`${role}s of ${version} start without --${name}: ${absenceOf(standing)}`];
      const isOtherRoles = flagRow(role === "master" ? "agent" : "master", name) !== undefined;
      if (isOtherRoles && !Object.hasOwn(own[i] ?? {}, name)) return [];
      return [`${role}s of ${version} start without --${name}, which they do not have`];
    }),
  );
  return [...new Set(notes)];
}

function flagFile(owner: FlagOwner, flag: string, source: FileValue | SecretValue): FlagFile {
  return {
    name: `${owner.name}.flags.${flag}`,
    flag,
    isVariable: false,
    path: flagFilePath(flag),
    role: owner.role,
    version: owner.version,
    source,
    secret: "secret" in source || flagFileIsSecret(flag),
  };
}

function variableFile(owner: FlagOwner, variable: string, source: SecretValue): FlagFile {
  // Mesos ignores a variable that is not a flag in its version, so there is nothing to check or convert.
  const flag = flagReadFrom(owner.role, owner.version, variable) ?? "";
  return {
    ...flagFile(owner, flag, source),
    name: secretName(owner.name, variable),
    isVariable: true,
    path: variableFilePath(variable),
  };
}

/**
 * A flag's name and value. For a renamed flag, all names are listed, newest first. The first name that the Mesos
 * version accepts is used.
 */
export type Flag = readonly [names: string | readonly string[], value: string];
