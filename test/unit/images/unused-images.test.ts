import assert from "node:assert/strict";
import { unusedImages } from "../../../core/images/unused-images";
import { LABEL } from "../../../core/model/labels";
import { useFakeMachine } from "../fake/machine";
import { json, lines } from "../fake/docker";

describe("the task image", () => {
  const machine = useFakeMachine();
  const image = {
    Id: "sha256:a",
    RepoTags: ["mesos-matrix/task:1"],
    RepoDigests: [],
    RootFS: { Layers: ["a"] },
  };

  for (const [title, labels, expected] of [
    ["is unused on an engine without a cluster", {}, ["task"]],
    ["is in use while the engine has another stack's cluster", { [LABEL.cluster]: "theirs" }, []],
  ] as const)
    it(title, async () => {
      machine.on(/image ls/, lines([image.Id]));
      machine.on(/image inspect/, json([image]));
      machine.engines.local = [{ kind: "container", id: "a", name: "a", labels }];
      assert.deepEqual(
        (await unusedImages()).map(({ kind }) => kind),
        expected,
      );
    });
});
