// How long a drill watches its cluster before it judges, on a simulated clock.
import assert from "node:assert/strict";
import * as probes from "../../../automation/drills/claims/driver-probe";
import { type Monitor, monitorCluster } from "../../../automation/drills/claims/monitor";
import * as queries from "../../../automation/drills/claims/queries";
import { witnessOf } from "../../../automation/drills/claims/witness";
import { nothingEarlier } from "../../../core/drills/earlier";
import { runClock, useFakeClock } from "../../helpers/fake-clock";
import { replace } from "../../helpers/replace";
import { recordingWith } from "../runs/cell-scene";
import { at, framework, scene } from "./scene";
import { acknowledge, call, event, exchangeOf, type Sent, subscribe, update } from "./wire";

/** From one second until another, or for good. */
type Period = readonly [from: number, to?: number];

interface Story {
  readonly disconnected?: Period;
  /** While a framework with another name is subscribed. */
  readonly newcomer?: Period;
  readonly drivers?: readonly string[];
  readonly afterFault?: (monitor: Monitor) => void;
  /** While no master shows its state. The second master leads from its beginning. */
  readonly silentMaster?: Period;
  /** While the first master still leads, but does not show its state. */
  readonly silentLeader?: Period;
  readonly silentAgent?: Period;
  readonly testEnded?: Period;
  /** While the framework has done less than in its baselines, which took 30 seconds. */
  readonly working?: Period;
  readonly wire?: readonly Sent[];
  readonly unsaved?: readonly string[];
  /** Has the drill judged again at second 40. The test causes a fault of its own at this second. */
  readonly nextFault?: number;
}

const { drill, nodes, after } = scene("agent-restarts", []);
const isNow = ([from, to = Infinity]: Period = [Infinity]): boolean =>
  Date.now() >= at(from) && Date.now() < at(to);

/** The fault lasts from second 0 to 5, and the recovery may take until 25. Returns when it was judged, and what failed. */
async function drilled(story: Story): Promise<string> {
  replace(queries, "reachMaster", ({ key }) => ({ node: { container: key } }));
  const leader = (): string => (isNow([story.silentMaster?.[0] ?? Infinity]) ? "master-2" : "master-1");
  replace(queries, "termOf", ({ node }) => (node.container === leader() ? node.container : undefined));
  replace(queries, "driverFrameworks", () => new Set(story.drivers));
  replace(queries, "stateOf", ({ node }) => {
    if (isNow(story.silentMaster) || isNow(story.silentLeader) || node.container !== leader())
      return Promise.reject(new Error("no answer"));
    const others = isNow(story.newcomer) ? [framework({ id: "f2", name: "other" })] : [];
    const frameworks = [framework({}, { connected: !isNow(story.disconnected) }), ...others];
    return { get_frameworks: { frameworks } };
  });
  replace(queries, "observeAftermath", () => ({
    ...after,
    at: Date.now(),
    leader: leader(),
    ...(isNow(story.silentAgent) && { agentTasks: new Map() }),
  }));
  replace(probes, "probeDriver", (pid) => (pid === "stuck" ? "stuck" : "free"));
  const recording = { ...recordingWith(), catchUp: () => Promise.resolve() };
  const unsent = [...exchangeOf(at(0), story.wire ?? []).messages];
  const test = new AbortController();
  const during = <T>(work: Promise<T>): Promise<T> =>
    runClock(work, at(100), () => {
      while (Date.parse(unsent[0]?.at ?? "") <= Date.now()) recording.send(unsent.shift()!);
      if (isNow(story.testEnded)) test.abort();
    });
  const until = (second: number) => during(new Promise((end) => setTimeout(end, at(second) - Date.now())));

  const witness = witnessOf(recording as never, test.signal);
  const options = { earlier: nothingEarlier, waive: [], witness, unsaved: story.unsaved, subnet: "net" };
  const never = new AbortController().signal;
  await using monitor = await during(monitorCluster({ nodes } as never, new Map(), options, never));
  await until(5);
  story.afterFault?.(monitor);
  const outcome = { isPending: () => Promise.resolve(isNow(story.working)), workSeconds: 30 };
  let result = await during(monitor.judge(drill, { within: 20, testEnded: test.signal, outcome }));
  if (story.nextFault !== undefined) {
    await until(40);
    result = await monitor.judgeAgain(result, at(story.nextFault));
  }
  const bad = result.claims.filter((one) => one.outcome === "failed" || one.unverified === true);
  return [(Date.parse(result.ended) - at(0)) / 1000, ...bad.map((one) => `${one.id} ${one.outcome}`)].join(
    ", ",
  );
}

describe("a drill", () => {
  useFakeClock(at(-1));

  const running = (second: number): Sent => update(second, "a", "RUNNING");
  const declines = [
    event(-3, "OFFERS", { offers: [{ id: { value: "o" } }] }),
    call(-3, "DECLINE", { offer_ids: [{ value: "o" }] }),
  ];
  const rows: Record<string, readonly [Story, string]> = {
    "passes once its claims have held for three seconds": [{}, "8"],
    "waits for a framework to subscribe again": [{ disconnected: [1, 11.6] }, "15"],
    "begins those seconds anew if a claim breaks": [{ disconnected: [7.1, 8.6] }, "12"],
    "fails a framework that stays away": [{ disconnected: [1] }, "25, subscription failed"],
    "does not wait for it once the test has ended": [
      { disconnected: [1], testEnded: [5.8] },
      "9, subscription failed",
    ],
    "ignores one that had not saved its id": [{ disconnected: [1], unsaved: ["f1"] }, "8"],
    "does not ignore it once it is back": [
      { disconnected: [1, 3], unsaved: ["f1"], wire: [running(7)] },
      "25, updates failed",
    ],
    "waits for a new leader's state, even after the test": [
      { silentMaster: [1, 11.6], testEnded: [5.8] },
      "15",
    ],
    "does not pass on a leader's old state": [{ silentLeader: [1], disconnected: [2] }, "25, leader failed"],
    "waits until that leader answers again": [{ silentLeader: [1, 11.6] }, "15"],
    "gives a late update its time": [{ wire: [running(7), acknowledge(15.2, "a", "RUNNING")] }, "15.5"],
    "fails if that update stays open": [{ wire: [running(7)] }, "25, updates failed"],
    "gives it that time beyond the recovery time": [
      { disconnected: [1, 21.6], wire: [running(24)] },
      "34, updates failed",
    ],
    "gives it none once the test has ended": [{ wire: [running(7)], testEnded: [7.6] }, "8"],
    "waits for an offer if the framework usually declines them": [{ wire: declines }, "12"],
    "fails a driver that is stuck": [
      { wire: subscribe(-9, "web", { pid: "stuck" }) },
      "25, subscription failed",
    ],
    "passes one that is only idle": [{ wire: subscribe(-9, "web", { pid: "idle" }) }, "8"],
    "asks an agent again that misses one query": [{ silentAgent: [7.6, 9.1] }, "9.5"],
    "is unverified if it stays silent": [{ silentAgent: [7.6] }, "11, strays skipped"],
    "waits for the framework's work": [{ working: [0, 13.2] }, "13.5"],
    "waits no longer for it than the baselines lasted": [{ working: [0] }, "55"],
    "does not wait for it after the test": [{ working: [0], testEnded: [9.8] }, "10"],
    "does not wait for it if a claim has failed": [
      { working: [0], disconnected: [1] },
      "25, subscription failed",
    ],
    "fails a claim that breaks later": [{ wire: [running(20)], nextFault: 35 }, "40, updates failed"],
    "keeps it if the test's own fault came first": [{ wire: [running(20)], nextFault: 25 }, "8"],
  };
  for (const [title, [story, expected]] of Object.entries(rows))
    it(title, async () => assert.equal(await drilled(story), expected));

  for (const [what, story, expected] of [
    ["has stayed subscribed", {}, [true, false, [], false]],
    ["is still away", { disconnected: [1] }, [true, false, ["f1"], false]],
    ["is back", { disconnected: [1, 3] }, [true, true, ["f1"], false]],
    [
      "has a driver, which comes back by itself",
      { disconnected: [1], drivers: ["f1"] },
      [true, true, ["f1"], false],
    ],
    ["is new", { disconnected: [-1], newcomer: [2] }, [false, true, [], true]],
  ] as const)
    it(`knows at the end of its fault if the framework ${what}`, async () => {
      let seen: unknown;
      const afterFault = ({ hasFramework, resubscribed, disturbed, hasNewcomer }: Monitor): void => {
        seen = [hasFramework, resubscribed(), disturbed(), hasNewcomer()];
      };
      await drilled({ ...story, afterFault });
      assert.deepEqual(seen, expected);
    });

  it("does not begin if no master shows its state", () =>
    assert.rejects(drilled({ silentMaster: [-1] }), /no master answered GET_STATE within 30 s/));
});
