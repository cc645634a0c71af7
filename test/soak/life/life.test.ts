// SEED lists the lives to play, and STEPS replaces their drawn steps. Both are separated by commas.
import { randomInt } from "node:crypto";
import { ClusterLife, type LifeStep } from "../../helpers/cluster-life";
import { needsLab } from "../../helpers/needs";

const { SEED = "1,2,3", STEPS } = process.env;
const seeds = SEED === "new" ? [randomInt(2 ** 31)] : SEED.split(",").map(Number);
const given = STEPS?.split(",") as LifeStep[] | undefined;

needsLab.describe("the life of a cluster that two colleagues look after", function () {
  this.timeout(3_600_000);

  for (const seed of seeds) {
    const tool = seed % 2 === 1 ? "pulumi" : "cli";
    it(`loses no data and no task of an untouched host, with seed ${seed} and ${tool === "cli" ? "our" : "Pulumi's"} up`, async () => {
      await using life = await ClusterLife.begin(tool, seed, 5);
      for (let i = 0; i < (given?.length ?? 8); i++) {
        const step = given?.[i] ?? life.draw();
        process.stdout.write(`      ${i + 1}. ${step}\n`);
        await life.take(step);
      }
      await life.end();
    });
  }
});
