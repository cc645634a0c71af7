import assert from "node:assert/strict";
import { unusedImages } from "../../../core/images/unused-images";
import { LABEL } from "../../../core/plan/labels";
import { withEnv } from "../../helpers/with-env";
import { FakeDocker, inspected } from "../fake-docker";

describe("the task image", () => {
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
      using docker = new FakeDocker(`case "$*" in
  "image ls"*) echo ${image.Id} ;;
  "image inspect"*) echo '${JSON.stringify([image])}' ;;
  "container ls"*) echo some-container ;;
  ${inspected(labels)}
esac`);
      using _state = withEnv({ XDG_STATE_HOME: docker.folder });
      await docker.here(async () => {
        const kinds = (await unusedImages()).map(({ kind }) => kind);
        assert.deepEqual(kinds, expected);
      });
    });
});
