import assert from "node:assert/strict";
import type * as pulumi from "@pulumi/pulumi";
import { type Cluster, plannedCluster } from "../../../components/cluster";
import { planCluster } from "../../../core/plan/cluster";
import { withFixedPorts } from "../../../core/placement/fixed-ports";
import { withSurvivingContainers } from "../../../core/plan/living-containers";
import type { ClusterPlan } from "../../../core/model/plan";
import { agentGroup, clusterSpec, marathon, planInputs, samplePlan } from "../fixtures";
import { graphOf, promiseOf, type Registered } from "../../helpers/resource-graph";

const containerType = "docker:index/container:Container";
const commandType = "command:local:Command";

const env = { MESOS_CREDENTIALS: { secret: { value: "planted-77aa" } } };
const spec = clusterSpec({
  zookeeper: { count: 3, version: undefined },
  masters: { ...clusterSpec().masters, count: 3, env, flags: { acls: { file: "acls.json" } } },
  agents: [agentGroup({ count: 3 })],
});
const plan = withFixedPorts(planCluster(spec, planInputs()));
const files = { "masters.flags.acls": '{"permissive":false}' };

describe("a planned Cluster", () => {
  let graph: Registered[];
  let cluster: Cluster;

  const of = (type: string): Registered[] => graph.filter((r) => r.type === type);
  const container = (key: string): Registered => {
    const found = of(containerType).find((r) => r.name === key);
    assert.ok(found, `no container ${key}`);
    return found;
  };

  before(async () => {
    graph = await graphOf(() => {
      const secrets = { "masters.env.MESOS_CREDENTIALS": "planted-77aa" };
      cluster = plannedCluster("test", { plan, secrets, files, hosts: {} });
    });
  });

  it("keeps its network if the engine reports options of its own for it", () => {
    const [network] = of("docker:index/network:Network");
    assert.deepEqual((network!.options as pulumi.CustomResourceOptions).ignoreChanges, ["ipamOptions"]);
  });

  it("creates exactly the network, volumes and containers that the plan lists", () => {
    assert.equal(of("docker:index/network:Network").length, 1);
    assert.deepEqual(
      of("docker:index/volume:Volume")
        .map((r) => r.inputs.name)
        .sort(),
      plan.volumes.map((v) => v.name).sort(),
    );
    assert.deepEqual(
      of(containerType)
        .map((r) => r.inputs.name)
        .sort(),
      plan.containers.map((c) => c.name).sort(),
    );
  });

  it("passes each container its planned image, arguments, address, labels and port", () => {
    for (const planned of plan.containers) {
      const { inputs } = container(planned.key);
      assert.equal(inputs.image, planned.image);
      assert.deepEqual(inputs.command ?? [], planned.argv);
      assert.deepEqual(inputs.entrypoints ?? [], planned.entrypoint);
      assert.equal(inputs.hostname, planned.key);
      const [network] = inputs.networksAdvanced as { name: string; ipv4Address: string }[];
      assert.equal(network?.ipv4Address, planned.address);
      assert.equal(network.name, "test-net");
      const labels = inputs.labels as { label: string; value: string }[];
      assert.deepEqual(Object.fromEntries(labels.map((l) => [l.label, l.value])), planned.labels);
      const ports =
        planned.publish.length === 0
          ? undefined
          : planned.publish.map(({ port, at }) => ({ internal: port, external: at, ip: "127.0.0.1" }));
      assert.deepEqual(inputs.ports, ports);
    }
  });

  it("runs no command but the readiness check", () => {
    assert.deepEqual(
      of(commandType).flatMap(({ name, inputs }) => ("create" in inputs ? name : [])),
      ["ready"],
    );
  });

  it("nests each container under a node component, and each node under the cluster", () => {
    // A mock URN contains only the type of the direct parent, so check the hierarchy one level at a time.
    const step = (r: Registered | undefined): string => r?.urn.split("::")[2] ?? "";
    const steps: [component: string, name: string, child: string, childName: string][] = [
      ["MesosMaster", "master-2", containerType, "master-2"],
      ["MesosAgent", "agent-3", containerType, "agent-3"],
      ["ZookeeperEnsemble", "zookeeper", containerType, "zookeeper-1"],
      ["Readiness", "readiness", commandType, "ready"],
    ];
    for (const [component, name, child, childName] of steps) {
      const type = `mesos:cluster:${component}`;
      assert.equal(step(of(type).find((r) => r.name === name)), `mesos:cluster:MesosCluster$${type}`);
      assert.equal(step(of(child).find((r) => r.name === childName)), `${type}$${child}`);
    }
  });

  it("replaces a container if the Docker provider cannot update it in place", () => {
    for (const { key } of plan.containers) {
      const { options } = container(key);
      assert.deepEqual("replaceOnChanges" in options && options.replaceOnChanges, [
        "mounts",
        "tmpfs",
        "healthcheck",
        "init",
      ]);
      assert.equal("deleteBeforeReplace" in options && options.deleteBeforeReplace, true);
    }
  });

  it("runs the readiness check again whenever a container is replaced", () => {
    const readinessCheck = of(commandType).find((r) => r.name === "ready");
    assert.deepEqual(
      [...(readinessCheck!.inputs.triggers as string[])].sort(),
      plan.containers.map((c) => `${c.key}-id`).sort(),
    );
    assert.equal(readinessCheck?.inputs.stdin, JSON.stringify(plan.readiness));
  });

  it("passes secrets to containers only in uploaded files that are marked as Pulumi secrets", () => {
    const holders = graph.filter((r) => JSON.stringify(r.inputs).includes("planted-77aa"));
    assert.deepEqual(holders.map((r) => r.name).sort(), ["master-1", "master-2", "master-3"]);
    for (const holder of holders) {
      const { uploads, ...others } = holder.inputs;
      assert.equal(JSON.stringify(others).includes("planted-77aa"), false);
      const secret = uploads as { value: { file: string }[] };
      assert.equal(secret.value[0]?.file, "/etc/mesos-matrix/MESOS_CREDENTIALS");
      // Pulumi marks a serialised secret with this signature.
      assert.match(JSON.stringify(uploads), /1b47061264138c4ac30d75fd1eb44270/);
    }
  });

  it("uploads a non-secret file in clear text when a Mesos flag refers to it", () => {
    for (const key of ["master-1", "master-3"]) {
      const { uploads } = container(key).inputs;
      const text = JSON.stringify(uploads);
      assert.ok(text.includes("/etc/mesos-matrix/flags/acls") && text.includes("permissive"), text);
    }
    assert.equal(JSON.stringify(container("agent-1").inputs).includes("permissive"), false);
  });

  it("fails if the content of a file to be uploaded is missing", async () => {
    const secrets = { "masters.env.MESOS_CREDENTIALS": "planted-77aa" };
    await assert.rejects(
      graphOf(() => {
        plannedCluster("test", { plan, secrets, files: {}, hosts: {} });
      }),
      /no content was given for the file masters\.flags\.acls/,
    );
  });

  it("outputs the master URLs, the agent URLs and the leader", async () => {
    assert.deepEqual(Object.keys(await promiseOf(cluster.masterUrls)), ["master-1", "master-2", "master-3"]);
    assert.equal(await promiseOf(cluster.masterUrls["master-1"]!), "http://127.0.0.1:32768");
    assert.equal(await promiseOf(cluster.agentUrls["agent-3"]!), "http://127.0.0.1:32768");
    assert.equal(await promiseOf(cluster.leader), "master-1");
    assert.equal(
      await promiseOf(cluster.zookeeper),
      "zk://10.192.16.11:2181,10.192.16.12:2181,10.192.16.13:2181/mesos",
    );
  });

  for (const [ports, planned, url] of [
    ["fixed", plan, "http://127.0.0.1:5151"],
    ["random", planCluster(spec, planInputs()), "http://10.192.17.2:5051"],
  ] as const) {
    it(`leaves a node that is restarting to the readiness check, with ${ports} ports`, async () => {
      let restarting: Cluster | undefined;
      const secrets = { "masters.env.MESOS_CREDENTIALS": "planted-77aa" };
      const program = (): void => {
        restarting = plannedCluster("test", { plan: planned, secrets, files, hosts: {} });
      };
      await graphOf(program, { "agent-2": { ports: [] } });
      assert.equal(await promiseOf(restarting!.agentUrls["agent-2"]!), url);
      assert.equal(await promiseOf(restarting!.leader), "master-1");
    });
  }

  it("fails if the value of a required secret is missing", async () => {
    await assert.rejects(
      graphOf(() => {
        plannedCluster("test", { plan, secrets: {}, files, hosts: {} });
      }),
      /no value was given for the secret masters\.env\.MESOS_CREDENTIALS/,
    );
  });
});

describe("a planned Cluster with Marathon", () => {
  const withApps = clusterSpec({
    marathon: marathon({ count: 2 }),
    apps: [{ definition: { id: "/web", cmd: "serve" } }, { definition: { id: "/shop", apps: [] } }],
  });
  const planned = planCluster(withApps, planInputs());
  let graph: Registered[];
  let cluster: Cluster;

  before(async () => {
    graph = await graphOf(() => {
      cluster = plannedCluster("test", { plan: planned, secrets: {}, files: {}, hosts: {} });
    });
  });

  it("creates each Marathon instance as a child resource of the cluster", async () => {
    for (const { key, argv } of planned.containers.filter(({ role }) => role === "marathon")) {
      const made = graph.find(({ type, name }) => type === containerType && name === key);
      assert.deepEqual(made?.inputs.command, argv);
      assert.match(made.urn, /mesos:cluster:Marathon\$docker:/);
      assert.equal(await promiseOf(cluster.marathonUrls[key]!), "http://127.0.0.1:32768");
    }
  });

  it("limits the open files of ZooKeeper, Mesos and Marathon, without replacing their containers", () => {
    const limited = graph.filter(
      ({ type, inputs }) => type === containerType && inputs.ulimits !== undefined,
    );
    const roles = new Set(
      limited.map(({ name }) => planned.containers.find(({ key }) => key === name)?.role),
    );
    assert.deepEqual(roles, new Set(["zookeeper", "master", "agent", "marathon"]));
    for (const { inputs, options } of limited) {
      assert.deepEqual(inputs.ulimits, [{ name: "nofile", soft: 16_384, hard: 16_384 }]);
      assert.deepEqual((options as pulumi.CustomResourceOptions).ignoreChanges, [
        "logDriver",
        "logOpts",
        "ulimits",
      ]);
    }
  });

  it("asks for no more open files than the engine can grant", async () => {
    const limitsOn = async (openFiles: number): Promise<unknown> => {
      const args = { plan: planCluster(clusterSpec(), planInputs()), secrets: {}, files: {} };
      const hosts = { local: { engine: undefined, openFiles } };
      const made = await graphOf(() => {
        plannedCluster("test", { ...args, hosts });
      });
      return made.find(({ type }) => type === containerType)?.inputs.ulimits;
    };
    assert.deepEqual(await limitsOn(4096), [{ name: "nofile", soft: 4096, hard: 4096 }]);
    assert.deepEqual(await limitsOn(524_288), [{ name: "nofile", soft: 16_384, hard: 16_384 }]);
  });

  it("lets whatever uses its outputs, and each app's record, wait for the apps, and those for readiness", async () => {
    const namesOf = async (resources: Iterable<pulumi.Resource>): Promise<string[]> =>
      (await Promise.all([...resources].map(({ urn }) => promiseOf(urn)))).map((urn) =>
        urn.replace(/^.*[/:]/, ""),
      );
    const dependenciesOf = (wanted: string): Promise<string[]> =>
      namesOf(graph.find(({ name }) => name === wanted)!.options.dependsOn as pulumi.Resource[]);
    const output = cluster.marathonUrls as unknown as { allResources: () => Promise<Set<pulumi.Resource>> };
    assert.deepEqual(await namesOf(await output.allResources()), ["all-apps"]);
    assert.deepEqual(await dependenciesOf("app-web-applied"), ["all-apps"]);
    assert.deepEqual(await dependenciesOf("all-apps"), ["readiness"]);
  });

  it("sends the apps again after Marathon or ZooKeeper was recreated", () => {
    const { environment } = graph.find(({ name }) => name === "all-apps")!.inputs;
    assert.deepEqual(environment, { MESOS_MATRIX_TRIGGERS: "zookeeper-1-id marathon-1-id marathon-2-id" });
  });

  it("deploys all apps with one command, after Marathon is ready", () => {
    const commands = graph.filter(({ type }) => type === commandType);
    const apps = commands.filter(({ name }) => name.endsWith("-applied"));
    assert.deepEqual(apps.map(({ name }) => name).sort(), ["app-shop-applied", "app-web-applied"]);
    for (const { inputs, options, urn } of apps) {
      assert.deepEqual([inputs.create, inputs.update, inputs.delete], [undefined, undefined, undefined]);
      assert.match(urn, /mesos:cluster:MarathonApp\$command:/);
      assert.ok(planned.apps.some((app) => JSON.stringify({ app }, null, 2) === inputs.stdin));
      assert.ok(options.dependsOn !== undefined, "the app is recorded once it is deployed");
    }
    const { inputs, options } = commands.find(({ name }) => name === "all-apps")!;
    const input = JSON.parse(inputs.stdin as string) as { apps: unknown; marathons: { key: string }[] };
    assert.deepEqual([inputs.create, inputs.update, inputs.delete], ["deploy", "deploy", undefined]);
    assert.deepEqual(input.apps, planned.apps);
    assert.deepEqual(
      input.marathons.map(({ key }) => key),
      ["marathon-1", "marathon-2"],
    );
    assert.ok(options.dependsOn !== undefined, "the apps wait for readiness");
    const ready = commands.find(({ name }) => name === "ready");
    assert.equal((ready!.inputs.triggers as unknown[]).length, planned.containers.length);
  });
});

describe("a planned Cluster with agents that run Docker tasks", () => {
  const docker = agentGroup({ count: 1, flags: { containerizers: "docker,mesos" } });
  const planned = planCluster(clusterSpec({ agents: [docker] }), planInputs());

  it("removes the agent first, then its task containers, and finally its sandbox volume", async () => {
    const graph = await graphOf(() => {
      plannedCluster("test", { plan: planned, secrets: {}, files: {}, hosts: {} });
    });
    const made = graph.filter(({ name }) => name.endsWith("-tasks"));
    assert.deepEqual(
      made.map(({ name }) => name),
      ["agent-1-tasks"],
    );
    const [removal] = made;
    assert.ok(removal);
    const { inputs, options } = removal;
    assert.deepEqual([inputs.create, inputs.update, inputs.delete], ["none", "none", "remove"]);
    const volume = planned.volumes.find(({ key }) => key === "agent-1-work")?.name;
    const order = JSON.parse(String(inputs.stdin)) as { volume: string; hosts: unknown };
    assert.deepEqual([order.volume, order.hosts, inputs.triggers], [volume, planned.hosts, [volume]]);
    const urns = async ({ dependsOn }: pulumi.ResourceOptions): Promise<string[]> =>
      Promise.all((dependsOn as pulumi.Resource[]).map(({ urn }) => promiseOf(urn)));
    assert.match((await urns(options)).join(), /::test\/agent-1-work$/);
    const agent = graph.find(({ type, name }) => type === containerType && name === "agent-1");
    assert.match((await urns(agent?.options ?? {})).join(), /::test\/agent-1-tasks(?:,|$)/);
  });
});

describe("a planned Cluster after a change in place", () => {
  const planOf = (version: string, count: number, before?: ClusterPlan): ClusterPlan => {
    const masters = { ...clusterSpec().masters, version, count, image: { kind: "apache" } } as const;
    const own = clusterSpec({ masters });
    return withSurvivingContainers(samplePlan(own), before);
  };
  const master = async (key: string, planned: ClusterPlan): Promise<Registered> => {
    const graph = await graphOf(() => {
      plannedCluster("test", { plan: planned, secrets: {}, files, hosts: {} });
    });
    return graph.find(({ type, name }) => type === containerType && name === key)!;
  };

  it("keeps a container, but would create it anew with the current release and flags", async () => {
    const upgraded = await master("master-1", planOf("1.11.0", 3, planOf("1.8.1", 1)));
    assert.deepEqual(upgraded.inputs, (await master("master-1", planOf("1.11.0", 3))).inputs);
    assert.deepEqual(upgraded.options.ignoreChanges, [
      "logDriver",
      "logOpts",
      "ulimits",
      "image",
      "entrypoints",
      "command",
      "labels",
    ]);
  });

  it("creates a joining master idle, from the current image", async () => {
    const { inputs } = await master("master-2", planOf("1.11.0", 3, planOf("1.8.1", 3, planOf("1.8.1", 1))));
    assert.deepEqual(inputs.entrypoints, ["mesos-keeper", "sleep"]);
    assert.match(String(inputs.image), /1\.11\.0/);
  });
});
