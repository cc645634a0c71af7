import type { TracedChange } from "../../../mesos/changes/traces";
import { listAt, textAt, valueAt } from "./json";
import type { Seen } from "./marks";
import { excerpt, withoutIds } from "./mask";
import { remark, type Candidate, type Scene, type SideName } from "./scene";
import { shapeOf, surplusOf, type Surplus } from "./shape";
import { last } from "./thread";
import { replyName } from "./wording";

/** How many fields a sentence names. */
const named = 3;

/** Finds the replies that both sides got, but with different contents. */
export function detailCandidates(scene: Scene): Candidate[] {
  const { failed, passed, roles } = scene;
  const departed = failed.own.length + passed.own.length > 0;
  const sameRelease = JSON.stringify(failed.versions) === JSON.stringify(passed.versions);
  return roles.flatMap((role) => {
    return [...role.marks.failed].flatMap(([mark, here]) => {
      const there = role.marks.passed.get(mark);
      if (there === undefined) return [];
      // On one release, the fields of a response or a final update depend only on the moment at which it was made.
      const isSnapshot = here.reply.stage === last || here.reply.message.kind === "response";
      const found = [
        sameRelease && isSnapshot && !departed ? undefined : fields(here, there, scene),
        wording(here, there, scene),
        mark === "OFFERS" && passed.own.some(({ kind }) => kind === "task")
          ? amounts(here, there)
          : undefined,
      ];
      const { reply, thread } = here;
      const place = { position: reply.index, message: reply, counterpart: there.reply, thread };
      return found.flatMap((one) => (one === undefined ? [] : { kind: "detail" as const, ...place, ...one }));
    });
  });
}

type Detail = Pick<Candidate, "identity" | "text" | "change" | "names">;

function fields(here: Seen, there: Seen, scene: Scene): Detail | undefined {
  const shape = ({ replies }: Seen): ReturnType<typeof shapeOf> => shapeOf(replies.map(({ body }) => body));
  const [failed, passed] = [shape(here), shape(there)];
  const judge = (side: SideName) => (one: Surplus) => ({ ...one, side, change: changeOf(one, side, scene) });
  const all = [
    ...surplusOf(passed, failed).map(judge("passed")),
    ...surplusOf(failed, passed).map(judge("failed")),
  ]
    // Which enum values occur is a matter of timing, unless a release does not have them.
    .filter(({ kind, change }) => kind === "field" || change !== undefined);
  const weight = ({ name, change }: (typeof all)[number]): number =>
    (scene.mentions(name) ? 2 : 0) + (change === undefined ? 0 : 1);
  // Tests read outer fields more often than deeply nested ones.
  const depth = ({ path }: Surplus): number => path.split(".").length;
  const [first] = all.sort((a, b) => weight(b) - weight(a) || depth(a) - depth(b));
  if (first === undefined) return undefined;
  const shown = all
    .slice(0, named)
    .filter(
      (one) =>
        one.side === first.side && weight(one) === weight(first) && one.change?.since === first.change?.since,
    );
  const list = shown.map(({ kind, name, path }) => excerpt(kind === "field" ? path : `${name} in ${path}`));
  const rest = all.length - shown.length;
  const more = rest === 0 ? "" : `, and differed in ${rest} more ${rest === 1 ? "field" : "fields"}`;
  const verb = first.side === "passed" ? "lacked" : "also had";
  return {
    identity: `${here.thread.kind} ${here.reply.mark} ${list.join()}`,
    text: `${replyName(here.thread, here.reply)} ${verb} ${list.join(", ")}${remark(first.change)}${more}`,
    change: first.change,
    names: all.map(({ name }) => name),
  };
}

function changeOf(
  { kind, name, siblings, isEmptyList }: Surplus,
  side: SideName,
  scene: Scene,
): TracedChange | undefined {
  // An object with very many keys is a map, such as the metrics, and not a message.
  const change = scene.changeOf({ kind, name, siblings: siblings.slice(0, 40) }, side);
  return change ?? (isEmptyList ? scene.changeOf({ kind: "empty list" }, side) : undefined);
}

/** Compares how Mesos explained the same failure. */
function wording(here: Seen, there: Seen, scene: Scene): Detail | undefined {
  if (here.reply.bad !== true || here.reply.byChance === true) return undefined;
  const usual = new Set(there.replies.map(({ text = "" }) => withoutIds(text)));
  if (here.replies.some(({ text = "" }) => usual.has(withoutIds(text)))) return undefined;
  const [now = "", before = ""] = [here, there].map(({ reply }) => excerpt(reply.text ?? "", 160));
  const change =
    scene.changeOf({ kind: "text", text: now }, "failed") ??
    scene.changeOf({ kind: "text", text: before }, "passed");
  const since = change === undefined ? "" : ` (changed in ${change.since})`;
  const text = `${replyName(here.thread, here.reply)} said "${now}" instead of "${before}"${since}`;
  return { identity: withoutIds(now), text, change };
}

/** Compares the largest offers. The sizes of the others depend on which tasks happen to run. */
function amounts(here: Seen, there: Seen): Detail | undefined {
  const largest = ({ replies }: Seen): Map<string, number> => {
    const most = new Map<string, number>();
    for (const resource of replies.flatMap(({ body }) => listAt(body, "resources"))) {
      const [name, amount] = [textAt(resource, "name"), valueAt(resource, "scalar", "value")];
      if (typeof amount === "number") most.set(name, Math.max(amount, most.get(name) ?? 0));
    }
    return most;
  };
  const got = largest(here);
  // An agent takes its disk size from the free space, unless it is configured.
  const short = [...largest(there)].find(([name, amount]) => (got.get(name) ?? 0) < 0.9 * amount);
  if (short === undefined) return undefined;
  const [name, amount] = short;
  const text = `the largest offer had ${got.get(name) ?? 0} ${excerpt(name)} instead of ${amount}`;
  return { identity: `amount ${name}`, text };
}
