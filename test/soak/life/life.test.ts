// SEED chooses one life to play, and STEPS replaces its drawn steps with a comma-separated list.
import { randomInt } from "node:crypto";
import { ClusterLife } from "../../helpers/life/cluster-life";
import { drawSteps, labSize, type LifeStep, usualSeeds } from "../../helpers/life/steps";
import { needsLab } from "../../helpers/needs";

const { SEED, STEPS } = process.env;
const seeds = SEED === undefined ? usualSeeds : [SEED === "new" ? randomInt(2 ** 31) : Number(SEED)];
const given = STEPS?.split(",") as LifeStep[] | undefined;

needsLab.describe("the life of a cluster that two colleagues look after", function () {
  this.timeout(3_600_000);

  for (const seed of seeds) {
    const tool = seed % 2 === 1 ? "pulumi" : "cli";
    it(`loses only what its previews announce, with seed ${seed} and ${tool === "cli" ? "our" : "Pulumi's"} up`, async () => {
      await using life = await ClusterLife.begin(tool, seed, labSize);
      for (const [i, step] of (given ?? drawSteps(seed)).entries()) {
        process.stdout.write(`      ${i + 1}. ${step}\n`);
        await life.take(step);
      }
      await life.end();
    });
  }
});
