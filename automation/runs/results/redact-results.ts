// Hides secrets in results and files. A value may be written before we learn that it is one to hide, so they are filtered
// when their cell ends, and again when the run does.
import * as path from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { SecretFilter } from "../../../core/redaction/filter";
import { inBinaryFile, inTextFile, isText } from "../../../core/redaction/in-file";
import { redactJson } from "../../../core/redaction/in-json";
import { isDistinctive, jsonIn } from "../../../core/redaction/values";
import { exchangeFile } from "../../observation/exchange/message";
import { type CellResult, type DrillResult, runReportSchema } from "../../report/run-report";
import { warningFields, warningsOf, warningsWith } from "../../report/warnings";
import { largestBlock, rewriteFile } from "../../../core/system/rewrite-file";
import type { AttemptFacts, TroubledContainer } from "../../observation/evidence/facts";
import type { Judgement, Progress, VerdictPolicy } from "../../worker/protocol";
import { matchingPaths } from "../junit/glob";
import { judgeAttempt } from "../cell/judge";
import { redactedJunit } from "../junit/redact-junit";
import { tryReadFolder, tryReadStart } from "../../../core/system/try-read";
import { mapTexts } from "../../../core/validation/free-text";
import { filterOrWithhold } from "./withhold";

const textFile = /\.log$|^(?:zookeeper\.txt|engine-events\.jsonl)$/;
const wordedFile = /^(?:story|exit-codes)\.txt$/;
const jsonFile = /^(?:cluster|containers|(?:state|metrics)\/[^/]+)\.json$/;

/**
 * Filters a run's files and results for the values that other cells and later attempts have revealed.
 * @returns the results that have changed
 */
export function redactRun(
  out: string,
  results: readonly CellResult[],
  filter: SecretFilter,
  junit: string | undefined,
  hadBaselines = false,
): CellResult[] {
  if (filter.size === 0) return [];
  // A run's only attempt has already been filtered for all that is known.
  const isOnly = !hadBaselines && results.length === 1 && results[0]?.attempts.length === 0;
  filterOrWithhold(out, "build.log", (file) => redactLog(file, filter));
  return results.flatMap((result) => {
    const folder = path.join(out, result.name);
    const unfiltered = isOnly ? [] : redactFolder(folder, filter, junit);
    const warnings = [...warningsOf(result), ...warningsWith("unfiltered-file", unfiltered)];
    const clean = redactResult(
      unfiltered.length === 0 ? result : { ...result, ...warningFields(warnings) },
      filter,
    );
    return isDeepStrictEqual(clean, result) ? [] : [clean];
  });
}

/**
 * Filters a cell's folder. Declared secrets are hidden in every file. The other values are hidden in the files that we wrote,
 * and in those of the test that reports quote: its logs and its JUnit files.
 * @returns a warning for each file that could not be filtered, and was withheld
 * @param junit the glob of the JUnit files
 */
export function redactFolder(folder: string, filter: SecretFilter, junit?: string): string[] {
  const files = filesBelow(folder);
  const attempts = new Set(files.map((file) => /^attempt-\d+\//.exec(file)?.[0] ?? ""));
  const results = new Set(
    [...attempts].flatMap((attempt) =>
      junit === undefined
        ? []
        : matchingPaths(path.join(folder, attempt), junit).map((file) => path.join(attempt, file)),
    ),
  );
  const inNames = filter.declared.filter(isDistinctive);
  return files.flatMap((file) =>
    filterOrWithhold(folder, file, (full) => {
      const name = file.replace(/^attempt-\d+\//, "");
      if (inNames.some((secret) => file.includes(secret))) throw new Error("its name has a secret");
      if (results.has(file)) rewriteFile(full, (bytes) => inJunit(bytes, filter), true);
      else if (name === exchangeFile) {
        if (filter.size > 0) rewriteFile(full, (bytes) => inRecord(bytes, filter));
      } else {
        const isBinary = filter.declared.length > 0 && !isText(tryReadStart(full, 4096));
        if (isBinary)
          rewriteFile(full, (bytes) => inBinaryFile(bytes, filter, bytes.length >= largestBlock), true);
        if (textFile.test(name)) redactLog(full, filter);
        else if (wordedFile.test(name))
          rewriteFile(full, (bytes) => Buffer.from(filter.sentence(bytes.toString())));
        else if (jsonFile.test(name)) rewriteFile(full, (bytes) => inJsonFile(bytes, filter), true);
        else if (filter.declared.length > 0 && !isBinary)
          rewriteFile(full, (bytes) => inTextFile(bytes, filter));
      }
    }),
  );
}

/** @throws Error if the file cannot be read or written */
export function redactLog(file: string, filter: SecretFilter): void {
  rewriteFile(file, (bytes) => inText(bytes, filter));
}

const cellSchema = runReportSchema.shape.cells.element;

/** Filters the fields of a cell's result that the report's schema marks as free text. */
export function redactResult<T extends Partial<CellResult>>(result: T, filter: SecretFilter): T {
  const found = new Set<string>();
  const named = mapTexts(cellSchema, result, (text, kind) => {
    if (kind !== "case name") return text;
    const name = filter.caseName(text);
    found.add(name);
    return name;
  });
  const names = [...found];
  return mapTexts(cellSchema, named, (text, kind) =>
    kind === "case name" ? text : filter[kind](text, names),
  );
}

/**
 * Judges an attempt by its facts as they were, and words the reason from a filtered copy, which is returned too. A finished
 * sentence no longer shows which words it quotes, so a secret that is an ordinary word has to be hidden before that.
 */
export function judgeAndWord(facts: AttemptFacts, policy: VerdictPolicy, filter: SecretFilter): Judgement {
  const shown = redactFacts(facts, filter);
  return {
    facts: shown,
    judged: { ...judgeAttempt(facts, policy), reason: judgeAttempt(shown, policy).reason },
  };
}

function redactFacts(facts: AttemptFacts, filter: SecretFilter): AttemptFacts {
  const { up, test, containers, upgrade, drill, ownCrash } = facts;
  const { tests, unreadJunit } = redactResult(
    { tests: test?.tests ?? null, unreadJunit: test?.unread ?? [] },
    filter,
  );
  const inTrouble = (one: TroubledContainer): TroubledContainer => ({
    ...one,
    lastLines: one.lastLines.map((line) => filter.quote(line)),
  });
  return {
    ...facts,
    up: up.kind === "ready" ? up : { ...up, message: filter.error(up.message) },
    test: test && { ...test, tests: tests ?? undefined, unread: unreadJunit },
    containers:
      containers && "troubled" in containers
        ? { ...containers, troubled: containers.troubled.map(inTrouble) }
        : containers,
    ownCrash: ownCrash && { ...ownCrash, error: filter.quote(ownCrash.error) },
    upgrade: upgrade && { ...upgrade, failure: upgrade.failure && filter.error(upgrade.failure) },
    drill: drill && {
      ...drill,
      ...(drill.error !== undefined && { error: filter.error(drill.error) }),
      ...(drill.result && { result: inClaims(drill.result, filter) }),
    },
  };
}

/** A claim quotes the names of frameworks and tasks either in quotation marks, or as the drill's lanes have them. */
function inClaims(drill: DrillResult, filter: SecretFilter): DrillResult {
  const words = /[\w.-]+/g;
  const names = drill.lanes.flatMap(({ kind, name }) =>
    kind === "leader" ? [] : name.replace(/ on [^]*/, ""),
  );
  const quoted = new Set(names.join(" ").match(words));
  const inMessage = (text: string): string =>
    filter
      .sentence(text.replace(/"[^"\n]*"/g, (name) => filter.quote(name)))
      .replace(words, (word) => (quoted.has(word) ? filter.known(word) : word));
  return { ...drill, claims: drill.claims.map((claim) => ({ ...claim, message: inMessage(claim.message) })) };
}

export function redactProgress(progress: Progress, filter: SecretFilter): Progress {
  const { text, output } = progress;
  if (output === undefined) return { ...progress, text: filter.sentence(text) };
  const lines = output.lines.map((line) => filter.text(line));
  return { ...progress, text: filter.text(text), output: { ...output, lines } };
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
    return inBinaryFile(inText(bytes, filter), filter);
  }
}

function inJsonFile(bytes: Buffer, filter: SecretFilter): Buffer {
  const text = bytes.toString();
  if (!filter.finds(text)) return bytes;
  const value = jsonIn(text);
  if (value === undefined) return inText(bytes, filter);
  return Buffer.from(JSON.stringify(redactJson(value, filter), null, text.includes("\n") ? 2 : 0));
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
      if (key in message) message[key] = redactJson(message[key], filter);
    // The type of a call or an event is one of Mesos' words, but that of a request has its path.
    if (typeof message.type === "string" && message.type.includes("/"))
      message.type = filter.known(message.type);
    return JSON.stringify(message);
  };
  return Buffer.from(bytes.toString().split("\n").map(inLine).join("\n"));
}

/** Lists the regular files below a folder. Links are not followed, and a folder that cannot be read counts as empty. */
function filesBelow(folder: string, inner = ""): string[] {
  return tryReadFolder(path.join(folder, inner)).flatMap((entry) => {
    const file = path.join(inner, entry.name);
    if (entry.isDirectory()) return filesBelow(folder, file);
    return entry.isFile() ? [file] : [];
  });
}
