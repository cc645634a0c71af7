// The report's types are written out, because those that zod infers have neither names nor descriptions in an editor.
// test/unit/library/report-types.ts compares them with the schema in run-report.ts.
/* eslint-disable @typescript-eslint/consistent-type-definitions -- released scripts may assign these to a Record, which an interface does not allow */
import type { ClaimId } from "../../core/config/drills/drill-spec";

/** The results of a run, as in its `report.json`. Times are in UTC, such as `2025-01-31T12:00:00.000Z`. */
export type RunReport = {
  /** The version of the report's format. */
  readonly schema: 1;
  /** The run's id. */
  readonly run: string;
  /** The matrix's name. */
  readonly matrix: string;
  /** The run's folder, with `junit.xml`, the other reports and a subfolder for each cell. */
  readonly out: string;
  /** When the run began. */
  readonly started: string;
  /** When the run ended. */
  readonly ended: string;
  /** The preparation of all cells' images. Null if the run ended before the first cell had its images. */
  readonly images: TimeSpan | null;
  /** The number of cells in all of the run's shards. */
  readonly total: number;
  /** The cells' results, in the matrix's order. */
  readonly cells: readonly CellResult[];
  /** What went wrong outside the cells. */
  readonly warnings: readonly string[];
  /**
   * The exit code of `mesos-matrix run`: 0 for success, 4 if a cluster was not ready, 5 if a test failed, 130 if
   * interrupted.
   */
  readonly exitCode: number;
  /** Set if the run had the option `strict`. */
  readonly strict?: true | undefined;
  /** Set if the matrix has `test.untested: "fail"`. */
  readonly untested?: "fail" | undefined;
};

/** The result of one cell. */
export type CellResult = {
  /** The cell's position among all cells of the run, counted from 0. */
  readonly index: number;
  /** The cell's subfolder in the run's folder, and usually its cluster's name. */
  readonly name: string;
  /** The cell's name in output, such as `mesos=1.11.0`. */
  readonly displayName: string;
  /** The cell's value on each axis. */
  readonly coordinates: Readonly<Record<string, string>>;
  /** A hash of the cell's cluster and test. */
  readonly fingerprint: string;
  /** Whether the cell ran the simulator instead of Mesos. */
  readonly simulated: boolean;
  /** Set if the cell stands for a sweep whose steps never became known. */
  readonly sweep?: true | undefined;
  /** The cluster's images. Empty if the run ended before they were found. */
  readonly images: readonly CellImage[];
  /** What the masters and agents reported about themselves. */
  readonly builds?: readonly Build[] | undefined;
  /** The agents that the masters knew during the test. */
  readonly agents?: readonly CellAgent[] | undefined;
  /** The code that was tested. Absent outside a git repository. */
  readonly project?: ProjectState | undefined;
  /** How the test was run. Absent if no cluster was planned. */
  readonly setup?: Setup | undefined;
  /** How the cell ended. */
  readonly verdict: Verdict;
  /** Why the cell got its verdict. Usually empty if it passed. */
  readonly reason: string;
  /** The exit code that this cell alone would give. */
  readonly exitCode: number;
  /** Why the cell did not pass, as far as its evidence shows. */
  readonly cause: LikelyCause | null;
  /** Whether the cluster was left running on purpose. */
  readonly kept: boolean;
  /** The cluster's name if it differs from `name`, as with `reuse` or in a sweep. */
  readonly cluster?: string | undefined;
  /** With `reuse`, whether the cluster existed before the cell began. */
  readonly reused?: boolean | undefined;
  /** The attempts before the last one. */
  readonly attempts: readonly EarlierAttempt[];
  /** When the cell began. Null if it never did. */
  readonly started: string | null;
  /** The length of all phases except `turn`. */
  readonly seconds: number;
  /** The phases, in the order in which they began. */
  readonly phases: readonly PhaseSpan[];
  /** What happened, in time order. */
  readonly events: readonly CellEvent[];
  /** The last lines of the test's output, which may contain terminal escapes. */
  readonly testTail: readonly string[];
  /** The results in the test's JUnit files. Null without such files. */
  readonly tests: CellTests | null;
  /** The JUnit files whose results are missing from `tests`. */
  readonly unreadJunit?: readonly UnreadFile[] | undefined;
  /** The drill, if one was performed. */
  readonly drill?: DrillResult | undefined;
  /** The ends of the containers' logs. */
  readonly logs: readonly LogTail[];
  /** Every file that was kept, relative to the run's folder. */
  readonly evidence: readonly string[];
  /** What went wrong without changing the verdict. */
  readonly warnings: readonly string[];
  /** The id of each warning, in the same order. Absent if the cell never started. */
  readonly warningIds?: readonly WarningId[] | undefined;
  /** Whether a new framework contacted Mesos during the test. Absent if that was not observed. */
  readonly contact?: Contact | undefined;
  /** Whether a request of the test led to Mesos. Absent if that was not observed. */
  readonly reached?: boolean | undefined;
  /** Set if the test exited with 0, but did not reach Mesos, ran no test case, or had a framework only in other cells. */
  readonly untested?: true | undefined;
  /** Set if the test exited with 0, but some of the evidence for a pass could not be gathered. */
  readonly unverified?: true | undefined;
  /** For a cell that did not pass, up to 10 ways in which tasks failed, the latest first. */
  readonly failedTasks?: readonly FailedTask[] | undefined;
  /** For a failed cell, up to 30 kinds of error that Mesos sent, the latest first. */
  readonly refusals?: readonly MesosRefusal[] | undefined;
  /** For a failed cell, how its messages differ from those of the nearest passing cell. */
  readonly difference?: CellDifference | undefined;
  /** For a passing cell that is not a release, how its messages differ from those on a release. */
  readonly changes?: CellDifference | undefined;
  /** For a cell that failed once, the command that would confirm a lead. */
  readonly confirm?: string | undefined;
};

/** How a cell ended (docs/matrix.md). */
export type Verdict =
  | "passed"
  | "flaky"
  | "failed"
  | "not-ready"
  | "error"
  | "refused"
  | "interrupted"
  | "skipped";

/** The kind of a cell's warning. Unlike the warning's text, it never changes. */
export type WarningId =
  | "rule"
  | "allowed-rule"
  | "replaced-cluster"
  | "no-framework"
  | "no-junit"
  | "ignored-failures"
  | "omitted-steps"
  | "encrypted-exchange"
  | "incomplete-exchange"
  | "incomplete-log"
  | "incomplete-evidence"
  | "unanswered-node"
  | "restarted-container"
  | "test-files"
  | "unfiltered-file"
  | "other";

/** Whether a new framework contacted Mesos during a test. */
export type Contact = "framework" | "none" | "unknown";

/** A measured part of a run. */
export type TimeSpan = {
  /** When it began. */
  readonly started: string;
  /** How long it took. */
  readonly seconds: number;
};

/** A measured phase of a cell. */
export type PhaseSpan = {
  /** The phase's name. `turn` is the wait for other cells' tests. */
  readonly phase: "images" | "create" | "ready" | "turn" | "test" | "destroy";
  /** When the phase began. */
  readonly started: string;
  /** How long the phase took. */
  readonly seconds: number;
};

/** An entry in a cell's timeline. */
export type CellEvent = {
  /** When it happened. */
  readonly at: string;
  /** The phase or node that reported it. */
  readonly source: string;
  /** What happened. */
  readonly text: string;
};

/** An attempt at a cell that was then retried. */
export type EarlierAttempt = {
  /** How the attempt ended. */
  readonly verdict: Verdict;
  /** Why the attempt got its verdict. */
  readonly reason: string;
  /** When the attempt began. */
  readonly started: string;
  /** How long the attempt took. */
  readonly seconds: number;
  /** The last lines of the test's output. */
  readonly testTail: readonly string[];
  /** Whether a new framework contacted Mesos. Absent if that was not observed. */
  readonly contact?: Contact | undefined;
  /** The results in the attempt's JUnit files. */
  readonly tests?: CellTests | undefined;
};

/** An image that some of a cell's nodes ran. */
export type CellImage = {
  /** Which nodes ran it, such as `zookeeper`, `masters` or `agents[0]`. */
  readonly role: string;
  /** The image's name and tag. */
  readonly reference: string;
  /** The image's id, `sha256:...`. */
  readonly id: string;
  /** Whether the image is the simulator. */
  readonly simulated: boolean;
  /** Set if the image was made for another tag of the same commit. */
  readonly sameCommit?: SameCommit | undefined;
};

/** Two tags of one commit of Mesos. */
export type SameCommit = {
  /** The version that was requested. */
  readonly version: string;
  /** The version for which the image was made. */
  readonly as: string;
};

/** A build of Mesos that some of a cell's nodes ran. */
export type Build = {
  /** Which nodes ran it. */
  readonly role: "masters" | "agents";
  /** The version that they reported. */
  readonly version: string;
  /** The build's commit. Absent if Mesos was not built from a git checkout. */
  readonly commit?: string | undefined;
  /** The build's date, as Mesos reports it. */
  readonly built?: string | undefined;
  /** The image's id, `sha256:...`. */
  readonly image: string;
  /** Set if the nodes ran this build only after `test.upgrade`. */
  readonly upgraded?: true | undefined;
};

/** An agent that was registered during a cell's test. */
export type CellAgent = {
  /** The key of its node or container, or else its `ip:port`, or `unknown`. */
  readonly name: string;
  /** Its version, as a master last listed it. Absent if none did. */
  readonly version?: string | undefined;
  /** How many tasks ran on it, apart from those that ended before the test. */
  readonly tasks: number;
  /** Set if it is not one of the cluster's agents, but for example one of your containers. */
  readonly foreign?: true | undefined;
  /** Set if none of the cluster's agents had its version. */
  readonly otherVersion?: true | undefined;
};

/** The git repository in which a run started. */
export type ProjectState = {
  /** The hash of `HEAD`. */
  readonly commit: string;
  /** Whether tracked files differed from that commit. */
  readonly changed: boolean;
};

/** The command, cluster and machine of a cell's test. */
export type Setup = {
  /** The name of the folder in which the run started. */
  readonly project: string;
  /** `test.command` as a shell would take it, with its variables not expanded. */
  readonly command: string;
  /** The number of nodes, where they ran, and the main features. */
  readonly cluster: string;
  /** The operating system, kernel and processor of the machine that started the run. */
  readonly system: string;
  /** The version of mesos-matrix. */
  readonly tool: string;
  /** What mesos-matrix supplied in place of the real program. */
  readonly ownParts: readonly ("simulator" | "executors" | "java-binding" | "cgroup-view" | "marathon")[];
  /** The names of your own containers, if there are any. */
  readonly containers?: readonly string[] | undefined;
  /** The container that was the test, with `test.service`. */
  readonly service?: string | undefined;
};

/** The results from a cell's JUnit files. */
export type CellTests = {
  /** How many files were read. */
  readonly files: number;
  /** How many cases they list. */
  readonly total: number;
  /** How many cases failed. */
  readonly failures: number;
  /** How many cases ended with an error. */
  readonly errors: number;
  /** How many cases were skipped. */
  readonly skipped: number;
  /** How many of the passed cases failed before their tool reran them. */
  readonly flaky?: number | undefined;
  /** How many of the skipped cases ran, and failed as expected. */
  readonly expectedFailures?: number | undefined;
  /** The cases. If there are too many to keep, those that did not pass come first. */
  readonly cases: readonly TestCase[];
};

/** A case in a JUnit file. */
export type TestCase = {
  /** The name of the case's suite. */
  readonly suite: string;
  /** The case's class or module. */
  readonly classname: string;
  /** The case's own name. */
  readonly name: string;
  /** How the case ended. */
  readonly outcome: "passed" | "failed" | "error" | "skipped";
  /** An estimate of when the case began, if the file allows one. */
  readonly started?: string | undefined;
  /** How long the case took, according to the test's tool. */
  readonly seconds: number;
  /** Why the case failed or was skipped. */
  readonly message: string;
  /** A failure's text, such as a stack trace. Long texts are cut. */
  readonly detail: string;
  /** Set if the case passed only when its tool reran it. `message` and `detail` describe the first failure. */
  readonly flaky?: true | undefined;
  /** Set if the case failed as its author expected. Its outcome is then `skipped`. */
  readonly expectedFailure?: true | undefined;
};

/** A JUnit file whose results are missing from a cell's `tests`. */
export type UnreadFile = {
  /** The path that `test.junit` matched. */
  readonly file: string;
  /** The rest of a sentence that begins with the file's name. */
  readonly reason: string;
};

/** An explanation of a failure. */
export type LikelyCause = {
  /** The id of a known cause (docs/contributing/formats.md), or `unknown`. */
  readonly id: string;
  /** The explanation, in one sentence. */
  readonly text: string;
};

/** The end of a container's log. */
export type LogTail = {
  /** The whole log, relative to the run's folder. */
  readonly file: string;
  /** The last lines, which may contain terminal escapes. */
  readonly tail: readonly string[];
};

/** The tasks that failed in the same way. */
export type FailedTask = {
  /** The id of one such task. */
  readonly task: string;
  /** Its final state, such as `TASK_FAILED`. */
  readonly state: string;
  /** Mesos' reason, such as `REASON_CONTAINER_LAUNCH_FAILED`. May be empty. */
  readonly reason: string;
  /** Mesos' message. May be empty. */
  readonly message: string;
  /** The last line of output in its sandbox. May be empty. */
  readonly lastLine: string;
  /** How many tasks failed in this way. */
  readonly count: number;
};

/** One kind of 4xx response, 5xx response or `ERROR` event. */
export type MesosRefusal = {
  /** What was refused, with Mesos' status and message. */
  readonly text: string;
  /** The id of the last such message in the cell's `exchange.jsonl`. */
  readonly message: number;
  /** How often Mesos sent it. */
  readonly count: number;
};

/** The comparison of two cells' messages to and from Mesos. */
export type CellDifference = {
  /** The cell that this one was compared with. */
  readonly against: OtherCell;
  /**
   * `found`: the first finding had an effect. `minor`: no finding visibly had one. `none`: nothing differs.
   * `unknown`: a record is incomplete.
   */
  readonly outcome: "found" | "minor" | "none" | "unknown";
  /** The differences, the most relevant first. */
  readonly findings: readonly DifferenceFinding[];
  /** How many further findings were left out. */
  readonly omitted?: number | undefined;
  /** Notes on gaps in the recordings, and on differences in the framework's own calls. */
  readonly notes: readonly string[];
};

/** A reference to another cell. */
export type OtherCell = {
  /** That cell's subfolder in the run's folder. */
  readonly name: string;
  /** That cell's name in output. */
  readonly displayName: string;
};

/** One difference between two cells' messages. */
export type DifferenceFinding = {
  /** The difference, in one sentence. */
  readonly text: string;
  /** The message's id in this cell's `exchange.jsonl`. Absent if it was never sent. */
  readonly message?: number | undefined;
  /** The id of the corresponding message in the other cell. */
  readonly counterpart?: number | undefined;
  /** The change in Mesos that accounts for the difference. */
  readonly change?: KnownChange | undefined;
  /** The id of the call with which the framework reacted. */
  readonly reaction?: number | undefined;
  /** Set if the test stopped at this difference, or if its failure names it. */
  readonly tie?: "stopped" | "named" | undefined;
  /** The failed test case that the difference is tied to. */
  readonly case?: string | undefined;
  /** Set if an earlier attempt failed here too, which makes this a cause rather than a lead. */
  readonly confirmed?: true | undefined;
};

/** A documented change between two releases of Mesos. */
export type KnownChange = {
  /** The first version with the change. */
  readonly since: string;
  /** A description of the change. */
  readonly fact: string;
  /** The source that documents the change. */
  readonly source: string;
};

/** The outcome of a drill, including the result of each claim. */
export type DrillResult = {
  /** The drill's name, such as `leader-dies`. */
  readonly name: string;
  /** The nodes that the fault hit. */
  readonly targets: readonly string[];
  /** When the fault began. */
  readonly started: string;
  /** The time until the fault was undone. */
  readonly seconds: number;
  /** When the claims were judged. */
  readonly ended: string;
  /** The checks of the recovery. */
  readonly claims: readonly Claim[];
  /** Timelines of the state reported by the leading master. */
  readonly lanes: readonly Lane[];
  /** How many frameworks and tasks are left out of `lanes`. */
  readonly omittedLanes: number;
  /** Set if the fault came at a message. */
  readonly moment?: FaultMoment | undefined;
  /** Set if the test also ran without the fault. */
  readonly baseline?: DrillBaseline | undefined;
};

/** The result of one check after a drill (docs/drills.md). */
export type Claim = {
  /** The id to list under `waive`. */
  readonly id: ClaimId;
  /** A short description of the claim. */
  readonly title: string;
  /** Whether the claim held. */
  readonly outcome: "passed" | "failed" | "skipped";
  /** The observed result, plus a remedy if the claim failed. May span several lines. */
  readonly message: string;
  /** Set if the claim failed because of the cluster, not the framework. */
  readonly blame?: "cluster" | undefined;
  /** Set if the claim was waived. Its outcome is then `skipped`. */
  readonly waived?: true | undefined;
  /** Set if the claim applies, but could not be checked. Its outcome is then `skipped`. */
  readonly unverified?: true | undefined;
  /** How to get an unverified claim checked, if known. The message includes it. */
  readonly remedy?: string | undefined;
};

/** The history of the leader, a framework or a task during a drill. */
export type Lane = {
  /** The kind of object that this lane tracks. */
  readonly kind: "leader" | "framework" | "task";
  /** The lane's label. */
  readonly name: string;
  /** The states, in time order. */
  readonly changes: readonly LaneChange[];
};

/** A new state in a lane. */
export type LaneChange = {
  /** When the state was observed. */
  readonly at: string;
  /** A master's name or `none`; `subscribed`, `disconnected` or `removed`; a task's state or `unknown`. */
  readonly state: string;
};

/** The message at which a drill paused the exchange, and the messages that its fault lost. */
export type FaultMoment = {
  /** The moment in words, such as `after ACCEPT`. */
  readonly name: string;
  /** Whether the fault began before or after the message was delivered. */
  readonly delivery: "before" | "after";
  /** The message that triggered the fault. */
  readonly message: HeldMessage;
  /** The first messages that the fault kept from arriving. */
  readonly lost: readonly HeldMessage[];
};

/** A message that reached a drill's proxy. */
export type HeldMessage = {
  /** A call or event of the scheduler API, or an HTTP request or response. */
  readonly kind: "call" | "event" | "request" | "response";
  /** The message's type, such as `ACCEPT`. */
  readonly type: string;
  /** When the message reached the proxy. */
  readonly at: string;
  /** A response's HTTP status. */
  readonly status?: number | undefined;
  /** The task's state in an update. */
  readonly state?: string | undefined;
  /** The id of the task that the message is about. */
  readonly task?: string | undefined;
  /** The id of the message's first offer, or the uuid of its update. */
  readonly key?: string | undefined;
};

/** The runs of a test without its drill's fault. */
export type DrillBaseline = {
  /** The folder of one of them, relative to the run's folder. */
  readonly folder: string;
  /** When the first began. */
  readonly started: string;
  /** The time until the last had ended. */
  readonly seconds: number;
};
