// The suite `previews` draws such updates from seeds.
import { firstShape, type Shape } from "../helpers/losses/history";
import { playHistory } from "../helpers/losses/history-trial";

describe("the previews of a stack with a history", () => {
  it("are true if a failed update is undone, and if an agent that is down is removed", () => {
    const first: Shape = { ...firstShape, marathon: false };
    const second: Shape = { ...first, dbSecret: "second-password", dbVariable: "b" };
    return playHistory("pulumi up", [
      {
        before: first,
        past: { kind: "failed", attempted: { ...first, dbVolume: "tables" } },
        after: second,
        savesPlan: false,
      },
      {
        before: second,
        past: { kind: "down", node: "agent-2", restartsMasters: false },
        after: { ...second, agents: 1, agentFile: "b" },
        savesPlan: true,
      },
    ]);
  }).timeout(900_000);
});
