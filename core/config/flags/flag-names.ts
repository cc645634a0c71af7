import { flagNames, flagRow, isNewFlag, type MesosRole } from "../../mesos/flags/flags";
import { absenceOf, flagStatus, type FlagStatus } from "../../mesos/flags/flag-history";
import { RESERVED } from "../../model/reserved-flags";
import { atLeast } from "../../mesos/versions";
import { type Finding, show } from "../../validation/fault";
import { oneOf } from "../../base/text";
import { render } from "../../validation/mistake";

/** The role and Mesos version of the nodes that a flag is passed to: the masters, or one agent group. */
export interface FlagRecipient {
  readonly role: MesosRole;
  readonly version: string;
  /** Whether the nodes run a build that the tables do not describe. */
  readonly unlisted?: boolean;
}

/** The form of every name in Mesos' flag tables. Anything else cannot be passed as `--name=value`, or name a file. */
const FLAG_NAME = /^[a-z][a-z0-9_]{0,99}$/;

/**
 * Reports a flag that is not accepted by any of the masters or agents that would receive it. An unlisted build may have
 * any flag, so its image is checked later (core/images/build-flags.ts).
 */
export function flagNameFault(
  name: string,
  takers: readonly FlagRecipient[],
  roles: readonly MesosRole[],
  besideUnlisted = false,
): Finding | undefined {
  const reserved = roles.map((role) => own(RESERVED[role], name)).find((remedy) => remedy !== undefined);
  if (reserved !== undefined) return { message: `--${name} is set by mesos-matrix itself`, remedy: reserved };
  if (name === "version" || name === "help") {
    const message = `--${name} makes a master or an agent print something and exit`;
    return {
      message,
      remedy: name === "version" ? "remove it; a version goes under mesos:" : "remove it",
    };
  }
  const standings = takers.map((taker) => ({
    taker,
    standing: flagStatus(taker.role, taker.version, name),
  }));
  if (standings.some(({ standing }) => standing.kind === "known")) return undefined;
  const renamed = standings.flatMap(({ taker, standing }) =>
    standing.kind === "renamed" ? [{ taker, ...standing }] : [],
  )[0];
  if (renamed !== undefined) return renamedFinding(name, renamed.taker, renamed.to, renamed.isOld);
  const isNew = besideUnlisted && isNewFlag(name);
  if (FLAG_NAME.test(name) && (isNew || takers.some(({ unlisted }) => unlisted === true))) return undefined;
  const missing = standings.filter(({ standing }) => standing.kind === "absent");
  if (missing.length > 0) return absentFinding(name, missing);
  // Without a valid version, we can only check whether any version has this flag.
  if (takers.length === 0 && roles.some((role) => flagRow(role, name) !== undefined)) return undefined;
  return unknownFinding(name, takers, roles);
}

/** Describes the nodes that a flag is passed to, for an error message: `masters of 1.11.0`. */
export function recipientName({ role, version }: FlagRecipient): string {
  return `${role}s of ${version}`;
}

function renamedFinding(name: string, taker: FlagRecipient, to: string, isOld: boolean): Finding {
  const relation = isOld ? `the old name of ${to}` : `the later name of ${to}`;
  return {
    message: `${show(name)} is ${relation}, and ${recipientName(taker)} want ${to}`,
    remedy: `write ${to}, or give both names the same value so that each version gets the one it needs`,
  };
}

function absentFinding(
  name: string,
  missing: readonly { taker: FlagRecipient; standing: FlagStatus }[],
): Finding {
  const parts = missing.flatMap(({ taker, standing }) =>
    standing.kind === "absent" ? [{ taker, standing, text: absenceOf(standing) }] : [],
  );
  const verb = (standing: { before: string | undefined; after: string | undefined }): string =>
    standing.before === undefined
      ? "do not have it yet"
      : standing.after === undefined
        ? "no longer have it"
        : "do not have it";
  const details = [
    ...new Set(
      parts.map(({ taker, standing, text }) => `${recipientName(taker)} ${verb(standing)} (${text})`),
    ),
  ];
  const versions = [
    ...new Set(
      parts.flatMap(({ standing }) => [standing.before, standing.after].filter((v) => v !== undefined)),
    ),
  ];
  return {
    message: `--${name} is not a flag here: ${details.slice(0, 4).join(", ")}`,
    remedy: `remove it, or use a version that has it, such as ${oneOf(versions.slice(0, 4))}`,
  };
}

function unknownFinding(
  name: string,
  takers: readonly FlagRecipient[],
  roles: readonly MesosRole[],
): Finding {
  const bare = name.replace(/^-+/, "").replace(/^MESOS_/i, "");
  const other: MesosRole = roles[0] === "master" ? "agent" : "master";
  const isOwn = roles.some((role) => flagRow(role, bare) !== undefined);
  if (roles.length === 1 && !isOwn && flagRow(other, bare) !== undefined) {
    const place = other === "master" ? "flags: below masters:" : "flags: in a group below agents:";
    return {
      message: `${show(name)} is a flag of ${other}s, not of ${roles.join()}s`,
      remedy: `write it under ${place}`,
    };
  }
  const variable = [
    ["LIBPROCESS_", flagRow("libprocess", bare.replace(/^libprocess_/i, "").toLowerCase())],
    ["LIBPROCESS_SSL_", flagRow("ssl", bare.replace(/^(?:libprocess_)?ssl_/i, "").toLowerCase())],
  ].find(
    ([prefix, row]) =>
      row !== undefined && bare.toLowerCase().startsWith(prefix === "LIBPROCESS_" ? "libprocess_" : "ssl_"),
  );
  if (variable !== undefined) {
    const old = takers.some(({ version }) => !atLeast(version, "1.0.0-rc1"));
    const wanted = bare.toUpperCase().replace(/^SSL_/, old ? "SSL_" : "LIBPROCESS_SSL_");
    return {
      message: `${show(name)} is not a flag of Mesos: libprocess reads it from the environment only`,
      remedy: `write it under env:, as ${wanted}`,
    };
  }
  const who = [...new Set(takers.map(recipientName))].slice(0, 3);
  const expected = `a flag of ${oneOf(who.length === 0 ? roles.map((role) => `${role}s`) : who)}, nor of any other version`;
  const known = [...new Set(takers.flatMap(({ role, version }) => flagNames(role, version)))];
  return render({ kind: "unknown-key", given: name, expected, known });
}

function own(table: Readonly<Record<string, string>>, name: string): string | undefined {
  return Object.hasOwn(table, name) ? table[name] : undefined;
}
