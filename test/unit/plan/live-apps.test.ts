import assert from "node:assert/strict";
import { changesBetween } from "../../../core/update/changes/changes";
import { dangersOf } from "../../../core/update/changes/dangers";
import { entriesToCheck, withLiveApps } from "../../../core/update/losses/live-apps";
import { appIds } from "../../../core/model/spec/app-definition";
import type { JsonObject } from "../../../core/model/spec/spec";
import { deletionsOf } from "../../../core/update/losses/deletions";
import { edit, planAfter, planOf } from "./edits";

const app = (id: string, more: object = {}): JsonObject => ({ id, cmd: "sleep 1", ...more });
const stateful = {
  container: { type: "MESOS", volumes: [{ containerPath: "pgdata", mode: "RW", persistent: { size: 100 } }] },
};
const marathon = {
  version: "1.7.216",
  flags: { mesos_role: "shop", mesos_authentication_principal: "shop" },
};
const withApps = (...apps: object[]): object => ({ marathon, apps });
const shop = (...apps: object[]): object => ({ id: "/shop", apps });
const cart = app("/shop/cart");

describe("the losses of apps between two plans", () => {
  it("include the persistent volumes of an app that is removed or renamed", () => {
    const { losses, dangers } = edit(withApps(app("/db", stateful)), withApps(app("/shop/db", stateful)));
    assert.deepEqual(dangers, ["data-deleted"]);
    assert.ok(
      losses.some(({ what, volume, node }) => `${what} ${volume} ${node}` === "app-volume pgdata /db"),
    );
  });

  it("leave out those of an app that moves into a group", () => {
    const db = app("/shop/db", stateful);
    const { losses, dangers } = edit(withApps(db), withApps(shop(db)));
    assert.deepEqual([dangers, losses.filter(({ certainty }) => certainty === "certain")], [[], []]);
  });

  it("are a danger if Marathon is removed", () => {
    const { losses, dangers } = edit(withApps(app("/db", stateful)), {});
    assert.deepEqual(
      [losses.map(({ what }) => what), dangers],
      [["marathon-state", "app-tasks", "app-scale", "app-volume"], ["marathon-state-loss"]],
    );
  });

  it("leave out a folder of the host", () => {
    const container = { type: "MESOS", volumes: [{ containerPath: "/data", hostPath: "/srv", mode: "RW" }] };
    assert.deepEqual(edit(withApps(app("/db", { container })), withApps()).dangers, []);
  });

  it("are none if Marathon restarts, which keeps everything but has no say over the tasks", () => {
    const from = withApps(app("/db", stateful));
    const { losses, kept } = edit(from, { ...from, marathon: { ...marathon, env: { A: "1" } } });
    assert.deepEqual(
      [losses, kept.map(({ what }) => what)],
      [[], ["marathon-state", "app-scale", "app-volume"]],
    );
    assert.deepEqual(edit(from, withApps(app("/db", stateful), cart)).kept, []);
  });
});

describe("the losses of the apps that Marathon has", () => {
  interface Situation {
    readonly from: object;
    readonly to?: object;
    /** Undefined if Marathon does not answer. */
    readonly has: JsonObject[] | undefined;
    readonly attempted?: object;
    readonly restores?: boolean;
    readonly withOldSecret?: string;
  }

  function assess({ from, to = from, has, attempted = from, restores = true, withOldSecret }: Situation) {
    const before = planOf(from);
    const after = planAfter(before, to);
    const diff = changesBetween(before, after);
    const update = {
      applied: before.apps,
      attempted: planOf(attempted).apps,
      wanted: after.apps,
      operations: diff.operations.filter(({ kind }) => kind === "app"),
      restores,
      resends: true,
    };
    const apps = has && new Map(has.map((one) => [one.id as string, one]));
    const outdated = new Set(
      entriesToCheck(update)
        .flatMap(({ definition }) => appIds(definition))
        .filter((id) => apps?.has(id) !== true || id === withOldSecret),
    );
    const changes = withLiveApps(diff.changes, update, apps && { apps, drift: new Map(), outdated });
    const losses = changes.flatMap((change) => change.losses);
    return {
      lost: losses
        .filter(
          ({ what, certainty }) => what !== "app-scale" && (certainty === "certain" || what === "anything"),
        )
        .map(({ what, node }) => `${what} ${node ?? ""}`.trim()),
      mayLose: losses.flatMap(({ what, certainty, node }) =>
        what === "app-tasks" && certainty === "possible" ? node : [],
      ),
      dangers: dangersOf(changes).map(({ id }) => id),
      deletable: deletionsOf({ diff: { ...diff, changes } }).apps,
    };
  }

  const db = app("/shop/db");
  const byHand = ["app /shop/db", "app-tasks /shop/db"];
  const rows: [title: string, Situation, lost: string[], dangers: string[]][] = [
    [
      "include one made by hand, if a new group surrounds it",
      { from: withApps(cart), to: withApps(shop(cart)), has: [cart, db], restores: false },
      byHand,
      ["data-deleted"],
    ],
    [
      "include one in a group that `up` restores",
      { from: withApps(shop(cart)), has: [cart, db] },
      byHand,
      ["data-deleted"],
    ],
    [
      "leave it out if `pulumi up` does not send that group",
      { from: withApps(shop(cart)), has: [cart, db], restores: false },
      [],
      [],
    ],
    [
      "include it if `pulumi up` sends the group because an app is missing",
      { from: withApps(shop(cart)), to: withApps(shop(cart), app("/web")), has: [db], restores: false },
      byHand,
      ["data-deleted"],
    ],
    [
      "include one in a group that is removed",
      { from: withApps(shop(cart)), to: withApps(), has: [cart, db] },
      ["app-tasks /shop/cart", ...byHand],
      ["data-deleted"],
    ],
    [
      "leave out one beside the file's apps",
      { from: withApps(cart), to: withApps(), has: [cart, db, app("/shopping")] },
      ["app-tasks /shop/cart"],
      [],
    ],
    [
      "leave out one beside a group that is removed or sent",
      {
        from: withApps(shop(cart), { id: "/a", apps: [app("/a/b")] }),
        to: withApps(shop(cart)),
        has: [cart, app("/shopping"), app("/about")],
      },
      [],
      [],
    ],
    [
      "are known for single apps, even if Marathon does not answer",
      { from: withApps(cart), to: withApps(cart, db), has: undefined, restores: false },
      [],
      [],
    ],
    [
      "leave out an app that is gone already",
      { from: withApps(app("/db", stateful)), to: withApps(), has: [] },
      [],
      [],
    ],
    [
      "include a volume that was added in Marathon",
      { from: withApps(cart), to: withApps(), has: [app("/shop/cart", stateful)] },
      ["app-tasks /shop/cart", "app-volume /shop/cart"],
      ["data-deleted"],
    ],
    [
      "include an app of a failed update",
      { from: withApps(), attempted: withApps(app("/db", stateful)), has: [app("/db", stateful)] },
      ["app-tasks /db", "app-volume /db"],
      ["data-deleted"],
    ],
    [
      "include that app if Marathon does not answer",
      { from: withApps(), attempted: withApps(app("/db", stateful)), has: undefined },
      ["app-tasks /db", "app-volume /db"],
      ["data-deleted"],
    ],
    [
      "are unknown for a group that `pulumi up` sends while Marathon does not answer",
      { from: withApps(cart), to: withApps(shop(cart)), has: undefined, restores: false },
      ["anything /shop"],
      ["data-deleted"],
    ],
    [
      "are unknown for an unchanged group too, which that update sends if Marathon lacks one of its apps",
      { from: withApps(shop(cart)), has: undefined, restores: false },
      ["anything /shop"],
      ["data-deleted"],
    ],
    [
      "are unknown, but no danger, for `mesos-matrix up`, which would stop rather than delete one",
      { from: withApps(shop(cart)), has: undefined },
      ["anything /shop"],
      [],
    ],
    [
      "name each app with its tasks if Marathon is removed",
      { from: withApps(shop(cart)), to: {}, has: [cart, app("/shop/db", stateful)] },
      ["marathon-state", ...byHand, "app-volume /shop/db", "app-tasks /shop/cart"],
      ["marathon-state-loss"],
    ],
  ];
  for (const [title, situation, lost, dangers] of rows)
    it(title, () => {
      const found = assess(situation);
      assert.deepEqual([found.lost, found.dangers], [lost, dangers]);
    });

  it("include the tasks of one whose secret `pulumi up` changes, and what was added to its group", () => {
    const web = app("/shop/web", { env: { TOKEN: { secret: { env: "TOKEN" } } } });
    const situation = { from: withApps(shop(web, cart)), has: [web, cart, db], restores: false };
    const changed = assess({ ...situation, withOldSecret: "/shop/web" });
    assert.deepEqual([changed.lost, changed.mayLose], [[...byHand, "app-tasks /shop/web"], ["/shop/cart"]]);
    assert.deepEqual(assess({ ...situation, from: withApps(web), withOldSecret: "/shop/web" }).lost, [
      "app-tasks /shop/web",
    ]);
    assert.deepEqual([assess(situation).lost, assess(situation).mayLose], [[], []]);
    const edited = { from: withApps(web), to: withApps({ ...web, mem: 256 }), withOldSecret: "/shop/web" };
    assert.deepEqual(assess({ ...situation, ...edited }).lost, ["app-tasks /shop/web"]);
    assert.deepEqual(assess({ from: withApps(web, cart), has: undefined, restores: false }).mayLose, [
      "/shop/web",
    ]);
    assert.deepEqual(assess({ from: withApps(web, cart), has: undefined }).mayLose, [
      "/shop/web",
      "/shop/cart",
    ]);
  });

  it("include the tasks of one that a new entry of the file overwrites", () => {
    const situation = { from: withApps(), to: withApps(db) };
    assert.deepEqual(
      [assess({ ...situation, has: [db] }).mayLose, assess({ ...situation, has: [] }).mayLose],
      [["/shop/db"], []],
    );
  });

  it("include those that are certain although ZooKeeper may lose them all", () => {
    const servers = (count: number): object => ({ zookeeper: { count, image: "apache", version: "3.4" } });
    const stored = app("/db", stateful);
    const risky = (apps: object[], has: JsonObject[]) =>
      assess({ from: { ...withApps(...apps), ...servers(1) }, to: { ...withApps(), ...servers(3) }, has });
    const removed = risky([stored], [stored]);
    const inGroup = risky([shop(cart)], [cart, db]);
    const beside = risky([], [db]);
    assert.deepEqual([beside.dangers, beside.deletable], [["quorum-loss", "zookeeper-data-loss"], []]);
    assert.deepEqual(beside.mayLose, ["/shop/db"]);
    assert.deepEqual(removed.lost, ["app-tasks /db", "app-volume /db"]);
    assert.deepEqual(inGroup.lost, ["app-tasks /shop/cart", ...byHand]);
    for (const { dangers } of [removed, inGroup]) assert.ok(dangers.includes("data-deleted"));
  });

  it("are all that `up` may delete", () => {
    const from = withApps(shop(cart));
    assert.deepEqual(assess({ from, has: [cart, db] }).deletable, ["/shop/db"]);
    assert.deepEqual(
      assess({ from: { ...from, agents: [{ count: 2 }] }, to: withApps(), has: [cart] }).deletable,
      ["/shop/cart"],
    );
    assert.ok(!assess({ from, has: undefined }).deletable.includes("/shop/db"));
  });
});
