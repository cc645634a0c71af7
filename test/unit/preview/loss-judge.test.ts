import assert from "node:assert/strict";
import type { Held, Loss } from "../../../core/model/losses";
import { type Fate, fatesOf, type Thing, wrongAlarm, wrongPromises } from "../../helpers/losses/judge";

const task: Thing = { what: "tasks", node: "agent-1", host: "big", mark: "t1" };
const appTask: Thing = { ...task, mark: "web.1", app: "/web" };
const volume: Thing = {
  what: "persistent-volumes",
  node: "agent-1",
  host: "big",
  volume: "rows",
  mark: "rows",
};
const quota: Thing = { what: "registry", mark: "q1" };

const lost = (thing: Thing): Fate => ({ ...thing, isLost: true });
const kept = (thing: Thing): Fate => ({ ...thing, isLost: false });
const loss = (held: Held, certainty: Loss["certainty"] = "certain"): Loss => ({
  ...held,
  certainty,
  why: "",
});

describe("the judge of previews", () => {
  const judged = (fates: Fate[], losses: Loss[], promised: Held[] = [], isInspected = false): string[] =>
    wrongPromises({ losses, kept: promised, isInspected }, fates);
  const tasks: Held = { what: "tasks", node: "agent-1" };
  const anyVolumes: Held = { what: "persistent-volumes", node: "agent-1" };

  it("counts a thing as lost if another has taken its place", () => {
    assert.deepEqual(fatesOf([task, quota], [{ ...task, mark: "t2" }, quota]), [lost(task), kept(quota)]);
  });

  it("accepts a preview that names what is lost and what is kept", () => {
    assert.deepEqual(judged([lost(task), kept(quota)], [loss(tasks)], [{ what: "registry" }]), []);
  });

  for (const [what, other] of Object.entries<Held>({
    node: { ...tasks, node: "agent-2" },
    host: { ...tasks, host: "small" },
    kind: { ...tasks, what: "tasks-without-checkpoints" },
  }))
    it(`reports a loss that was announced only for another ${what}`, () => {
      assert.deepEqual(judged([lost(task)], [loss(other)]), [
        "lost, but not announced: tasks of agent-1 on big",
      ]);
    });

  it("reports a broken promise, even if the loss was announced too", () => {
    assert.deepEqual(judged([lost(task)], [loss({ what: "anything" }, "possible")], [tasks]), [
      "announced as kept, but lost: tasks of agent-1 on big",
    ]);
  });

  it("lets the loss of an app's tasks qualify the promise for their agent, but only for that app", () => {
    const ofApp = [loss({ what: "app-tasks", node: "/web" })];
    assert.deepEqual(judged([lost(appTask), kept(task)], ofApp, [tasks]), []);
    assert.equal(judged([lost(appTask), lost(task)], ofApp, [tasks]).length, 2);
    assert.equal(judged([lost(appTask), lost({ ...appTask, app: "/shop" })], ofApp, [tasks]).length, 2);
  });

  it("reports a false alarm, unless the loss was only possible", () => {
    const fates = [kept(task), lost({ ...task, mark: "t2" })];
    assert.deepEqual(judged(fates, [loss(tasks)]), ["announced as lost, but kept: tasks of agent-1 on big"]);
    assert.deepEqual(judged(fates, [loss(tasks, "possible")]), []);
  });

  it("accepts if-any for an agent without volumes, but not for one that kept its volume", () => {
    assert.deepEqual(judged([], [loss(anyVolumes, "if-any")]), []);
    assert.deepEqual(judged([kept(volume)], [loss(anyVolumes, "if-any")]), [
      "announced as lost, but kept: persistent-volumes rows of agent-1 on big",
    ]);
  });

  it("lets a preview speak of tasks that do not exist, but not of such a volume", () => {
    const other: Held = { what: "volume", node: "db", volume: "logs" };
    assert.deepEqual(judged([], [loss(tasks), loss(other)], [tasks, other]), [
      "announced as kept, but never existed: volume logs of db",
      "announced as lost, but never existed: volume logs of db",
    ]);
  });

  it("requires the id of a persistent volume only from a preview that could look", () => {
    assert.deepEqual(judged([lost(volume)], [loss(anyVolumes, "if-any")]), []);
    assert.equal(judged([lost(volume)], [loss(anyVolumes, "if-any")], [], true).length, 1);
    assert.deepEqual(judged([lost(volume)], [loss({ ...anyVolumes, volume: "rows" })], [], true), []);
  });
});

describe("the judge of the danger data-deleted", () => {
  const judged = (alarm: string | undefined, fates: Fate[], losses: Loss[] = []): string[] =>
    wrongAlarm(alarm, { losses, kept: [], isInspected: true }, fates);

  it("requires it for deleted data, and for nothing else", () => {
    assert.deepEqual(judged(undefined, [lost(volume), lost(task), lost(quota)]), [
      "deleted without data-deleted: persistent-volumes rows of agent-1 on big",
    ]);
  });

  it("requires the names of the volume, its node and its host as whole words", () => {
    assert.deepEqual(judged("rows of agent-1 (big)", [lost(volume)]), []);
    assert.deepEqual(
      judged("arrows of agent-10", [lost(volume)]).map((line) => /name (\S+):/.exec(line)?.[1]),
      ["rows", "agent-1", "big"],
    );
  });

  it("reports it if no data was deleted, unless the preview was in doubt about that data", () => {
    assert.deepEqual(judged("rows", [kept(volume)], [loss(task, "possible")]), [
      "data-deleted, although no data was deleted",
    ]);
    assert.deepEqual(judged("rows", [kept(volume)], [loss(volume, "possible")]), []);
  });
});
