// Stand-ins answer for the engine and the hosts. The tests of the other tiers plan with real ones.
import assert from "node:assert/strict";
import { PreconditionError } from "../../../core/base/errors";
import { type ChangeOptions, planChange } from "../../../core/change/change";
import { dockerInputs } from "../../../core/checks/docker-client";
import { listContainers } from "../../../core/engine/docker-queries";
import { type ResolveOptions } from "../../../core/images/resolve";
import { changingPrograms } from "../../../core/plan/living-containers";
import type { ContainerPlan } from "../../../core/plan/types";
import { restoreFunctions, standIn } from "../../helpers/stand-in";
import { planOf, specOf } from "../plan/edits";
import { deployedWith, onHosts, ownership } from "../plan/requests";
import { keyLogs } from "../../../core/checks/preloads";
import { gcpTarget } from "../gcp-fixtures";
import { machine } from "./planning-machine";

describe("planChange", () => {
  let said: string[] = [];
  const plan = (settings: object, options: Partial<ChangeOptions> = {}) =>
    planChange(specOf(settings), {
      deployed: undefined,
      ownership,
      say: (line) => said.push(line),
      signal: undefined,
      ...options,
    });
  const twoAgents = { agents: [{ count: 2 }] };
  const before = planOf(twoAgents);
  const deployed = deployedWith(before);
  const onThree = deployedWith(planOf(onHosts(1, 2, 3)), { hosts: ["192.0.2.1", "192.0.2.2", "192.0.2.3"] });
  const newFlag = { ...twoAgents, flags: { logging_level: "WARNING" } };
  const refused = [
    { rule: "some-rule", kind: "error", path: "agents", message: "no cgroups", cure: "mount them" },
  ];

  beforeEach(() => (said = []));
  afterEach(restoreFunctions);

  it("plans a new cluster with the engine's subnet and traits", async () => {
    const { access, passwords, libmesos, leaving } = machine({
      engine: { podman: {}, logDriver: "journald" },
    });
    const { before, after, dangers, unchanged, needsRefresh, tasksAtRisk } = await plan({});
    assert.deepEqual(after.plan, planOf({}));
    assert.deepEqual(after.localEngine, { openFiles: 1024, onPodman: true, logDriver: "journald" });
    assert.deepEqual(
      [before, after.lost, dangers, tasksAtRisk, unchanged, needsRefresh],
      [undefined, undefined, [], [], false, true],
    );
    assert.deepEqual([access.length, libmesos.length, leaving.length, passwords[0]![1]], [1, 0, 0, false]);
    assert.deepEqual(said, ["a certificate expires"]);
  });

  it("reports the rules' findings and refuses, before it looks for an image", async () => {
    const { images } = machine({ refused });
    const reviews: unknown[] = [];
    await assert.rejects(plan({}, { onReview: (review) => reviews.push(review.refused) }), {
      message: /cannot run on this machine/,
      wasExplained: true,
    });
    assert.deepEqual([reviews, images], [[refused], []]);
  });

  it("plans a refused cluster for a preview", async () => {
    machine({ refused });
    assert.deepEqual((await plan({}, { reportOnly: true })).review.refused, refused);
  });

  it("refuses what the running cluster cannot take", async () => {
    machine();
    await assert.rejects(plan({ zookeeper: { path: "/other" } }, { deployed }), PreconditionError);
    await assert.rejects(plan(onHosts(1, 4, 5), { deployed: onThree }), /would be replaced at once/);
  });

  const temporary = { ...ownership, cell: "mesos=1.11.0", owner: "a process" };
  const names = [
    ["no engine for a local cluster of the CLI", {}, {}, []],
    ["the local engine for a program", {}, { stored: {} }, [["local"]]],
    ["the hosts of a lasting cluster", onHosts(1, 2, 3), { stored: {} }, [["ssh", "ssh", "ssh"]]],
    ["no host for a cell, whose name is unique", onHosts(1, 2, 3), { ownership: temporary }, []],
  ] as const;
  for (const [title, settings, options, kinds] of names)
    it(`looks for a namesake on ${title}`, async () => {
      const { names } = machine();
      await plan(settings, options);
      assert.deepEqual(
        names.map((call) => (call[2] as { kind: string }[]).map(({ kind }) => kind)),
        kinds,
      );
    });

  const withDns = planOf({ mesosDns: "0.6.0" });
  const withoutResolver = deployedWith({
    ...withDns,
    containers: withDns.containers.filter(({ role }) => role !== "resolver"),
  });
  const images = [
    ["a new cluster", {}, false, { refresh: false, kept: undefined, resolver: true, dockerProxy: true }],
    [
      "a cluster of an earlier release",
      { deployed: withoutResolver },
      true,
      { refresh: false, kept: withDns.images, resolver: false, dockerProxy: false },
    ],
    [
      "that cluster with --refresh-images",
      { deployed: withoutResolver, refresh: true },
      true,
      { refresh: true, kept: withDns.images, resolver: true, dockerProxy: true },
    ],
    [
      "a cluster of which nothing is left",
      { deployed: { ...withoutResolver, ownership: undefined } },
      false,
      { refresh: false, kept: undefined, resolver: true, dockerProxy: true },
    ],
  ] as const;
  for (const [title, options, hasDirectSocket, expected] of images)
    it(`asks for the images of ${title}`, async () => {
      const { images } = machine({ hasDirectSocket });
      await plan({ mesosDns: "0.6.0" }, options);
      const { refresh, kept, resolver, dockerProxy } = images[0]![1] as ResolveOptions;
      assert.deepEqual({ refresh, kept, resolver, dockerProxy }, expected);
    });

  it("uses the images that the caller has resolved", async () => {
    const { images } = machine();
    assert.equal((await plan({}, { images: before.images })).after.plan.images, before.images);
    assert.deepEqual(images, []);
  });

  const inPlace = [
    ["all nodes of a healthy cluster", {}, ["master-1", "agent-1", "agent-2"]],
    ["only the nodes that respond", { failing: ["agent-1"] }, ["master-1", "agent-2"]],
    ["only the agents whose reservations fit", { outgrown: ["agent-2"] }, ["master-1", "agent-1"]],
  ] as const;
  for (const [title, facts, keys] of inPlace)
    it(`changes a flag in place on ${title}`, async () => {
      const { libmesos, passwords } = machine(facts);
      assert.deepEqual([...changingPrograms(before, (await plan(newFlag, { deployed })).after.plan)], keys);
      assert.deepEqual([libmesos.length, passwords[0]![1]], [1, true]);
    });

  it("holds back the nodes of later stages", async () => {
    machine();
    const { after } = await plan(newFlag, {
      deployed,
      heldBack: { from: before, keys: ["agent-1", "agent-2"] },
    });
    assert.deepEqual([...changingPrograms(before, after.plan)], ["master-1"]);
  });

  for (const isFullyRunning of [true, false])
    it(`finds ${isFullyRunning ? "nothing to do if all containers run" : "that a stopped container needs a refresh"}`, async () => {
      machine({ isFullyRunning });
      const { unchanged, needsRefresh } = await plan(twoAgents, { deployed });
      assert.deepEqual([unchanged, needsRefresh], [isFullyRunning, !isFullyRunning]);
    });

  it("names only the losses that the running cluster confirms", async () => {
    machine();
    const withDb = deployedWith(planOf({ ...twoAgents, containers: { db: { image: "postgres" } } }));
    const { diff, dangers, tasksAtRisk } = await plan({ agents: [{ count: 1 }] }, { deployed: withDb });
    assert.deepEqual(
      [diff.changes.some(({ subject }) => subject === "db"), tasksAtRisk],
      [false, ["at risk"]],
    );
    assert.ok(dangers.some(({ id }) => id === "tasks-lost"));
  });

  it("warns about what a cluster lacks because it keeps its containers", async () => {
    machine();
    await plan({ tls: true, mesosDns: "0.6.0" }, { deployed: deployedWith(planOf({ tls: true })) });
    assert.match(said.join("\n"), /TLS clients cannot verify master-1/);
  });

  it("checks the hosts that leave and join, and passes on their traits and the nodes that lost their disk", async () => {
    const { leaving, joining, addresses } = machine({ hosts: [{ logDriver: "local" }, {}, { volumes: [] }] });
    const { after } = await plan(onHosts(1, 2, 3), { deployed: onThree });
    assert.deepEqual(after.lost, ["zookeeper-3", "master-3", "agent-3"]);
    assert.deepEqual(
      [after.hostEngines?.["192.0.2.1"], after.localEngine],
      [{ logDriver: "local" }, { openFiles: 1024, onPodman: false, logDriver: undefined }],
    );
    assert.deepEqual(
      [leaving[0], joining[0]!.slice(0, 2)],
      [
        [onThree, after.plan],
        [onThree, after.plan],
      ],
    );
    assert.deepEqual(addresses, [
      [[onThree.applied, onThree.plan], { cluster: "test", hosts: after.plan.hosts }],
    ]);
    assert.ok(said.includes("a host was forgotten"));
  });

  it("lets the firewalls cut off a forgotten host", async () => {
    machine();
    const { after } = await plan(onHosts(1, 2, 4), {
      deployed: { ...onThree, hosts: ["192.0.2.1", "192.0.2.2"] },
    });
    assert.match(JSON.stringify(after.plan.setups), /192\.0\.2\.3/);
  });

  const dockerTasks = { agents: [{ count: 2, containerizers: "docker,mesos" }] };
  const cgroups = [
    ["a local engine with cgroup v1", {}, {}, []],
    ["a local engine with cgroup v2", {}, { engine: { cgroup: "v2" } }, ["local"]],
    ["ssh hosts", onHosts(1, 2, 3), { hosts: [{}, { cgroupV2: true }] }, ["h2"]],
  ] as const;
  for (const [title, settings, facts, expected] of cgroups)
    it(`finds the hosts that have only cgroup v2, for ${title}`, async () => {
      machine(facts);
      const asked = standIn(dockerInputs, () => undefined);
      await plan(settings);
      assert.deepEqual((asked[0]![1] as { cgroupV2Hosts: string[] }).cgroupV2Hosts, expected);
    });

  for (const [refresh, expected] of [
    [false, ["agent-1"]],
    [true, []],
  ] as const)
    it(
      refresh
        ? "tries the engine's rights again with --refresh-images"
        : "takes running agents as proof of the engine's rights",
      async () => {
        const { rights } = machine({ running: ["test-agent-1"] });
        await plan(dockerTasks, { deployed: deployedWith(planOf(dockerTasks)), refresh });
        assert.deepEqual(
          (rights[0]![2] as ContainerPlan[]).map(({ key }) => key),
          expected,
        );
      },
    );

  it("gives a cluster that logs its TLS keys its own libraries, and any other the caller's", async () => {
    const library = (name: string) => ({
      masters: { processor: "x86_64", library: name, imagePreload: undefined },
    });
    machine();
    standIn(keyLogs, () => library("b3du"));
    const first = (await plan({ tls: true }, { keyLogs: library("bmV3") })).after.plan;
    const next = (await plan({ tls: true }, { deployed: deployedWith(first), keyLogs: library("bmV3") }))
      .after.plan;
    assert.deepEqual(
      [first, next].map((one) => /bmV3|b3du/.exec(JSON.stringify(one.containers))?.[0]),
      ["bmV3", "b3du"],
    );
  });

  it("lets a server that lost its disk join as an observer, and bars no host that is listed again", async () => {
    machine({ hosts: [{}, {}, { volumes: [] }] });
    const { after } = await plan(onHosts(1, 2, 3), {
      deployed: { ...onThree, hosts: ["192.0.2.1", "192.0.2.2"] },
    });
    assert.match(
      JSON.stringify(after.plan.containers.find(({ key }) => key === "zookeeper-3")!.uploads),
      /server\.3=[^\\]*observer/,
    );
    assert.deepEqual(after.plan.setups, onThree.plan!.setups);
  });

  it("plans a cluster on Google Cloud without asking any host", async () => {
    const { leaving } = machine();
    const spec = { ...specOf({}), target: gcpTarget({ count: 2 }) };
    const { after } = await planChange(spec, {
      deployed: undefined,
      ownership,
      say: () => undefined,
      signal: undefined,
    });
    assert.deepEqual(
      [after.plan.hosts.map(({ kind }) => kind), after.plan.network, leaving],
      [["ssh", "ssh"], undefined, []],
    );
  });

  it("asks the engine only for the running containers of a cluster with extra rights", async () => {
    machine();
    const queries = standIn(listContainers, () => []);
    await plan(twoAgents, { deployed });
    await plan(dockerTasks, { deployed: deployedWith(planOf(dockerTasks)) });
    assert.deepEqual(
      queries.map(([filters]) => filters),
      [{ label: ["mesos-matrix.cluster=test"], status: ["running"] }],
    );
  });
});
