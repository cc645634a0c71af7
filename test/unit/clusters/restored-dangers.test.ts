import assert from "node:assert/strict";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { plansIn } from "../../../core/inventory/stored-plans";
import { dockerIdsIn, type StackState } from "../../../core/pulumi/state";
import { stateOf, storedFile, storedStacks } from "../../fixtures/stored/stacks";
import { withEnv } from "../../helpers/with-env";
import { FakeDocker, inspected } from "../fake-docker";

describe("up with a damaged state and a copy that may replace it", () => {
  it("still refuses a danger that is not confirmed", async () => {
    const stored = storedStacks.find(({ release }) => release === "459712c7")!;
    const latest = stateOf(stored).deployment as StackState;
    const { cluster, labels } = plansIn(latest.resources!)[0]!.plan;
    const image = { Id: "%s", Os: "linux", Architecture: "amd64", Config: {}, RootFS: {} };
    using docker = new FakeDocker(`case "$*" in
  *name=*) ;;
  info* | version*) echo '{"Os":"linux","Arch":"amd64"}' ;;
  "network inspect"*) echo '[]' ;;
  "image ls"*) echo relay ;;
  "image inspect"*) printf '[${JSON.stringify(image)}]' "$3" ;;
  "container ls"*) echo ${dockerIdsIn(latest).at(-1)!} ;;
  ${inspected(labels).replace('"running"', '"exited"')}
esac`);
    using _pulumi = withEnv({ MESOS_MATRIX_PULUMI_ROOT: docker.folder });
    const state = `mesos-matrix/pulumi/.pulumi/stacks/mesos-matrix/${cluster}.json`;
    const settings = readFileSync(storedFile(stored.release, "cluster.yaml"), "utf8");
    for (const [name, text] of Object.entries({
      [state]: "{",
      [`${state}.bak`]: JSON.stringify({ checkpoint: { latest } }),
      "bin/pulumi": '#!/bin/sh\necho "error: failed to load checkpoint" >&2; exit 255',
      "smaller.yaml": settings.replace("mem:512", "mem:256"),
    })) {
      const file = path.join(docker.folder, name);
      mkdirSync(path.dirname(file), { recursive: true });
      writeFileSync(file, text, { mode: 0o755 });
    }

    const { code, stderr } = await docker.run("up", "smaller.yaml");
    assert.match(stderr, /confirm: \[.*tasks-lost/);
    assert.equal(code, 2, stderr);
  });
});
