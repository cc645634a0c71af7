// Runs the same tests on two versions of Mesos: npx mocha cluster.test.mjs
import assert from "node:assert/strict";
import { startCluster } from "mesos-matrix/automation";

for (const version of ["1.4.3", "1.11.0"]) {
  describe(`Mesos ${version}`, function () {
    this.timeout("10m"); // the first run builds images
    /** @type {import("mesos-matrix/automation").StartedCluster} */
    let cluster;

    before(async () => {
      cluster = await startCluster({ mesos: { version, image: "apache" }, timings: "fast" });
    });
    after(() => cluster?.stop());

    it("reports its version", async () => {
      const response = await fetch(`${cluster.leaderUrl}/version`);
      assert.ok((await response.text()).includes(version));
    });

    it("takes back an agent that crashed", async () => {
      await cluster.killNode("agent-1");
      await cluster.startNode("agent-1");
      assert.match(await cluster.logs("leader"), /re-?register/i);
    });
  });
}
