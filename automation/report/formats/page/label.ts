import { type Json, jsonAt, listAt, type Message, textAt } from "../../../observation/exchange/message";
import { groupBy } from "../../../../core/base/collections";
import { count, listFirst } from "../../../../core/base/text";

/** The label of a message's arrow. */
export interface Label {
  readonly title: string;
  readonly detail: string;
  /** `routine` is for messages that rarely matter, such as heartbeats. */
  readonly tone: "plain" | "routine" | "good" | "bad";
}

const routine = new Set(["HEARTBEAT", "ACKNOWLEDGE", "DECLINE"]);
const maxListed = 4;

/** Returns a function that labels the messages of one record. It calls a task by its name, and adds the id if several share it. */
export function labeller(messages: readonly Message[]): (message: Message) => Label {
  const tasks = messages.flatMap(operationsOf).flatMap(tasksOf);
  const names = new Map(tasks.map((task) => [textAt(task, "task_id", "value"), textAt(task, "name")]));
  const namesakes = groupBy([...names.values()], (name) => name);
  const taskIn = (holder: Json | undefined): string => {
    const id = textAt(holder, "task_id", "value");
    const name = names.get(id) ?? "";
    if (name !== "" && namesakes.get(name)?.length === 1) return name;
    return id.includes(name) ? id : `${name} (${id})`;
  };
  return (message) => labelOf(message, taskIn);
}

function labelOf(message: Message, taskIn: (holder: Json | undefined) => string): Label {
  const { kind, type, status, body } = message;
  if (kind === "response") {
    const failed = Number(status) >= 400;
    const detail = failed && typeof body === "string" && body !== "" ? body : `for ${type}`;
    return { title: String(status ?? "record"), detail, tone: failed ? "bad" : "plain" };
  }
  const content = kind === "request" ? undefined : jsonAt(body, type.toLowerCase());
  const state = textAt(content, "status", "state");
  if (type === "UPDATE" && state !== "") {
    const update = jsonAt(content, "status");
    const why = textAt(update, "message") || textAt(update, "reason");
    return { title: state, detail: joined([taskIn(update), why], ": "), tone: toneOf(state) };
  }
  const operations = operationsOf(message).map((one) =>
    joined([textAt(one, "type"), listed(tasksOf(one).map(taskIn))], " "),
  );
  const offers = listAt(content, "offers").length;
  const detail = joined(
    [
      listed(operations),
      taskIn(content),
      listed(listAt(content, "tasks").map(taskIn)),
      textAt(content, "framework_info", "name"),
      textAt(content, "message"),
      offers === 0 ? "" : count(offers, "offer"),
    ],
    " ",
  );
  return { title: type, detail, tone: type === "ERROR" ? "bad" : routine.has(type) ? "routine" : "plain" };
}

function toneOf(state: string): Label["tone"] {
  if (/^TASK_(?:RUNNING|FINISHED)$/.test(state)) return "good";
  return /^TASK_(?:LOST|FAILED|ERROR|DROPPED|GONE|UNREACHABLE|UNKNOWN)/.test(state) ? "bad" : "plain";
}

function operationsOf({ body }: Message): readonly Json[] {
  return listAt(body, "accept", "operations");
}

function tasksOf(operation: Json): Json[] {
  return [
    ...listAt(operation, "launch", "task_infos"),
    ...listAt(operation, "launch_group", "task_group", "tasks"),
  ];
}

function listed(items: readonly string[]): string {
  return listFirst(items, maxListed);
}

function joined(parts: readonly string[], separator: string): string {
  return parts.filter((part) => part !== "").join(separator);
}
