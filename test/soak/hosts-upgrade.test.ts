import assert from "node:assert/strict";
import { eventually } from "../helpers/mesos";
import { clusterImages } from "../lab/images";
import { Lab } from "../lab/lab";
import { needsLab } from "../helpers/needs";
import { cli, quietOptions, Scratch, succeeds, uniqueName } from "../helpers/harness";
import { SteadyFramework } from "../helpers/steady-framework";
import { apacheImage } from "../../core/images/sources/apache/apache";

needsLab.describe("upgrading real Mesos on an SSH host", () => {
  it("keeps the existing tasks running", async () => {
    using scratch = new Scratch();
    const name = uniqueName("hosts-up");
    await using lab = await Lab.start([{ images: await clusterImages() }]);
    // Remove the new release's image from the host, so that the upgrade has to upload it.
    await lab.host(1).must("docker", "rmi", (await apacheImage("1.11.0", quietOptions)).reference);
    const { address, hostKey } = lab.host(1);
    const file = scratch.file(
      "cluster.yaml",
      JSON.stringify({
        ...{ apiVersion: "mesos-matrix/v1", kind: "Cluster", name },
        cluster: {
          // Leave the firewall open, because the framework runs on this machine.
          target: {
            kind: "ssh",
            identity: lab.identity,
            firewall: "unmanaged",
            hosts: [{ address, hostKey }],
          },
          mesos: { version: "1.7.3", image: "apache" },
          agents: [{ count: 1, resources: "cpus:1;mem:512" }],
        },
      }),
    );
    const up = await cli(["up", file], { seconds: 600 });
    assert.equal(up.code, 0, up.stderr);
    await using steady = new SteadyFramework([`${address}:5050`], 5, 5);
    await eventually("5 running tasks", 60, () =>
      Promise.resolve(steady.now("TASK_RUNNING").length === 5 || undefined),
    );
    using colleague = new Scratch();
    const env = { XDG_STATE_HOME: colleague.path, PULUMI_BACKEND_URL: process.env.PULUMI_BACKEND_URL ?? "" };
    const containers = await lab.host(1).must("docker", "ps", "--quiet");
    await succeeds(cli(["up", file], { env, seconds: 600 }));
    assert.equal(await lab.host(1).must("docker", "ps", "--quiet"), containers);
    const upgrade = await cli(["upgrade", name, "--to", "1.11.0"], { seconds: 600 });
    assert.equal(upgrade.code, 0, upgrade.stderr);
    assert.match(upgrade.stderr, /agent-1 becomes Mesos 1\.11\.0, its container stays/);
    assert.match(await (await fetch(`http://${address}:5051/version`)).text(), /"1\.11\.0"/);
    assert.equal(steady.now("TASK_RUNNING").length, 5, steady.updateLines.join("\n"));
    const ends = steady.updateLines.filter((line) => !/ TASK_(?:STARTING|RUNNING)\b/.test(line));
    assert.deepEqual(ends, []);
    await succeeds(cli(["down", name], { seconds: 300 }));
  });
});
