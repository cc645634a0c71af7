import assert from "node:assert/strict";
import { agentPings, secondsInDoubt } from "../../../core/mesos/agent-timeout";

describe("an agent that is active again", () => {
  const doubts = (fast: boolean, absences: number[]) => {
    const pings = agentPings(() => undefined, fast);
    return absences.map((seconds) => secondsInDoubt(pings, seconds));
  };

  it("is in doubt for one ping if the master's last one may have missed it", () => {
    assert.deepEqual(doubts(false, [56, 60, 75, 89]), [15, 15, 15, 15]);
    assert.deepEqual(doubts(true, [0, 4.9]), [1, 1]);
  });

  it("is not waited for if it came back early, or after the master had given it up", () => {
    assert.deepEqual(doubts(false, [1, 55, 90, 3600]), [0, 0, 0, 0]);
  });
});
