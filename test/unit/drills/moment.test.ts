import assert from "node:assert/strict";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { readEarlier, recordEarlier } from "../../../automation/drills/earlier";
import { busiestAgent, isMomentReached, momentsIn } from "../../../automation/drills/moment";
import type { Gap, Message } from "../../../automation/observation/exchange/message";
import type { Recording } from "../../../automation/observation/exchange/recording";
import { stackFolder } from "../../../core/pulumi/stack-folder";
import { PreconditionError } from "../../../core/base/errors";
import type { Earlier } from "../../../core/drills/earlier";
import { drillMoments } from "../../../core/model/spec/drill-spec";
import { exchangeOf, gap, type Sent, subscribe, update } from "../claims/wire";
import { useFakeMachine } from "../fake/machine";
import { plan, serveLeader, viewWith } from "./leader";

const task = (id: string, agent = 1, state = "RUNNING") => ({
  id,
  slave_id: `S${agent}`,
  state: `TASK_${state}`,
});
const framework = (id: string, ...tasks: ReturnType<typeof task>[]) => ({ id, active: true, tasks });

describe("the moment of a fault in a cluster with Marathon", () => {
  const machine = useFakeMachine();
  const marathon = framework("m", task("app.1"), task("app.2"));
  // Before the test, Marathon was between two subscriptions, and one of its tasks had not started yet.
  const before = { ...framework("m", task("app.1"), task("app.2", 1, "STAGING")), active: false };
  let earlier: Earlier;
  beforeEach(async () => (earlier = (await viewWith(machine, [before])).present));
  async function reached(needsFramework: boolean, ...frameworks: object[]): Promise<string> {
    const view = await viewWith(machine, frameworks);
    return drillMoments
      .filter((when) => isMomentReached(when, view, { earlier, needsFramework }))
      .toSorted()
      .join();
  }

  it("does not come with Marathon and its apps", async () => {
    assert.equal(await reached(true, marathon), "now");
    assert.equal(await reached(false, marathon), "now");
  });

  it("comes with the test's framework and its first running task, whatever its id", async () => {
    assert.equal(
      await reached(true, marathon, framework("f", task("app.1", 1, "STARTING"))),
      "framework,now",
    );
    for (const needsFramework of [true, false])
      assert.equal(
        await reached(needsFramework, marathon, framework("f", task("app.1"))),
        "framework,now,task",
      );
  });

  it("comes with a new task of Marathon only if the test needs no framework", async () => {
    assert.equal(await reached(true, framework("m", task("new.1"))), "now");
    assert.equal(await reached(false, framework("m", task("new.1"))), "now,task");
  });

  it("picks the agent with the test's task, not the one with more apps", async () => {
    const now = await viewWith(machine, [marathon, framework("f", task("a", 2))]);
    assert.equal(busiestAgent(now, { earlier, needsFramework: true })?.node.key, "agent-2");
  });
});

describe("the record of what existed before a test", () => {
  const machine = useFakeMachine();
  const { cluster } = plan;
  const marathon = framework("m", task("app.1"));
  const earlier = { frameworks: ["m"], tasks: [{ framework: "m", id: "app.1" }], residents: [] };
  const nothing = { frameworks: [], tasks: [] };
  async function startTest(...frameworks: object[]): Promise<Disposable> {
    await serveLeader(machine, frameworks);
    return recordEarlier(plan, { isFresh: false, signal: new AbortController().signal });
  }

  it("applies to its cluster until the test ends", async () => {
    {
      using _ = await startTest(marathon);
      assert.deepEqual([readEarlier(cluster), readEarlier("other")], [earlier, nothing]);
    }
    assert.deepEqual(readEarlier(cluster), nothing);
  });

  it("does not hide a test's framework when a second test starts on the same cluster", async () => {
    using _first = await startTest(marathon);
    using _second = await startTest(marathon, framework("f", task("a")));
    assert.deepEqual(readEarlier(cluster), earlier);
  });

  it("is ignored once the process that wrote it has died", async () => {
    await startTest(marathon);
    const folder = path.join(stackFolder(cluster), "earlier");
    const file = path.join(folder, readdirSync(folder)[0]!);
    writeFileSync(file, readFileSync(file, "utf8").replace(/\.\d+@/, ".1@"));
    assert.deepEqual(readEarlier(cluster), nothing);
  });

  it("stops a fault if the master did not answer, instead of counting every framework", async () => {
    using _ = await recordEarlier(plan, { isFresh: false, signal: AbortSignal.timeout(10) });
    assert.throws(() => readEarlier(cluster), PreconditionError);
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
