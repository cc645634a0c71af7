// How long a drill watches its cluster before it judges, on a simulated clock.
import assert from "node:assert/strict";
import * as probes from "../../../automation/drills/claims/driver-probe";
import { type Monitor, monitorCluster } from "../../../automation/drills/claims/monitor";
import { witnessOf } from "../../../automation/drills/claims/witness";
import * as ask from "../../../core/observation/ask";
import * as observations from "../../../core/observation/observe";
import * as readiness from "../../../core/readiness/judge";
import { runClock, useFakeClock } from "../../helpers/fake-clock";
import { replace } from "../../helpers/replace";
import { recordingWith } from "../runs/cell-scene";
import { at, framework, scene, stateIn, type Step, task } from "./scene";
import { acknowledge, call, event, exchangeOf, type Sent, subscribe, update } from "./wire";

/** From one second until another, or for good. */
type Period = readonly [from: number, to?: number];

interface Story {
  readonly disconnected?: Period;
  /** The leader's state from each step on. By default, it has one framework without tasks. */
  readonly steps?: readonly Step[];
  readonly waive?: readonly "strays"[];
  readonly version?: string;
  /** How many updates the leader has counted without an acknowledgement, before and after the fault. No record is made. */
  readonly unacknowledged?: readonly [number, number];
  readonly drivers?: readonly string[];
  /** Ends the story at second 5. */
  readonly afterFault?: (monitor: Monitor) => unknown;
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

const isNow = ([from, to = Infinity]: Period = [Infinity]): boolean =>
  Date.now() >= at(from) && Date.now() < at(to);

/** The fault lasts from second 0 to 5, and the recovery may take until 25. Returns when it was judged, and what failed. */
async function drilled(story: Story): Promise<string> {
  const { drill, nodes } = scene("agent-restarts", [], story);
  const leader = (): string => (isNow([story.silentMaster?.[0] ?? Infinity]) ? "master-2" : "master-1");
  const now = (): Omit<Step, "second"> =>
    story.steps?.findLast(({ second }) => isNow([second])) ?? {
      frameworks: [framework({}, { connected: !isNow(story.disconnected) })],
    };
  const answers: Record<string, () => object> = {
    GET_MASTER: () => ({ get_master: { master_info: { id: leader() } } }),
    GET_STATE: () => ({ get_state: stateIn(now()) }),
    "/master/frameworks": () => ({ frameworks: [{ id: "f1", pid: story.drivers?.[0] }] }),
  };
  const seen = (plan: { nodes: typeof nodes }) =>
    plan.nodes.map((node) => ({
      node,
      healthy: true,
      container: { status: "running" },
      metrics: {
        "master/elected": Number(node.key === leader()),
        "master/valid_status_updates": 7 + (story.unacknowledged?.[Number(isNow([0]))] ?? 0),
        "master/valid_status_update_acknowledgements": 7,
      },
    }));
  replace(observations, "observe", seen);
  replace(observations, "observeContainers", seen);
  replace(readiness, "judge", () => ({ leader: nodes.find(({ key }) => key === leader()), missing: [] }));
  replace(ask, "queryTarget", ({ node }) => ({ node }));
  replace(ask, "send", ({ node }, request) => {
    if (node.container !== leader()) return { status: 307 };
    if (isNow(story.silentMaster) || isNow(story.silentLeader)) return Promise.reject(new Error("no answer"));
    return { status: 200, body: JSON.stringify(answers[request]!()) };
  });
  replace(ask, "askNode", ({ node }) => {
    if (isNow(story.silentAgent)) return { failure: "no answer" };
    const { frameworks, tasks = [] } = now();
    const launched_tasks = tasks.filter(
      ({ agent_id }) => node.key === agent_id?.value.replace("S", "agent-"),
    );
    return { value: { get_frameworks: { frameworks }, get_tasks: { launched_tasks } } };
  });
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

  const witness = witnessOf(story.unacknowledged ? undefined : (recording as never), test.signal);
  const options = { earlier: { frameworks: [], tasks: [] }, waive: [], witness, subnet: "net", ...story };
  const never = new AbortController().signal;
  await using monitor = await during(monitorCluster({ nodes } as never, new Map(), options, never));
  await until(5);
  if (story.afterFault !== undefined) return JSON.stringify(story.afterFault(monitor));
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
  const offer = (second: number): Sent => event(second, "OFFERS", { offers: [{ id: { value: "p" } }] });
  const decline = (second: number): Sent => call(second, "DECLINE", { offer_ids: [{ value: "p" }] });
  const web = framework();
  const away = framework({}, { connected: false });
  const listing = (second: number, ...tasks: ReturnType<typeof task>[]): Step => ({
    second,
    frameworks: [web],
    tasks,
  });
  const [old, replacement, other] = [task("a.1"), task("a.2", "RUNNING", 2), task("b.1", "RUNNING", 2)];
  const cutOff = [listing(-1, old), { ...listing(2), unreachable: [task("a.1", "UNREACHABLE")] }];
  /** The lost task returns beside a later one of another name, which may be its replacement. */
  const returned = [...cutOff, listing(4, old, other)];
  const killed = [...returned, { ...listing(12.9, other), completed: [task("a.1", "KILLED")] }];
  const kill = [call(6, "KILL", { task_id: { value: "a.1" } })];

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
    "does not if it then leaves again": [
      {
        steps: [web, away, web, away].map((one, n) => ({ second: 2 * n - 1, frameworks: [one] })),
        unsaved: ["f1"],
      },
      "25, subscription failed",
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
    "gives none to an update that comes only after the recovery time": [
      {
        disconnected: [1, 23.6],
        wire: [running(24), update(26, "b", "RUNNING"), acknowledge(27, "a", "RUNNING")],
      },
      "27",
    ],
    "gives it none once the test has ended": [{ wire: [running(7)], testEnded: [7.6] }, "8"],
    "waits for an offer if the framework usually declines them": [{ wire: declines }, "12"],
    "waits no longer once it has answered one": [{ wire: [...declines, offer(6), decline(6)] }, "8"],
    "gives a late offer its time": [{ wire: [...declines, offer(11), decline(12.4)] }, "12.5"],
    "fails if that offer gets no answer": [{ wire: [...declines, offer(11)] }, "25, subscription failed"],
    "is unverified if a lost task returns beside another": [{ steps: returned }, "8, strays skipped"],
    "waits while a KILL for that task is under way": [{ steps: killed, wire: kill }, "13"],
    "waits for it only until the recovery time is over": [
      { steps: returned, wire: kill },
      "25, strays skipped",
    ],
    "does not wait for it if that claim is waived": [{ steps: returned, wire: kill, waive: ["strays"] }, "8"],
    "does not wait for a KILL that decides nothing": [{ steps: [listing(-1, old)], wire: kill }, "8"],
    "trusts the leader's counters without a record": [{ unacknowledged: [2, 2] }, "8"],
    "is unverified if they have grown apart": [{ unacknowledged: [2, 3] }, "8, updates skipped"],
    "does not forgive a new leader the old one's count": [
      { unacknowledged: [2, 2], silentMaster: [1, 2] },
      "8, updates skipped",
    ],
    "checks little on masters that report no recovery": [
      { version: "1.1.0", silentLeader: [-1], nextFault: 35 },
      "8, subscription skipped, tasks skipped, updates skipped, strays skipped",
    ],
    "probes the latest driver, although the one that it replaced gets a later ERROR": [
      { wire: [...subscribe(-9, "web", { pid: "stuck" }), event(-8, "ERROR", {}, { pid: "idle" })] },
      "25, subscription failed",
    ],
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

  const joins = (first: typeof web, second: typeof web): Story => ({
    steps: [
      { second: -1, frameworks: [first] },
      { second: 2, frameworks: [first, second] },
    ],
  });
  for (const [what, story, expected] of [
    ["has stayed subscribed", {}, [true, false, [], false]],
    ["is still away", { disconnected: [1] }, [true, false, ["f1"], false]],
    ["is back", { disconnected: [1, 3] }, [true, true, ["f1"], false]],
    [
      "has a driver, which comes back by itself",
      { disconnected: [1], drivers: ["pid"] },
      [true, true, ["f1"], false],
    ],
    ["has a successor", joins(web, framework({ id: "f2" })), [true, true, [], false]],
    ["is new", joins(away, framework({ id: "f2", name: "other" })), [false, true, [], true]],
  ] as const)
    it(`knows at the end of its fault if the framework ${what}`, async () => {
      const afterFault = (seen: Monitor) => [
        seen.hasFramework,
        seen.resubscribed(),
        seen.disturbed(),
        seen.hasNewcomer(),
      ];
      assert.equal(await drilled({ ...story, afterFault }), JSON.stringify(expected));
    });

  const elsewhere = (...tasks: ReturnType<typeof task>[]): Step => ({ ...cutOff[1]!, second: 3, tasks });
  const twoLost = { ...listing(2, replacement), unreachable: [task("a.1", "LOST"), task("a.9", "LOST")] };
  for (const [what, steps, goesOn] of [
    ["the master has yet to report the loss", [listing(-1, old)], true],
    ["the lost task has no replacement", cutOff, true],
    ["the framework has started other work", [...cutOff, elsewhere(other)], true],
    ["an equal task ran elsewhere all along", [listing(-1, old, replacement), elsewhere(replacement)], true],
    ["one of two equal tasks has a replacement", [listing(-1, old, task("a.9")), twoLost], true],
    ["a replacement is starting", [...cutOff, elsewhere(task("a.2", "STAGING", 2))], false],
    ["the agent had no task", [listing(-1, replacement)], false],
    [
      "its task has finished",
      [listing(-1, old), { ...listing(1), completed: [task("a.1", "FINISHED")] }],
      false,
    ],
  ] as const)
    it(`${goesOn ? "keeps up" : "may end"} a partition if ${what}`, async () =>
      assert.equal(await drilled({ steps, afterFault: (seen) => seen.lacksReplacement("S1") }), `${goesOn}`));

  it("does not begin if no master shows its state", () =>
    assert.rejects(drilled({ silentMaster: [-1] }), /no master answered GET_STATE within 30 s/));
});
