import assert from "node:assert/strict";
import { createServer } from "node:http";
import { probeDriver } from "../../../automation/drills/claims/driver-probe";
import { Ledger } from "../../../automation/drills/claims/ledger";
import { drillResult } from "../../../automation/drills/claims/result";
import { listen } from "../../helpers/free-port";
import { framework, scene, verdict } from "./scene";
import { acknowledge, call, event, exchangeOf, type Sent, subscribe, update } from "./wire";

const again = framework({}, { reregistered_time: { nanoseconds: 2 } });
const before = { second: -1, frameworks: [framework()] };
const offer = (second: number, id: string): Sent =>
  event(second, "OFFERS", { offers: [{ id: { value: id } }] });
const decline = (second: number, id: string): Sent => call(second, "DECLINE", { offer_ids: [{ value: id }] });
const accept = (second: number, id: string): Sent =>
  call(second, "ACCEPT", {
    offer_ids: [{ value: id }],
    operations: [{ type: "LAUNCH", launch: { task_infos: [{ task_id: { value: "a" } }] } }],
  });

/** The fault lasts from second 0 to 5, the framework is back at second 6, and the claim is judged at second 20. */
const after = (earlier: readonly Sent[], later: readonly Sent[] = [offer(7, "new")]): string =>
  verdict("subscription", "scheduler-dies", [before, { second: 19, frameworks: [again] }], {
    wire: [...subscribe(-30), ...earlier, ...subscribe(6), ...later],
  });

describe("a framework that is connected after a fault", () => {
  const launched = [offer(-20, "1"), accept(-20, "1")];
  const declines = [...launched, offer(-10, "2"), decline(-10, "2")];

  it("has not recovered if Mesos has deactivated it, and its timeline says so", () => {
    const steps = [before, { second: 9, frameworks: [{ ...again, active: false }] }];
    assert.match(verdict("subscription", "scheduler-dies", steps), /^failed: web is connected but inactive/);
    const lane = drillResult(scene("scheduler-dies", steps)).lanes.find(({ kind }) => kind === "framework");
    assert.equal(lane?.changes.at(-1)?.state, "inactive");
    const revived = [...steps, { second: 10, frameworks: [{ ...again, active: true }] }];
    assert.match(verdict("subscription", "scheduler-dies", revived), /^passed/);
  });

  it("is not failed for the driver of an earlier test case, which had aborted before the fault", () => {
    const frameworks = [framework({ id: "old", name: "old" }, { active: false }), framework()];
    const steps = [-1, 9].map((second) => ({ second, frameworks }));
    assert.equal(verdict("subscription", "agent-restarts", steps), "passed: web stayed subscribed");
  });

  const rescind = (second: number, id: string): Sent => event(second, "RESCIND", { offer_id: { value: id } });
  const silent: Record<string, Parameters<typeof after>> = {
    "used to decline offers": [declines],
    "had an offer on its way at the fault": [[...declines, offer(-0.5, "3")]],
    "declined that one during the fault": [[...declines, offer(-0.5, "3"), decline(0.2, "3")]],
    "declined one on its old subscription": [[...declines, offer(1, "3"), decline(1, "3")]],
    "launched a task on its old subscription": [[...declines, offer(1, "3"), accept(1, "3")]],
    "had a slow first launch": [[offer(-20, "1"), accept(-18, "1"), offer(-10, "2"), decline(-10, "2")]],
    "once lost an offer by subscribing again": [[offer(-25, "0"), ...subscribe(-24.5), ...declines]],
    "makes a call before its offer": [declines, [call(6, "RECONCILE"), offer(7, "new")]],
    "makes one that crosses its offer": [declines, [offer(7, "new"), call(7.5, "RECONCILE")]],
    "acknowledges an update from before the fault": [
      [...declines, update(-1, "a", "RUNNING")],
      [offer(7, "new"), acknowledge(7, "a", "RUNNING")],
    ],
    "has had another offer rescinded": [declines, [offer(7, "3"), rescind(8, "3"), offer(9, "new")]],
  };
  for (const [title, wire] of Object.entries(silent))
    it(`has not recovered if it answers nothing, and ${title}`, () =>
      assert.match(after(...wire), /^failed: web is subscribed but has answered nothing .* has 1 offer;/));

  it("owes an answer only for its own offers, and only once the fault is in effect", () => {
    const frameworks = [framework(), framework({ id: "f2", name: "other" })];
    const steps = [-1, 19].map((second) => ({ second, frameworks }));
    const outcome = (...later: Sent[]): string =>
      verdict("subscription", "agent-restarts", steps, {
        wire: [...subscribe(-30), ...declines, ...later],
        effectiveSeconds: 2,
      }).slice(0, 6);
    const toOther = { ...offer(9, "4"), framework: "f2" };
    assert.deepEqual(
      [outcome(offer(2, "3")), outcome(offer(4, "3")), outcome(offer(4, "3"), decline(4, "3"), toOther)],
      ["passed", "failed", "passed"],
    );
  });

  const fine: Record<string, Parameters<typeof after>> = {
    "declines again": [declines, [offer(7, "new"), decline(7, "new"), offer(9, "kept")]],
    "acknowledges an update": [
      declines,
      [offer(7, "new"), update(7, "a", "RUNNING"), acknowledge(7, "a", "RUNNING")],
    ],
    "suppresses offers, and ignores one that was on its way": [
      declines,
      [call(7, "SUPPRESS"), offer(7, "new")],
    ],
    "collects offers for a task that it has lost": [
      declines,
      [update(6, "a", "LOST", { uuid: "" }), offer(7, "new")],
    ],
    "goes on making calls": [declines, [offer(7, "new"), call(12, "REVIVE")]],
    "has made a call between two offers": [
      declines,
      [offer(7, "new"), call(12, "REVIVE"), offer(13, "newer")],
    ],
    "has only a former leader's offer": [declines, [{ ...offer(7, "new"), master: "master-2" }]],
    "gets no offer": [declines, []],
    "has only just got its offer": [declines, [offer(19, "new")]],
    "has lost its offer to a RESCIND": [declines, [offer(7, "new"), rescind(8, "new")]],
    "lost its only spare offer that way": [[...launched, offer(-10, "2"), rescind(-9.5, "2")]],
    "began to hold an offer before the fault": [[...declines, offer(-5, "3")]],
    "held an offer at the fault": [[...launched, offer(-10, "2")]],
    "holds one offer and declines the others": [
      [...launched, offer(-0.5, "2"), offer(-0.4, "3"), decline(-0.3, "3")],
    ],
    "declines offers only after a while": [[...launched, offer(-15, "2"), decline(-5, "2")]],
    "declined only before its last launch": [[offer(-25, "0"), decline(-25, "0"), ...launched]],
    "never had an offer to spare": [launched],
  };
  for (const [title, wire] of Object.entries(fine))
    it(`has recovered if it ${title}`, () => assert.match(after(...wire), /^passed: web subscribed again/));

  it("is said to hold its offers if it has answered nothing", () => {
    assert.match(after(launched), /; it holds its offers, as it may$/);
    assert.match(after(launched, []), /after the fault began$/);
  });
});

describe("the probe of a libmesos driver", () => {
  /** The server stands in for libprocess, with one process that answers and one that does not. */
  async function probe(name: string, subnet = "127.0.0.0/8", isFrozen = false): Promise<string> {
    let requests = 0;
    const server = createServer(({ url = "" }, response) => {
      requests++;
      if (!isFrozen && /^\/(?:idle\/|version$)/.test(url)) response.writeHead(404).end();
    });
    const port = await listen(server);
    const state = await probeDriver(`${name}@127.0.0.1:${port}`, subnet);
    server.close().closeAllConnections();
    return `${state} after ${requests}`;
  }

  it("finds it stuck only if the library answers and the driver does not, and stays in the cluster's network", async function () {
    this.timeout(20_000);
    const states = [
      probe("idle"),
      probe("busy"),
      probe("busy", undefined, true),
      probe("busy", "10.0.0.0/20"),
    ];
    assert.deepEqual(await Promise.all(states), [
      "free after 2",
      "stuck after 2",
      "unknown after 2",
      "unknown after 0",
    ]);
  });
});

describe("a call that a drill's gate has lost", () => {
  it("neither tears a framework down nor kills a task, until it is repeated", () => {
    const ledger = new Ledger();
    const { messages } = exchangeOf(0, [call(1, "TEARDOWN"), call(1, "KILL", { task_id: { value: "a" } })]);
    const done = (): string[] => [...ledger.duties().tornDown, ...ledger.duties().dying];
    for (const message of messages) ledger.lose(message);
    for (const message of messages) ledger.add(message);
    assert.deepEqual(done(), []);
    for (const message of messages) ledger.add(message);
    assert.deepEqual(done(), ["f1", "a"]);
  });
});
