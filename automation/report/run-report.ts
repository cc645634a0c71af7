import { z } from "zod";
import { claimIds } from "../../core/model/spec/drill-spec";
import { caseName, quote, sentence, verbatim } from "../../core/validation/free-text";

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
  // Only in reports up to 0.10.0.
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

const time = z.string().regex(/^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z$/);
const seconds = z.number().min(0);
const lines = z.array(quote);

const file = z
  .string()
  .max(4096)
  .regex(/^(?!(?:.*\/)?\.\.?(?:\/|$))[a-z0-9-]+(?:\/[^/\0]+)+$/);

const phaseSpan = z.strictObject({
  phase: z.enum(phases).describe("The phase's name. `turn` is the wait for other cells' tests."),
  started: time.describe("When the phase began."),
  seconds: seconds.describe("How long the phase took."),
});

const event = z.strictObject({
  at: time.describe("When it happened."),
  source: verbatim.describe("The phase or node that reported it."),
  text: sentence.describe("What happened."),
});

const image = z.strictObject({
  role: verbatim.describe("Which nodes ran it, such as `zookeeper`, `masters` or `agents[0]`."),
  reference: verbatim.describe("The image's name and tag."),
  id: verbatim.describe("The image's id, `sha256:...`."),
  simulated: z.boolean().describe("Whether the image is the simulator."),
  sameCommit: z
    .strictObject({
      version: verbatim.describe("The version that was requested."),
      as: verbatim.describe("The version for which the image was made."),
    })
    .optional()
    .describe("Set if the image was made for another tag of the same commit."),
});

const build = z.strictObject({
  role: z.enum(["masters", "agents"]).describe("Which nodes ran it."),
  version: verbatim.describe("The version that they reported."),
  commit: verbatim
    .optional()
    .describe("The build's commit. Absent if Mesos was not built from a git checkout."),
  built: verbatim.optional().describe("The build's date, as Mesos reports it."),
  image: verbatim.describe("The image's id, `sha256:...`."),
  upgraded: z.literal(true).optional().describe("Set if the nodes ran this build only after `test.upgrade`."),
});

const agent = z.strictObject({
  name: verbatim.describe("The key of its node or container, or else its `ip:port`, or `unknown`."),
  version: verbatim.optional().describe("Its version, as a master last listed it. Absent if none did."),
  tasks: z.int().min(0).describe("How many tasks ran on it, apart from those that ended before the test."),
  foreign: z
    .literal(true)
    .optional()
    .describe("Set if it is not one of the cluster's agents, but for example one of your containers."),
  otherVersion: z.literal(true).optional().describe("Set if none of the cluster's agents had its version."),
});

const project = z.strictObject({
  commit: verbatim.describe("The hash of `HEAD`."),
  changed: z.boolean().describe("Whether tracked files differed from that commit."),
});

/** The programs of a cell that may be ours, although a user of Mesos would run Mesos' own. */
export const ownParts = ["simulator", "executors", "java-binding", "cgroup-view", "marathon"] as const;

const setup = z.strictObject({
  project: quote.describe("The name of the folder in which the run started."),
  command: quote.describe("`test.command` as a shell would take it, with its variables not expanded."),
  cluster: verbatim.describe("The number of nodes, where they ran, and the main features."),
  system: verbatim.describe(
    "The operating system, kernel and processor of the machine that started the run.",
  ),
  tool: verbatim.describe("The version of mesos-matrix."),
  ownParts: z.array(z.enum(ownParts)).describe("What mesos-matrix supplied in place of the real program."),
  containers: z.array(verbatim).optional().describe("The names of your own containers, if there are any."),
  service: verbatim.optional().describe("The container that was the test, with `test.service`."),
  addressIn: z
    .array(verbatim)
    .optional()
    .describe(
      "The variables in `test.env` whose values contain an address of the cluster, if there are any.",
    ),
  writable: z
    .array(quote)
    .optional()
    .describe("The files and folders of the host that its containers could write to, if there are any."),
});

const cause = z.strictObject({
  id: verbatim.describe("The id of a known cause (docs/contributing/formats.md), or `unknown`."),
  text: sentence.describe("The explanation, in one sentence."),
});

const answer = z.strictObject({
  kind: z
    .enum(["cause", "lead", "likely cause", "hint"])
    .describe("How well the evidence supports it (docs/glossary.md)."),
  text: sentence.describe("The explanation."),
  case: caseName.optional().describe("The failed test case that it explains, if that is known."),
});

const contact = z.enum(["framework", "none", "unknown"]).optional();

const testCase = z.strictObject({
  suite: caseName.describe("The name of the case's suite."),
  classname: caseName.describe("The case's class or module."),
  name: caseName.describe("The case's own name."),
  started: time.optional().describe("An estimate of when the case began, if the file allows one."),
  seconds: z.number().min(0).describe("How long the case took, according to the test's tool."),
  outcome: z.enum(["passed", "failed", "error", "skipped"]).describe("How the case ended."),
  message: quote.describe("Why the case failed or was skipped."),
  detail: quote.describe("A failure's text, such as a stack trace. Long texts are cut."),
  flaky: z
    .literal(true)
    .optional()
    .describe(
      "Set if the case passed only when its tool reran it. `message` and `detail` describe the first failure.",
    ),
  expectedFailure: z
    .literal(true)
    .optional()
    .describe("Set if the case failed as its author expected. Its outcome is then `skipped`."),
});

const unreadFile = z.strictObject({
  file: caseName.describe("The path that `test.junit` matched."),
  reason: quote.describe("The rest of a sentence that begins with the file's name."),
});

const tests = z.strictObject({
  files: z.int().min(0).describe("How many files were read."),
  total: z.int().min(0).describe("How many cases they list."),
  failures: z.int().min(0).describe("How many cases failed."),
  errors: z.int().min(0).describe("How many cases ended with an error."),
  skipped: z.int().min(0).describe("How many cases were skipped."),
  flaky: z
    .int()
    .min(1)
    .optional()
    .describe("How many of the passed cases failed before their tool reran them."),
  expectedFailures: z
    .int()
    .min(1)
    .optional()
    .describe("How many of the skipped cases ran, and failed as expected."),
  cases: z
    .array(testCase)
    .describe("The cases. If there are too many to keep, those that did not pass come first."),
});

const attempt = z.strictObject({
  verdict: z.enum(verdicts).describe("How the attempt ended."),
  reason: sentence.describe("Why the attempt got its verdict."),
  started: time.describe("When the attempt began."),
  seconds: seconds.describe("How long the attempt took."),
  testTail: lines.describe("The last lines of the test's output."),
  contact: contact.describe("Whether a new framework contacted Mesos. Absent if that was not observed."),
  tests: tests.optional().describe("The results in the attempt's JUnit files."),
  machine: verbatim.optional().describe("The machine or hosts that ran the attempt's cluster."),
});

const claim = z.strictObject({
  id: z.enum(claimIds).describe("The id to list under `waive`."),
  title: verbatim.describe("A short description of the claim."),
  outcome: z.enum(["passed", "failed", "skipped"]).describe("Whether the claim held."),
  message: sentence.describe(
    "The observed result, plus a remedy if the claim failed. May span several lines.",
  ),
  blame: z
    .literal("cluster")
    .optional()
    .describe("Set if the claim failed because of the cluster, not the framework."),
  waived: z.literal(true).optional().describe("Set if the claim was waived. Its outcome is then `skipped`."),
  unverified: z
    .literal(true)
    .optional()
    .describe("Set if the claim applies, but could not be checked. Its outcome is then `skipped`."),
  remedy: sentence
    .optional()
    .describe("How to get an unverified claim checked, if known. The message includes it."),
});

const lane = z.strictObject({
  kind: z.enum(["leader", "framework", "task"]).describe("The kind of object that this lane tracks."),
  name: quote.describe("The lane's label."),
  changes: z
    .array(
      z.strictObject({
        at: time.describe("When the state was observed."),
        state: verbatim.describe(
          "A master's name or `none`; `subscribed`, `inactive`, `disconnected` or `removed`; a task's state or `unknown`.",
        ),
      }),
    )
    .describe("The states, in time order."),
});

const heldMessage = z.strictObject({
  kind: z
    .enum(["call", "event", "request", "response"])
    .describe("A call or event of the scheduler API, or an HTTP request or response."),
  type: verbatim.describe("The message's type, such as `ACCEPT`."),
  at: time.describe("When the message reached the proxy."),
  status: z.int().optional().describe("A response's HTTP status."),
  state: verbatim.optional().describe("The task's state in an update."),
  task: quote.optional().describe("The id of the task that the message is about."),
  key: quote.optional().describe("The id of the message's first offer, or the uuid of its update."),
});

const moment = z.strictObject({
  name: verbatim.describe("The moment in words, such as `after ACCEPT`."),
  delivery: z
    .enum(["before", "after"])
    .describe("Whether the fault began before or after the message was delivered."),
  message: heldMessage.describe("The message that triggered the fault."),
  lost: z
    .array(heldMessage)
    .describe("The first messages that the fault kept from arriving. `exchange.jsonl` has only the calls."),
});

const baseline = z.strictObject({
  folder: file.describe("The folder of one of them, relative to the run's folder."),
  started: time.describe("When the first began."),
  seconds: seconds.describe("The time until the last had ended."),
});

const drill = z.strictObject({
  name: verbatim.describe("The drill's name, such as `leader-dies`."),
  targets: z.array(verbatim).describe("The nodes that the fault hit."),
  started: time.describe("When the fault began."),
  seconds: seconds.describe("The time until the fault was undone."),
  ended: time.describe("When the claims were judged."),
  claims: z.array(claim).describe("The checks of the recovery."),
  lanes: z.array(lane).describe("Timelines of the state reported by the leading master."),
  omittedLanes: z.int().min(0).describe("How many frameworks and tasks are left out of `lanes`."),
  moment: moment.optional().describe("Set if the fault came at a message."),
  baseline: baseline.optional().describe("Set if the test also ran without the fault."),
});

const messageId = z.int().min(0).optional();

const finding = z.strictObject({
  text: sentence.describe("The difference, in one sentence."),
  message: messageId.describe(
    "The message's id in this cell's `exchange.jsonl`. Absent if it was never sent.",
  ),
  counterpart: messageId.describe("The id of the corresponding message in the other cell."),
  change: z
    .strictObject({
      since: verbatim.describe("The first version with the change."),
      fact: verbatim.describe("A description of the change."),
      source: verbatim.describe("The source that documents the change."),
    })
    .optional()
    .describe("The change in Mesos that accounts for the difference."),
  reaction: messageId.describe("The id of the call with which the framework reacted."),
  tie: z
    .enum(["stopped", "named"])
    .optional()
    .describe("Set if the test stopped at this difference, or if its failure names it."),
  case: caseName.optional().describe("The failed test case that the difference is tied to."),
  confirmed: z
    .literal(true)
    .optional()
    .describe("Set if an earlier attempt failed here too, which makes this a cause rather than a lead."),
});

const difference = z.strictObject({
  against: z
    .strictObject({
      name: z
        .string()
        .regex(/^[a-z0-9-]{1,40}$/)
        .describe("That cell's subfolder in the run's folder."),
      displayName: verbatim.describe("That cell's name in output."),
    })
    .describe("The cell that this one was compared with."),
  outcome: z
    .enum(["found", "minor", "none", "unknown"])
    .describe(
      "It is `found` if the first finding had an effect, and `minor` if no finding visibly had one. Without findings, it is `none` if both records are complete, and `unknown` if one is missing or incomplete.",
    ),
  findings: z.array(finding).describe("The differences, the most relevant first."),
  omitted: z.int().min(1).optional().describe("How many further findings were left out."),
  notes: z
    .array(sentence)
    .describe("Notes on gaps in the recordings, and on differences in the framework's own calls."),
});

const refusal = z.strictObject({
  text: sentence.describe("What was refused, with Mesos' status and message."),
  message: z.int().min(0).describe("The id of the last such message in the cell's `exchange.jsonl`."),
  count: z.int().min(1).describe("How often Mesos sent it."),
});

const failedTask = z.strictObject({
  task: quote.describe("The id of one such task."),
  state: verbatim.describe("Its final state, such as `TASK_FAILED`."),
  reason: verbatim.describe("Mesos' reason, such as `REASON_CONTAINER_LAUNCH_FAILED`. May be empty."),
  message: quote.describe("Mesos' message. May be empty."),
  lastLine: quote.describe("The last line of output in its sandbox. May be empty."),
  count: z.int().min(1).describe("How many tasks failed in this way."),
});

const cell = z.strictObject({
  index: z.int().min(0).describe("The cell's position among all cells of the run, counted from 0."),
  name: z
    .string()
    .regex(/^[a-z0-9-]{1,40}$/)
    .describe("The cell's subfolder in the run's folder, and usually its cluster's name."),
  displayName: verbatim.describe("The cell's name in output, such as `mesos=1.11.0`."),
  coordinates: z
    .record(verbatim, verbatim)
    .describe("The cell's value on each axis, in the order of the axes."),
  fingerprint: z
    .string()
    .regex(/^[0-9a-f]{16}$/)
    .describe("A hash of the cell's cluster and test. A cell with the same hash may reuse the verdict."),
  simulated: z.boolean().describe("Whether the cell ran the simulator instead of Mesos."),
  sweep: z
    .literal(true)
    .optional()
    .describe("Set if the cell stands for a sweep whose steps never became known. Every shard then has it."),
  images: z.array(image).describe("The cluster's images. Empty if the run ended before they were found."),
  builds: z.array(build).optional().describe("What the masters and agents reported about themselves."),
  agents: z.array(agent).optional().describe("The agents that the masters knew during the test, by name."),
  project: project.optional().describe("The code that was tested. Absent outside a git repository."),
  setup: setup
    .optional()
    .describe("How the test was run. Absent if no cluster was planned, and in reports of earlier releases."),
  verdict: z.enum(verdicts).describe("How the cell ended."),
  reason: sentence.describe("Why the cell got its verdict. Usually empty if it passed."),
  exitCode: z.int().describe("The exit code that this cell alone would give."),
  cause: cause
    .nullable()
    .describe(
      "The known problem that the cell's evidence matches. The summary calls it a likely cause, a lead or a hint.",
    ),
  kept: z.boolean().describe("Whether the cluster was left running on purpose."),
  cluster: z
    .string()
    .regex(/^[a-z0-9-]{1,40}$/)
    .optional()
    .describe("The cluster's name if it differs from `name`, as with `reuse` or in a sweep."),
  reused: z.boolean().optional().describe("With `reuse`, whether the cluster existed before the cell began."),
  machine: verbatim
    .optional()
    .describe("The machine or hosts that ran the cluster. Absent for this machine."),
  attempts: z.array(attempt).describe("The attempts before the last one."),
  started: time.nullable().describe("When the cell began. Null if it never did."),
  seconds: seconds.describe("The length of all phases except `turn`."),
  phases: z.array(phaseSpan).describe("The phases, in the order in which they began."),
  events: z.array(event).describe("What happened, in time order."),
  testTail: lines.describe("The last lines of the test's output, which may contain terminal escapes."),
  tests: tests.nullable().describe("The results in the test's JUnit files. Null without such files."),
  unreadJunit: z
    .array(unreadFile)
    .optional()
    .describe("The JUnit files whose results are missing from `tests`."),
  drill: drill.optional().describe("The drill, if one was performed."),
  logs: z
    .array(
      z.strictObject({
        file: file.describe("The whole log, relative to the run's folder."),
        tail: lines.describe("The last lines, which may contain terminal escapes."),
      }),
    )
    .describe("The ends of the containers' logs."),
  evidence: z.array(file).describe("Every file that was kept, sorted and relative to the run's folder."),
  warnings: z.array(sentence).describe("What went wrong without changing the verdict."),
  warningIds: z
    .array(z.enum(warningIds))
    .optional()
    .describe(
      "The id of each warning, in the same order. Absent if the cell never started, and up to 0.5.0.",
    ),
  contact: contact.describe(
    "Whether a new framework contacted Mesos during the test. Absent if that was not observed.",
  ),
  reached: z
    .boolean()
    .optional()
    .describe("Whether a request of the test led to Mesos. Absent if that was not observed."),
  untested: z
    .literal(true)
    .optional()
    .describe(
      "Set if the test exited with 0, but did not reach Mesos, ran no test case, ran tasks only on another version, or had a framework only in other cells.",
    ),
  unverified: z
    .literal(true)
    .optional()
    .describe(
      "Set if the test exited with 0, but some of the evidence for a pass could not be gathered. Also set if it failed, but may not have had the run's files or images.",
    ),
  failedTasks: z
    .array(failedTask)
    .optional()
    .describe("For a cell that did not pass, up to 10 ways in which tasks failed, the latest first."),
  refusals: z
    .array(refusal)
    .optional()
    .describe("For a failed cell, up to 30 kinds of error that Mesos sent, the latest first."),
  difference: difference
    .optional()
    .describe("For a failed cell, how its messages differ from those of the nearest passing cell."),
  confounders: z
    .array(sentence)
    .optional()
    .describe(
      "For a failed cell, what else may explain why the nearest passing cell had another result. No difference is then a cause.",
    ),
  changes: difference
    .optional()
    .describe("For a passing cell that is not a release, how its messages differ from those on a release."),
  answers: z
    .array(answer)
    .optional()
    .describe(
      "Why the cell did not pass, in the words and the order of the summary. Absent if nothing explains it.",
    ),
  confirm: verbatim
    .optional()
    .describe("For a cell that failed once, the command that would confirm a lead."),
});

/** The schema of `report.json`, from which the build also generates the report's types. */
export const runReportSchema = z
  .strictObject({
    schema: z.literal(reportSchema).describe("The version of the report's format."),
    run: verbatim.min(1).describe("The run's id."),
    matrix: verbatim.min(1).describe("The matrix's name."),
    out: verbatim.describe(
      "The run's folder, with `junit.xml`, the other reports and a subfolder for each cell.",
    ),
    started: time.describe("When the run began."),
    ended: time.describe("When the run ended."),
    images: z
      .strictObject({
        started: time.describe("When it began."),
        seconds: seconds.describe("How long it took."),
      })
      .nullable()
      .describe(
        "The preparation of all cells' images. Null if the run ended before the first cell had its images.",
      ),
    total: z.int().min(0).describe("The number of cells in all of the run's shards."),
    cells: z.array(cell).describe("The cells' results, in the matrix's order."),
    warnings: z.array(sentence).describe("What went wrong outside the cells."),
    exitCode: z
      .int()
      .describe(
        "The exit code of `mesos-matrix run`: 0 for success, 4 if a cluster was not ready, 5 if a test failed, 130 if interrupted.",
      ),
    strict: z.literal(true).optional().describe("Set if the run had the option `strict`."),
    untested: z
      .enum(["fail", "warn"])
      .optional()
      .describe("The matrix's `test.untested`. Reports up to 0.10.0 have it only if it was `fail`."),
  })
  .describe(
    "The results of a run, as in its `report.json`. Times are in UTC, such as `2025-01-31T12:00:00.000Z`, and seconds come from a monotonic clock.",
  );

export type * from "./report-types.generated";

/** The JSON Schema of `report.json`. */
export function reportJsonSchema(): object {
  return { title: "mesos-matrix run report", ...z.toJSONSchema(runReportSchema) };
}
