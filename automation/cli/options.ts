import * as path from "node:path";
import { InvalidArgumentError, Option } from "commander";
import { nameRule, projectRule } from "../../core/validation/name";
import { optionError } from "../../core/validation/problem";
import type { Interruption } from "../terminal/interruption";
import { durationRule, parseDuration, ttlRule } from "../../core/validation/duration";
import type { Rule } from "../../core/validation/fault";
import { advise } from "../../core/base/advice";
import type { Shard } from "../runs/selection/selection";

/** Runs a command's implementation, which returns the exit code. */
export type Act = (work: (interruption: Interruption) => Promise<number>) => Promise<void>;

/**
 * The allowed values of some options and arguments. They are defined here so that parsing the command line does
 * not have to load each command's module.
 */
export const previewFormats = ["text", "json", "markdown", "annotations"] as const;
export const reportFormats = ["table", "json", "junit", "markdown", "html", "reply"] as const;
export const schemaNames = ["cluster", "matrix", "report"] as const;

/** Options shared by many commands. */
export const json = new Option("--json", "print the result as JSON");
export const refresh = new Option(
  "--refresh-images",
  "ask registries again for images that were found before",
);

/**
 * Parses a positive integer. On invalid input, this and the parsers below throw an error that describes the
 * expected value. Commander then prints the usage and exits with 2.
 */
export function positive(text: string): number {
  return parseInteger(text, 1);
}

export function countOption(text: string): number {
  return parseInteger(text, 0);
}

export function concurrency(text: string): number | "auto" {
  return text === "auto" ? text : positive(text);
}

export function shard(text: string): Shard {
  const [, index = 0, count = 0] = (/^(\d{1,4})\/(\d{1,4})$/.exec(text) ?? []).map(Number);
  if (index < 1 || index > count)
    throw new InvalidArgumentError("it must be i/n with i from 1 to n, such as 2/3");
  return { index, count };
}

/** Parses `30s` or `5m` to seconds. */
export function durationOption(text: string): number {
  return seconds(text, durationRule);
}

/** Validates a duration and returns its text unchanged. */
export function durationText(text: string): string {
  seconds(text, durationRule);
  return text;
}

/** Converts a time, or an age such as `10m`, to an ISO time. */
export function since(text: string): string {
  const ago = parseDuration(text);
  const time = ago === undefined ? Date.parse(text) : Date.now() - ago * 1000;
  if ((ago !== undefined || /^\d{4}-\d\d-\d\d/.test(text)) && !Number.isNaN(time))
    return new Date(time).toISOString();
  throw new InvalidArgumentError("it must be how long ago, such as 10m, or a time: 2026-01-31T12:00:00Z");
}

/** Parses a cluster's lifetime to seconds. */
export function ttl(text: string): number {
  return seconds(text, ttlRule);
}

export function projectId(text: string): string {
  const fault = projectRule(text);
  if (fault !== undefined) throw new InvalidArgumentError(fault.message);
  return text;
}

/** Validates a Pulumi backend URL, and makes a relative `file://` path absolute. */
export function backend(text: string): string {
  if (/^[a-z][a-z0-9+.-]*:\/\/\S+$/.test(text)) return withAbsoluteFolder(text);
  throw new InvalidArgumentError(
    "it must be a URL such as file:///var/lib/pulumi, s3://bucket or https://api.pulumi.com",
  );
}

/**
 * Makes a relative `file://` URL absolute, because Pulumi would resolve it against each stack's working
 * directory. `file://.` is left unchanged, because existing stacks may be stored there.
 */
function withAbsoluteFolder(url: string): string {
  const relative = /^file:\/\/(?![/~]|[./]+(?:\?|$))(.+)$/.exec(url)?.[1];
  if (relative === undefined) return url;
  return `file://${path.join(process.cwd().replaceAll(/[%#?]/g, encodeURIComponent), relative)}`;
}

/** Validates a cluster name from the command line. @throws ConfigError if it is invalid */
export function checkedName(name: string): string {
  const fault = nameRule(name);
  if (fault === undefined) return name;
  throw optionError("", fault.message, `give the name of a cluster; to see the names: ${advise("ls")}`);
}

/** Collects the values of a repeatable option. */
export function collect(text: string, before: readonly string[] = []): readonly string[] {
  return [...before, text];
}

function parseInteger(text: string, least: number): number {
  const value = Number(text);
  if (/^\d{1,6}$/.test(text) && value >= least) return value;
  throw new InvalidArgumentError(`it must be a whole number from ${least}`);
}

function seconds(text: string, rule: Rule<string>): number {
  const fault = rule(text);
  if (fault === undefined) return parseDuration(text) ?? 0;
  throw new InvalidArgumentError(`${fault.message}\n${fault.remedy}`);
}

export const on = new Option(
  "--on <machines>",
  "run the cells on ssh hosts such as lab1,lab2, on local, or on a value of runOn (default: the file's runOn)",
);
