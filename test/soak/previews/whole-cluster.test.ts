import { apacheImage } from "../../../core/images/sources/apache/apache";
import { quietOptions } from "../../helpers/harness";
import { wholeClusterEdits } from "../../helpers/losses/edits/whole-cluster";
import { tryEdits } from "../../helpers/losses/trial";

describe("the previews of a stack's whole cluster", function () {
  let values: Record<string, string>;

  before(async () => {
    const [repository = "", tag = ""] = (await apacheImage("1.11.0", quietOptions)).reference.split(":");
    values = { repository, tag };
  });

  tryEdits(this, wholeClusterEdits, () => ({ values }));
});
