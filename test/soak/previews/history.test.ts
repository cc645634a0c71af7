// SEED chooses one history to play, and ROUNDS is a comma-separated list of its rounds, counted from 1.
import { randomInt } from "node:crypto";
import { drawHistory, firstShape, usualSeeds } from "../../helpers/losses/history";
import { playHistory } from "../../helpers/losses/history-trial";

const { SEED, ROUNDS } = process.env;
const seeds = SEED === undefined ? usualSeeds : [SEED === "new" ? randomInt(2 ** 31) : Number(SEED)];
const picked = ROUNDS?.split(",").map(Number);

describe("the previews of a cluster with a history", function () {
  this.timeout(3_600_000);

  for (const seed of seeds) {
    const tool = seed % 2 === 1 ? "pulumi up" : "mesos-matrix up";
    it(`are true for each ${tool} of seed ${seed}`, () =>
      playHistory(
        tool,
        drawHistory(seed).filter((_, i) => picked?.includes(i + 1) ?? true),
      ));
  }

  if (SEED === undefined)
    it("are refused until an agent that is to shrink has been started, if no master lists its volume", () =>
      playHistory("mesos-matrix up", [
        {
          before: firstShape,
          past: { kind: "down", node: "agent-1", restartsMasters: true },
          after: { ...firstShape, disk: 60, agentFile: "b" },
          savesPlan: false,
        },
      ]));
});
