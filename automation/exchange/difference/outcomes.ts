import type { Trace, TracedChange } from "../../../mesos/changes/traces";
import { textAt } from "./json";
import type { Marks, Seen } from "./marks";
import { excerpt } from "./mask";
import { opposite, remark, type Candidate, type MarkedRole, type Scene, type SideName } from "./scene";
import { unsharedIn } from "./sent-fields";
import { last, type Reply, type Thread } from "./thread";
import { quotation, replyText } from "./wording";

interface Part {
  readonly scene: Scene;
  readonly role: MarkedRole;
  /** All marks of the passing record. */
  readonly anywhere: ReadonlySet<string>;
  /** When each test last launched a task or an operation. */
  readonly busyUntil: Readonly<Record<SideName, number>>;
}

/**
 * Finds the replies that only one side got. That a reply is absent proves nothing, since the test may have ended
 * first. So the other side must have got another reply in its place, gone past it, or waited in vain.
 */
export function outcomeCandidates(scene: Scene): Candidate[] {
  const anywhere = new Set(scene.passed.threads.flatMap(({ replies }) => replies.map(({ mark }) => mark)));
  const busy = (side: SideName): number =>
    scene[side].threads.findLast(({ kind }) => kind === "task" || kind === "operation")?.opening.time ?? 0;
  const busyUntil = { failed: busy("failed"), passed: busy("passed") };
  return scene.roles.flatMap((role) => {
    const { marks } = role;
    const part = { scene, role, anywhere, busyUntil };
    return [
      ...[...marks.failed].flatMap(([mark, seen]) => {
        const other = marks.passed.get(mark);
        return (other === undefined ? extra(seen, part) : moreOften(seen, other, part)) ?? [];
      }),
      ...[...marks.passed.values()].flatMap((seen) => missing(seen, part) ?? []),
    ];
  });
}

/** Judges a reply that only the failed cell got. */
function extra(seen: Seen, part: Part): Candidate | undefined {
  const { scene, role } = part;
  const { marks } = role;
  const { reply, thread } = seen;
  if (isChance(seen) && (part.anywhere.has(reply.mark) || !scene.passed.complete)) return undefined;
  const base = { position: reply.index, message: reply, thread };
  const said = `Mesos ${replyText(thread, reply)}`;
  const ends = [...marks.passed.values()].filter((one) => one.reply.stage === last && !isChance(one));
  const instead = ends.find((one) => !marks.failed.has(one.reply.mark))?.reply;
  if (reply.stage === last && instead !== undefined) {
    const text = `${said} instead of ${excerpt(instead.mark)}`;
    return explained({ ...base, text, counterpart: instead }, part, { failed: reply, passed: instead });
  }
  const isAnswered = marks.passed.size > 0 || (thread.kind !== "call" && thread.kind !== "request");
  if (reply.bad === true && isAnswered && (scene.passed.complete || ends.length > 0))
    return explained({ ...base, text: said, counterpart: ends[0]?.reply }, part, { failed: reply });
  const next = nextStage(reply, marks.passed);
  const change = scene.changeOf(valueOf(reply), "failed");
  if (next !== undefined && (scene.passed.complete || change !== undefined)) {
    const text = `${said} before ${excerpt(next.reply.mark)}${remark(change)}`;
    const stalled = isStalled(seen, next, part);
    return {
      ...base,
      kind: "state",
      identity: reply.mark,
      names: [reply.mark],
      text,
      counterpart: next.reply,
      change,
      stalled,
    };
  }
  if (waiting(seen, "passed", part) !== undefined) {
    const text = `${said}, for which the other cell waited in vain`;
    return explained({ ...base, text, counterpart: role.passed[0]?.opening }, part, { failed: reply });
  }
  return change && { ...base, kind: "detail", identity: reply.mark, text: said + remark(change), change };
}

/** Judges a reply that the passing cell got, and the failed one perhaps did not. */
function missing(seen: Seen, part: Part): Candidate | undefined {
  const { scene, role } = part;
  const { marks } = role;
  const { reply } = seen;
  const isAbsent = !marks.failed.has(reply.mark);
  if (isChance(seen) || (!isAbsent && seen.threads < role.passed.length)) return undefined;
  const next = isAbsent ? nextStage(reply, marks.failed) : undefined;
  if (next !== undefined) {
    const change = scene.changeOf(valueOf(reply), "passed");
    if (!scene.failed.complete && change === undefined) return undefined;
    return {
      kind: "state",
      identity: reply.mark,
      names: [reply.mark],
      text: `Mesos ${replyText(next.thread, next.reply)} without ${excerpt(reply.mark)} before it${remark(change)}`,
      position: next.reply.index,
      message: next.reply,
      counterpart: reply,
      thread: next.thread,
      change,
    };
  }
  const thread = waiting(seen, "failed", part);
  if (thread === undefined) return undefined;
  const seconds = Math.round(((thread.until?.time ?? scene.failed.end) - thread.opening.time) / 1000);
  const what =
    reply.message.kind === "response" && reply.stage === last
      ? `answered ${thread.label}`
      : replyText(thread, reply);
  const text = `Mesos never ${what} in the ${seconds} s that the test waited`;
  const position =
    Math.max(indexAt(scene, thread.opening.time + seen.delay), thread.replies.at(-1)?.index ?? 0) + 0.5;
  return explained({ text, position, counterpart: reply, thread }, part, { passed: reply });
}

/** Notices a failure that both cells saw, if it was the exception in one and the rule in the other. */
function moreOften(here: Seen, there: Seen, { role }: Part): Candidate | undefined {
  const { reply, thread } = here;
  const [share, usual] = [here.threads / role.failed.length, there.threads / role.passed.length];
  if (reply.bad !== true || isChance(here) || here.threads < there.threads + 2 || share < 1.5 * usual)
    return undefined;
  const counts = `${here.threads} of ${role.failed.length} times, instead of ${there.threads} of ${role.passed.length}`;
  const message = here.replies[there.replies.length] ?? reply;
  return {
    kind: "detail",
    identity: `often ${reply.mark}`,
    text: `Mesos ${replyText(thread, reply)} ${counts}`,
    position: message.index,
    message,
    counterpart: there.reply,
    thread,
  };
}

function isChance({ reply, thread }: Seen): boolean {
  return reply.byChance === true && thread.kind === "task";
}

/** Finds the successful reply with which the other side went past the stage of `reply`. */
function nextStage({ stage = last }: Reply, other: Marks): Seen | undefined {
  return [...other.values()]
    .filter(({ reply }) => (reply.stage ?? 0) > stage && reply.bad !== true)
    .sort((a, b) => (a.reply.stage ?? 0) - (b.reply.stage ?? 0))[0];
}

/** Whether an unexpected state is the last one that the framework dealt with, for all tasks of the role. */
function isStalled({ reply, thread }: Seen, next: Seen, part: Part): boolean {
  const wasHandled = (one: Reply, { until }: Thread): boolean =>
    next.reply.acknowledgement === undefined ||
    one.needsAcknowledgement !== true ||
    (one.acknowledgement?.index ?? Infinity) < (until?.index ?? Infinity);
  const wentOn = part.role.failed.some((other) =>
    other.replies.some(
      (one) => (one.stage ?? 0) > (reply.stage ?? 0) && (one.bad === true || wasHandled(one, other)),
    ),
  );
  // If it acknowledged the state and then waited, the delay is Mesos'.
  const waited = reply.acknowledgement !== undefined && waiting(next, "failed", part) === thread;
  return !wentOn && !waited && part.scene.failed.complete;
}

/** Finds a thread that waited for a reply much longer than the other side had to. */
function waiting(seen: Seen, side: SideName, { scene, role, busyUntil }: Part): Thread | undefined {
  const { reply, delay, delayAfter } = seen;
  // A gap may hide the reply, even if it began earlier: a master whose capture failed stays unrecorded.
  if (!scene[side].complete) return undefined;
  // The reply may answer something that only the other test did.
  if ((scene[opposite[side]].own[0]?.opening.index ?? Infinity) < reply.index) return undefined;
  const isPast = ({ mark, stage = 0 }: Reply): boolean =>
    mark === reply.mark || stage > (reply.stage ?? last);
  return role[side].find(({ kind, opening, replies, settled, until }) => {
    if (settled || replies.some(isPast)) return false;
    // A framework may kill a task at any time, and not only because it has run out of patience.
    const slack = until?.message.type === "KILL" ? 8000 : 3000;
    const isOverdue = (from: number, usual = Infinity): boolean =>
      (until?.time ?? scene[side].end) - from > 2 * usual + slack;
    if (kind === "framework") return isOverdue(Math.max(opening.time, busyUntil[side]), delay);
    const latest = replies.at(-1);
    return (
      isOverdue(opening.time, delay) ||
      (latest !== undefined && isOverdue(latest.time, delayAfter.get(latest.mark)))
    );
  });
}

/** Returns the index of the failed record's last message up to a time. */
function indexAt({ failed: { moments } }: Scene, time: number): number {
  let [low, high] = [0, moments.length];
  while (high - low > 1) {
    const middle = (low + high) >> 1;
    if ((moments[middle]?.time ?? 0) <= time) low = middle;
    else high = middle;
  }
  return low;
}

/** Completes an outcome with what we know about the releases. */
function explained(
  found: Omit<Candidate, "kind" | "identity">,
  { scene }: Part,
  replies: Partial<Record<SideName, Reply>>,
): Candidate {
  const { thread, text } = found;
  const identity = `${thread.kind} ${thread.keys[1] ?? thread.label} ${replies.failed?.mark ?? ""} ${replies.passed?.mark ?? ""}`;
  const quote = replies.failed === undefined ? "" : quotation(replies.failed);
  const common = { ...found, kind: "outcome" as const, identity };
  const ofTarget = targetChange(thread, scene);
  const [field] = ofTarget === undefined ? unsharedIn(thread, scene) : [];
  if (field !== undefined) {
    const message = found.message ?? thread.opening;
    return {
      ...common,
      message,
      change: field.change,
      text: `the framework sent ${field.text}, and ${text}${quote}`,
    };
  }
  const ofReply = (side: SideName): TracedChange | undefined => {
    const reply = replies[side];
    return (
      reply &&
      (scene.changeOf(valueOf(reply), side) ??
        scene.changeOf({ kind: "text", text: excerpt(reply.text ?? "", 300) }, side))
    );
  };
  const change = ofTarget ?? ofReply("failed") ?? ofReply("passed");
  return { ...common, change, text: text + remark(change) + quote };
}

/** Checks whether only one of the releases has the call or the endpoint. */
function targetChange({ kind, opening: { message } }: Thread, scene: Scene): TracedChange | undefined {
  const path = (message.url ?? "").replace(/\?.*/s, "").replace(/^\/master(?=\/)/, "");
  const type = textAt(message.body, "type");
  const traces: Trace[] =
    kind === "call"
      ? [{ kind: "call", api: "scheduler", type }]
      : kind === "request"
        ? [
            { kind: "endpoint", path },
            { kind: "call", api: "master", type },
          ]
        : [];
  return traces
    .map((trace) => scene.changeOf(trace, "passed") ?? scene.changeOf(trace, "failed"))
    .find((change) => change !== undefined);
}

/** The most specific enum value in a reply's mark: its reason, or else its state or type. */
function valueOf({ mark }: Reply): Trace {
  return { kind: "value", name: /\((REASON_\w+)\)/.exec(mark)?.[1] ?? mark };
}
