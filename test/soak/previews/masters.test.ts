import { masterEdits } from "../../helpers/losses/edits/masters";
import { tryEdits } from "../../helpers/losses/trial";

describe("the previews of a stack's masters and ZooKeeper", function () {
  tryEdits(this, masterEdits);
});
