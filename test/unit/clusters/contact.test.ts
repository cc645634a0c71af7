import assert from "node:assert/strict";
import type { Contact } from "../../../automation/report/run-report";
import {
  contactBetween,
  type FrameworkCensus,
  type MasterCounts,
} from "../../../automation/runs/test/contact";

const testSeconds = 20;

function master(change: Partial<MasterCounts> = {}): MasterCounts {
  return {
    uptime: 100,
    subscriptions: 0,
    resubscriptions: 0,
    launches: 0,
    frameworks: 0,
    others: 0,
    ...change,
  };
}

function census(ids: FrameworkCensus["ids"], ...masters: FrameworkCensus["masters"]): FrameworkCensus {
  return { ids, masters };
}

const fresh = census([], master());
const marathon = { subscriptions: 1, launches: 2, frameworks: 1 };
const withMarathon = census(["marathon"], master(marathon), master());
const withApp = census(["marathon", "app"], master({ subscriptions: 2, frameworks: 2, others: 1 }), master());
const usedBefore = census(["probe"], master({ subscriptions: 1, launches: 1 }));
const restarted = master({ uptime: 5 });

const scenes: readonly (readonly [Contact, string, FrameworkCensus, FrameworkCensus])[] = [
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

describe("contactBetween", () => {
  for (const [expected, what, before, after] of scenes)
    it(`returns ${expected} if ${what}`, () => {
      assert.equal(contactBetween(before, after, testSeconds), expected);
    });
});
