import { agentEdits } from "../../helpers/losses/edits/agents";
import { tryEdits } from "../../helpers/losses/trial";

describe("the previews of a file's agents", function () {
  tryEdits(this, agentEdits);
});
