import type { TracedChange } from "../../../core/mesos/changes/traces";
import { excerpt, withoutIds } from "../exchange/mask";
import { final, isCleanup, type Action, type Reply } from "./action";
import type { Context } from "./outcomes";
import { remark, type ComparedReleases } from "./releases";
import type { RecordDifference } from "./result";
import { mismatches, type Mismatch } from "./shape";
import { actionText, replyName } from "./wording";
import { plural } from "../../../core/base/text";

type Content = Pick<
  RecordDifference,
  "kind" | "identity" | "text" | "listing" | "change" | "names" | "words" | "racy"
>;

/** How many fields a sentence names. If an answer differs for more reasons, stopping at it singles out none. */
const few = 3;

/** How many fields a sentence of a complete list names. Reports cut longer lines. */
const fieldsPerSentence = 6;

/** The operator API lists these for a framework only while it holds an offer. */
const openOffer = /(?:^|\.)(?:offers|inverse_offers|offered_resources)$/;

/** The mismatches that are likelier to trouble a reader come first. */
const kinds: readonly Mismatch["kind"][] = ["replaced", "lacked", "value", "also had", "order"];

/** Finds the replies that both sides got, but with different contents. */
export function contentDifferences(context: Context): RecordDifference[] {
  return [...context.replies.here].flatMap(([label, replies]) => {
    const usual = context.replies.there.get(label) ?? [];
    const entry = replies.at(-1);
    const counterpart = usual[Math.min(replies.length, usual.length) - 1];
    if (entry === undefined || counterpart === undefined) return [];
    // A test acts on the last answer that it got, and on all events.
    const [here, there] = entry.message.status === undefined ? [replies, usual] : [[entry], [counterpart]];
    const bodies = mismatches(bodiesOf(here), bodiesOf(there));
    const { action, index: position } = entry;
    return [fields(entry, bodies, context), wording(entry, usual, context.releases)].flatMap((one) => {
      const identity = `${one?.identity} ${label} ${action.kind === "request" ? action.keys[1] : action.kind}`;
      return one === undefined ? [] : { ...one, identity, position, action, entry, counterpart };
    });
  });
}

/** Finds the fields that the test sent in both cells, but that only one master could understand. */
export function fieldDifferences({ match, releases }: Context): RecordDifference[] {
  return match.here.flatMap((action) => {
    // Other actions cover the contents of ACCEPT and SUBSCRIBE, and no release changed ACKNOWLEDGE.
    if (action.kind === "call" && /^(?:ACCEPT|SUBSCRIBE|ACKNOWLEDGE)\b/.test(action.name)) return [];
    const place = {
      action,
      entry: action.opening,
      position: action.opening.index,
      counterpart: match.there[0]?.opening,
    };
    const unknown = releases.unknownFields(action).filter(({ name }) => name !== action.name);
    return unknown.map(({ name, change, text: field }) => {
      const text = `the framework ${actionText(action)} with ${field}`;
      return { ...place, kind: "field", identity: `field ${change.name}`, text, change, names: [name] };
    });
  });
}

/** The latest few hundred show the shape of all. */
function bodiesOf(replies: readonly Reply[]): Reply["body"][] {
  return replies.slice(-300).map(({ body }) => body);
}

/** Sums up a reply's mismatches in one sentence, which begins with any that the failure names. */
function fields(
  reply: Reply,
  found: readonly Mismatch[],
  { records, releases, mentions }: Context,
): Content | undefined {
  const rank = (one: Mismatch): number => (mentions(one) ? -kinds.length : 0) + kinds.indexOf(one.kind);
  const all = found
    .map((one) => ({
      ...one,
      change: changeOf(one, releases),
      rank: rank(one),
      depth: one.path.split(".").length,
    }))
    // Which further enum values occur is a matter of timing, unless a release does not have them.
    .filter((one) => one.kind !== "value" || one.change !== undefined || mentions(one))
    .sort((a, b) => a.rank - b.rank || Number(!a.change) - Number(!b.change) || a.depth - b.depth);
  const [first] = all;
  if (first === undefined) return undefined;
  const alike = all.filter((one) => one.rank === first.rank && one.change?.since === first.change?.since);
  const paths = alike.slice(0, first.text === undefined ? few : 1).map(({ path }) => excerpt(path));
  const what = first.text === undefined ? first.kind : `had ${first.text} in`;
  const rest = all.length - paths.length;
  const more = rest === 0 ? "" : `, and differed in ${rest} more ${plural(rest, "field")}`;
  const text = `${replyName(reply)} ${what} ${paths.join(", ")}${remark(first.change)}${more}`;

  // On one release, timing decides what a response or a final update contains, and the order of any list.
  const isSnapshot = reply.stage === final || reply.message.kind === "response";
  const racy = releases.areSame && (isSnapshot || all.every((one) => one.text !== undefined));
  const isAnswer = reply.message.status !== undefined || isLastWord(reply, records.here.actions);
  // Beside a field that this release is known to lack, an unexplained extra one is timing. So is an offer
  // that is open in only one of the cells, beside any known change.
  const isKnownLack = first.kind === "lacked" && first.change !== undefined;
  const isTiming = ({ kind, path }: Mismatch): boolean =>
    (isKnownLack && kind === "also had") || (first.change !== undefined && openOffer.test(path));
  const rivals = all.filter((one) => one.change !== undefined || !isTiming(one));
  const reasons = new Set(rivals.map(({ change, names }) => change?.fact ?? names.join())).size;
  const kind = !racy && (first.kind === "replaced" || (isAnswer && reasons <= few)) ? "content" : "detail";
  return {
    kind,
    identity: `${first.kind} ${first.path}`,
    text,
    listing: listingOf(reply, all),
    change: first.change,
    names: all.flatMap(({ names }) => names),
    words: first.words,
    racy,
  };
}

/** Names every mismatch of a reply. Fields that differ in the same way and for the same reason share a sentence. */
function listingOf(
  reply: Reply,
  all: readonly (Mismatch & { readonly change: TracedChange | undefined })[],
): string[] {
  const groups = new Map<string, { what: string; why: string; paths: string[] }>();
  for (const { kind, text, path, change } of all) {
    const what = text === undefined ? kind : `had ${text} in`;
    const why = remark(change);
    const group = groups.get(what + why) ?? { what, why, paths: [] };
    group.paths.push(excerpt(path));
    groups.set(what + why, group);
  }
  return [...groups.values()].flatMap(({ what, why, paths }) =>
    Array.from({ length: Math.ceil(paths.length / fieldsPerSentence) }, (_, i) => {
      const some = paths.slice(i * fieldsPerSentence, (i + 1) * fieldsPerSentence);
      return `${replyName(reply)} ${what} ${some.join(", ")}${why}`;
    }),
  );
}

/** SUBSCRIBED is an answer too. Any later call, even a routine one, shows that the framework could read it. */
function isLastWord({ label, index }: Reply, actions: readonly Action[]): boolean {
  return label === "SUBSCRIBED" && actions.every((one) => one.opening.index < index || isCleanup(one));
}

function changeOf(
  { kind, names, siblings: all, isEmptyList }: Mismatch,
  releases: ComparedReleases,
): TracedChange | undefined {
  // An object with very many keys is a map, such as the metrics, and not a message.
  const siblings = all.slice(0, 40);
  const name = names[0] ?? "";
  const side = kind === "lacked" ? "there" : "here";
  if (kind === "order") return undefined;
  const change = releases.changeOf(
    { kind: isEmptyList === undefined ? "value" : "field", name, siblings },
    side,
  );
  return change ?? (isEmptyList === true ? releases.changeOf({ kind: "empty list" }, side) : undefined);
}

/** Compares how Mesos explained the same failure. */
function wording(reply: Reply, usual: readonly Reply[], releases: ComparedReleases): Content | undefined {
  if (reply.failed !== true || reply.byChance === true) return undefined;
  if (usual.some(({ text = "" }) => withoutIds(text) === withoutIds(reply.text ?? ""))) return undefined;
  const now = excerpt(reply.text ?? "", 160);
  const before = excerpt(usual.at(-1)?.text ?? "", 160);
  const change =
    releases.changeOf({ kind: "text", text: now }, "here") ??
    releases.changeOf({ kind: "text", text: before }, "there");
  const text = `${replyName(reply)} said "${now}" instead of "${before}"${change ? ` (changed in ${change.since})` : ""}`;
  return { kind: "content", identity: withoutIds(now), text, change, names: [] };
}
