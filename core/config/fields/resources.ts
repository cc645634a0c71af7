import { type Finding, type Rule, show } from "../../validation/fault";
import { printable } from "../../base/text";
import { isResourceFile, resourceListRule } from "../../model/spec/resource-list";

const SCALAR = /^\d{1,15}(?:\.\d{1,15})?$/;
export const RANGES = /^\[\d+-\d+(?:,\d+-\d+)*\]$/;
export const SET = /^\{[^{}[\];,]+(?:,[^{}[\];,]+)*\}$/;
/** Matches a resource name with an optional role in parentheses. The role is validated in flags/role-names.ts. */
const NAME = /^[A-Za-z_][\w.-]*(?:\([^()]*\))?$/;

/** Common misspellings of the standard resources, which an agent would treat as custom resources. */
const COMMON_MISTAKES = new Map(
  Object.entries({
    cpu: "cpus",
    core: "cpus",
    cores: "cpus",
    memory: "mem",
    ram: "mem",
    disks: "disk",
    gpu: "gpus",
    port: "ports",
  }),
);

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
  return parts.map(resourceFault).find((finding) => finding !== undefined);
};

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
      remedy: 'write it like "cpus:1;mem:512"',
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
  const meant = COMMON_MISTAKES.get(name.toLowerCase());
  if (meant === undefined) return undefined;
  return {
    message: `${show(name)} is not Mesos' name for this resource, so no task would use it`,
    remedy: `write ${meant}`,
  };
}

function amountFault(name: string, value: string): Finding | undefined {
  const plain = name.replace(/\(.*/, "");
  if (plain === "ports") {
    if (RANGES.test(value)) return backwards(value);
    return {
      message: `${show(value)} is not a list of port ranges`,
      remedy: "write it like ports:[31000-31099]",
    };
  }
  if (SCALAR.test(value)) return undefined;
  if (["cpus", "mem", "disk", "gpus"].includes(plain)) {
    return {
      message: `${show(value)} is not an amount of ${plain}${unitHint(plain)}`,
      remedy: 'write it like "cpus:0.5;mem:2048"',
    };
  }
  if (RANGES.test(value)) return backwards(value);
  if (SET.test(value)) return undefined;
  return {
    message: `${show(value)} is not an amount: a number, ranges [1-5] or a set {a,b}`,
    remedy: `write it like ${printable(plain)}:1`,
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
