import assert from "node:assert/strict";
import { appendFileSync } from "node:fs";
import { greeter } from "../../helpers/containers-example";
import { cli, clusterText, type Ended, patient, Scratch, succeeds, uniqueName } from "../../helpers/harness";
import { inOrder } from "../../helpers/in-order";
import { needsLab } from "../../helpers/needs";
import { useScratch } from "../../helpers/scratch";
import { clusterFile, everythingIn } from "../../helpers/team";
import { clusterImages } from "../../lab/images";
import { Lab } from "../../lab/lab";
import { tracesOn } from "../../lab/user-ssh";

needsLab.describe("changes to the hosts of a secured cluster with a container", function () {
  this.timeout(1_800_000);
  inOrder(this);
  const name = uniqueName("moves");
  let lab: Lab;
  const scratch = useScratch("suite");
  let count = 3;
  let spread = false;

  const up = (hosts: readonly (number | object)[], ...flags: string[]): Promise<Ended> => {
    const listed = hosts.map((host) => (typeof host === "number" ? lab.host(host).address : host));
    const file = clusterFile(scratch, {
      target: { kind: "ssh", identity: lab.identity, knownHosts: lab.knownHosts(), hosts: listed, spread },
      ...{ tls: true, authentication: true, readyTimeout: "5m", containers: { greeter } },
      ...{ zookeeper: { count }, masters: { count, flags: patient }, agents: [{ count: 2 }] },
    });
    return cli(["up", file, "--name", name, ...flags], { seconds: 900 });
  };
  const refuses = async (command: () => Promise<Ended>, message: RegExp, exit = 3): Promise<void> => {
    const before = await everythingIn(lab);
    const { code, stderr } = await command();
    assert.match(stderr, message);
    assert.equal(code, exit);
    assert.deepEqual(await everythingIn(lab), before);
  };
  const nodesOn = async (n: number): Promise<string[]> =>
    (
      await lab
        .host(n)
        .must(
          "docker",
          "ps",
          "--filter=label=mesos-matrix.node",
          "--format",
          '{{.Label "mesos-matrix.node"}}',
        )
    )
      .trim()
      .split("\n")
      .sort();
  const addAddress = async (n: number): Promise<{ address: string; hostKey: string }> => {
    const host = lab.host(n);
    const address = lab.network.address(40 + n);
    const device = /dev (\S+)/.exec(await host.must("ip", "route", "get", lab.host(2).address))?.[1] ?? "";
    await host.must("ip", "address", "add", `${address}/32`, "dev", device);
    return { address, hostKey: host.hostKey };
  };

  before(async () => {
    const images = await clusterImages();
    lab = await Lab.start(Array.from({ length: 4 }, () => ({ images })));
    await succeeds(up([1, 2, 3]));
  });
  after(async () => {
    await cli(["down", name]);
    await lab[Symbol.asyncDispose]();
  });

  it("change nothing if the list is reordered", async () => {
    const before = await everythingIn(lab);
    await succeeds(up([3, 1, 2]));
    assert.deepEqual(await everythingIn(lab), before);
  });

  it("are refused if a majority would move, even with --yes", () =>
    refuses(() => up([3, 4], "--yes"), /master-1 and master-2 would be replaced at once/));

  it("are refused if one machine is listed under two of its addresses", async () => {
    const second = await addAddress(4);
    await refuses(() => up([1, 2, 3, 4, second]), /list each machine once/);
  });

  it("do not include forgetting a host that is in use", () =>
    refuses(() => cli(["forget-host", name, lab.host(1).address]), /answers, and .* still uses it/));

  it("do not include a host in use that is listed or forgotten by another of its addresses", async () => {
    const second = await addAddress(1);
    const before = await everythingIn(lab);
    await succeeds(up([second, 2, 3]));
    await succeeds(up([1, 2, 3]));
    assert.deepEqual(await everythingIn(lab), before);
    appendFileSync(lab.knownHosts(), `${second.address} ${second.hostKey}\n`);
    await refuses(() => cli(["forget-host", name, second.address]), /answers, and .* still uses it/);
  });

  it("move the first host's nodes once the loss of the container's data is accepted", async () => {
    await lab.host(1).must("docker", "exec", `${name}-greeter`, "touch", "/written");
    await refuses(() => up([2, 3, 4]), /container-data-loss/, 2);
    const nodes = await nodesOn(1);
    await succeeds(up([2, 3, 4], "--yes"));
    assert.deepEqual([await nodesOn(4), await tracesOn(lab.host(1))], [nodes, []]);
  });

  it("move only a master and a server if their host loses those roles", async () => {
    await succeeds(up([{ address: lab.host(2).address, roles: ["agent"] }, 3, 4, 1]));
    assert.deepEqual([await nodesOn(2), await nodesOn(1)], [["agent-2"], ["master-2", "zookeeper-2"]]);
  });

  it("leave a majority on one host, and say so, until the user asks to spread it", async () => {
    const onlyAgent = { address: lab.host(2).address, roles: ["agent"] };
    await succeeds(up([onlyAgent, 3, 4], "--yes"));
    const warning =
      /would lose its quorum with one host: \S+ has 2 of the 3 ZooKeeper servers and 2 of the 3 masters/;
    assert.match((await up([onlyAgent, 3, 4, 1])).stderr, warning);
    assert.match(await succeeds(cli(["status", name])), warning);
    assert.deepEqual(await nodesOn(1), [""]);
    spread = true;
    assert.doesNotMatch((await up([onlyAgent, 3, 4, 1])).stderr, /would lose its quorum/);
    assert.match((await nodesOn(1)).join(), /^master-\d,zookeeper-\d$/);
  });

  it("give up a host together with its surplus master and server", async () => {
    count = 1;
    await succeeds(up([2, 4, 1], "--yes"));
    assert.deepEqual(await tracesOn(lab.host(3)), []);
  });

  it("move a single master and server only once the loss of their data is accepted", async () => {
    await refuses(() => up([2, 1]), /registry-loss[^]*zookeeper-data-loss/, 2);
    await succeeds(up([2, 1], "--yes"));
    assert.deepEqual(await tracesOn(lab.host(4)), []);
  });
});

needsLab.describe("a forgotten host of a cluster with firewall: unmanaged", function () {
  this.timeout(600_000);

  it("is named by forget-host and by the preview for as long as its nodes answer", async () => {
    const name = uniqueName("open");
    const images = await clusterImages();
    await using lab = await Lab.start([{ images }, { images }]);
    using scratch = new Scratch();
    const first = lab.host(1);
    const second = lab.host(2);
    const login = {
      kind: "ssh",
      identity: lab.identity,
      knownHosts: lab.knownHosts(),
      firewall: "unmanaged",
    };
    const file = (...hosts: string[]): string => {
      const cluster = {
        mesos: { version: "1.11.0", image: "apache" },
        target: { ...login, hosts },
        agents: [{ count: 2 }],
      };
      return scratch.file("cluster.yaml", clusterText(cluster, name));
    };
    await succeeds(cli(["up", file(first.address, second.address)]));
    try {
      await second.must("iptables", "-I", "INPUT", "-p", "tcp", "--dport", "22", "-j", "REJECT");
      const warning = `${second.address} still takes part in ${name} with agent-2`;
      const preview = async (): Promise<string> => {
        const { code, stderr } = await cli(["preview", file(first.address)]);
        assert.equal(code, 0, stderr);
        return stderr;
      };
      assert.ok((await cli(["forget-host", name, second.address])).stderr.includes(warning));
      assert.ok((await preview()).includes(warning));
      await second.powerOff();
      assert.doesNotMatch(await preview(), /take part|takes part/);
    } finally {
      await cli(["down", name]);
    }
  });
});
