import { glogPrefix } from "../../../core/mesos/log-noise";
import type { CellEvent } from "../../report/run-report";
import { moment, type Evidence, type LogLine, type NodeEvidence } from "./evidence";
import { readableLine } from "../../report/text";
import { clip } from "../../../core/base/text";
import { testNodeIn } from "../../../core/model/user-dependencies";

type Topic = "election" | "registration" | "offers" | "tasks" | "zookeeper" | "trouble";

interface Row {
  readonly roles: readonly NodeEvidence["plan"]["role"][];
  readonly topic: Topic;
  readonly pattern: RegExp;
}

const master = ["master"] as const;
const mesos = ["master", "agent"] as const;

/**
 * Patterns for the log lines that belong in the timeline. The first match wins. Patterns cover Mesos 0.20 to 1.11
 * (src/master/master.cpp, src/slave/slave.cpp, src/master/detector*) and ZooKeeper 3.4 to 3.9.
 */
const rows: readonly Row[] = [
  {
    roles: mesos,
    topic: "trouble",
    // Exclude "Failed to shutdown socket", which only means that a client disconnected.
    pattern:
      /^(?:Failed to(?! shutdown socket)|EXIT |Recovery failed|Incompatible|No space left)|committing suicide|ENOSPC|EADDRINUSE/,
  },
  {
    roles: master,
    topic: "election",
    pattern:
      /Elected as the leading master|newly elected leader|[Rr]ecovered .*(?:registr|replica)|^Log replica recovered/,
  },
  {
    roles: mesos,
    topic: "election",
    pattern:
      /new leading master .*detected|^New master detected|^No leading master|^Lost (?:the )?(?:leading )?master|^Detecting new master/,
  },
  {
    roles: mesos,
    topic: "zookeeper",
    pattern:
      /^(?:Lost the connection to|Reconnected to) ZooKeeper|session (?:expired|is lost)|Lost leadership|Lost candidacy/,
  },
  {
    roles: mesos,
    topic: "registration",
    pattern:
      /^(?:Re-?)?[Rr]egistered (?:agent|slave|with|framework)|^Ignoring .*regist|^Subscribed framework|^Added framework|(?:Agent|Slave|agent|slave|Framework|framework) .* disconnected|^(?:Removing|Removed|Deactivating) (?:agent|slave|framework)|\bunreachable\b|^Refusing/,
  },
  {
    roles: master,
    topic: "offers",
    pattern: /^Sending .*offers? .*to framework|^Processing (?:ACCEPT|DECLINE) call/,
  },
  {
    roles: mesos,
    topic: "tasks",
    pattern:
      /^(?:Launching|Adding|Got assigned) task|[Ss]tatus update TASK_|^(?:Telling|Asked to kill|Killing) .*task/,
  },
  {
    roles: ["zookeeper"],
    topic: "zookeeper",
    pattern:
      /LEADER ELECTION TOOK|(?:LEADING|FOLLOWING)\b|binding to port|\bshutdown\b|Exiting|Too many connections/,
  },
];

const longestText = 300;
/** A talkative database must not bury the rest. */
const mostUserLines = 200;
/**
 * The Docker events that belong in the timeline. Creation and setup events are left out, because the cluster's
 * plan already contains that information.
 */
const notableActions: ReadonlySet<string> = new Set([
  "start",
  "die",
  "oom",
  "kill",
  "restart",
  "stop",
  "pause",
  "unpause",
]);

/** Builds a cell's timeline of elections, registrations, offers, tasks, container exits, test events and the user's logs. */
export function storyOf(evidence: Evidence): CellEvent[] {
  // Its log is the test's output.
  const service = testNodeIn(evidence.plan.readiness.nodes)?.key;
  const allEvents = [
    ...evidence.nodes.filter(({ plan }) => plan.key !== service).flatMap(fromLog),
    ...evidence.engine
      .filter(({ action }) => notableActions.has(action))
      .map(({ at, node, action, exitCode, signal }) => ({
        at: moment(at),
        source: node,
        text: `container: ${describeAction(action, exitCode, signal)}`,
      })),
    ...fromTest(evidence),
  ];
  const users = evidence.nodes.flatMap(({ plan }) => (plan.role === "user" ? plan.key : []));
  return merged(
    allEvents.sort((a, b) => (a.at < b.at ? -1 : a.at > b.at ? 1 : 0)),
    users,
  );
}

/** Shortens the list to `limit` events by replacing the events in the middle with a placeholder. */
export function withoutMiddle(events: readonly CellEvent[], limit: number): CellEvent[] {
  if (events.length <= limit) return [...events];
  const head = events.slice(0, Math.floor(limit / 2));
  const tail = events.slice(events.length - (limit - head.length - 1));
  const gap = events[head.length];
  const left = events.length - head.length - tail.length;
  return [
    ...head,
    { at: gap?.at ?? "", source: "story", text: `${left} more events are in story.txt` },
    ...tail,
  ];
}

function fromLog({ plan, log }: NodeEvidence): CellEvent[] {
  if (plan.role === "user") return fromUserLog(plan, log);
  return log.flatMap((line) => {
    const text = withoutPrefix(line.text);
    const row = rows.find(({ roles, pattern }) => roles.includes(plan.role) && pattern.test(text));
    if (row === undefined) return [];
    const shown = clip(text, longestText);
    return [{ at: moment(line.at), source: plan.key, text: `${row.topic}: ${shown}` }];
  });
}

/** We do not know what matters in the user's own logs, so every line counts. */
function fromUserLog({ key, name }: NodeEvidence["plan"], log: readonly LogLine[]): CellEvent[] {
  const events = log
    .filter(({ text }) => text.trim() !== "")
    .map(({ at, text }) => ({ at: moment(at), source: key, text: readableLine(text, longestText) }));
  const earlier = events.splice(0, Math.max(0, events.length - mostUserLines));
  const text = `${earlier.length} earlier lines are in ${name}.log`;
  return [...earlier.slice(-1).map((last) => ({ ...last, text })), ...events];
}

/** Strips the glog or log4j prefix: level, time, thread and source location. */
function withoutPrefix(text: string): string {
  return text
    .replace(glogPrefix, "")
    .replace(/^\d{4}-\d\d-\d\d[ T]\S+ .*?\b(?:TRACE|DEBUG|INFO|WARN|ERROR|FATAL)\b.*? - /, "")
    .trim();
}

function describeAction(action: string, exitCode: number | undefined, signal: string | undefined): string {
  if (action === "die") return `exits with code ${exitCode ?? "?"}`;
  if (action === "kill") return `gets signal ${signal ?? "?"}`;
  if (action === "oom") return "runs out of memory";
  return action === "start" ? "starts" : action;
}

function fromTest({ test }: Evidence): CellEvent[] {
  if (test === undefined) return [];
  const line = ({ at, text }: LogLine): CellEvent => ({
    at: moment(at),
    source: "test",
    text: clip(text, longestText),
  });
  return [
    { at: test.started, source: "test", text: "the test starts" },
    ...test.lines.map(line),
    { at: test.ended, source: "test", text: endOf(test.outcome) },
  ];
}

function endOf(outcome: NonNullable<Evidence["test"]>["outcome"]): string {
  if (outcome === undefined) return "the test could not be run";
  if (outcome.timedOut) return "the test is stopped at its deadline";
  if (outcome.signal !== undefined) return `the test is ended by ${outcome.signal}`;
  return outcome.code === undefined ? "the test ends" : `the test exits with code ${outcome.code}`;
}

/** Merges consecutive similar events from the same node into a single event with a count. */
function merged(events: readonly CellEvent[], users: readonly string[]): CellEvent[] {
  const kept: { event: CellEvent; like: string; count: number }[] = [];
  for (const event of events) {
    // The numbers in the user's own lines may be what matters.
    const text = users.includes(event.source)
      ? event.text
      : event.text.replace(/[0-9a-f]{8}-[0-9a-f-]{20,}\S*|\d+/g, "#");
    const like = `${event.source} ${text}`;
    const last = kept.at(-1);
    if (last?.like === like && event.source !== "test") last.count++;
    else kept.push({ event, like, count: 1 });
  }
  return kept.map(({ event, count }) =>
    count === 1 ? event : { ...event, text: `${event.text} (${count} times in a row)` },
  );
}
