import assert from "node:assert/strict";
import { appRequests, fullStack, greeting } from "../../helpers/full-stack";
import { cli, succeeds } from "../../helpers/harness";
import { needsLab } from "../../helpers/needs";
import { TestStack } from "../../helpers/stack";
import { clusterImages } from "../../lab/images";
import { Lab } from "../../lab/lab";
import { tracesOn } from "../../lab/user-ssh";

needsLab.describe("Pulumi.full.yaml on hosts that are replaced one after the other", function () {
  this.timeout(3_600_000);

  it("serves its app through the load balancer after each up, and leaves the old hosts clean", async () => {
    const images = await clusterImages();
    await using lab = await Lab.start(Array.from({ length: 6 }, () => ({ images })));
    await using stack = new TestStack(1200);
    for (const first of [0, 1, 2, 3]) {
      const hosts = lab.hosts.slice(first, first + 3).map(({ address, hostKey }) => ({ address, hostKey }));
      stack.configureText(fullStack({ kind: "ssh", identity: lab.identity, hosts }));
      if (first === 0) await stack.init();
      await stack.must("up", "--yes", "--skip-preview");
      assert.match(await succeeds(cli(["connect", stack.name, "--", ...appRequests.balanced])), greeting);
      if (first > 0) assert.deepEqual(await tracesOn(lab.host(first)), []);
    }
  });
});
