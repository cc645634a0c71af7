import { inRange } from "../../../../core/mesos/versions";

/** How a request is answered: its status, its body word for word or by a pattern, and the Allow header of a 405. */
export interface Answer {
  readonly status: number;
  readonly body?: string | RegExp;
  readonly allow?: string;
}

/** A request that Mesos does not take, or takes against the look of it, and its answer by version. */
export interface BadRequest {
  readonly title: string;
  readonly role: "master" | "agent";
  readonly method: string;
  readonly path: string;
  /** `{framework}` is the id of a framework that is subscribed and `{stream}` its stream. */
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
  /** Ranges of tags; a version in none of them is not asked. */
  readonly answers: readonly (readonly [first: string, last: string, answer: Answer])[];
  readonly source: string;
}

/** First and last tag there is. */
export const OLDEST = "0.20.0-rc1";
export const NEWEST = "master";

export type Answers = BadRequest["answers"];

/** The answer to a request at a version, where the version is asked it. */
export function answerAt({ answers }: BadRequest, tag: string): Answer | undefined {
  return answers.find(([first, last]) => inRange(tag, [first, last]))?.[2];
}

export function row(
  title: string,
  role: BadRequest["role"],
  method: string,
  path: string,
  headers: Record<string, string>,
  body: string,
  answers: Answers,
  source: string,
): BadRequest {
  return { title, role, method, path, headers, body, answers, source };
}

/** The 405 of a path that takes one method only, from a version on. */
export function refused405(allow: string, method: string, since: string): Answers {
  const answer = (body: string): Answer => ({ status: 405, allow, body });
  const one = `Expecting one of { '${allow}' }, but received '${method}'`;
  const middle = ["1.0.0-rc1", "1.7.3", answer(one)] as const;
  const newest = ["1.8.0-rc1", NEWEST, answer(`405 Method Not Allowed. ${one}.`)] as const;
  if (since.startsWith("1.")) return [middle, newest];
  return [[since, "0.28.3", answer(`Expecting '${allow}', received '${method}'`)], middle, newest];
}
