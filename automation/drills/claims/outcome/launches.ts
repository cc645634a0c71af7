// Derives the status of each launched task from Mesos' updates and state, never from what the framework believes. Pure.
import {
  isActive,
  isLost,
  type OperatorState,
  type OperatorTask,
} from "../../../../core/observation/operator-state";
import { groupBy } from "../../../../core/base/collections";
import { type Json, jsonAt, listAt, type Message, textAt } from "../../../observation/exchange/message";
import { detailsOf, launchedIn, statusIn, tasksIn } from "../../../observation/exchange/fields";
import { acceptedIn, type StepFault } from "./fault";
import { launchesAfterWait } from "./rest";

/** One attempt to run a task. Times are in epoch milliseconds. */
export interface Launch {
  readonly id: string;
  readonly name: string;
  readonly traits: Traits;
  readonly at: number;
  /** `dropped`: it never started. `lost`: it started, and the cluster lost it. */
  readonly status: "dropped" | "lost" | "running" | "finished" | "failed" | "killed";
  /** When it ended, or Mesos first got a KILL for it. */
  readonly ended?: number;
  /** When the framework first acknowledged that it runs. */
  readonly confirmed?: number;
  /** Set if Mesos reported it as lost before its end, so the framework may have to kill it or its replacement. */
  readonly wasGivenUp?: true;
  /** Set if the framework sent a KILL that Mesos did not get. */
  readonly isKillLost?: true;
  /** Set if it was killed before it had reached TASK_RUNNING. */
  readonly neverStarted?: true;
  /** Set if the framework could have launched it sooner, as a scheduler that follows a clock does. */
  readonly hasWaited?: true;
  /**
   * Set if it was stopped after the drill, in which case it counts as running. It is `awaited` if the framework killed it,
   * and stayed to hear of its end.
   */
  readonly shutdown?: "awaited" | "begun";
}

/** With this reason, TASK_LOST refuses one ACCEPT. An earlier ACCEPT may well have launched the task. */
export const usedOffer = "REASON_INVALID_OFFERS";

type Draft = { -readonly [Key in keyof Launch]: Launch[Key] } & {
  killed?: number;
  /** Whether Mesos got a KILL after it had reported the task as running. */
  isStoppable?: boolean;
  isRemoved?: boolean;
  isTold?: boolean;
  wasRunning?: boolean;
  isKillReported?: boolean;
};

/** @param drilled when the test was told that the drill is over */
export function launchesOf(
  messages: readonly Message[],
  state: OperatorState,
  drilled: number,
  fault: StepFault | undefined,
): Launch[] {
  const wasAccepted = acceptedIn(messages, fault);
  // A scheduler that shuts down need not wait for the answer.
  const drafts = fromRecord(messages, (kill) => wasAccepted(kill) || Date.parse(kill.at) >= drilled);
  const { tasks = [], unreachable_tasks = [], completed_tasks = [] } = state.get_tasks ?? {};
  const listed = groupBy([...completed_tasks, ...unreachable_tasks, ...tasks], (task) =>
    keyOf(task.framework_id.value, task.task_id.value),
  );
  for (const [key, same] of drafts) addState(same, listed.get(key) ?? []);
  return [...drafts.values()]
    .flat()
    .map((draft) => finished(draft, drilled))
    .sort((a, b) => a.at - b.at);
}

/** Whether Mesos ran the task, and did not lose it. */
export function hasRun({ status }: Launch): boolean {
  return status !== "dropped" && status !== "lost";
}

/** A master forgets completed tasks when it fails over or has too many, but their last updates are in the record. */
function fromRecord(
  messages: readonly Message[],
  isDelivered: (kill: Message) => boolean,
): Map<string, Draft[]> {
  const drafts = new Map<string, Draft[]>();
  const hostnames = new Map<string, string>();
  const stateByUuid = new Map<string, string>();
  const waiting = launchesAfterWait(messages);
  for (const message of messages) {
    const { type, framework = "" } = message;
    const at = Date.parse(message.at);
    for (const offer of listAt(detailsOf(message), "offers"))
      hostnames.set(textAt(offer, "agent_id", "value"), textAt(offer, "hostname"));
    for (const { id, name, info } of launchedIn(message)) {
      const key = keyOf(framework, id);
      drafts.set(key, [
        ...(drafts.get(key) ?? []),
        {
          id,
          name,
          traits: traitsOf(info, hostnames),
          at,
          status: "dropped",
          ...(waiting.has(message) && { hasWaited: true }),
        },
      ]);
    }
    const draft = current(drafts.get(keyOf(framework, tasksIn(message)[0] ?? "")) ?? []);
    if (draft === undefined) continue;
    if (type === "KILL" && isDelivered(message)) {
      draft.killed ??= at;
      draft.isStoppable ||= draft.status === "running";
    } else if (type === "KILL") draft.isKillLost = true;
    if (type === "ACKNOWLEDGE" && stateByUuid.get(textAt(detailsOf(message), "uuid")) === "TASK_RUNNING")
      draft.confirmed ??= at;
    const status = statusIn(message);
    if (status === undefined || stateByUuid.has(status.uuid)) continue;
    const source = textAt(detailsOf(message), "status", "source");
    // An update waits while the scheduler is down, so only its own timestamp says when the task ended.
    const timestamp = Math.min(
      at / 1000,
      Number(jsonAt(detailsOf(message), "status", "timestamp")) || Infinity,
    );
    const task = {
      state: status.state,
      statuses: [{ state: status.state, source, reason: status.reason, timestamp }],
    };
    if (isLost(task) && status.reason !== usedOffer) draft.wasGivenUp = true;
    // Without a uuid, the master speaks for itself: it refuses a launch, or repeats what its state says.
    if (status.uuid === "") continue;
    stateByUuid.set(status.uuid, status.state);
    apply(draft, task);
    draft.isTold = hasEnded(draft);
  }
  return drafts;
}

/** Adds what the framework has not been told yet, and may never be. */
function addState(same: readonly Draft[], listed: readonly OperatorTask[]): void {
  const told = same.filter(hasEnded).map(({ status }) => status);
  const open = same.filter((draft) => !hasEnded(draft));
  for (const task of listed.filter((one) => !isLost(one))) {
    const known = told.indexOf(launchStatusOf(task));
    const draft = current(open);
    if (known >= 0) told.splice(known, 1);
    else if (draft !== undefined) {
      open.splice(open.indexOf(draft), 1);
      apply(draft, task);
    }
  }
  for (const draft of open) if (draft.status === "running") draft.status = "lost";
}

/** Finds the launch that an id stands for. Mesos refuses an id that is in use, so a later launch may have been void. */
function current(same: readonly Draft[]): Draft | undefined {
  const open = same.filter((draft) => !hasEnded(draft));
  const running = open.find(({ status, wasGivenUp }) => status === "running" && wasGivenUp !== true);
  return running ?? open.at(-1);
}

function hasEnded({ status }: Draft): boolean {
  return status !== "dropped" && status !== "running";
}

function apply(draft: Draft, task: Pick<OperatorTask, "state" | "statuses">): void {
  const { state, reason, timestamp } = task.statuses?.at(-1) ?? {};
  draft.status = launchStatusOf(task);
  draft.isRemoved = reason === "REASON_FRAMEWORK_REMOVED";
  draft.wasRunning ||= [task, ...(task.statuses ?? [])].some((one) => one.state === "TASK_RUNNING");
  // An agent sends updates in order, so none is missing before the last status. The task's own state may be ahead of that.
  draft.isKillReported ||= state === "TASK_KILLED";
  if (hasEnded(draft) && timestamp !== undefined) draft.ended = timestamp * 1000;
}

function launchStatusOf(task: Pick<OperatorTask, "state" | "statuses">): Launch["status"] {
  if (isLost(task) || task.state === "TASK_GONE_BY_OPERATOR") return "lost";
  if (isActive(task.state)) return "running";
  return task.state === "TASK_FINISHED" ? "finished" : task.state === "TASK_KILLED" ? "killed" : "failed";
}

/** A test rarely waits for its shutdown, so how far Mesos has got with that must not matter. */
function finished(
  { killed: asked, isStoppable, isRemoved, isTold, wasRunning, isKillReported, ended, ...launch }: Draft,
  drilled: number,
): Launch {
  // A KILL cannot stop a task that has already ended. Some executors round their timestamps down to seconds.
  const latestEnd = ended === undefined ? Infinity : ended + (ended % 1000 === 0 ? 1000 : 0);
  const killed = launch.status !== "killed" && latestEnd < (asked ?? 0) ? undefined : asked;
  const end = killed ?? ended ?? (isRemoved === true ? drilled : undefined);
  if (end === undefined || !hasRun(launch)) return launch;
  if (end >= drilled && drilled < Infinity && (killed !== undefined || launch.status === "killed"))
    return {
      ...launch,
      status: "running",
      shutdown: isTold === true && killed !== undefined ? "awaited" : "begun",
    };
  if (launch.status === "running" || end === Infinity) return launch;
  // An executor may answer a KILL with any final state.
  const wasStopped = killed !== undefined && isStoppable === true;
  const neverStarted = isKillReported === true && wasRunning !== true && isRemoved !== true;
  return {
    ...launch,
    ended: end,
    status: wasStopped ? "killed" : launch.status,
    ...(neverStarted && { neverStarted }),
  };
}

function keyOf(framework: string, task: string): string {
  return `${framework}/${task}`;
}

/** The texts of a task that may say which work it does, the most telling first. They may contain secrets. */
type Traits = Readonly<Record<"command" | "name" | "id" | "settings", string>>;

const longest = 1000;

/**
 * Leaves out the task's host and ports. Both baselines tend to get the same ones, but a fault may well change them.
 * @param hostnames by agent id
 */
function traitsOf(info: Json, hostnames: ReadonlyMap<string, string>): Traits {
  const parts = [info, jsonAt(info, "executor")];
  const agent = textAt(info, "agent_id", "value");
  const places = [agent, hostnames.get(agent) ?? ""].filter((place) => place !== "");
  const ranges = parts
    .flatMap((one) => listAt(one, "resources"))
    .flatMap((one) => listAt(one, "ranges", "range"));
  const isPort = (number: number): boolean =>
    ranges.some(
      (range) => Number(jsonAt(range, "begin")) <= number && number <= Number(jsonAt(range, "end")),
    );
  const joined = (texts: readonly string[]): string =>
    places
      .reduce((text, place) => text.replaceAll(place, ""), texts.join(" ").slice(0, longest))
      .replace(/\d+/g, (digits) => (isPort(Number(digits)) ? "" : digits));
  const commands = parts.flatMap((one) => [
    textAt(one, "container", "docker", "image"),
    textAt(one, "container", "mesos", "image", "docker", "name"),
    textAt(one, "command", "value"),
    ...listAt(one, "command", "arguments").map((argument) => textAt(argument)),
  ]);
  const settings = [
    ...listAt(info, "labels", "labels"),
    ...listAt(info, "command", "environment", "variables"),
  ];
  const data = Buffer.from(textAt(info, "data").slice(0, longest), "base64").toString();
  return {
    command: joined(commands),
    name: joined([textAt(info, "name")]),
    id: joined([textAt(info, "task_id", "value")]),
    settings: joined([...settings.map((one) => textAt(one, "value")), data]),
  };
}

/** Whether the work ended and was launched again, and `until` is too soon to show that this had stopped. */
export function recurs(launches: readonly Launch[], until: number): boolean {
  const last = launches.at(-1)?.at ?? 0;
  const isRepeated = launches.some(({ ended = Infinity }) => ended <= last);
  // Two launches are no pattern yet.
  return launches.length > 2 && isRepeated && until < overdueAt(launches);
}

/** Returns the time by which another launch would have come if these recurred. */
export function overdueAt(launches: readonly Pick<Launch, "at">[]): number {
  const longestPause = launches.reduce(
    (most, { at }, i) => Math.max(most, at - (launches[i - 1]?.at ?? at)),
    0,
  );
  return (launches.at(-1)?.at ?? 0) + longestPause + 2000;
}

export type Tally = Readonly<Record<"ran" | "running" | "finished" | "failed" | "killed", number>>;

export function tallyOf(launches: readonly Launch[]): Tally {
  const of = (wanted: Launch["status"]): number => launches.filter(({ status }) => status === wanted).length;
  const ran = launches.filter(hasRun).length;
  return {
    ran,
    running: of("running"),
    finished: of("finished"),
    failed: of("failed"),
    killed: of("killed"),
  };
}
