import assert from "node:assert/strict";
import { Cluster } from "../../components/index";
import { openStack } from "../../core/pulumi/stack";
import { clusterImages } from "../lab/images";
import { Lab } from "../lab/lab";
import { needsLab } from "../helpers/needs";
import { cli, clusterText, neverRegisters, Scratch, succeeds, uniqueName } from "../helpers/harness";

needsLab.describe("a process that a crashed engine has lost track of", function () {
  this.timeout(600_000);

  for (const command of ["up", "down"]) {
    it(`is killed when "${command}" removes its container after a failed update${command === "up" ? " @soak" : ""}`, async () => {
      using scratch = new Scratch();
      await using lab = await Lab.start([{ images: await clusterImages() }]);
      const host = lab.host(1);
      const name = uniqueName("forgot");
      const hosts = [{ address: host.address, hostKey: host.hostKey }];
      const up = (settings: object): string[] => {
        const target = { kind: "ssh", identity: lab.identity, hosts };
        const cluster = { target, mesos: { version: "1.11.0", image: "apache" }, ...settings };
        const file = clusterText(cluster, name);
        return ["up", "--yes", scratch.file("cluster.yaml", file)];
      };
      const oldAgent = async (): Promise<string> =>
        (await host.exec(["pgrep", "-af", "[f]ault_domain"])).stdout;
      try {
        await succeeds(cli(up({})));
        const failed = await cli(up({ agents: [{ flags: neverRegisters }], readyTimeout: "1s" }));
        assert.equal(failed.code, 4, failed.stderr);
        await host.killEngine();
        // The next update replaces the agent, but has to get the unchanged master running again.
        for (const node of ["agent-1", "master-1"]) await host.forgetProcess(`${name}-${node}`);
        await host.startEngine();
        assert.match(await oldAgent(), /mesos-agent/);

        const { code, stderr } = await cli(command === "up" ? up({}) : ["down", name]);
        assert.equal(await oldAgent(), "");
        assert.equal(code, 0, stderr);
      } finally {
        await cli(["down", name]);
      }
    });
  }

  it("is killed when a Pulumi program replaces its container @soak", async () => {
    await using lab = await Lab.start([{ images: await clusterImages() }]);
    const host = lab.host(1);
    const name = uniqueName("forgot");
    const hosts = [{ address: host.address, hostKey: host.hostKey }];
    let cpus = 1;
    const { stack } = await openStack(name, () => {
      new Cluster("ci", {
        name,
        target: { kind: "ssh", identity: lab.identity, hosts },
        mesos: { version: "1.11.0", image: "apache" },
        agents: [{ resources: `cpus:${cpus};mem:512` }],
      });
      return Promise.resolve();
    });
    const oldAgent = async (): Promise<string> => (await host.exec(["pgrep", "-af", "[c]pus:1;"])).stdout;
    try {
      await stack.up();
      await host.killEngine();
      for (const node of ["agent-1", "master-1"]) await host.forgetProcess(`${name}-${node}`);
      await host.startEngine();
      assert.match(await oldAgent(), /mesos-agent/);
      cpus = 2;
      await stack.up({ refresh: true });
      assert.equal(await oldAgent(), "");
    } finally {
      await cli(["down", name]);
    }
  });
});
