import { z } from "zod";
import { claimIds } from "../../core/config/drills/drill-spec";
import { caseName, quote, sentence, verbatim } from "./free-text";

/** The report format's version. Increment it when an older reader would misread a report. */
export const reportSchema = 1;

export const verdicts = [
  "passed",
  "flaky",
  "failed",
  "not-ready",
  "error",
  "refused",
  "interrupted",
  "skipped",
] as const;

const warningIds = [
  "rule",
  "allowed-rule",
  "replaced-cluster",
  "no-framework",
  "no-junit",
  "ignored-failures",
  "omitted-steps",
  "encrypted-exchange",
  "incomplete-exchange",
  "incomplete-log",
  "incomplete-evidence",
  "unanswered-node",
  "restarted-container",
  "test-files",
  "unfiltered-file",
  "other",
] as const;

const phases = ["images", "create", "ready", "turn", "test", "destroy"] as const;

const time = z
  .string()
  .regex(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/)
  .describe("UTC, with milliseconds");
const seconds = z.number().min(0).describe("seconds, measured by a monotonic clock");
const lines = z.array(quote).describe("lines as they were written; they may hold terminal escapes");

const file = z
  .string()
  .max(4096)
  .regex(/^(?!(?:.*\/)?\.\.?(?:\/|$))[a-z0-9-]+(?:\/[^/\0]+)+$/)
  .describe("file of the run's folder, relative to it, with slashes");

const phaseSpan = z.strictObject({ phase: z.enum(phases), started: time, seconds });

const event = z.strictObject({
  at: time,
  source: verbatim.describe("the source of the event: a phase, or a node"),
  text: sentence,
});

const image = z.strictObject({
  role: verbatim.describe("zookeeper, masters or agents[0]"),
  reference: verbatim,
  id: verbatim.describe("sha256:..."),
  simulated: z.boolean().describe("whether it is the simulator, not a real Mesos"),
  sameCommit: z
    .strictObject({ version: verbatim, as: verbatim })
    .optional()
    .describe("present if the image was made for another tag (as) of the requested version's commit"),
});

const build = z.strictObject({
  role: z.enum(["masters", "agents"]),
  version: verbatim,
  commit: verbatim.optional().describe("absent if Mesos was not built from a git checkout"),
  built: verbatim.optional().describe("the build date, as Mesos reports it"),
  image: verbatim.describe("the id of the image, sha256:..."),
  upgraded: z.literal(true).optional().describe("present if the nodes ran it only after test.upgrade"),
});

const agent = z.strictObject({
  name: verbatim.describe("the key of its node or container, or else its ip:port, or unknown"),
  version: verbatim.optional().describe("as a master last listed it; absent if none did"),
  tasks: z.int().min(0).describe("tasks that ran on it, apart from those that ended before the test"),
  foreign: z.literal(true).optional().describe("present if it is not one of the cluster's agents"),
  otherVersion: z
    .literal(true)
    .optional()
    .describe("present if none of the cluster's agents had its version"),
});

const project = z.strictObject({
  commit: verbatim.describe("HEAD of the git repository in which the run started"),
  changed: z.boolean().describe("whether tracked files differed from that commit"),
});

/** The programs of a cell that may be ours, although a user of Mesos would run Mesos' own. */
export const ownParts = ["simulator", "executors", "java-binding", "cgroup-view", "marathon"] as const;

const setup = z.strictObject({
  project: quote.describe("the name of the folder in which the run started"),
  command: quote.describe("test.command as a shell would take it, with its variables not expanded"),
  cluster: verbatim.describe("the number of nodes, where they ran, and the main features"),
  system: verbatim.describe("the operating system, kernel and processor of the machine that started the run"),
  tool: verbatim.describe("the version of mesos-matrix"),
  ownParts: z.array(z.enum(ownParts)).describe("what mesos-matrix supplied in place of the real program"),
  containers: z.array(verbatim).optional().describe("the names of the user's containers, if there are any"),
  service: verbatim.optional().describe("the one of them that was the test"),
});

const cause = z.strictObject({
  id: verbatim.describe("a row of the table of causes, or unknown"),
  text: sentence.describe("one sentence"),
});

const contact = z
  .enum(["framework", "none", "unknown"])
  .optional()
  .describe("whether a new framework contacted Mesos during the test; absent if that was not observed");

const testCase = z.strictObject({
  suite: caseName,
  classname: caseName,
  name: caseName,
  outcome: z.enum(["passed", "failed", "error", "skipped"]),
  started: time.optional().describe("an estimate; absent if the JUnit file does not allow one"),
  seconds: z.number().min(0).describe("seconds, as the test's own tool says"),
  message: quote,
  detail: quote.describe("a failure's text, such as a stack trace; cut if it is long"),
  flaky: z
    .literal(true)
    .optional()
    .describe(
      "present if it passed only when its tool reran it; message and detail are of the first failure",
    ),
  expectedFailure: z
    .literal(true)
    .optional()
    .describe("present if it ran, and failed as its author expected; its outcome is then skipped"),
});

const unreadFile = z.strictObject({
  file: caseName.describe("as the pattern test.junit matched it"),
  reason: quote.describe("continues a sentence that begins with the file's name"),
});

const tests = z.strictObject({
  files: z.int().min(0).describe("JUnit files that were read"),
  total: z.int().min(0),
  failures: z.int().min(0),
  errors: z.int().min(0),
  skipped: z.int().min(0),
  flaky: z.int().min(1).optional().describe("passed cases that failed before their tool reran them"),
  expectedFailures: z.int().min(1).optional().describe("skipped cases that ran, and failed as expected"),
  cases: z.array(testCase).describe("those that did not pass first if there are too many to keep"),
});

const attempt = z.strictObject({
  verdict: z.enum(verdicts),
  reason: sentence,
  started: time,
  seconds,
  testTail: lines.describe("the last lines of the test's output in this attempt"),
  contact,
  tests: tests.optional().describe("what the JUnit files of this attempt report"),
});

const claim = z.strictObject({
  id: z.enum(claimIds),
  title: verbatim,
  outcome: z.enum(["passed", "failed", "skipped"]),
  message: sentence.describe("what was observed and, after a failure, what to do; it may have several lines"),
  blame: z
    .literal("cluster")
    .optional()
    .describe("present if it failed because of the cluster, not the framework"),
  waived: z.literal(true).optional().describe("present if the user waived it; its outcome is then skipped"),
  unverified: z
    .literal(true)
    .optional()
    .describe("present if it applies, but could not be checked; its outcome is then skipped"),
  remedy: sentence
    .optional()
    .describe("how to get an unverified claim checked, if known; the message includes it"),
});

const lane = z.strictObject({
  kind: z.enum(["leader", "framework", "task"]),
  name: quote,
  changes: z
    .array(z.strictObject({ at: time, state: verbatim }))
    .describe("a master's key or none; subscribed, disconnected or removed; a task state or unknown"),
});

const heldMessage = z.strictObject({
  kind: z.enum(["call", "event", "request", "response"]),
  type: verbatim,
  at: time.describe("when it reached the drill's proxy"),
  status: z.int().optional().describe("of a response"),
  state: verbatim.optional().describe("of an update"),
  task: quote.optional().describe("the id of the task that it is about"),
  key: quote.optional().describe("the id of its first offer, or the uuid of its update"),
});

const moment = z.strictObject({
  name: verbatim.describe("such as: after ACCEPT"),
  delivery: z.enum(["before", "after"]),
  message: heldMessage,
  lost: z
    .array(heldMessage)
    .describe("the first messages that the fault kept from arriving; exchange.jsonl has only the calls"),
});

const baseline = z.strictObject({
  folder: file.describe("the folder of one of its runs, relative to the folder of this run"),
  started: time,
  seconds: seconds.describe("until its last run had ended"),
});

const drill = z.strictObject({
  name: verbatim,
  targets: z.array(verbatim).describe("the nodes that the fault hit"),
  started: time,
  seconds: seconds.describe("from the start of the fault until it was undone"),
  ended: time.describe("when the claims were judged"),
  claims: z.array(claim),
  lanes: z.array(lane).describe("what the leading master reported over time"),
  omittedLanes: z.int().min(0).describe("frameworks and tasks that are left out of lanes"),
  moment: moment.optional().describe("present if the fault came at a message"),
  baseline: baseline.optional().describe("present if the test also ran without the fault"),
});

const messageId = z.int().min(0).optional();

const finding = z.strictObject({
  text: sentence.describe("one sentence"),
  message: messageId.describe("id in this cell's exchange.jsonl; absent if the message was never sent"),
  counterpart: messageId.describe("id of the corresponding message in the other cell's exchange.jsonl"),
  change: z
    .strictObject({ since: verbatim, fact: verbatim, source: verbatim })
    .optional()
    .describe("the known change between the two releases that accounts for it"),
  reaction: messageId.describe("id of the call with which the framework reacted"),
  tie: z
    .enum(["stopped", "named"])
    .optional()
    .describe("present if the test stopped at it, or if its failure names it"),
  case: caseName.optional().describe("the failed test case that it is tied to"),
  confirmed: z
    .literal(true)
    .optional()
    .describe("present if an earlier attempt failed at it too, which makes it a cause rather than a lead"),
});

const difference = z.strictObject({
  against: z.strictObject({ name: z.string().regex(/^[a-z0-9-]{1,40}$/), displayName: verbatim }),
  outcome: z
    .enum(["found", "minor", "none", "unknown"])
    .describe(
      "found: the first finding had an effect; minor: no finding visibly had one; none: both records are complete, and nothing differs; unknown: a record is incomplete",
    ),
  findings: z.array(finding).describe("the most relevant first"),
  omitted: z.int().min(1).optional().describe("how many further findings were left out"),
  notes: z.array(sentence).describe("what the records lack, and how the framework's own calls differed"),
});

const refusal = z.strictObject({
  text: sentence.describe("what was refused, with Mesos' status and words"),
  message: z.int().min(0).describe("id of the last such message in this cell's exchange.jsonl"),
  count: z.int().min(1),
});

const failedTask = z.strictObject({
  task: quote.describe("the id of one such task"),
  state: verbatim,
  reason: verbatim.describe("such as REASON_CONTAINER_LAUNCH_FAILED; may be empty"),
  message: quote.describe("Mesos' words; may be empty"),
  lastLine: quote.describe("from the task's sandbox; may be empty"),
  count: z.int().min(1),
});

const cell = z.strictObject({
  index: z.int().min(0).describe("index among all cells of the run, counted from 0"),
  name: z
    .string()
    .regex(/^[a-z0-9-]{1,40}$/)
    .describe("name of its stack, containers and folder"),
  displayName: verbatim,
  coordinates: z.record(verbatim, verbatim).describe("its value on each axis, in the order of the axes"),
  fingerprint: z
    .string()
    .regex(/^[0-9a-f]{16}$/)
    .describe("hash of its cluster and test: equal ones may use its verdict again"),
  simulated: z.boolean().describe("whether the Mesos in it is the simulator"),
  sweep: z
    .literal(true)
    .optional()
    .describe("present if it stands for a sweep whose steps never became known; every shard then has it"),
  images: z.array(image).describe("empty when the run ended before they were found"),
  builds: z.array(build).optional().describe("what the masters and agents reported about themselves"),
  agents: z.array(agent).optional().describe("those that the masters knew during the test, by name"),
  project: project.optional().describe("absent if the run did not start in a git repository"),
  setup: setup
    .optional()
    .describe("absent if no cluster was planned for it, and in reports of earlier releases"),
  verdict: z.enum(verdicts),
  reason: sentence.describe("why, in words; usually empty when it passed"),
  exitCode: z.int().describe("the exit code that this cell alone would give"),
  cause: cause.nullable().describe("why a cell did not pass, as far as its evidence shows"),
  kept: z.boolean().describe("whether its cluster was left running on purpose"),
  cluster: z
    .string()
    .regex(/^[a-z0-9-]{1,40}$/)
    .optional()
    .describe("with --reuse, or in a sweep: the name of its stack and containers, if not that of its folder"),
  reused: z.boolean().optional().describe("with --reuse: whether its cluster existed before the cell began"),
  attempts: z.array(attempt).describe("attempts before the last one, in their order"),
  started: time.nullable().describe("null: it was never started"),
  seconds: seconds.describe("seconds of all its phases except turn, the wait for other cells' tests"),
  phases: z.array(phaseSpan).describe("in the order in which they began"),
  events: z.array(event).describe("what happened, in time order"),
  testTail: lines.describe("the last lines of the test's output"),
  tests: tests.nullable().describe("what the JUnit files of the test report; null: there are none"),
  unreadJunit: z
    .array(unreadFile)
    .optional()
    .describe("present if JUnit files could not be read or were left out, so that tests is incomplete"),
  drill: drill.optional().describe("present if a drill was performed"),
  logs: z.array(z.strictObject({ file, tail: lines })).describe("the last lines of the containers' logs"),
  evidence: z.array(file).describe("every file that was kept, sorted"),
  warnings: z.array(sentence).describe("what went wrong without changing the verdict"),
  warningIds: z
    .array(z.enum(warningIds))
    .optional()
    .describe("the id of each warning, in the same order; absent if the cell never started, and up to 0.5.0"),
  contact,
  reached: z
    .boolean()
    .optional()
    .describe("whether a request of the test led to Mesos; absent if that was not observed"),
  untested: z
    .literal(true)
    .optional()
    .describe(
      "present if the test exited with 0, but did not reach Mesos, ran no test case, ran tasks only on another version, or had a framework only elsewhere in the run",
    ),
  unverified: z
    .literal(true)
    .optional()
    .describe("present if the test exited with 0, but some of the evidence for a pass could not be gathered"),
  failedTasks: z
    .array(failedTask)
    .optional()
    .describe("for a cell that did not pass: the ways in which tasks failed, the latest first; at most 10"),
  refusals: z
    .array(refusal)
    .optional()
    .describe(
      "for a failed cell: the 4xx and 5xx responses and ERROR events, the latest first; at most 30 kinds",
    ),
  difference: difference
    .optional()
    .describe("for a failed cell: how its exchange with Mesos differs from that of the nearest passing cell"),
  changes: difference
    .optional()
    .describe(
      "for a passing cell that is not a release: what its framework saw differently than on a release",
    ),
  confirm: verbatim.optional().describe("for a cell that failed once: the command that would confirm a lead"),
});

/** The schema of `report.json`. */
export const runReportSchema = z.strictObject({
  schema: z.literal(reportSchema),
  run: verbatim.min(1),
  matrix: verbatim.min(1),
  out: verbatim.describe("the run's folder on the machine that wrote this"),
  started: time,
  ended: time,
  images: z
    .strictObject({ started: time, seconds })
    .nullable()
    .describe("until the last cell's images were prepared; null: the run ended before the first cell's were"),
  total: z.int().min(0).describe("cells of the run, those of all its shards together"),
  cells: z.array(cell).describe("by index"),
  warnings: z.array(sentence),
  exitCode: z.int(),
  strict: z.literal(true).optional().describe("present if the run used --strict"),
  untested: z.literal("fail").optional().describe("present if the matrix has test.untested: fail"),
});

export type * from "./report-types";

/** The JSON Schema of `report.json`. */
export function reportJsonSchema(): object {
  return { title: "mesos-matrix run report", ...z.toJSONSchema(runReportSchema) };
}
