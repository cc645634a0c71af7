import type { TracedChange } from "../../../core/mesos/changes/traces";
import { final, isRead, type Action, type Reply } from "./action";
import { excerpt } from "../exchange/mask";
import { opposite, type Match, type Matched, type Side, type Sides } from "./match";
import { remark, type ComparedReleases } from "./releases";
import type { RecordDifference } from "./result";
import { quotation, replyText, type Mentions } from "./wording";

/** A match, with what is needed to judge its replies. */
export interface Context {
  readonly records: Matched;
  readonly releases: ComparedReleases;
  readonly mentions: Mentions;
  readonly match: Match;
  readonly replies: Sides<ReadonlyMap<string, readonly Reply[]>>;
}

/** How much longer than twice the usual time a test must have waited, in milliseconds. */
const patience = 3000;

const commandFailed = /^TASK_FAILED(?: \(REASON_COMMAND_EXECUTOR_FAILED\))?$/;

/**
 * Finds the replies that only one side got. That a reply is absent proves nothing, since the test may have ended
 * first. So the other side must have got another reply in its place, gone past it, or waited in vain.
 */
export function replyDifferences(context: Context): RecordDifference[] {
  const { here, there } = context.replies;
  const absent = [...there.values()].flatMap((replies) => absentHere(replies, context) ?? []);
  return [
    ...[...here].flatMap(
      ([label, replies]) => (there.has(label) ? worseHere : onlyHere)(replies, context) ?? [],
    ),
    // Once an action lacks one reply, it lacks the later ones too.
    ...absent.filter((one, i) => one.kind !== "missing" || absent[i - 1]?.identity !== one.identity),
  ];
}

/** Describes the failure of an action that only this test tried. */
export function unsharedFailure(action: Action): RecordDifference[] {
  const reply = action.replies.find(({ failed, byChance }) => failed === true && byChance !== true);
  if (reply === undefined) return [];
  const text = `Mesos ${replyText(reply)}, which only this test tried${quotation(reply)}`;
  return [{ ...about(reply), kind: "own", text }];
}

function onlyHere(replies: readonly Reply[], context: Context): RecordDifference | undefined {
  const { records, releases, match } = context;
  const first = replies[0];
  const reply = replies.at(-1);
  if (first === undefined || reply === undefined) return undefined;
  const said = `Mesos ${replyText(reply)}`;
  if (isTransient(reply, context))
    return {
      ...about(reply),
      kind: "transient",
      text: said + quotation(reply),
      words: undefined,
      racy: true,
    };
  const work = ({ keys }: Action): string => (keys[2] ?? "").replace(/\w*\d\w*/g, "#");
  if (commandFailed.test(reply.label) && !match.there.map(work).includes(work(reply.action)))
    return { ...about(reply), kind: "own", text: `${said}, whose command differed${quotation(reply)}` };
  const ends = endsOf(context, "there").sort((a, b) => Number(a.failed) - Number(b.failed));
  const instead = ends.find(({ label }) => !context.replies.here.has(label)) ?? ends[0];
  if (reply.stage === final && instead !== undefined) return outcome(reply, instead, context);
  const hasAnswers = context.replies.there.size > 0 || reply.message.kind === "event";
  if (reply.failed === true && hasAnswers && records.there.complete)
    return outcome(reply, undefined, context);
  const next = nextStage(first, context, "there");
  const change = releases.changeOf(traceOf(first), "here");
  if (next !== undefined && (records.there.complete || change !== undefined)) {
    const text = `Mesos ${replyText(first)} before ${excerpt(next.label)}${remark(change)}`;
    return { ...about(first), kind: "state", identity: first.label, text, counterpart: next, change };
  }
  if (waiting(replies, "there", context) === undefined)
    return change && { ...about(reply), kind: "detail", text: said + remark(change), change };
  const text = `${said}, for which the other cell waited in vain`;
  const counterpart = match.there[0]?.opening;
  return explained({ ...about(reply), kind: "outcome", text, counterpart }, context, reply);
}

/** Notices a failure that both sides saw, if only the other side overcame it, or if it was the exception there. */
function worseHere(replies: readonly Reply[], context: Context): RecordDifference | undefined {
  const reply = replies.at(-1);
  if (reply?.failed !== true || reply.stage !== final || reply.byChance === true) return undefined;
  const instead = endsOf(context, "there").find(
    ({ label, failed }) => !failed && !context.replies.here.has(label),
  );
  if (instead !== undefined && !isTransient(reply, context)) return outcome(reply, instead, context);
  const usual = context.replies.there.get(reply.label) ?? [];
  const here = context.match.here.length;
  const there = context.match.there.length;
  const isRule = replies.length >= usual.length + 2 && replies.length / here >= (1.5 * usual.length) / there;
  if (!isRule || reply.action.kind !== "launch") return undefined;
  const text = `Mesos ${replyText(reply)} ${replies.length} of ${here} times, instead of ${usual.length} of ${there}`;
  return { ...about(reply), kind: "outcome", text, counterpart: usual[0] };
}

function absentHere(replies: readonly Reply[], context: Context): RecordDifference | undefined {
  const { records, releases, match } = context;
  const [expected] = replies;
  if (expected === undefined || expected.byChance === true) return undefined;
  const { label } = expected;
  const isAbsent = !context.replies.here.has(label);
  if (!isAbsent && new Set(replies.map(({ action }) => action)).size < match.there.length) return undefined;
  const next = isAbsent ? nextStage(expected, context, "here") : undefined;
  if (next !== undefined) {
    const change = releases.changeOf(traceOf(expected), "there");
    if (!records.here.complete && change === undefined) return undefined;
    const text = `Mesos ${replyText(next)} without ${excerpt(label)} before it${remark(change)}`;
    // A test that needs the state waits for it.
    const lingered = (next.action.until?.time ?? records.here.end) - next.time;
    const usual = (expected.action.until?.time ?? records.there.end) - expected.time;
    const kind = lingered > 2 * usual + patience ? "state" : "detail";
    return { ...about(next), kind, identity: label, names: [label], text, counterpart: expected, change };
  }
  const action = waiting(replies, "here", context);
  // An agent holds back a task's next update until the last one is acknowledged.
  if (action === undefined || action.replies.at(-1)?.acknowledgement === null) return undefined;
  const gaveUp = action.until?.time ?? records.here.end;
  const what =
    expected.message.status === undefined ? replyText({ action, label }) : `answered ${action.name}`;
  const text = `Mesos never ${what} in the ${Math.round((gaveUp - action.opening.time) / 1000)} s that the test waited`;
  const position = records.here.entries.findLastIndex(({ time }) => time <= gaveUp - patience) + 0.5;
  const found = { identity: `missing ${nameOf(action)}`, names: [label], text, position, action };
  return explained({ ...found, kind: "missing", counterpart: expected }, context, undefined, expected);
}

function isTransient({ label, action, index, failed, byChance }: Reply, context: Context): boolean {
  const { there } = context.records;

  if (byChance === true) return action.kind === "call" || !there.complete || there.mishaps.has(label);
  if (failed !== true) return false;
  const success = endsOf(context, "here").find((one) => one.failed !== true && one.index > index);
  if (success === undefined) return false;
  // The same request succeeded later. Other actions are alike but not the same, so as many must succeed as there.
  const count = (side: Side): number => context.replies[side].get(success.label)?.length ?? 0;
  const isRetried = action.kind === "request" || (action.kind === "call" && label !== "400");
  return isRetried || (count("there") > 0 && count("here") >= count("there"));
}

/** Returns the last reply of each label that ends an action. */
function endsOf({ replies }: Context, side: Side): Reply[] {
  const last = [...replies[side].values()].flatMap((same) => same.slice(-1));
  return last.filter(({ stage, byChance }) => stage === final && byChance !== true);
}

/** Finds the successful reply with which a side went past the stage of `reply`. */
function nextStage({ stage = final }: Reply, { replies }: Context, side: Side): Reply | undefined {
  return [...replies[side].values()]
    .flatMap((same) => same.slice(0, 1))
    .filter((one) => (one.stage ?? 0) > stage && one.failed !== true)
    .sort((a, b) => (a.stage ?? 0) - (b.stage ?? 0))[0];
}

/** Finds an action that waited for a reply much longer than the other side had to. */
function waiting(got: readonly Reply[], side: Side, { records, match }: Context): Action | undefined {
  const [{ label, stage = final, index } = { label: "", index: 0 }] = got;
  // A gap may hide the reply, even if it began earlier. And the reply may answer what only the other test did.
  if (!records[side].complete || (records.unmatched[opposite[side]][0]?.opening.index ?? Infinity) < index)
    return undefined;
  const open = match[side].filter(
    ({ settled, replies }) =>
      !settled && !replies.some((one) => one.label === label || (one.stage ?? 0) > stage),
  );
  if (open.length === 0) return undefined;
  const usual = got.reduce((longest, one) => Math.max(longest, one.time - since(one.action, one.index)), 0);
  const busy = records[side].actions.findLast(({ kind }) => kind === "launch" || kind === "operation");
  return open.find((action) => {
    const from = Math.max(since(action), action.kind === "subscription" ? (busy?.opening.time ?? 0) : 0);
    // A framework may kill a task at any time, and not only because it has run out of patience.
    const slack = action.until?.message.type === "KILL" ? 8000 : patience;
    return (action.until?.time ?? records[side].end) - from > 2 * usual + slack;
  });
}

/** Returns when an action began to wait for the reply at an index. A subscription's events are independent. */
function since({ kind, opening, replies }: Action, index = Infinity): number {
  const previous = kind === "subscription" ? undefined : replies.findLast((one) => one.index < index);
  return (previous ?? opening).time;
}

function outcome(reply: Reply, instead: Reply | undefined, context: Context): RecordDifference {
  const text = `Mesos ${replyText(reply)}${instead === undefined ? "" : ` instead of ${excerpt(instead.label)}`}`;
  // A task may finish by itself just before the kill arrives.
  const racy = reply.action.kind === "kill" && [reply.label, instead?.label].includes("TASK_FINISHED");
  const found = { ...about(reply), text, counterpart: instead, racy };
  return explained({ ...found, kind: "outcome" }, context, reply, instead);
}

function about(entry: Reply): Omit<RecordDifference, "kind" | "text"> {
  const { action, label, index, failed } = entry;
  const isTask = action.name.startsWith('"');
  // A failure may have a status such as 404 from any server, so a request that only reads is known by its path.
  const names =
    `${isRead(action) ? "" : label} ${isTask ? "" : action.name}`.match(
      /\/\S+|\b(?!GET\b|POST\b)[A-Z\d_]{3,}/g,
    ) ?? [];
  const words = isTask && failed === true ? [action.name.slice(1, -1)] : undefined;
  return { identity: `${label} ${nameOf(action)}`, position: index, action, entry, names, words };
}

function nameOf({ kind, keys }: Action): string {
  return `${kind} ${keys[1] ?? keys[0] ?? ""}`;
}

/** Adds what we know about the releases, and Mesos' own words. */
function explained(
  found: RecordDifference,
  { releases }: Context,
  here?: Reply,
  there?: Reply,
): RecordDifference {
  const quote = here === undefined ? "" : quotation(here);
  const ofTarget = releases.changeOfTarget(found.action);
  const [field] = ofTarget === undefined ? releases.unknownFields(found.action) : [];
  if (field !== undefined) {
    const text = `the framework sent ${field.text}, and ${found.text}${quote}`;
    const entry = found.entry ?? found.action.opening;
    return { ...found, entry, change: field.change, text, names: [...found.names, field.name] };
  }
  const ofReply = (reply: Reply | undefined, side: Side): TracedChange | undefined =>
    reply &&
    (releases.changeOf(traceOf(reply), side) ??
      releases.changeOf({ kind: "text", text: excerpt(reply.text ?? "", 300) }, side));
  const change = ofTarget ?? ofReply(here, "here") ?? ofReply(there, "there");
  return { ...found, change, text: found.text + remark(change) + quote };
}

/** The most specific enum value in a reply's label: its reason, or else its state or type. */
function traceOf({ label }: Reply): { kind: "value"; name: string } {
  return { kind: "value", name: /\((REASON_\w+)\)/.exec(label)?.[1] ?? label };
}
