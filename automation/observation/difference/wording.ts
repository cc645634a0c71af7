import type { Action, Reply } from "./action";
import { excerpt } from "../exchange/mask";
import type { RecordDifference } from "./result";

/** Describes a reply, as in `sent TASK_FAILED for "web"` or `answered GET /state with 404`. */
export function replyText({ action: { kind, name }, label }: Pick<Reply, "action" | "label">): string {
  if (/^\d+$/.test(label)) return `answered ${name} with ${label}`;
  if (kind === "subscription") return `sent ${excerpt(label)}`;
  return `sent ${excerpt(label)} for ${kind === "unreachable" ? "the unreachable task " : ""}${name}`;
}

/** Names a reply, as in `TASK_FAILED for "web"` or `the answer to GET /state`. */
export function replyName(reply: Reply): string {
  if (reply.message.status !== undefined) return `the answer to ${reply.action.name}`;
  return replyText(reply).replace(/^sent /, "");
}

export function actionText({ kind, name }: Action): string {
  const verbs = { subscription: "subscribed as", launch: "launched", kill: "killed", operation: "asked for" };
  if (kind === "request") return `requested ${name}`;
  return `${kind === "call" || kind === "earlier" || kind === "unreachable" ? "called" : verbs[kind]} ${name}`;
}

/** Quotes Mesos' explanation of a failure, if there is one. */
export function quotation({ label, failed, text = "" }: Reply): string {
  return failed === true && text.trim() !== "" && !text.startsWith(label)
    ? `, saying "${excerpt(text, 160)}"`
    : "";
}

/** Checks whether a failure message has one of the names, or all of the words. */
export type Mentions = (what: Pick<RecordDifference, "names" | "words">) => boolean;

/** Matches terms that ordinary prose lacks: quoted words, identifiers, paths and HTTP statuses. */
const technical =
  /(?<=["'`.])\w+(?=["'`(])|\w*[_/][\w./-]*\w|\b\w+[A-Z]\w*|(?<![\w.:]|line )[345]\d\d\b(?![.:]\d| ?m?s\b)/g;

export function mentionsIn(failure: string): Mentions {
  const start = failure.slice(0, 4000);
  // A message may print all the states that a task went through. Only a second mention objects to one of them.
  const text = start.replace(/(?:TASK_[A-Z]+[\s,'">-]{1,6})+(TASK_[A-Z]+)/g, (history, latest: string) =>
    history.match(/TASK_[A-Z]+/g)?.some((state) => start.split(state).length > 2) === true ? history : latest,
  );
  // Clients spell a field in their own way, such as getAllocationInfo, and may drop the prefix of a state.
  const plain = (name: string): string =>
    name.replace(/^(?:TASK_|(?:[gG]et|[hH]as)(?=[A-Z]))|_/g, "").toLowerCase();
  const terms = (text.match(technical) ?? []).flatMap((term) => [
    term,
    ...term.split("."),
    term.replace(/^\w+\//, "/"),
  ]);
  const known = new Set(terms.map(plain));
  const prose = new Set(text.match(/[\w-]+/g));
  return ({ names, words }) =>
    names.some((name) => known.has(plain(name))) || words?.every((word) => prose.has(word)) === true;
}
