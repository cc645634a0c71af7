// A value may be written before we learn that it is one to hide. These functions go over such text again.
import { readdirSync } from "node:fs";
import * as path from "node:path";
import { isDeepStrictEqual } from "node:util";
import { errorMessage } from "../../engine/error-message";
import type { SecretFilter } from "../../plan/hidden/filter";
import { hideInJson } from "../../plan/hidden/in-json";
import { jsonIn } from "../../plan/hidden/values";
import { exchangeFile } from "../exchange/message";
import type { CellResult } from "../report/run-report";
import { warningFields, warningsOf, warningsWith } from "../report/warnings";
import { rewriteFile } from "../system/rewrite-file";
import { matchingPaths } from "./cell/glob";
import { redactedJunit } from "./cell/junit-redact";

const textFile = /\.log$|^(?:story|zookeeper|exit-codes)\.txt$|^engine-events\.jsonl$/;
const jsonFile = /^(?:cluster|containers|(?:state|metrics)\/[^/]+)\.json$/;

/**
 * Filters a run's files and results for the values that other cells and later attempts have revealed.
 * @returns the results that have changed
 */
export function sweepRun(
  out: string,
  results: readonly CellResult[],
  filter: SecretFilter,
  junit: string | undefined,
): CellResult[] {
  if (filter.size === 0) return [];
  // A run's only attempt has already been filtered for all that is known.
  const isOnly = results.length === 1 && results[0]?.attempts.length === 0;
  try {
    sweepLog(path.join(out, "build.log"), filter);
  } catch {
    // Most runs have no build.
  }
  return results.flatMap((result) => {
    const folder = path.join(out, result.name);
    const unfiltered = isOnly ? [] : sweepFolder(folder, filter, junit);
    const warnings = [...warningsOf(result), ...warningsWith("unfiltered-file", unfiltered)];
    const clean = hideInResult(
      unfiltered.length === 0 ? result : { ...result, ...warningFields(warnings) },
      filter,
    );
    return isDeepStrictEqual(clean, result) ? [] : [clean];
  });
}

/**
 * Filters the files in a cell's folder that we wrote, and those of the test that reports quote: its logs and its JUnit
 * files. Returns a warning for each file that could not be filtered.
 * @param junit the glob of the JUnit files
 */
export function sweepFolder(folder: string, filter: SecretFilter, junit?: string): string[] {
  const files = filesBelow(folder);
  const attempts = new Set(files.map((file) => /^attempt-\d+\//.exec(file)?.[0] ?? ""));
  const results = new Set(
    [...attempts].flatMap((attempt) =>
      junit === undefined
        ? []
        : matchingPaths(path.join(folder, attempt), junit).map((file) => path.join(attempt, file)),
    ),
  );
  return files.flatMap((file) => {
    const [name, full] = [file.replace(/^attempt-\d+\//, ""), path.join(folder, file)];
    try {
      if (results.has(file)) rewriteFile(full, (bytes) => inJunit(bytes, filter), true);
      else if (textFile.test(name)) sweepLog(full, filter);
      else if (jsonFile.test(name)) rewriteFile(full, (bytes) => inJsonFile(bytes, filter), true);
      else if (name === exchangeFile && filter.size > 0)
        rewriteFile(full, (bytes) => inRecord(bytes, filter));
      return [];
    } catch (error) {
      return [`${file} may contain secrets, because it could not be filtered: ${errorMessage(error)}`];
    }
  });
}

/** @throws Error if the file cannot be read or written */
export function sweepLog(file: string, filter: SecretFilter): void {
  rewriteFile(file, (bytes) => inText(bytes, filter));
}

/** The fields of a result that hold free text. The others are names, numbers and words that the schema fixes. */
const freeText = /^(?:reason|text|message|detail|suite|classname|testTail|tail|warnings)$/;

/** Filters all the free text in a cell's result. */
export function hideInResult(result: CellResult, filter: SecretFilter): CellResult {
  const hide = (value: unknown, isFree: boolean): unknown => {
    if (typeof value === "string") return isFree ? filter.text(value) : value;
    if (Array.isArray(value)) return value.map((item: unknown) => hide(item, isFree));
    if (typeof value !== "object" || value === null) return value;
    const hasOwnName = "classname" in value || "changes" in value;
    return Object.fromEntries(
      Object.entries(value).map(([key, inner]) => [
        key,
        key === "coordinates" ? inner : hide(inner, freeText.test(key) || (key === "name" && hasOwnName)),
      ]),
    );
  };
  return { ...(hide(result, false) as CellResult), name: result.name };
}

/** Latin-1 keeps every byte as it is, and a log need not be valid UTF-8. */
function inText(bytes: Buffer, filter: SecretFilter): Buffer {
  const text = bytes.toString("latin1");
  const clean = filter.text(text);
  return clean === text ? bytes : Buffer.from(clean, "latin1");
}

function inJunit(bytes: Buffer, filter: SecretFilter): Buffer {
  try {
    const clean = redactedJunit(bytes, filter);
    return typeof clean === "string" ? Buffer.from(clean) : bytes;
  } catch {
    // The report already says that the encoding is not supported.
    return inText(bytes, filter);
  }
}

function inJsonFile(bytes: Buffer, filter: SecretFilter): Buffer {
  const text = bytes.toString();
  if (!filter.finds(text)) return bytes;
  const value = jsonIn(text);
  if (value === undefined) return inText(bytes, filter);
  return Buffer.from(JSON.stringify(hideInJson(value, filter), null, text.includes("\n") ? 2 : 0));
}

function inRecord(bytes: Buffer, filter: SecretFilter): Buffer {
  const text = bytes.toString("latin1");
  if (!filter.finds(text)) return bytes;
  const inLine = (line: string): string => {
    if (!filter.finds(line)) return line;
    const message = jsonIn(line) as Record<string, unknown> | undefined;
    if (message === undefined) return filter.known(line);
    for (const key of ["url", "text"]) {
      const value = message[key];
      if (typeof value === "string") message[key] = filter.known(value);
    }
    for (const key of ["headers", "body"])
      if (key in message) message[key] = hideInJson(message[key], filter);
    // The type of a call or an event is one of Mesos' words, but that of a request has its path.
    if (typeof message.type === "string" && message.type.includes("/"))
      message.type = filter.known(message.type);
    return JSON.stringify(message);
  };
  return Buffer.from(bytes.toString().split("\n").map(inLine).join("\n"));
}

/** Lists the regular files below a folder. Links are not followed, and a folder that cannot be read counts as empty. */
function filesBelow(folder: string, inner = ""): string[] {
  try {
    return readdirSync(path.join(folder, inner), { withFileTypes: true }).flatMap((entry) => {
      const file = path.join(inner, entry.name);
      if (entry.isDirectory()) return filesBelow(folder, file);
      return entry.isFile() ? [file] : [];
    });
  } catch {
    return [];
  }
}
