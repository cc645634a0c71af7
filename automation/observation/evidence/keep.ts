import { mkdirSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { errorMessage } from "../../../core/base/errors";
import { filterOf, type Secrets } from "../../../core/redaction/redact";
import { clip, count } from "../../../core/base/text";
import type { SecretFilter } from "../../../core/redaction/filter";
import { readableLine } from "../../report/text";
import { outcomeWord } from "../../report/claims";
import { causeLabel } from "../../report/explanation";
import { unknownCause } from "../../report/summary";
import type { CellEvent, Claim } from "../../report/run-report";
import type { UpOutcome } from "../../../core/model/cluster-change";
import { regularFilesIn } from "../../../core/system/files-below";
import { tail } from "../../../core/system/try-read";
import type { LikelyCause, KeptEvidence } from "./facts";
import { likelyCause } from "./causes/table";
import { driverException } from "./driver-exception";
import { mergeByTime, taskFile, type Evidence, type TestEvidence } from "./evidence";
import { gather, type EvidenceSource, type Gathered } from "./gather";
import { redactEvidence } from "./redact-evidence";
import { withoutMiddle, storyOf } from "./story";
import { exchangeFile, readExchange } from "../exchange/message";
import { failedTasksIn } from "./failed-tasks";

/**
 * The maximum length of the "likely cause" text in a report. A limit is needed because the text may quote a log
 * line.
 */
const maxCauseLength = 600;

/** How much of each of the test's own logs is searched for a crash. */
const linesOfLog = 300;
const longestLogLine = 400;
/** A program lives on after its driver has aborted, so the exception may be far from the end of its log. */
const bytesForException = 16 * 1024 * 1024;

/** The maximum number of timeline events in a report. */
const maxEvents = 150;

/**
 * Gathers evidence about a failed cell and returns the likely cause. The evidence is saved in the cell's folder
 * with secrets redacted. Never throws: evidence that cannot be collected results in a warning.
 * @param steps what a drill or an upgrade did. They go only into story.txt, because a cell's events have them anyway.
 * @param claims a drill's claims, with secrets already hidden
 */
export async function keepEvidence(
  cell: EvidenceSource,
  up: UpOutcome,
  test: TestEvidence | undefined,
  secrets: Secrets,
  steps: readonly CellEvent[] = [],
  claims: readonly Claim[] = [],
): Promise<KeptEvidence> {
  const filter = filterOf(secrets);
  const found = await gather(cell, up, test);
  const gathered = {
    ...found,
    evidence: { ...found.evidence, ...(test && inTestLogs(cell)) },
  };
  const shared = redactEvidence(gathered, filter);
  const cause = causeOf(gathered.evidence, shared.evidence, filter);
  const story = storyOf(shared.evidence);
  const clean = (file: string, text: string): string => {
    // JSON has been filtered value by value, which keeps it valid.
    if (file.endsWith(".json")) return text;
    return file.endsWith(".log") ? filter.text(text) : filter.sentence(text);
  };
  const warnings = [...gathered.warnings];
  for (const [file, text] of evidenceFiles(shared, cause, mergeByTime(story, steps), claims)) {
    try {
      const target = path.join(cell.out, file);
      mkdirSync(path.dirname(target), { recursive: true });
      writeFileSync(target, clean(file, text));
    } catch (error) {
      warnings.push(`${file} could not be saved: ${errorMessage(error)}`);
    }
  }
  // A scheduler in a container may have launched tasks although the test never started.
  const { messages = [] } = found.evidence.exchange ?? readExchange(path.join(cell.out, exchangeFile)) ?? {};
  const failedTasks = failedTasksIn(shared.evidence, messages, filter);
  return {
    ...(failedTasks.length === 0 ? {} : { failedTasks }),
    cause: { ...cause, text: clip(cause.text, maxCauseLength) },
    story: withoutMiddle(story, maxEvents),
    warnings,
  };
}

/** Hiding must not change which cause is found. Its text is worded from the filtered evidence if possible. */
function causeOf(raw: Evidence, filtered: Evidence, filter: SecretFilter): LikelyCause {
  const cause = likelyCause(raw);
  if (cause.id === unknownCause) return cause;
  const worded = likelyCause(filtered);
  return { ...cause, text: worded.id === cause.id ? filter.error(worded.text) : filter.quote(cause.text) };
}

/** Reads the logs that the test wrote into the cell's folder in this attempt. */
function inTestLogs({ plan, out }: EvidenceSource): Pick<Evidence, "testLogs" | "testExceptions"> {
  const isOurs = (file: string): boolean =>
    /^(?:test\.log$|cell\.log$|task-.*-std(?:out|err)\.log$)/.test(file) ||
    plan.containers.some(({ name }) => file === `${name}.log`);
  const files = regularFilesIn(out).filter((file) => file.endsWith(".log") && !isOurs(file));
  return {
    testLogs: files.map((file) => ({
      file,
      lines: tail(path.join(out, file), linesOfLog).map((line) => readableLine(line, longestLogLine)),
    })),
    testExceptions: ["test.log", ...files].flatMap((file) => {
      const exception = driverException(tail(path.join(out, file), Infinity, bytesForException));
      return exception === undefined ? [] : { file, exception };
    }),
  };
}

function evidenceFiles(
  { evidence, inspected, answers, zookeeper }: Gathered,
  cause: LikelyCause,
  story: readonly CellEvent[],
  claims: readonly Claim[],
): Map<string, string> {
  return new Map([
    ...evidence.nodes
      .filter(({ finalState }) => finalState !== undefined)
      .map(({ plan, log }): [string, string] => [
        `${plan.name}.log`,
        log.map(({ at, text }) => `${at} ${text}\n`).join(""),
      ]),
    ...evidence.tasks.flatMap((task) =>
      (["stdout", "stderr"] as const)
        .filter((file) => task[file] !== "")
        .map((file): [string, string] => [taskFile(task, evidence.tasks, file), task[file]]),
    ),
    ["containers.json", `${JSON.stringify(inspected, null, 2)}\n`],
    ["exit-codes.txt", exitCodes(evidence)],
    ["zookeeper.txt", `${zookeeper.join("\n")}\n`],
    ["story.txt", storyText(evidence, cause, story, claims)],
    ...answers,
  ]);
}

function exitCodes({ nodes }: Evidence): string {
  return nodes
    .map(({ plan, finalState }) => {
      const state =
        finalState === undefined
          ? "does not exist"
          : `${finalState.status}, exit code ${finalState.exitCode}, ${count(finalState.restarts, "restart")}${finalState.outOfMemory ? ", out of memory" : ""}${finalState.error === "" ? "" : `, ${finalState.error}`}`;
      return `${plan.name}: ${state}\n`;
    })
    .join("");
}

function storyText(
  { plan }: Evidence,
  cause: LikelyCause,
  story: readonly CellEvent[],
  claims: readonly Claim[],
): string {
  const width = Math.max(0, ...story.map(({ source }) => source.length));
  const lines = story.map(({ at, source, text }) => `${at}  ${source.padEnd(width)}  ${text}`);
  const broken = (["failed", "unverified"] as const).flatMap((word) =>
    claims
      .filter((claim) => outcomeWord(claim) === word)
      .map(({ id, message }) => `${word} claim ${id}: ${message.replaceAll("\n", "\n  ")}`),
  );
  const isKnown = cause.id !== unknownCause;
  const why = isKnown
    ? cause.text
    : "not known (report.html compares this cell with one that passed, if there is one)";
  return [
    plan.cluster,
    ...broken,
    ...(isKnown || broken.length === 0 ? [`${causeLabel({ cause })}: ${why}`] : []),
    "",
    ...lines,
    "",
  ].join("\n");
}
