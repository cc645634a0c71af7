// The names under which the parts of the report's schema are exported.
import type { z } from "zod";
import { runReportSchema } from "../report/run-report";
import { partAt, type PublicTypes } from "./public-type";

const at = (path: string): z.ZodType => partAt(runReportSchema, path);

export const reportTypes: PublicTypes = {
  RunReport: { about: runReportSchema.description ?? "", of: runReportSchema },
  CellResult: { about: "The result of one cell.", of: at("cells") },
  Verdict: { about: "How a cell ended (docs/matrix.md).", of: at("cells.verdict") },
  WarningId: {
    about: "The kind of a cell's warning. Unlike the warning's text, it never changes.",
    of: at("cells.warningIds"),
  },
  Contact: { about: "Whether a new framework contacted Mesos during a test.", of: at("cells.contact") },
  TimeSpan: { about: "A measured part of a run.", of: at("images") },
  PhaseSpan: { about: "A measured phase of a cell.", of: at("cells.phases") },
  CellEvent: { about: "An entry in a cell's timeline.", of: at("cells.events") },
  EarlierAttempt: { about: "An attempt at a cell that was then retried.", of: at("cells.attempts") },
  CellImage: { about: "An image that some of a cell's nodes ran.", of: at("cells.images") },
  SameCommit: { about: "Two tags of one commit of Mesos.", of: at("cells.images.sameCommit") },
  Build: { about: "A build of Mesos that some of a cell's nodes ran.", of: at("cells.builds") },
  CellAgent: { about: "An agent that was registered during a cell's test.", of: at("cells.agents") },
  ProjectState: { about: "The git repository in which a run started.", of: at("cells.project") },
  Setup: { about: "The command, cluster and machine of a cell's test.", of: at("cells.setup") },
  CellTests: { about: "The results from a cell's JUnit files.", of: at("cells.tests") },
  TestCase: { about: "A case in a JUnit file.", of: at("cells.tests.cases") },
  UnreadFile: {
    about: "A JUnit file whose results are missing from a cell's `tests`.",
    of: at("cells.unreadJunit"),
  },
  LikelyCause: { about: "An explanation of a failure.", of: at("cells.cause") },
  LogTail: { about: "The end of a container's log.", of: at("cells.logs") },
  FailedTask: { about: "The tasks that failed in the same way.", of: at("cells.failedTasks") },
  MesosRefusal: {
    about: "One kind of 4xx response, 5xx response or `ERROR` event.",
    of: at("cells.refusals"),
  },
  CellDifference: {
    about: "The comparison of two cells' messages to and from Mesos.",
    of: at("cells.difference"),
  },
  OtherCell: { about: "A reference to another cell.", of: at("cells.difference.against") },
  DifferenceFinding: {
    about: "One difference between two cells' messages.",
    of: at("cells.difference.findings"),
  },
  KnownChange: {
    about: "A documented change between two releases of Mesos.",
    of: at("cells.difference.findings.change"),
  },
  DrillResult: {
    about: "The outcome of a drill, including the result of each claim.",
    of: at("cells.drill"),
  },
  Claim: { about: "The result of one check after a drill (docs/drills.md).", of: at("cells.drill.claims") },
  Lane: {
    about: "The history of the leader, a framework or a task during a drill.",
    of: at("cells.drill.lanes"),
  },
  LaneChange: { about: "A new state in a lane.", of: at("cells.drill.lanes.changes") },
  FaultMoment: {
    about: "The message at which a drill paused the exchange, and the messages that its fault lost.",
    of: at("cells.drill.moment"),
  },
  HeldMessage: { about: "A message that reached a drill's proxy.", of: at("cells.drill.moment.message") },
  DrillBaseline: { about: "The runs of a test without its drill's fault.", of: at("cells.drill.baseline") },
};
