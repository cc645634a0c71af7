import { docker } from "../../../core/engine/docker";
import { apacheImage } from "../../../core/images/sources/apache/apache";
import { quietOptions } from "../../helpers/harness";
import { wholeClusterEdits } from "../../helpers/losses/edits/whole-cluster";
import { tryEdits } from "../../helpers/losses/trial";
import { LocalRegistry } from "../../helpers/registry";
import { useScratch } from "../../helpers/scratch";

describe("the previews of a stack's whole cluster", function () {
  const scratch = useScratch("suite");
  let registry: LocalRegistry;
  let values: Record<string, string>;

  before(async () => {
    registry = await LocalRegistry.start({ login: true });
    const { reference } = await apacheImage("1.11.0", quietOptions);
    const [repository = "", tag = ""] = reference.split(":");
    const archive = scratch.at("mesos.tar");
    await docker(["save", "--output", archive, reference], { timeout: 600 });
    values = { repository, tag, archive, registry: registry.address };
  });

  tryEdits(this, wholeClusterEdits, () => ({ values }));

  after(() => registry[Symbol.asyncDispose]());
});
