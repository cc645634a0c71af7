import { excerpt } from "./mask";
import type { Reply, Thread } from "./thread";

/** Describes a reply, as in `sent TASK_FAILED for "web"` or `answered GET /state with 404`. */
export function replyText(thread: Thread, { mark }: Reply): string {
  const what = excerpt(mark);
  switch (thread.kind) {
    case "call":
    case "request":
      return /^\d+$/.test(mark)
        ? `answered ${thread.label} with ${what}`
        : `sent ${what} for ${thread.label}`;
    case "framework":
      return `sent ${what}`;
    case "displaced":
      return `sent ${what} for the unreachable task ${thread.label}`;
    case "task":
    case "query":
    case "kill":
    case "operation":
      return `sent ${what} for ${thread.label}`;
  }
}

/** Names a reply, as in `TASK_FAILED for "web"` or `the answer to GET /state`. */
export function replyName(thread: Thread, reply: Reply): string {
  if (reply.message.kind === "response" && reply.stage !== undefined) return `the answer to ${thread.label}`;
  return replyText(thread, reply).replace(/^sent /, "");
}

/** Describes what the test did to open a thread. */
export function actionText({ kind, label }: Thread): string {
  const verbs = { framework: "subscribed as", task: "launched", kill: "killed", operation: "asked for" };
  if (kind === "request") return `requested ${label}`;
  return kind === "call" || kind === "query" || kind === "displaced"
    ? `called ${label}`
    : `${verbs[kind]} ${label}`;
}

/** Quotes Mesos' explanation of a failure, if there is one. */
export function quotation({ mark, bad, text = "" }: Reply): string {
  if (text.startsWith(mark)) return "";
  return bad === true && text.trim() !== "" ? `, saying "${excerpt(text, 160)}"` : "";
}
