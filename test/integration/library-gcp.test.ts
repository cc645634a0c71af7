import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { mock } from "node:test";
import { GcpHosts, Cluster } from "../../components/index";
import { graphOf } from "../helpers/resource-graph";
import { Scratch, uniqueName } from "../helpers/harness";
import { Lab } from "../lab/lab";
import { needsLab } from "../helpers/needs";
import { withEnv } from "../helpers/with-env";

// Google Cloud and the providers are mocked. An emulated host replaces the machine, because planning inspects
// the machine over real SSH.
describe("a Pulumi program that uses GcpHosts", () => {
  const name = uniqueName("lib-pool");
  const mesos = { version: "1.11.0", image: "apache" } as const;

  // Under mocks, a cluster is planned without contacting its hosts. This test is about the real planning.
  before(() => {
    const library = createRequire(__filename)("../../components/program/mocked-cluster") as {
      isMocked: () => boolean;
    };
    mock.method(library, "isMocked", () => false);
  });
  after(() => mock.restoreAll());

  needsLab.it("declares containers that are deleted together with their machine", async () => {
    await using lab = await Lab.start([{ user: "mesos" }]);
    using scratch = new Scratch();
    using _env = withEnv({ XDG_STATE_HOME: scratch.path });
    const host = lab.host(1);
    await host.must("sh", "-c", "usermod -aG docker mesos && ip address add 10.201.0.11/32 dev lo");
    let pool!: GcpHosts;
    let zookeeper = "";
    const graph = await graphOf(
      async () => {
        pool = new GcpHosts("pool", { region: "europe-west1", count: 1, sshFrom: ["192.0.2.7/32"] });
        const target = { kind: "ssh", hosts: pool, firewall: "unmanaged" } as const;
        const cluster = new Cluster("ci", { mesos, name, target });
        // Await the output with `promise()` rather than `apply`, because only `promise()` rejects on failure.
        // Waiting here also keeps the mocks active until the cluster is declared.
        zookeeper = await (cluster.zookeeper as unknown as { promise(): Promise<string> }).promise();
      },
      {
        h1: { networkInterfaces: [{ accessConfigs: [{ natIp: host.address }] }] },
        "h1-host-key": { publicKeyOpenssh: host.hostKey },
        "login-key": { privateKeyOpenssh: readFileSync(lab.identity, "utf8") },
      },
    );
    assert.match(zookeeper, /^zk:\/\/10\.201\.0\.11:\d+\/mesos$/);
    const ofType = (wanted: string) => graph.filter(({ type }) => type === wanted);
    assert.deepEqual(
      ofType("pulumi:providers:docker").map(({ inputs }) => inputs.host),
      [`ssh://mesos@${host.address}:22`],
    );
    const containers = ofType("docker:index/container:Container");
    assert.equal(containers.length, 3);
    for (const { name: key, options } of containers)
      assert.ok(options.deletedWith === pool.hosts[0]?.prepared, `${key} is deleted with its machine`);
  });
});
