// The suite `previews` has the other edits.
import { editsInCi } from "../helpers/losses/edits/agents";
import { tryEdits } from "../helpers/losses/trial";

describe("the previews of a cluster that holds tasks and data", function () {
  tryEdits(this, editsInCi);
});
