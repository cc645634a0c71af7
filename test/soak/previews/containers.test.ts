import { containerEdits } from "../../helpers/losses/edits/containers";
import { tryEdits } from "../../helpers/losses/trial";

describe("the previews of a stack's containers and services", function () {
  tryEdits(this, containerEdits);
});
