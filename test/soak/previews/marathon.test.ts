import { simulatorImage } from "../../../core/images/sources/simulator";
import { quietOptions } from "../../helpers/harness";
import { marathonEdits } from "../../helpers/losses/edits/marathon";
import { tryEdits } from "../../helpers/losses/trial";

describe("the previews of a stack's Marathon and apps", function () {
  let simulator: string;

  before(async () => {
    simulator = (await simulatorImage("1.11.0", quietOptions)).reference;
  });

  tryEdits(this, marathonEdits, () => ({ values: { simulator } }));
});
