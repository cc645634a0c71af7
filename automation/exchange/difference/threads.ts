import type { Exchange, Json } from "../message";
import { listAt, textAt, valueAt } from "./json";
import { excerpt, withoutIds, withoutNumbers } from "./mask";
import { eventReplies, operationReply, responseReply, updateReply } from "./replies";
import { last, type Moment, type Reply, type Thread } from "./thread";

/** A record, sorted into threads. */
export interface Threads {
  readonly threads: readonly Thread[];
  readonly moments: readonly Moment[];
  /** The update that each ACKNOWLEDGE refers to, by the call's index. */
  readonly acknowledges: ReadonlyMap<number, Reply>;
  /** When the record ends, in milliseconds. */
  readonly end: number;
}

interface Framework {
  readonly thread: Thread;
  /** Its own thread, and those of its tasks and operations. */
  readonly own: Thread[];
  /** The current thread of each task id. */
  readonly tasks: Map<string, Task>;
  readonly operations: Map<string, Thread>;
  /** The updates so far, by task id and uuid. */
  readonly updates: Map<string, Reply>;
  latest: Moment;
  gone: boolean;
}

interface Task {
  readonly launch: Thread;
  /** Undefined if further updates depend on a race. */
  current: Thread | undefined;
}

/** Sorts a record's messages into threads. */
export function threadsOf({ messages, gaps, ended }: Exchange): Threads {
  const sorter = new Sorter();
  const breaks = gaps.filter(({ minor }) => minor !== true).map(({ after }) => after);
  breaks.sort((a, b) => b - a);
  const moments = messages.map((message, index) => ({ message, index, time: Date.parse(message.at) }));
  for (const moment of moments) {
    while ((breaks.at(-1) ?? Infinity) < moment.message.id) {
      breaks.pop();
      sorter.gap();
    }
    sorter.add(moment);
  }
  if (breaks.length > 0) sorter.gap();
  sorter.finish();
  const end = Math.max(moments.at(-1)?.time ?? 0, Date.parse(ended ?? "") || 0);
  return { threads: sorter.threads, moments, acknowledges: sorter.acknowledges, end };
}

class Sorter {
  readonly threads: Thread[] = [];
  readonly acknowledges = new Map<number, Reply>();
  readonly #frameworks: Framework[] = [];
  readonly #byId = new Map<string, Framework>();
  /** The framework of each call, by message id. */
  readonly #byCall = new Map<number, Framework>();
  /** The thread of each call and request, by message id. */
  readonly #asked = new Map<number, Thread>();
  /** The latest subscription, until it has its id. */
  #pending: Framework | undefined;
  #launches = 0;
  /** The number of threads that were opened before the last gap. */
  #beforeGap = 0;
  #hadGap = false;

  add(moment: Moment): void {
    const { kind } = moment.message;
    if (kind === "call") this.#call(moment);
    else if (kind === "event") this.#event(moment);
    else if (kind === "request") this.#ask("request", moment);
    else this.#response(moment);
  }

  /** Ends all threads, because the gap may hide some of their replies. */
  gap(): void {
    for (const thread of this.threads.slice(this.#beforeGap)) thread.settled = true;
    for (const { tasks, operations } of this.#frameworks) [tasks, operations].forEach((map) => map.clear());
    this.#beforeGap = this.threads.length;
    this.#hadGap = true;
  }

  finish(): void {
    // A record does not show that a connection was closed. Assume so if a framework fell silent before the next began.
    const newest = this.#frameworks.at(-1)?.thread.opening.index ?? 0;
    for (const framework of this.#frameworks)
      if (framework.latest.index < newest) this.#leave(framework, framework.latest);
    forgiveRetries([...this.#asked.values()]);
  }

  #open(
    kind: Thread["kind"],
    label: string,
    keys: string[],
    opening: Moment,
    sent: Json | undefined,
  ): Thread {
    const thread: Thread = { kind, label, keys, opening, sent, replies: [], settled: false };
    this.threads.push(thread);
    return thread;
  }

  #ask(kind: "call" | "request", moment: Moment): void {
    const { id, type, url = "", body, protocol } = moment.message;
    const isPlain = /^[A-Z_]{1,60}$/.test(type);
    const keys = isPlain ? [type] : [withoutIds(`${type}?${url.split("?")[1] ?? ""}`), withoutNumbers(type)];
    const thread = this.#open(kind, isPlain ? type : excerpt(type), keys, moment, body);
    thread.settled = protocol === "libmesos";
    this.#asked.set(id, thread);
  }

  #response(moment: Moment): void {
    const { inReplyTo = -1, status = 0 } = moment.message;
    const thread = this.#asked.get(inReplyTo);
    if (thread === undefined) return;
    // Calls that are under way during a teardown may be refused.
    const isLate = this.#byCall.get(inReplyTo)?.gone === true && thread.label !== "TEARDOWN";
    if (!isLate) thread.replies.push(responseReply(moment, thread.replies.length === 0));
    thread.settled = true;
    if (thread.label === "TEARDOWN" && status >= 300) this.#stay(this.#byCall.get(inReplyTo), thread.opening);
  }

  /** Undoes `#leave`, because the master did not carry out the teardown. */
  #stay(framework: Framework | undefined, teardown: Moment): void {
    if (framework === undefined) return;
    for (const thread of framework.own) if (thread.until === teardown) delete thread.until;
    framework.gone = false;
  }

  #call(moment: Moment): void {
    const { id, type, body } = moment.message;
    const framework = type === "SUBSCRIBE" ? this.#subscribe(moment) : this.#frameworkOf(moment);
    if (framework?.gone === true) return;
    this.#ask("call", moment);
    if (framework === undefined) return;
    this.#byCall.set(id, framework);
    framework.latest = moment;
    const content = valueAt(body, type.toLowerCase());
    if (type === "TEARDOWN") this.#leave(framework, moment);
    else if (type === "KILL") this.#kill(framework, moment, content);
    else if (type === "ACCEPT")
      for (const operation of listAt(content, "operations")) this.#operate(framework, moment, operation);
    else if (type === "ACKNOWLEDGE") this.#acknowledge(framework, moment, content);
  }

  #subscribe(moment: Moment): Framework {
    const sent = valueAt(moment.message.body, "subscribe");
    const name = textAt(sent, "framework_info", "name");
    const label = `"${excerpt(name)}"`;
    const known = this.#byId.get(textAt(sent, "framework_info", "id", "value"));
    if (known?.gone === false) return known;
    // A retry, or the same call at the master that the first one was redirected to.
    if (this.#pending?.thread.label === label && this.#pending.thread.replies.length === 0)
      return this.#pending;
    const thread = this.#open("framework", label, [withoutIds(name), withoutNumbers(name), ""], moment, sent);
    this.#pending = this.#register(thread);
    return this.#pending;
  }

  #leave(framework: Framework, moment: Moment): void {
    for (const thread of framework.own) thread.until ??= moment;
    framework.gone = true;
  }

  #operate(framework: Framework, moment: Moment, operation: Json): void {
    const type = textAt(operation, "type");
    const group = listAt(operation, "launch_group", "task_group", "tasks");
    for (const task of [...listAt(operation, "launch", "task_infos"), ...group]) {
      const [id, name] = [textAt(task, "task_id", "value"), textAt(task, "name")];
      const launch = this.#open(
        "task",
        `"${excerpt(name || id)}"`,
        taskKeys(task, this.#launches++),
        moment,
        task,
      );
      framework.own.push(launch);
      framework.tasks.set(id, { launch, current: launch });
    }
    if (type === "LAUNCH" || type === "LAUNCH_GROUP") return;
    const thread = this.#open("operation", excerpt(type), [type], moment, operation);
    framework.own.push(thread);
    framework.operations.set(textAt(operation, "id", "value"), thread);
  }

  #kill(framework: Framework, moment: Moment, sent: Json | undefined): void {
    const task = framework.tasks.get(textAt(sent, "task_id", "value"));
    if (task === undefined || task.current !== task.launch || task.launch.settled) return;
    const { launch } = task;
    const thread = this.#open("kill", launch.label, [...launch.keys], moment, sent);
    framework.own.push(thread);
    launch.until = moment;
    // How a task ends that is killed while it starts depends on how far it got.
    const isRunning = launch.replies.some(({ mark }) => mark.startsWith("TASK_RUNNING"));
    task.current = isRunning ? thread : undefined;
    thread.settled = !isRunning;
  }

  #acknowledge(framework: Framework, moment: Moment, sent: Json | undefined): void {
    const id = textAt(sent, "task_id", "value");
    const update = framework.updates.get(`${id} ${textAt(sent, "uuid")}`);
    if (update === undefined) return;
    this.acknowledges.set(moment.index, update);
    update.acknowledgement ??= moment;
  }

  #event(moment: Moment): void {
    const { type, body } = moment.message;
    const framework = this.#frameworkOf(moment);
    if (framework === undefined || framework.gone) return;
    framework.latest = moment;
    if (type === "SUBSCRIBED") {
      this.#byId.set(textAt(body, "subscribed", "framework_id", "value"), framework);
      if (this.#pending === framework) this.#pending = undefined;
    }
    if (type === "UPDATE") this.#update(framework, moment, valueAt(body, "update", "status"));
    else if (type === "UPDATE_OPERATION_STATUS") {
      const status = valueAt(body, "update_operation_status", "status");
      const thread = framework.operations.get(textAt(status, "operation_id", "value"));
      if (thread !== undefined) reply(thread, operationReply(moment, status));
    } else framework.thread.replies.push(...eventReplies(moment));
  }

  #frameworkOf(moment: Moment): Framework | undefined {
    const {
      inReplyTo = -1,
      type,
      body,
      framework: id = textAt(body, "framework_id", "value"),
    } = moment.message;
    const known = this.#byCall.get(inReplyTo) ?? this.#byId.get(id);
    if (known !== undefined) return known;
    if (id === "" || type === "SUBSCRIBED")
      return moment.message.kind === "event" ? this.#pending : undefined;
    // It subscribed before the test began, as Marathon does.
    const framework = this.#register(
      this.#open("query", "a running framework", ["framework"], moment, undefined),
    );
    framework.thread.settled = true;
    this.#byId.set(id, framework);
    return framework;
  }

  #register(thread: Thread): Framework {
    const maps = { tasks: new Map(), operations: new Map(), updates: new Map() };
    const framework = { thread, own: [thread], ...maps, latest: thread.opening, gone: false };
    this.#frameworks.push(framework);
    return framework;
  }

  #update(framework: Framework, moment: Moment, status: Json | undefined): void {
    const [id, uuid] = [textAt(status, "task_id", "value"), textAt(status, "uuid")];
    const key = `${id} ${uuid}`;
    if (uuid !== "" && framework.updates.has(key)) return;
    const update = updateReply(moment, status);
    if (uuid !== "") framework.updates.set(key, update);
    const task = framework.tasks.get(id);
    if (task === undefined) {
      // The task was launched before the test, or never. Only its end does not depend on timing.
      if (!this.#hadGap && update.stage === last)
        reply(this.#open("query", `"${excerpt(id)}"`, [""], moment, undefined), update);
      return;
    }
    const thread = task.current;
    const isRepeat = textAt(status, "reason") === "REASON_RECONCILIATION" && update.byChance !== true;
    if (thread === undefined || thread.settled || isRepeat) return;
    if (thread.kind === "kill") {
      // The task may have finished by itself before the kill arrived.
      if (update.mark.startsWith("TASK_KILL")) reply(thread, { ...update, bad: false });
      else if (update.mark.startsWith("TASK_FAILED")) reply(thread, update);
      else thread.settled = update.stage === last;
      return;
    }
    reply(thread, update);
    if (thread.kind !== "task" || update.mark !== "TASK_UNREACHABLE") return;
    task.current = this.#open("displaced", thread.label, [""], moment, undefined);
    framework.own.push(task.current);
  }
}

function reply(thread: Thread, one: Reply): void {
  thread.replies.push(one);
  thread.settled ||= one.stage === last;
}

/** A task's role is given by its name and its work. If both are random, it is its place among the launches. */
function taskKeys(task: Json, ordinal: number): string[] {
  const name = withoutNumbers(textAt(task, "name"));
  const command = valueAt(task, "command") ?? valueAt(task, "executor", "command");
  const words = listAt(command, "arguments").filter((word) => typeof word === "string");
  const work = withoutIds(
    [textAt(task, "container", "docker", "image"), textAt(command, "value"), ...words].join(" "),
  );
  const program = textAt(command, "value").split(" ", 1)[0] ?? "";
  return [`${name}\n${work}`, name, work, `${ordinal} ${withoutIds(program)}`];
}

/** Drops the redirects and refusals of a master that was not leading or not ready, if the test overcame them. */
function forgiveRetries(asked: readonly Thread[]): void {
  const reachedLeader = asked.filter(
    ({ replies: [response] }) => response !== undefined && response.mark !== "307",
  );
  const answered = new Set(reachedLeader.map(({ keys }) => keys[0]));
  const succeeded = new Set<string | undefined>();
  for (const thread of asked.toReversed()) {
    const [response] = thread.replies;
    if (response === undefined) continue;
    const isRoutine = /^(?:ACKNOWLEDGE|DECLINE)$/.test(thread.label) && /^(?:403|503)$/.test(response.mark);
    if (response.mark === "307") thread.replies.length = answered.has(thread.keys[0]) ? 0 : 1;
    else if (response.bad !== true) succeeded.add(thread.keys[0]);
    else if (isRoutine || (succeeded.has(thread.keys[0]) && /^(?:403|404|409|503)$/.test(response.mark)))
      thread.replies.length = 0;
  }
}
