import assert from "node:assert/strict";
import { mock } from "node:test";
import * as pulumi from "@pulumi/pulumi";
import { plannedCluster } from "../../../components/cluster";
import * as library from "../../../components/index";
import { clearText, graphOf, plantedKey, promiseOf, type Registered } from "../../helpers/resource-graph";

const { Cluster, ClusterInfrastructure, GcpHosts, MesosAgent, MesosMaster, SshHost, ZookeeperEnsemble } =
  library;

const image: library.ResolvedImage = {
  ...{ asked: "mine", reference: "mine:1", id: `sha256:${"ab".repeat(32)}`, digest: undefined },
  ...{ platform: "linux/amd64", source: "engine", env: {} },
};

function planned(name: string, settings: Partial<library.ClusterSettings> = {}): library.MesosClusterArgs {
  const plan = library.planCluster(library.clusterSpec({ mesos: "1.11.0", ...settings }, name), {
    images: { zookeeper: image, masters: image, "agents[0]": image, marathon: image },
    subnet: "10.192.0.0/20",
    remote: undefined,
    ownership: { run: "run", cell: name, expires: undefined },
  });
  return { plan, secrets: {}, files: {}, hosts: {} };
}

const pool = { region: "europe-west1", count: 2, sshFrom: ["192.0.2.7/32"] };
const withRole = ({ plan }: library.MesosClusterArgs, role: library.Role): library.ContainerPlan[] =>
  plan.containers.filter((container) => container.role === role);
const values = (graph: Registered[], type: string, input: string): unknown[] =>
  graph
    .filter((one) => one.type === type)
    .map(({ inputs }) => inputs[input])
    .sort();
const containers = (graph: Registered[]): unknown[] =>
  values(graph, "docker:index/container:Container", "name");
const repeated = (all: string[]): string[] => all.filter((one, i) => all.indexOf(one) !== i);

describe("the diff of a cluster", () => {
  it("hides the plan in the component's outputs and in the input of the command that stores it", async () => {
    const graph = await graphOf(() => {
      new Cluster("a", { mesos: "1.11.0" }, { hideDiffs: ["settings"] });
      plannedCluster("b", planned("b"));
    });
    const hidden = (is: (one: Registered) => boolean): string[] =>
      graph
        .filter(is)
        .map(({ options }) => String(options.hideDiffs))
        .sort();
    assert.deepEqual(
      hidden(({ type }) => type === "mesos:cluster:MesosCluster"),
      ["plan", "settings,plan"],
    );
    assert.deepEqual(
      hidden(({ name }) => name === "applied-plan"),
      ["stdin", "stdin"],
    );
  });
});

describe("resource naming in a stack with several components", () => {
  it("gives the resources of two clusters different URNs", async () => {
    const settings = { marathon: "1.8.222", apps: [{ id: "/web", cmd: "sleep 9" }] };
    const graph = await graphOf(() => {
      plannedCluster("a", planned("a", settings));
      plannedCluster("b", planned("b", settings));
    });
    assert.equal(containers(graph).length, 8);
    assert.deepEqual(repeated(graph.map(({ urn }) => urn)), []);
  });

  it("gives the resources of two host pools different URNs and cloud names", async () => {
    const graph = await graphOf(() => {
      new GcpHosts("a", pool);
      new GcpHosts("b", pool);
    });
    assert.deepEqual(repeated(graph.map(({ urn }) => urn)), []);
    assert.equal(new Set(values(graph, "gcp:compute/instance:Instance", "name")).size, 4);
    assert.equal(new Set(values(graph, "gcp:serviceaccount/account:Account", "accountId")).size, 2);
  });

  it("adds aliases for the old, unprefixed resource names only if `adoptUnprefixed` is set", async () => {
    const args = planned("a", { marathon: "1.8.222", apps: [{ id: "/web", cmd: "sleep 9" }] });
    const isNewer = /StoredPlan|all-apps/;
    const children = async (adoptUnprefixed: boolean): Promise<Registered[]> =>
      (
        await graphOf(() => {
          plannedCluster("mesos", { ...args, adoptUnprefixed });
        })
      ).filter(({ name, urn }) => name !== "mesos" && !isNewer.test(urn));
    for (const { name, options } of await children(true)) assert.deepEqual(options.aliases, [{ name }]);
    assert.deepEqual(
      (await children(false)).flatMap(({ options }) => options.aliases ?? []),
      [],
    );
  });

  it("keeps the URNs of a cluster's children when its component is renamed", async () => {
    const urns = async (name: string): Promise<string[]> =>
      (
        await graphOf(() => {
          plannedCluster(name, planned("a"));
        })
      )
        // The stored plan has the component's name, and is simply stored again.
        .filter((one) => one.name !== name && !one.urn.includes("StoredPlan"))
        .map(({ urn }) => urn)
        .sort();
    assert.deepEqual(await urns("before"), await urns("after"));
  });
});

describe("component construction through the package's public exports", () => {
  const args = planned("own");
  const programs: Record<string, () => Promise<void>> = {
    async Cluster() {
      let cluster!: library.Cluster;
      const graph = await graphOf(async () => {
        cluster = new Cluster("ci", { name: "own", mesos: "1.11.0" });
        await promiseOf(cluster.leader);
      });
      assert.deepEqual(containers(graph), ["own-agent-1", "own-master-1", "own-zookeeper-1"]);
      assert.equal(await promiseOf(cluster.connectCommand), "mesos-matrix connect own --open");
      assert.deepEqual(await promiseOf(pulumi.all([cluster.mesosVersion, cluster.leaderUrl])), [
        "1.11.0",
        "http://127.0.0.1:32768",
      ]);
      assert.equal(await promiseOf(cluster.masterUrl), "http://127.0.0.1:32768");
      assert.ok(Object.keys(cluster).includes("masterUrl"));
    },
    async ClusterInfrastructure() {
      const graph = await graphOf(async () => {
        const spec = library.clusterSpec({ mesos: "1.11.0" }, "own");
        new ClusterInfrastructure("base", await library.prepareCluster(spec));
      });
      assert.deepEqual(values(graph, "docker:index/network:Network", "name"), ["own-net"]);
    },
    async ZookeeperEnsemble() {
      const graph = await graphOf(() => {
        const infrastructure = new ClusterInfrastructure("base", args);
        new ZookeeperEnsemble("zk", { servers: withRole(args, "zookeeper"), infrastructure });
      });
      assert.deepEqual(containers(graph), ["own-zookeeper-1"]);
    },
    async MesosMaster() {
      const graph = await graphOf(() => {
        const infrastructure = new ClusterInfrastructure("base", args);
        new MesosMaster("master", { plan: withRole(args, "master")[0]!, infrastructure });
      });
      assert.deepEqual(containers(graph), ["own-master-1"]);
    },
    async MesosAgent() {
      const graph = await graphOf(() => {
        new MesosAgent("agent", {
          plan: withRole(args, "agent")[0]!,
          infrastructure: new ClusterInfrastructure("base", args),
        });
      });
      assert.deepEqual(containers(graph), ["own-agent-1"]);
    },
    async GcpHosts() {
      let hosts!: library.GcpHosts;
      const graph = await graphOf(() => void (hosts = new GcpHosts("pool", pool)));
      assert.deepEqual(values(graph, "gcp:compute/instance:Instance", "zone"), [
        "europe-west1-b",
        "europe-west1-c",
      ]);
      assert.deepEqual(graph.find(({ name }) => name === "firewall-ssh")?.inputs.sourceRanges, pool.sshFrom);
      assert.deepEqual(
        (await promiseOf(hosts.pool)).map(({ address }) => address),
        ["198.51.100.1", "198.51.100.2"],
      );
    },
    async SshHost() {
      const shell = {
        host: "192.0.2.10",
        port: 22,
        user: "root",
        privateKey: plantedKey,
        hostKey: "ssh-ed25519 AAAA",
      };
      const needs = { cgroupV1: false, engineBelow: undefined };
      const graph = await graphOf(() => {
        new SshHost("h1", {
          key: "h1",
          cluster: "own",
          shell,
          needs,
          prepare: true,
          firewall: undefined,
          onMachine: undefined,
        });
      });
      assert.deepEqual(
        graph.filter(({ type }) => type !== "command:remote:Command").map(({ name }) => name),
        ["h1", "h1-prepare", "h1-check"],
      );
      assert.doesNotMatch(
        JSON.stringify(graph.map(({ inputs }) => clearText(inputs))),
        new RegExp(plantedKey),
      );
    },
  };

  for (const [name, exported] of Object.entries(library)) {
    if (!((exported as { prototype?: unknown }).prototype instanceof pulumi.Resource)) continue;
    it(name, programs[name] ?? (() => assert.fail(`add a program that constructs ${name}`)));
  }
});

describe("GcpHosts settings validation", () => {
  it("reports every invalid setting with its key", () => {
    assert.throws(
      () => new GcpHosts("pool", { region: "Mars", count: 0 }),
      /GcpHosts "pool": region: .*Mars.*\n.*\nGcpHosts "pool": count: /,
    );
  });
});

describe("GcpHosts with outputs among its arguments", () => {
  const settings = {
    ...{
      region: "us-east1",
      project: "my-project",
      machineType: "n2-standard-4",
      machineImage: "mine/debian-11",
    },
    ...{
      disk: { size: 50 },
      spot: true,
      ttl: "2h",
      labels: { team: "a" },
      sshFrom: pool.sshFrom,
      zones: ["us-east1-d"],
    },
  };
  const inputsFor = async (args: object): Promise<object> => {
    const graph = await graphOf(
      async () => {
        await promiseOf(new GcpHosts("pool", { ...pool, ...args }).pool);
      },
      { network: { name: "fixed" } },
    );
    // The network's name is random.
    return Object.fromEntries(
      graph.map(({ name, inputs }) => [name, name === "network" ? inputs.project : inputs]),
    );
  };

  it("declares the same resources as for plain values", async () => {
    const outputs = Object.entries(settings).map(([key, value]) => [key, pulumi.output(value)] as const);
    assert.deepEqual(await inputsFor(Object.fromEntries(outputs)), await inputsFor(settings));
  });
});

describe("a wrong argument from JavaScript", () => {
  const circular: Record<string, unknown> = {};
  circular.self = circular;
  const mesos = "1.11.0";
  const cases: [typeof Cluster | typeof GcpHosts, () => unknown[], RegExp][] = [
    [Cluster, () => [{ mesos }], /^Cluster: the first argument must be the resource's name/],
    [Cluster, () => ["ci"], /^Cluster "ci": the second argument must be an object/],
    [Cluster, () => ["ci", mesos], /^Cluster "ci": the second argument must be an object/],
    [Cluster, () => ["ci", {}], /^Cluster "ci": mesos/],
    [
      Cluster,
      () => ["ci", { mesos, agents: [{ cuont: 2 }] }],
      /^Cluster "ci": agents\[0\]\.cuont: .*\n.*count/,
    ],
    [Cluster, () => ["ci", { mesos, masters: { count: 3n } }], /^Cluster "ci": masters\.count: .*BigInt/],
    [Cluster, () => ["ci", { mesos, masters: { count: NaN } }], /^Cluster "ci": masters\.count: /],
    [Cluster, () => ["ci", { mesos, tls: () => true }], /^Cluster "ci": tls: .*Function/],
    [Cluster, () => ["ci", { mesos, flags: new Map() }], /^Cluster "ci": flags: .*Map/],
    [Cluster, () => ["ci", { mesos, flags: circular }], /^Cluster "ci": flags\.self: .*contains itself/],
    [
      Cluster,
      () => ["ci", { mesos, target: new pulumi.ComponentResource("a:b:C", "vm") }],
      /^Cluster "ci": target: a resource/,
    ],
    [Cluster, () => ["ci", null], /^Cluster "ci": the second argument/],
    [GcpHosts, () => ["pool"], /^GcpHosts "pool": the second argument/],
    [
      GcpHosts,
      () => ["pool", { ...pool, count: pulumi.output(2) }],
      /^GcpHosts "pool": count: it cannot be an output/,
    ],
  ];
  for (const [component, args, message] of cases) {
    it(`gets a ConfigError like ${message.source}`, async () => {
      await graphOf(() => {
        const construct = (): unknown => Reflect.construct(component, args());
        assert.throws(
          construct,
          (error) => error instanceof library.ConfigError && message.test(error.message),
        );
      });
    });
  }
});

describe("an output of a cluster", () => {
  afterEach(() => mock.restoreAll());

  it("warns if it is used as a string, and only then", async () => {
    const warnings: string[] = [];
    mock.method(pulumi.log, "warn", (line: string) => Promise.resolve(warnings.push(line)));
    await graphOf(async () => {
      const { leaderUrl } = new library.Cluster("ci", { mesos: "1.11.0" });
      assert.match(await promiseOf(pulumi.interpolate`${leaderUrl}/state`), /^http:.*\/state$/);
      assert.deepEqual(warnings, []);
      assert.match(
        (leaderUrl as { toString(): string }).toString(),
        /Calling \[toString\] on an \[Output<T>\]/,
      );
    });
    assert.match(warnings.join(), /used as a string.*\nwrite pulumi\.interpolate/);
  });
});
