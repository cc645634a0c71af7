import assert from "node:assert/strict";
import type { Json } from "../../src/wire/json";
import { Conversation } from "./conversation";
import { SCENES } from "./scheduler-scenes";
import { releases, withBoth, type Cluster } from "./clusters";

describe("a framework on a simulated cluster beside one on a real cluster", function () {
  this.timeout(300_000);

  for (const tag of releases()) {
    it(`is told the same in every scene (${tag})`, async () => {
      await withBoth(tag, ["--allocation_interval=50ms"], async (...clusters) => {
        for (const [name, scene] of Object.entries(SCENES)) {
          const play = async ({ master }: Cluster): Promise<readonly Json[]> => {
            using talk = new Conversation(master);
            await scene(talk, tag).catch((cause: unknown) => {
              const kind = master === clusters[0].master ? "real" : "simulated";
              const log = master.log().slice(-4000);
              throw new Error(`a framework that ${name} failed on the ${kind} master:\n${log}`, { cause });
            });
            return talk.lines;
          };
          const [real, simulated] = await Promise.all(clusters.map(play));
          assert.deepEqual(simulated, real, `a framework that ${name}`);
        }
      });
    });
  }
});
