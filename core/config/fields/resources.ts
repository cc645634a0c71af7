import { type Finding, type Rule, show } from "../../validation/fault";
import { nearest } from "../../base/nearest";
import { printable } from "../../base/text";
import { resourceListRule } from "../../model/spec/resource-list";

const SCALAR = /^\d{1,15}(?:\.\d{1,15})?$/;
export const RANGES = /^\[\d+-\d+(?:,\d+-\d+)*\]$/;
export const SET = /^\{[^{}[\];,]+(?:,[^{}[\];,]+)*\}$/;
/** Matches a resource name with an optional role in parentheses. The role is validated in flags/role-names.ts. */
const NAME = /^[A-Za-z_][\w.-]*(?:\([^()]*\))?$/;

/** Common misspellings of the standard resources, which an agent would treat as custom resources. */
const COMMON_MISTAKES: Readonly<Record<string, string>> = {
  cpu: "cpus",
  core: "cpus",
  cores: "cpus",
  memory: "mem",
  ram: "mem",
  disks: "disk",
  gpu: "gpus",
  port: "ports",
};

/**
 * Checks the text form of an agent's `--resources` flag, such as `cpus:1;mem:512;ports:[31000-31099]`. Empty parts are
 * skipped, as in Mesos' own parser. Source: apache/mesos docs/attributes-resources.md.
 */
export const resourcesRule: Rule<string> = (text) => {
  if (text.trimStart().startsWith("[")) return jsonFault(text);
  // Accept a file reference here, because resource-files.ts validates the file's content later.
  if (isResourceFile(text)) return undefined;
  const parts = text
    .split(";")
    .map((part) => part.replace(/\s+/g, ""))
    .filter((part) => part !== "");
  if (parts.length === 0) {
    return {
      message: `${show(text)} names no resource`,
      remedy: 'write it like "cpus:1;mem:512", or leave resources out to offer the whole machine',
    };
  }
  for (const part of parts) {
    const finding = resourceFault(part);
    if (finding === undefined) continue;
    // With several mistakes, the remedy for the first would only lead to the next.
    const whole = correctedResources(text);
    const isOnlyPart = whole?.split(";").filter((one) => !parts.includes(one)).length === 1;
    const isEnough = isOnlyPart && !/ like |31000-31099/.test(finding.remedy);
    return whole === undefined || isEnough ? finding : { ...finding, remedy: `write ${show(whole)}` };
  }
  return undefined;
};

export function isStandardResource(name: string): boolean {
  return ["cpus", "mem", "disk", "gpus", "ports"].includes(standardName(name));
}

/** Corrects the separators, names and units of resources, such as `cpu=2, memory=1G`. Returns undefined if that fails. */
export function correctedResources(text: string): string | undefined {
  const parts = text
    .slice(0, 200)
    .split(/;|[, ]+(?=[A-Za-z][\w()]* *[:=])/)
    .map((part) => part.replace(/\s+/g, ""))
    .filter((part) => part !== "")
    .map((part) => {
      const [, written = "", amount = ""] = /^([^:=]*)[:=](.*)$/.exec(part) ?? [];
      const name = standardName(written);
      if (name === "ports") return `ports:${amount.replace(/^\d+-\d+$/, "[$&]")}`;
      if (name === "cpus" && /^\d+m$/.test(amount)) return `cpus:${Number.parseInt(amount) / 1000}`;
      return `${name}:${name === "mem" || name === "disk" ? (megabytesOf(amount) ?? amount) : amount}`;
    });
  const whole = parts.join(";");
  return whole.length <= 60 && parts.every((part) => resourceFault(part) === undefined) ? whole : undefined;
}

function standardName(name: string): string {
  return Object.entries(COMMON_MISTAKES).find(([wrong]) => wrong === name.toLowerCase())?.[1] ?? name;
}

/** Whether the text is a `file://` URL, which `--resources` accepts in place of a list of resources. */
export function isResourceFile(text: string): boolean {
  return /^file:\/\/./.test(text);
}

function jsonFault(text: string): Finding | undefined {
  const remedy = 'write it as a list in YAML, as JSON, or like "cpus:1;mem:512"';
  try {
    const list: unknown = JSON.parse(text);
    return Array.isArray(list)
      ? resourceListRule(list)
      : { message: `${show(text)} is not a list of resources`, remedy };
  } catch (error) {
    const why = error instanceof SyntaxError ? error.message : String(error);
    return {
      message: `${show(text)} looks like JSON but is invalid: ${printable(why.slice(0, 200))}`,
      remedy,
    };
  }
}

function resourceFault(part: string): Finding | undefined {
  const colon = part.indexOf(":");
  if (colon < 0) {
    return {
      message: `${show(part)} has no colon between name and amount`,
      remedy: part.includes("=")
        ? `write ${printable(part.replaceAll("=", ":").replaceAll(",", ";"))}`
        : 'write it like "cpus:1;mem:512"',
    };
  }
  const name = part.slice(0, colon);
  const value = part.slice(colon + 1);
  if (!NAME.test(name)) {
    const cause = value.includes(":") || part.includes(",") ? "; resources are separated by semicolons" : "";
    return {
      message: `${show(name)} cannot name a resource${cause}`,
      remedy: 'write it like "cpus:1;mem:512"',
    };
  }
  return misspellingFinding(name) ?? amountFault(name, value);
}

function misspellingFinding(name: string): Finding | undefined {
  const meant = standardName(name);
  if (meant === name) return undefined;
  return {
    message: `${show(name)} is not Mesos' name for this resource, so no task would use it`,
    remedy: `write ${meant}`,
  };
}

function amountFault(name: string, value: string): Finding | undefined {
  const plain = name.replace(/\(.*/, "");
  if (plain === "ports") {
    if (RANGES.test(value)) return backwards(value);
    const port = /^\[?(\d+)\]?$/.exec(value)?.[1];
    return {
      message: `${show(value)} is not a list of port ranges`,
      remedy: `write ports:[${port === undefined ? "31000-31099" : `${port}-${port}`}]`,
    };
  }
  if (SCALAR.test(value)) return undefined;
  if (["cpus", "mem", "disk", "gpus"].includes(plain)) {
    return {
      message: `${show(value)} is not an amount of ${plain}${unitHint(plain)}`,
      remedy: amountRemedy(plain, value),
    };
  }
  if (RANGES.test(value)) return backwards(value);
  if (SET.test(value)) return undefined;
  return {
    message: `${show(value)} is not an amount: a number, ranges [1-5] or a set {a,b}`,
    remedy: `write it like ${nearest(plain, ["cpus"]) ?? printable(plain)}:1`,
  };
}

function backwards(ranges: string): Finding | undefined {
  const wrong = [...ranges.matchAll(/(\d+)-(\d+)/g)].find(([, low, high]) => Number(low) > Number(high));
  if (wrong === undefined) return undefined;
  const [text, low, high] = wrong;
  return { message: `the range ${text} runs backwards`, remedy: `write ${high ?? ""}-${low ?? ""}` };
}

function unitHint(name: string): string {
  return name === "mem" || name === "disk" ? ": Mesos counts megabytes and takes no unit" : "";
}

function amountRemedy(name: string, value: string): string {
  if (name !== "mem" && name !== "disk") return `write it like ${name}:1`;
  const megabytes = megabytesOf(value);
  return megabytes === undefined ? `write it like ${name}:512` : `write ${name}:${megabytes}`;
}

/** Converts an amount with a unit, such as `2Gi`. */
export function megabytesOf(amount: string): number | undefined {
  const [, digits, unit = ""] = /^(\d+(?:\.\d+)?)\s*([kmgt])i?b?$/i.exec(amount) ?? [];
  const factor = { k: 1 / 1024, m: 1, g: 1024, t: 1024 * 1024 }[unit.toLowerCase()];
  return factor === undefined ? undefined : Math.max(1, Math.round(Number(digits) * factor));
}
