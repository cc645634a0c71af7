import { oldReleaseEdits } from "../../helpers/losses/edits/old-release";
import { tryEdits } from "../../helpers/losses/trial";

describe("the previews of a file that begins on 1.4.3", function () {
  tryEdits(this, oldReleaseEdits);
});
