// The masters here would wait ten minutes for an agent, so only the update can have told them.
import assert from "node:assert/strict";
import { succeeds, uniqueName } from "../../helpers/harness";
import { app } from "../../helpers/losses/contents";
import { smallCluster } from "../../helpers/losses/edits/small-cluster";
import { ghostAgents, observe } from "../../helpers/losses/observer";
import { Repository } from "../../helpers/losses/repository";
import { Site } from "../../helpers/losses/site";

describe("an agent that an update removes", function () {
  this.timeout(900_000);

  for (const [tool, version, marathon] of [
    ["pulumi up", "1.11.0", "1.7.216"],
    ["mesos-matrix up", "1.4.3", "1.4.13"],
  ] as const)
    it(`is gone for Mesos ${version}, and its tasks run elsewhere, when ${tool} returns`, async () => {
      const name = uniqueName("shrink");
      using repository = new Repository(tool, name);
      using site = new Site(name);
      const write = (count: number): void =>
        repository.write({
          mesos: { version, image: "apache" },
          masters: { flags: { agent_ping_timeout: "2mins" } },
          agents: [{ count, resources: `cpus:1;mem:${1024 / count}` }],
          marathon: { ...smallCluster.marathon, version: marathon },
          // One agent has room for both tasks only once the other has left, because it then gets more memory.
          apps: [{ ...app, instances: 2, mem: 300 }],
          appsTimeout: "1m",
          confirm: smallCluster.confirm,
        });
      const places = async (): Promise<unknown[]> =>
        (await observe(site)).filter((thing) => thing.app !== undefined).map(({ node }) => node);
      write(2);
      try {
        await repository.create();
        assert.ok((await places()).includes("agent-2"));
        write(1);
        await succeeds(repository.up());
        assert.deepEqual([await ghostAgents(site), await places()], [[], ["agent-1", "agent-1"]]);
      } finally {
        await succeeds(repository.destroy());
      }
    });
});
