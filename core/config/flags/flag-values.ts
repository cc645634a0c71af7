import { flagFileForm, flagFileIsSecret } from "../../mesos/flags/flag-files";
import { flagStatus } from "../../mesos/flags/flag-history";
import { flagType } from "../../mesos/flags/flags";
import { flagValueFault } from "../../mesos/flags/flag-values";
import { atLeast } from "../../mesos/versions";
import { type Finding, show } from "../../validation/fault";
import { type FlagRecipient, recipientName } from "./flag-names";
import { aclFinding } from "./closed-acls";
import { roleFinding } from "./role-names";
import { isMapping } from "../../base/json";
import { printable } from "../../base/text";

/**
 * Converts a YAML flag value to the string that Mesos reads. Returns undefined for files, secrets and invalid values.
 */
export function flagText(value: unknown): string | undefined {
  return typeof value === "string" || typeof value === "number" || typeof value === "boolean"
    ? String(value)
    : undefined;
}

/**
 * Checks a flag's value for each Mesos role and version that supports the flag.
 * @param typed the source text, if YAML parsed it as a number
 */
export function flagValueFinding(
  name: string,
  value: unknown,
  typed: string | undefined,
  takers: readonly FlagRecipient[],
): Finding | undefined {
  const supporting = takers.filter(({ role, version }) => flagStatus(role, version, name).kind === "known");
  const text = flagText(value);
  if (text === undefined) return isMapping(value) ? fileFinding(name, supporting) : undefined;
  if (typeof value === "number" && typed !== undefined && typed !== text) {
    return {
      message: `${printable(typed.slice(0, 60))} is a number, which YAML reads as ${text}`,
      remedy: `put it in quotes: ${printable(JSON.stringify(typed.slice(0, 60)))}`,
    };
  }
  for (const taker of supporting) {
    const finding = textFinding(name, text, taker);
    if (finding !== undefined) return finding;
  }
  return undefined;
}

/**
 * Checks the text of a flag for one role and version.
 * @param variable the variable that sets the flag, if the user did not write it under `flags`
 */
export function textFinding(
  name: string,
  text: string,
  taker: FlagRecipient,
  variable?: string,
): Finding | undefined {
  const { role, version } = taker;
  const key = variable ?? name;
  const form = flagFileForm(role, version, name);
  // An unlisted build decides for itself which values it accepts. We still keep a password off its command line, and
  // refuse ACLs that lock out the readiness check.
  if (taker.unlisted === true && !flagFileIsSecret(name)) return inlineAclFinding(name, text, taker);
  const badRole = roleFinding(name, text, version, key);
  if (badRole !== undefined) return badRole;
  const type = form === "path" ? "path" : (flagType(role, version, name) ?? "string");
  if (name === "whitelist" && text === "*" && flagType(role, version, name) === "string") return undefined;
  const fault = flagValueFault(type, text);
  if (name === "registry_strict" && /^(?:true|1|)$/.test(text) && atLeast(version, "1.0.0-rc1")) {
    return { message: `${key}: true makes ${recipientName(taker)} exit`, remedy: "remove it" };
  }
  if (fault === undefined) return inlineAclFinding(name, text, taker);
  // Keep the value out of the logs, because the user may have written a password instead of a file name.
  const shown = flagFileIsSecret(name) ? "the value" : show(text);
  const message = `${shown} is ${fault.why}, which ${variable ?? `--${name}`} requires`;
  const isName = !flagFileIsSecret(name) && /^[\w./@-]+$/.test(text);
  if (form === "path" || (form === "url" && isName)) {
    const file = `{ file: ${isName ? text.slice(0, 60) : "PATH"} }`;
    // A variable can have a file only as a secret.
    const value = variable === undefined ? file : `{ secret: ${file} }`;
    return { message, remedy: `write ${value} for a file on this machine` };
  }
  return { message, remedy: `write it like ${fault.example}` };
}

function inlineAclFinding(name: string, text: string, { role, version }: FlagRecipient): Finding | undefined {
  return name === "acls" && text.trimStart().startsWith("{") ? aclFinding(role, version, text) : undefined;
}

function fileFinding(name: string, supporting: readonly FlagRecipient[]): Finding | undefined {
  const withoutFileSupport = supporting.find(
    ({ role, version }) => flagFileForm(role, version, name) === undefined,
  );
  if (withoutFileSupport === undefined) return undefined;
  const type = flagType(withoutFileSupport.role, withoutFileSupport.version, name) ?? "string";
  const example = flagValueFault(type, "")?.example ?? "some text";
  return {
    message: `--${name} takes a value, not a file`,
    remedy: `write the value, such as ${name}: ${example}`,
  };
}
