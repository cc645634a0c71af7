import { docker } from "../../../core/engine/docker";
import { apacheImage } from "../../../core/images/sources/apache/apache";
import { quietOptions, Scratch } from "../../helpers/harness";
import { wholeClusterEdits } from "../../helpers/losses/edits/whole-cluster";
import { tryEdits } from "../../helpers/losses/trial";
import { LocalRegistry } from "../../helpers/registry";

describe("the previews of a stack's whole cluster", function () {
  let scratch: Scratch;
  let registry: LocalRegistry;
  let values: Record<string, string>;

  before(async () => {
    scratch = new Scratch();
    registry = await LocalRegistry.start({ login: true });
    const { reference } = await apacheImage("1.11.0", quietOptions);
    const [repository = "", tag = ""] = reference.split(":");
    const archive = scratch.at("mesos.tar");
    await docker(["save", "--output", archive, reference], { timeout: 600 });
    values = { repository, tag, archive, registry: registry.address };
  });

  tryEdits(this, wholeClusterEdits, () => ({ values }));

  after(async () => {
    await registry[Symbol.asyncDispose]();
    scratch[Symbol.dispose]();
  });
});
