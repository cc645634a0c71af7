import assert from "node:assert/strict";
import { mock } from "node:test";
import type { Contact } from "../../../automation/report/run-report";
import { startTest } from "../../../automation/runs/test/test-start";
import { useFakeMachine } from "../fake/machine";
import { prepared } from "../runs/cell-scene";

const testSeconds = 20;

function master({ uptime = 100, subscriptions = 0, resubscriptions = 0, launches = 0, frameworks = 0 } = {}) {
  return {
    "master/uptime_secs": uptime,
    "master/messages_register_framework": subscriptions,
    "master/messages_reregister_framework": resubscriptions,
    "master/messages_launch_tasks": launches,
    "master/frameworks_active": frameworks,
  };
}

/** The leader's frameworks, and each master's metrics. What is undefined gets no answer. The last master that answers leads. */
function census(ids: readonly string[] | undefined, ...masters: (object | undefined)[]) {
  return { ids, masters };
}
type Census = ReturnType<typeof census>;

const fresh = census([], master());
const marathon = { subscriptions: 1, launches: 2, frameworks: 1 };
const withMarathon = census(["marathon"], master(marathon), master());
const withApp = census(["marathon", "app"], master({ subscriptions: 2, frameworks: 2 }), master());
const usedBefore = census(["probe"], master({ subscriptions: 1, launches: 1 }));
const restarted = master({ uptime: 5 });

const scenes: readonly (readonly [Contact, string, Census, Census])[] = [
  ["none", "nothing happened", fresh, fresh],
  ["none", "only Marathon is subscribed", withMarathon, withMarathon],
  ["none", "a framework came and went before the test", usedBefore, usedBefore],
  ["none", "the masters show their counters but not their state", fresh, census(undefined, master())],
  ["framework", "a framework has already torn down", fresh, census(["own"], master({ subscriptions: 1 }))],
  ["framework", "the master refused or forgot a framework", fresh, census([], master({ subscriptions: 1 }))],
  ["framework", "a framework brought its own id", fresh, census(undefined, master({ resubscriptions: 1 }))],
  [
    "framework",
    "a framework joined Marathon and survived a failover",
    withMarathon,
    census(["marathon", "own"], undefined, master({ resubscriptions: 2, frameworks: 2 })),
  ],
  [
    "framework",
    "a restarted master counts as many subscriptions as before",
    usedBefore,
    census(undefined, master({ uptime: 5, subscriptions: 1 })),
  ],
  [
    "unknown",
    "only Marathon resubscribed after a failover",
    withMarathon,
    census(["marathon"], restarted, master({ resubscriptions: 1, frameworks: 1 })),
  ],
  [
    "unknown",
    "Marathon launched a task, which the test may have asked for",
    withMarathon,
    census(["marathon"], master({ ...marathon, launches: 3 }), master()),
  ],
  ["unknown", "a scheduler that runs as an app subscribed before the test", withApp, withApp],
  ["unknown", "the master restarted", fresh, census([], restarted)],
  ["unknown", "a master does not respond", withMarathon, census(["marathon"], master(marathon), undefined)],
  ["unknown", "no master responded before the test", census(undefined, undefined), usedBefore],
];

describe("a test's contact with Mesos", () => {
  const machine = useFakeMachine();
  const { plan } = prepared('masters: { count: 3 }\nmarathon: { version: "1.7.216", image: simulator }');

  async function contactBetween(before: Census, after: Census): Promise<Contact | undefined> {
    let now = before;
    const withRole = (wanted: string) => plan.readiness.nodes.filter(({ role }) => role === wanted);
    const masters = withRole("master").slice(0, before.masters.length);
    for (const [i, node] of masters.entries())
      await machine.serve(node, (url) => {
        const metrics = now.masters[i];
        const isLeader = i === now.masters.findLastIndex((one) => one !== undefined);
        if (url !== "/state")
          return metrics ? { ...metrics, "master/elected": Number(isLeader) } : new Error();
        return now.ids ? { frameworks: now.ids.map((id) => ({ id })) } : new Error();
      });
    const nodes = [...masters, ...(before.ids?.includes("marathon") ? withRole("marathon") : [])];
    using test = await startTest(
      { ...plan, readiness: { ...plan.readiness, nodes } },
      {
        isFresh: true,
        observesContact: true,
        signal: new AbortController().signal,
        onProgress: () => undefined,
      },
    );
    now = after;
    const clock = performance.now.bind(performance);
    mock.method(performance, "now", () => clock() + testSeconds * 1000);
    return await test.contact?.();
  }

  for (const [expected, what, before, after] of scenes)
    it(`is ${expected} if ${what}`, async () => assert.equal(await contactBetween(before, after), expected));
});
