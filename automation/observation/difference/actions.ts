import { hasArrived } from "../exchange/delivery";
import { type Exchange, type Json, jsonAt, listAt, type Message, textAt } from "../exchange/message";
import { final, type Action, type RecordEntry, type Reply } from "./action";
import { excerpt, longestId, withoutIds, withoutNumbers } from "../exchange/mask";
import { eventReplies, operationReply, responseReply, updateReply } from "./replies";

/** A record, sorted into the test's actions. */
export interface SortedRecord {
  readonly exchange: Exchange;
  readonly actions: readonly Action[];
  readonly entries: readonly RecordEntry[];
  /** When the record ends, in milliseconds. */
  readonly end: number;
  /** Whether it has every call and event. Only then can it show that something was never sent. */
  readonly complete: boolean;
  /** The labels of the replies that depend on luck. */
  readonly mishaps: ReadonlySet<string>;
}

interface Framework {
  readonly subscription: Action;
  /** Its subscription, tasks and operations. */
  readonly actions: Action[];
  /** The action that gets a task's next update, by task id. Null if that update depends on a race. */
  readonly tasks: Map<string, Action | null>;
  readonly operations: Map<string, Action>;
  /** The updates so far, by task id and uuid. */
  readonly updates: Map<string, Reply>;
  latest: RecordEntry;
  gone: boolean;
}

/** The first stage of a comparison: gives each of Mesos' replies to the action that it answers. */
export function sortIntoActions(exchange: Exchange): SortedRecord {
  const { messages, gaps, ended } = exchange;
  const refusals = messages.filter(({ status = 0 }) => status >= 300);
  const reader = new ActionReader(new Set(refusals.map(({ inReplyTo }) => inReplyTo)));
  const breaks = gaps.filter(({ minor }) => minor !== true).map(({ after }) => after);
  const complete = breaks.sort((a, b) => b - a).length === 0;
  const entries = messages.map((message, index) => ({ message, index, time: Date.parse(message.at) }));
  for (const entry of entries) {
    for (; (breaks.at(-1) ?? Infinity) < entry.message.id; breaks.pop()) reader.gap();
    if (hasArrived(entry.message)) reader.add(entry);
  }
  if (breaks.length > 0) reader.gap();
  const end = Math.max(entries.at(-1)?.time ?? 0, Date.parse(ended ?? "") || 0);
  const actions = reader.finish();
  const mishaps = new Set<string>();
  for (const { replies } of actions)
    for (const { byChance, label } of replies) if (byChance) mishaps.add(label);
  return { exchange, actions, entries, end, complete, mishaps };
}

class ActionReader {
  readonly #actions: Action[] = [];
  readonly #frameworks: Framework[] = [];
  /** By framework id, and by the message id of each of its calls. */
  readonly #frameworkBy = new Map<string | number, Framework>();
  /** The calls and requests, by message id. */
  readonly #asked = new Map<number, Action>();
  /** The latest subscription, until it has its id. */
  #pending: Framework | undefined;
  #launches = 0;
  /** The number of actions that began before the last gap, if there was one. */
  #beforeGap: number | undefined;

  constructor(private readonly refused: ReadonlySet<number | undefined>) {}

  add(entry: RecordEntry): void {
    const { kind } = entry.message;
    if (kind === "call") this.#call(entry);
    else if (kind === "event") this.#event(entry);
    else if (kind === "request") this.#ask("request", entry);
    else this.#response(entry);
  }

  /** Ends all actions, because the gap may hide some of their replies. */
  gap(): void {
    for (const action of this.#actions.slice(this.#beforeGap)) action.settled = true;
    for (const { tasks, operations } of this.#frameworks) [tasks, operations].forEach((map) => map.clear());
    this.#beforeGap = this.#actions.length;
  }

  finish(): Action[] {
    // A record does not show that a connection was closed. Assume so if a framework fell silent before the next began.
    const newest = this.#frameworks.at(-1)?.subscription.opening.index ?? 0;
    for (const one of this.#frameworks) if (one.latest.index < newest) leave(one, one.latest);
    return this.#actions;
  }

  #open(
    kind: Action["kind"],
    name: string,
    keys: readonly string[],
    opening: RecordEntry,
    sent?: Json,
  ): Action {
    const action: Action = { kind, name, keys, opening, sent, replies: [], settled: false };
    this.#actions.push(action);
    return action;
  }

  #ask(kind: "call" | "request", entry: RecordEntry): void {
    const { message } = entry;
    const name = nameOf(message);
    const keys = kind === "call" ? [name] : requestKeys(name, message);
    const action = this.#open(kind, name, keys, entry, message.body);
    action.settled = message.protocol === "libmesos";
    this.#asked.set(message.id, action);
  }

  #response(entry: RecordEntry): void {
    const { inReplyTo = -1, status = 0 } = entry.message;
    const action = this.#asked.get(inReplyTo);
    const framework = this.#frameworkBy.get(inReplyTo);
    if (action === undefined) return;
    action.settled = true;
    // Calls that are under way during a teardown may be refused.
    if (framework?.gone === true && action.name !== "TEARDOWN") return;
    action.replies.push(responseReply(action, entry));
    if (framework === undefined || action.name !== "TEARDOWN" || status < 300) return;
    for (const one of framework.actions) if (one.until === action.opening) delete one.until;
    framework.gone = false;
  }

  #call(entry: RecordEntry): void {
    const { id, type, body } = entry.message;
    const framework = type === "SUBSCRIBE" ? this.#subscribe(entry) : this.#frameworkOf(entry);
    if (framework?.gone === true) return;
    // Most messages are acknowledgements. After the first few, only a refused one says anything new.
    const isNews = type !== "ACKNOWLEDGE" || (framework?.updates.size ?? 0) < 100 || this.refused.has(id);
    if (isNews) this.#ask("call", entry);
    if (framework === undefined) return;
    if (isNews) this.#frameworkBy.set(id, framework);
    framework.latest = entry;
    const content = jsonAt(body, type.toLowerCase());
    if (type === "TEARDOWN") leave(framework, entry);
    else if (type === "KILL") this.#kill(framework, entry, content);
    else if (type === "ACCEPT")
      for (const operation of listAt(content, "operations")) this.#operate(framework, entry, operation);
    const update = type === "ACKNOWLEDGE" ? framework.updates.get(updateKey(content)) : undefined;
    if (update !== undefined) update.acknowledgement ??= entry;
  }

  #subscribe(entry: RecordEntry): Framework {
    const sent = jsonAt(entry.message.body, "subscribe");
    const name = textAt(sent, "framework_info", "name");
    const quoted = `"${excerpt(name, longestId)}"`;
    const known = this.#frameworkBy.get(textAt(sent, "framework_info", "id", "value"));
    if (known?.gone === false) return known;
    // A retry, or the same call at the master that the first one was redirected to.
    const { name: pendingName, replies } = this.#pending?.subscription ?? {};
    if (this.#pending !== undefined && pendingName === quoted && replies?.length === 0) return this.#pending;
    const keys = [withoutIds(name), withoutNumbers(name), ""];
    return (this.#pending = this.#register(this.#open("subscription", quoted, keys, entry, sent)));
  }

  #operate(framework: Framework, entry: RecordEntry, operation: Json): void {
    const type = textAt(operation, "type");
    const group = listAt(operation, "launch_group", "task_group", "tasks");
    for (const task of [...listAt(operation, "launch", "task_infos"), ...group]) {
      const id = textAt(task, "task_id", "value");
      const name = `"${excerpt(textAt(task, "name") || id, longestId)}"`;
      const launch = this.#open("launch", name, taskKeys(task, this.#launches++), entry, task);
      framework.actions.push(launch);
      framework.tasks.set(id, launch);
    }
    if (type === "LAUNCH" || type === "LAUNCH_GROUP") return;
    const action = this.#open("operation", excerpt(type), [type], entry, operation);
    framework.actions.push(action);
    framework.operations.set(textAt(operation, "id", "value"), action);
  }

  #kill(framework: Framework, entry: RecordEntry, sent: Json | undefined): void {
    const id = textAt(sent, "task_id", "value");
    const launch = framework.tasks.get(id);
    if (launch?.kind !== "launch" || launch.settled) return;
    const kill = this.#open("kill", launch.name, launch.keys, entry, sent);
    framework.actions.push(kill);
    launch.until = entry;
    // How a task ends that is killed while it starts depends on how far it got.
    kill.settled = !launch.replies.some(({ label }) => label.startsWith("TASK_RUNNING"));
    framework.tasks.set(id, kill.settled ? null : kill);
  }

  #event(entry: RecordEntry): void {
    const { type, body } = entry.message;
    const framework = this.#frameworkOf(entry);
    if (framework === undefined || framework.gone) return;
    framework.latest = entry;
    if (type === "SUBSCRIBED") {
      this.#frameworkBy.set(textAt(body, "subscribed", "framework_id", "value"), framework);
      if (this.#pending === framework) this.#pending = undefined;
    }
    if (type === "UPDATE") this.#update(framework, entry, jsonAt(body, "update", "status"));
    else if (type === "UPDATE_OPERATION_STATUS") {
      const status = jsonAt(body, "update_operation_status", "status");
      const action = framework.operations.get(textAt(status, "operation_id", "value"));
      if (action !== undefined) add(operationReply(action, entry, status));
    } else framework.subscription.replies.push(...eventReplies(framework.subscription, entry));
  }

  #frameworkOf(entry: RecordEntry): Framework | undefined {
    const { kind, inReplyTo = -1, type, body } = entry.message;
    const id = entry.message.framework ?? textAt(body, "framework_id", "value");
    const known = this.#frameworkBy.get(inReplyTo) ?? this.#frameworkBy.get(id);
    if (known !== undefined) return known;
    if (id === "" || type === "SUBSCRIBED") return kind === "event" ? this.#pending : undefined;
    // It subscribed before the record began, as Marathon does.
    const framework = this.#register(this.#open("earlier", "a running framework", ["framework"], entry));
    framework.subscription.settled = true;
    this.#frameworkBy.set(id, framework);
    return framework;
  }

  #register(subscription: Action): Framework {
    const maps = { tasks: new Map(), operations: new Map(), updates: new Map() };
    const framework = {
      subscription,
      actions: [subscription],
      ...maps,
      latest: subscription.opening,
      gone: false,
    };
    this.#frameworks.push(framework);
    return framework;
  }

  #update(framework: Framework, entry: RecordEntry, status: Json | undefined): void {
    const id = textAt(status, "task_id", "value");
    const key = updateKey(status);
    const action = framework.tasks.get(id);
    if (framework.updates.has(key) || action === null || action?.settled === true) return;
    const update = updateReply(action ?? framework.subscription, entry, status);
    if (update.acknowledgement === null) framework.updates.set(key, update);
    if (action === undefined) {
      // The task was launched before the record began, or never. Only its end does not depend on timing.
      if (this.#beforeGap === undefined && update.stage === final)
        add({ ...update, action: this.#open("earlier", `"${excerpt(id, longestId)}"`, [""], entry) });
      return;
    }
    if (textAt(status, "reason") === "REASON_RECONCILIATION" && update.stage !== final) return;
    // An earlier state may still be on its way when the kill is sent.
    if (action.kind === "kill" && (update.stage ?? 0) < 3) return;
    add(update);
    if (action.kind !== "launch" || update.label !== "TASK_UNREACHABLE") return;
    const unreachable = this.#open("unreachable", action.name, [""], entry);
    framework.tasks.set(id, unreachable);
    framework.actions.push(unreachable);
  }
}

function leave(framework: Framework, entry: RecordEntry): void {
  for (const action of framework.actions) action.until ??= entry;
  framework.gone = true;
}

function add(reply: Reply): void {
  reply.action.replies.push(reply);
  reply.action.settled ||= reply.stage === final;
}

function updateKey(status: Json | undefined): string {
  return `${textAt(status, "task_id", "value")} ${textAt(status, "uuid")}`;
}

/** Names a call or a request, as in `ACCEPT (RESERVE)` or `GET /containers on an agent`. */
export function nameOf({ type, body, agent }: Message): string {
  if (agent !== undefined) return `${excerpt(type)} on an agent`;
  if (type !== "ACCEPT") return /^[A-Z_]{1,60}$/.test(type) ? type : excerpt(type);
  const types = listAt(body, "accept", "operations").map((operation) => textAt(operation, "type"));
  return types.length === 0 ? type : excerpt(`${type} (${[...new Set(types)].join(", ")})`);
}

function requestKeys(name: string, { url = "", body }: Message): string[] {
  const asked = `${name}?${url.split("?")[1] ?? ""}`;
  const whole = `${asked} ${JSON.stringify(body ?? "")}`;
  // Hidden values can be compared only within one run.
  const hidden = whole.match(/\[secret:\w+/g)?.join() ?? "";
  return [withoutIds(whole) + hidden, withoutIds(asked), withoutNumbers(name)];
}

/** A task is known by its name and its work. If both are random, it is known by its place among the launches. */
function taskKeys(task: Json, ordinal: number): string[] {
  const name = withoutNumbers(textAt(task, "name"));
  const command = jsonAt(task, "command") ?? jsonAt(task, "executor", "command");
  const words = listAt(command, "arguments").filter((word) => typeof word === "string");
  const work = withoutIds(
    [textAt(task, "container", "docker", "image"), textAt(command, "value"), ...words].join(" "),
  );
  const program = textAt(command, "value").split(" ", 1)[0] ?? "";
  return [`${name}\n${work}`, name, work, `${ordinal} ${withoutIds(program)}`];
}
