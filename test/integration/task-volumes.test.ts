import assert from "node:assert/strict";
import { docker } from "../../core/engine/docker";
import { Engine } from "../../images/docker-tasks/docker-proxy/engine";
import type { Container } from "../../images/docker-tasks/docker-proxy/engine-types";
import { withAgentMounts } from "../../images/docker-tasks/docker-proxy/task-volumes";
import { debian } from "../helpers/containers-example";
import { uniqueName } from "../helpers/harness";

describe("a Docker task on an engine that does not see its agent's mounts", function () {
  this.timeout(120_000);
  const name = uniqueName("volumes");
  after(async () => {
    await docker(["rm", "--force", name]);
    await docker(["volume", "rm", "--force", name]);
  });

  it("writes to its persistent volume, both in its sandbox and at a path of its own", async () => {
    await docker(["volume", "create", name]);
    const work = (await docker(["volume", "inspect", "--format={{.Mountpoint}}", name])).trim();
    const rights = ["--cap-add=SYS_ADMIN", "--security-opt=apparmor=unconfined", "--network=none"];
    await docker([
      "run",
      "--detach",
      `--name=${name}`,
      ...rights,
      `--volume=${name}:${work}`,
      debian,
      "sleep",
      "300",
    ]);
    const inAgent = (script: string): Promise<string> =>
      docker(["exec", "--workdir", work, name, "sh", "-ec", script]);
    await inAgent('mkdir -p "my rows" sandbox/data; mount --bind "my rows" sandbox/data');

    const engine = new Engine("/var/run/docker.sock");
    const agent = (await engine.request("GET", `/containers/${name}/json`)) as Container;
    const binds = await withAgentMounts(
      [`${work}/sandbox:/sandbox`, `${work}/sandbox/data:/db:rw`],
      agent,
      engine,
    );
    const volumes = binds.map((bind) => `--volume=${bind}`);
    await docker(["run", "--rm", "--network=none", ...volumes, debian, "touch", "/sandbox/data/a", "/db/b"]);
    assert.equal(await inAgent('ls "my rows"'), "a\nb\n");
  });
});
