// Run these tests with `npm run test:soak pairs`. SEED selects other combinations, and PAIRS replaces them with the
// given titles, separated by commas.
import { withImages } from "../../helpers/with-images";
import { tryConfiguration } from "../../helpers/pairs/commands";
import { configuration, configurations, titleOf } from "../../helpers/pairs/features";
import { needsClusters } from "../../helpers/needs";

const { SEED = "1", PAIRS, PART = "1/1" } = process.env;
const [part = 1, parts = 1] = PART.split("/").map(Number);
const all = PAIRS === undefined ? configurations(Number(SEED)) : PAIRS.split(",").map(configuration);

needsClusters(2).describe("features work together", function () {
  this.timeout(1_800_000);
  withImages();

  for (const chosen of all.filter((_, i) => i % parts === part - 1))
    it(titleOf(chosen), () => tryConfiguration(chosen));
});
