import assert from "node:assert/strict";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { readEarlier, saveEarlier } from "../../../automation/drills/earlier";
import { viewOf } from "../../../automation/drills/leader-view";
import { busiestAgent, isMomentReached, momentsIn } from "../../../automation/drills/moment";
import type { Gap, Message } from "../../../automation/observation/exchange/message";
import type { Recording } from "../../../automation/observation/exchange/recording";
import { stackFolder } from "../../../core/pulumi/stack-folder";
import { PreconditionError } from "../../../core/base/errors";
import { nothingEarlier } from "../../../core/drills/earlier";
import { scene } from "../claims/scene";
import { exchangeOf, gap, type Sent, subscribe, update } from "../claims/wire";
import { useStateFolder } from "../../helpers/scratch";

const { nodes } = scene("agent-lost", []);
const task = (id: string, agent = 1, state = "RUNNING") => ({
  id,
  slave_id: `S${agent}`,
  state: `TASK_${state}`,
});
const framework = (id: string, ...tasks: ReturnType<typeof task>[]) => ({ id, active: true, tasks });
const view = (...frameworks: ReturnType<typeof framework>[]) =>
  viewOf({ nodes }, nodes[0]!, {
    slaves: [1, 2].map((n) => ({ id: `S${n}`, pid: `slave(1)@10.0.1.${n}:5051` })),
    frameworks,
  });

describe("the moment of a fault in a cluster with Marathon", () => {
  const marathon = framework("m", task("app.1"), task("app.2"));
  // Before the test, Marathon was between two subscriptions, and one of its tasks had not started yet.
  const earlier = view({
    ...framework("m", task("app.1"), task("app.2", 1, "STAGING")),
    active: false,
  }).present;
  const reached = (needsFramework: boolean, ...frameworks: ReturnType<typeof framework>[]) =>
    (["now", "framework", "task"] as const)
      .filter((when) => isMomentReached(when, view(...frameworks), { earlier, needsFramework }))
      .join();

  it("does not come with Marathon and its apps", () => {
    assert.equal(reached(true, marathon), "now");
    assert.equal(reached(false, marathon), "now");
  });

  it("comes with the test's framework and its first running task, whatever its id", () => {
    assert.equal(reached(true, marathon, framework("f", task("app.1", 1, "STARTING"))), "now,framework");
    for (const needsFramework of [true, false])
      assert.equal(reached(needsFramework, marathon, framework("f", task("app.1"))), "now,framework,task");
  });

  it("comes with a new task of Marathon only if the test needs no framework", () => {
    assert.equal(reached(true, framework("m", task("new.1"))), "now");
    assert.equal(reached(false, framework("m", task("new.1"))), "now,task");
  });

  it("picks the agent with the test's task, not the one with more apps", () => {
    const now = view(marathon, framework("f", task("a", 2)));
    assert.equal(busiestAgent(now, { earlier, needsFramework: true })?.node.key, "agent-2");
  });
});

describe("the record of what existed before a test", () => {
  useStateFolder();
  const earlier = view(framework("m", task("app.1"))).present;

  it("applies to its cluster until the test ends", () => {
    {
      using _ = saveEarlier("c", earlier);
      assert.deepEqual([readEarlier("c"), readEarlier("other")], [earlier, nothingEarlier]);
    }
    assert.deepEqual(readEarlier("c"), nothingEarlier);
  });

  it("does not hide a test's framework when a second test starts on the same cluster", () => {
    using _first = saveEarlier("c", earlier);
    using _second = saveEarlier("c", view(framework("m", task("app.1")), framework("f", task("a"))).present);
    assert.deepEqual(readEarlier("c"), earlier);
  });

  it("is ignored once the process that wrote it has died", () => {
    saveEarlier("c", earlier);
    const folder = path.join(stackFolder("c"), "earlier");
    const file = path.join(folder, readdirSync(folder)[0]!);
    writeFileSync(file, readFileSync(file, "utf8").replace(/\.\d+@/, ".1@"));
    assert.deepEqual(readEarlier("c"), nothingEarlier);
  });

  it("stops a fault if the master did not answer, instead of counting every framework", () => {
    using _ = saveEarlier("c", undefined);
    assert.throws(() => readEarlier("c"), PreconditionError);
  });
});

describe("the record, as a drill waits for its moment", () => {
  const subject = { earlier: { frameworks: ["marathon"], tasks: [] }, needsFramework: true };
  async function shows(wire: readonly Sent[], gaps: readonly Gap[] = []): Promise<boolean[]> {
    let listener: (line: Message) => void = () => undefined;
    const recording = {
      gaps,
      listen: (one: typeof listener) => ((listener = one), { [Symbol.dispose]: () => undefined }),
      catchUp: () => {
        for (const message of exchangeOf(0, wire).messages) listener(message);
        return Promise.resolve();
      },
    };
    using sightings = momentsIn(recording as unknown as Recording);
    return [await sightings.mayHaveCome("framework", subject), await sightings.mayHaveCome("task", subject)];
  }

  it("spares the masters until the test's framework has subscribed, or its task has started", async () => {
    const ofMarathon = [...subscribe(0), update(0, "a", "RUNNING")].map((one) => ({
      ...one,
      framework: "marathon",
    }));
    assert.deepEqual(await shows(ofMarathon), [false, false]);
    assert.deepEqual(await shows(subscribe(0)), [true, false]);
    assert.deepEqual(await shows([...subscribe(0), update(0, "a", "STARTING")]), [true, true]);
  });

  it("leaves the answer to the masters if it has a gap", async () => {
    assert.deepEqual(await shows([], [gap]), [true, true]);
  });
});
