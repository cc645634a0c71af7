import assert from "node:assert/strict";
import { observeBaseline } from "../../../automation/drills/baseline";
import type { Footprint } from "../../../automation/drills/claims/outcome/footprint";
import type { Observer } from "../../../automation/drills/claims/outcome/observer";
import type { DrillSpec } from "../../../core/model/spec/drill-spec";
import { runClock, useFakeClock } from "../../helpers/fake-clock";
import { exchangeOf, launch, subscribe, update } from "../claims/wire";

/** The framework launches a task at second 1, and another at second 8. Returns how many the baseline counts. */
async function launchesInBaseline(testEnds: number): Promise<number | undefined> {
  const task = (second: number, id: string) => [launch(second, id), update(second + 0.5, id, "RUNNING")];
  const suppress = { ...launch(2), type: "SUPPRESS", body: {} };
  const { messages } = exchangeOf(0, [...subscribe(0), ...task(1, "a"), suppress, ...task(8, "b")]);
  const test = new AbortController();
  const seen = () => messages.filter(({ at }) => Date.parse(at) <= Date.now());
  // A framework that has shut down has no tasks left.
  const launches = () => (test.signal.aborted ? [] : seen().filter(({ type }) => type === "ACCEPT"));
  const observer = {
    messages: () => Promise.resolve(seen()),
    get seen() {
      return seen();
    },
    gap: () => undefined,
    footprint: () => Promise.resolve({ taken: Date.now(), launches: launches() } as unknown as Footprint),
  } as unknown as Observer;
  const facts = observeBaseline(observer, { name: "leader-dies", recovery: 60 } as DrillSpec, {
    stopped: test.signal,
    started: 0,
    timeout: 600,
    isSecond: false,
    onProgress: () => undefined,
    finish: () => (test.abort(), Promise.resolve()),
  });
  const { footprints } = await runClock(facts, 600_000, () => {
    if (Date.now() >= testEnds * 1000) test.abort();
  });
  return footprints?.drilled.launches.length;
}

describe("a baseline", () => {
  useFakeClock(0);

  it("counts what the framework does after a pause, as it could during a fault", async () =>
    assert.equal(await launchesInBaseline(600), 2));

  it("still counts the framework's tasks if the test shuts it down early", async () =>
    assert.equal(await launchesInBaseline(7), 1));
});
