import assert from "node:assert/strict";
import { PreconditionError } from "../../../core/base/errors";
import { type ChangeOptions, planChange } from "../../../core/change/change";
import { changingPrograms } from "../../../core/plan/living-containers";
import type { ClusterPlan } from "../../../core/model/plan";
import { replace } from "../../helpers/replace";
import { useFakeMachine } from "../fake/machine";
import { planOf, specOf } from "../plan/edits";
import { deployedWith, onHosts, ownership } from "../plan/requests";
import { gcpTarget } from "../gcp-fixtures";
import * as wait from "../../../core/base/wait";
import * as libmesos from "../../../core/checks/libmesos";
import * as dockerQueries from "../../../core/engine/docker-queries";
import * as addresses from "../../../core/records/host-record";
import { engineSocket } from "../../../core/model/node-paths";
import { LABEL } from "../../../core/model/labels";
import { withPortsOf } from "../../../core/placement/fixed-ports";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import * as certificates from "../../../core/security/certificates";
import { json } from "../fake/docker";
import { host } from "../removal/fixtures";
import { dangerIds, snapshotOf } from "../plan/in-stack";
import * as health from "../../../core/checks/stopped-nodes";
import { keptImages } from "../../../core/update/keep/withheld-features";
import * as copies from "../../../core/images/copies/mounts";
import * as selection from "../../../core/system/machine-selection";

describe("planChange", () => {
  const machine = useFakeMachine("test");
  let said: string[] = [];
  /** The images are placeholders, as in `planOf`, unless the options have `resolving`. */
  const plan = (
    settings: object,
    { resolving = false, ...options }: Partial<ChangeOptions & { resolving: boolean }> = {},
  ) =>
    planChange(specOf(settings), {
      deployed: undefined,
      ownership,
      ...(!resolving && { images: unresolvedInputs(specOf(settings)).images }),
      onProgress: (line) => said.push(line),
      signal: undefined,
      ...options,
    });
  const planned = async (...args: Parameters<typeof plan>): Promise<ClusterPlan> =>
    (await plan(...args)).after.plan;
  const twoAgents = { agents: [{ count: 2 }] };
  const before = planOf(twoAgents);
  const deployed = deployedWith(before);
  const three = planOf(onHosts(1, 2, 3));
  const onThree = deployedWith(three, {
    hosts: ["192.0.2.1", "192.0.2.2", "192.0.2.3"],
    ownIds: { identities: [], dockerIds: ["test-master-1", "test-master-2", "test-master-3"] },
  });
  const lostThird = { ...onThree, hosts: ["192.0.2.1", "192.0.2.2"] };
  const flags = { logging_level: "WARNING" };
  const dockerTasks = { agents: [{ count: 2, containerizers: "docker,mesos" }] };
  const needsCgroupV1 = { agents: [{ flags: { isolation: "cgroups/cpu" } }] };

  /** Runs a local cluster whose leader gives these answers, by path. */
  async function start(
    running: ClusterPlan,
    answers: Record<string, object> = {},
    failing = "",
  ): Promise<void> {
    machine.deploy(running);
    for (const node of running.readiness.nodes.filter(({ key }) => key !== failing))
      await machine.serve(node, (url) => answers[url] ?? { "master/elected": 1, version: "1.11.0" });
  }

  /** Runs the cluster on three hosts, of which the third has lost everything. */
  function startWithoutThird(): void {
    machine.deploy(three);
    machine.engines.h3 = [];
  }

  /** The leader's entry for an agent with a reservation. */
  function agent(key: string, cpus: number): object {
    const { address, port } = before.readiness.nodes.find((node) => node.key === key)!;
    const reserved = {
      name: "cpus",
      type: "SCALAR",
      scalar: { value: cpus },
      reservations: [{ type: "DYNAMIC", role: "r" }],
    };
    return { id: key, pid: `slave(1)@${address}:${port}`, reserved_resources_full: { r: [reserved] } };
  }

  beforeEach(() => {
    said = [];
    machine.hasImages = true;
    // An unhealthy node would get 15 seconds to recover.
    replace(wait, "waitUntil", async (read) => ({ value: await read() }));
  });

  it("plans a new cluster with the engine's subnet and traits", async () => {
    machine.dockerVersion = { Components: [{ Name: "Podman Engine" }] };
    machine.dockerInfo = { LoggingDriver: "journald", SecurityOptions: ["name=rootless"] };
    machine.on(/ulimit -Hn/, { stdout: "1024" });
    machine.add("test-net", { kind: "network", subnet: "10.192.0.0/20" });
    replace(certificates, "checkCertificates", () => ["a certificate expires"]);
    const { before, after, dangers, unchanged, needsRefresh, tasksAtRisk } = await plan({});
    assert.deepEqual(after.plan, withPortsOf(after.plan, planOf({})));
    assert.deepEqual(after.localEngine, { openFiles: 1024, onPodman: true, logDriver: "journald" });
    assert.deepEqual(
      [before, after.lost, dangers, tasksAtRisk, unchanged, needsRefresh],
      [undefined, undefined, [], [], false, true],
    );
    assert.deepEqual([said, machine.remains()], [["a certificate expires"], ["test-net"]]);
  });

  it("refuses a mount that an engine elsewhere cannot see", async () => {
    machine.fail(/^docker run .*--mount/, "bind source path does not exist");
    await assert.rejects(
      plan({ masters: { mounts: [{ source: machine.path, target: "/mnt" }] } }),
      /runs elsewhere and cannot see/,
    );
  });

  it("reports the rules' findings and refuses, before it looks for an image", async () => {
    machine.dockerInfo = { CgroupVersion: "2" };
    machine.on(/^docker image/, () => assert.fail("looked for an image"));
    let refused = 0;
    const onReview: ChangeOptions["onReview"] = (review) => (refused = review.refused.length);
    await assert.rejects(plan(needsCgroupV1, { onReview, resolving: true }), /cannot run on this machine/);
    assert.equal(refused, 1);
  });

  it("plans a refused cluster for a preview", async () => {
    machine.dockerInfo = { CgroupVersion: "2" };
    assert.equal((await plan(needsCgroupV1, { reportOnly: true })).review.refused.length, 1);
  });

  it("refuses what the running cluster cannot take", async () => {
    await assert.rejects(plan({ zookeeper: { path: "/other" } }, { deployed }), PreconditionError);
    machine.deploy(three);
    await assert.rejects(plan(onHosts(1, 4, 5), { deployed: onThree }), /would be replaced at once/);
  });

  it("says how to go on without a host of the cluster that does not answer", async () => {
    machine.silent = ["h3"];
    await assert.rejects(plan(onHosts(1, 2, 3), { deployed: onThree }), /h3 does not answer[^]*forget-host/);
  });

  const temporary = { ...ownership, cell: "mesos=1.11.0", owner: "a process" };
  for (const [title, settings, options, engine, refuses] of [
    ["no engine for a local cluster of the CLI", {}, {}, "local", false],
    ["the local engine for a program", {}, { stored: {} }, "local", true],
    ["the hosts of a lasting cluster", onHosts(1, 2, 3), { stored: {} }, "h3", true],
    ["no host for a cell, whose name is unique", onHosts(1, 2, 3), { ownership: temporary }, "h3", false],
  ] as const)
    it(`looks for a namesake on ${title}`, async () => {
      machine.add("test-data", { kind: "volume", labels: { [LABEL.id]: "ffffffffffffffff" } }, engine);
      const planning = plan(settings, options);
      await (refuses ? assert.rejects(planning, /choose another name/) : planning);
    });

  // Whether it keeps its pinned image, gets a resolver, and gets a Docker proxy.
  for (const [title, options, change, expected] of [
    ["a cluster of an earlier release", {}, {}, [true, false, false]],
    ["that cluster with --refresh-images", { refresh: true }, {}, [false, true, true]],
    ["a cluster of which nothing is left", {}, { ownership: undefined }, [false, true, true]],
  ] as const)
    it(`finds the images of ${title}`, async () => {
      const settings = { ...dockerTasks, mesosDns: "0.6.0" };
      const first = await planned(settings, { resolving: true });
      assert.ok(first.images.resolver && first.images.dockerProxy, "a new cluster gets both");
      const hostMounts = [{ source: engineSocket, path: engineSocket, readOnly: false }];
      const containers = first.containers
        .filter(({ role }) => role !== "resolver" && role !== "docker-proxy")
        .map((one) => (one.role === "agent" ? { ...one, hostMounts } : one));
      const images = { ...first.images, masters: { ...first.images.masters!, id: "sha256:pinned" } };
      const earlier = deployedWith({ ...first, containers, images }, change);
      const { masters, resolver, dockerProxy } = (
        await planned(settings, { ...options, deployed: earlier, resolving: true })
      ).images;
      assert.deepEqual(
        [masters?.id === "sha256:pinned", resolver !== undefined, dockerProxy !== undefined],
        expected,
      );
      const snapshot = snapshotOf(earlier.plan!);
      const withoutPlan = await planned(settings, { ...options, snapshot, resolving: true });
      assert.equal(withoutPlan.images.dockerProxy !== undefined, "refresh" in options);
    });

  for (const [title, from, to, isKept] of [
    ["keeps a cluster's images of Mesos without TLS", {}, {}, true],
    [
      "finds them again when TLS is turned on, because an earlier release's lack it",
      {},
      { tls: true },
      false,
    ],
    ["keeps them while TLS stays on", { tls: true }, { tls: true }, true],
  ] as const)
    it(title, async () => {
      const first = await planned(from, { resolving: true });
      const pin = (owner: string) => ({ [owner]: { ...first.images[owner]!, id: "sha256:pinned" } });
      const earlier = deployedWith({
        ...first,
        images: { ...first.images, ...pin("masters"), ...pin("agents[0]") },
      });
      const { images } = await planned(to, { deployed: earlier, resolving: true });
      assert.deepEqual(
        [images.masters, images["agents[0]"]].map((one) => one?.id === "sha256:pinned"),
        [isKept, isKept],
      );
    });

  it("uses the images that the caller has resolved", async () => {
    assert.equal((await planned({}, { images: before.images })).images, before.images);
  });

  for (const [title, failing, keys] of [
    ["all nodes of a healthy cluster", "", ["master-1", "agent-1", "agent-2"]],
    ["only the nodes that respond", "agent-1", ["master-1", "agent-2"]],
  ] as const)
    it(`changes a flag in place on ${title}`, async () => {
      await start(before, {}, failing);
      assert.deepEqual(
        [...changingPrograms(before, await planned({ ...twoAgents, flags }, { deployed }))],
        keys,
      );
    });

  it("keeps the work_dir only of the smaller agents whose reservations fit", async () => {
    const withCpus = (cpus: number) => ({ agents: [{ count: 2, resources: `cpus:${cpus};mem:512` }] });
    const running = planOf(withCpus(2));
    await start(running, { "/slaves": { slaves: [agent("agent-1", 0.5), agent("agent-2", 2)] } });
    const { volumes } = await planned(withCpus(1), { deployed: deployedWith(running) });
    const added = volumes.filter(({ name }) => running.volumes.every((old) => old.name !== name));
    assert.match(added.map(({ name }) => name).join(), /^test-agent-2-work[^,]*$/);
  });

  it("looks for the passwords and the libmesos of a running cluster, but not of a new one", async () => {
    machine.on(/^docker cp .*credentials/, () => void said.push("reads the credentials"));
    const kept = replace(libmesos, "keepingLibmesos", (_, plan) => plan);
    await plan({ authentication: true });
    assert.deepEqual([said, kept.length], [[], 0]);
    machine.deploy(planOf({ authentication: true }));
    await plan({ authentication: true }, { deployed: deployedWith(planOf({ authentication: true })) });
    assert.deepEqual([said, kept.length], [["reads the credentials"], 1]);
  });

  it("gives a new cluster its passwords, so that a run can redact them from the start", async () => {
    const { after } = await plan({ authentication: true });
    assert.match(Object.values(after.spec.passwords ?? {})[0] ?? "", /^[0-9a-f]{32}$/);
  });

  it("holds back the nodes of later stages", async () => {
    await start(before);
    const heldBack = { from: before, keys: ["agent-1", "agent-2"] };
    assert.deepEqual(
      [...changingPrograms(before, await planned({ ...twoAgents, flags }, { deployed, heldBack }))],
      ["master-1"],
    );
  });

  for (const isFullyRunning of [true, false])
    it(`finds ${isFullyRunning ? "nothing to do if all containers run" : "that a stopped container needs a refresh"}`, async () => {
      machine.deploy(before);
      if (!isFullyRunning) machine.add("test-agent-1", { state: "exited" });
      const { unchanged, needsRefresh } = await plan(twoAgents, { deployed });
      assert.deepEqual([unchanged, needsRefresh], [isFullyRunning, !isFullyRunning]);
    });

  it("names only the losses that the running cluster confirms", async () => {
    const withDb = planOf({
      ...twoAgents,
      containers: { db: { image: "postgres", volumes: ["rows:/data"] } },
    });
    const frameworks = [{ name: "hasty", tasks: [{ slave_id: "agent-1" }] }];
    await start(withDb, {
      "/slaves": { slaves: [agent("agent-1", 0), agent("agent-2", 0)] },
      "/frameworks": { frameworks },
    });
    const change = await plan({ agents: [{ count: 1 }], flags }, { deployed: deployedWith(withDb) });
    assert.deepEqual(dangerIds(change), ["tasks-lost"], "the volume of db is empty");
    assert.match(change.tasksAtRisk.join(), /^the framework hasty/);
  });

  it("warns about what a cluster lacks because it keeps its containers", async () => {
    machine.deploy(planOf({ tls: true }));
    // Its nodes would answer only over TLS.
    replace(health, "failingNodes", () => new Set<string>());
    await plan({ tls: true, mesosDns: "0.6.0" }, { deployed: deployedWith(planOf({ tls: true })) });
    assert.match(said.join("\n"), /TLS clients cannot verify master-1/);
  });

  it("notes the hosts' addresses, and passes on their traits and the nodes that lost their disk", async () => {
    startWithoutThird();
    machine.on(/^h1: docker info/, json({ LoggingDriver: "local" }));
    const noted = replace(addresses, "noteNewAddresses", () => undefined);
    const { after } = await plan(onHosts(1, 2, 3), { deployed: onThree });
    assert.deepEqual(after.lost, ["zookeeper-3", "master-3", "agent-3"]);
    assert.deepEqual(
      [after.hostEngines?.["192.0.2.1"], after.localEngine],
      [{ logDriver: "local" }, { openFiles: undefined, onPodman: false, logDriver: undefined }],
    );
    assert.deepEqual(noted, [[[three, three], { cluster: "test", hosts: after.plan.hosts }]]);
  });

  it("refuses if a host that joins has the cluster's containers, or one that leaves does not answer", async () => {
    machine.deploy(three);
    await assert.rejects(
      plan(onHosts(1, 2, 3), { deployed: lostThird }),
      /is not in the stack, but has containers/,
    );
    startWithoutThird();
    machine.silent = ["192.0.2.3"];
    await assert.rejects(plan(onHosts(1, 2, 4), { deployed: onThree }), /test may still run on 192\.0\.2\.3/);
  });

  it("lets the firewalls cut off a forgotten host, and warns of it if there are none", async () => {
    startWithoutThird();
    assert.match(
      JSON.stringify((await planned(onHosts(1, 2, 4), { deployed: lostThird })).setups),
      /192\.0\.2\.3/,
    );
    const { address, port } = three.readiness.nodes.find(({ key }) => key === "master-3")!;
    machine.onHost = (_, command) =>
      command.includes(`${address}:${port}`) ? { stdout: `open ${address}:${port}\n` } : {};
    const target = { kind: "ssh", hosts: ["192.0.2.1", "192.0.2.2", "192.0.2.4"], firewall: "unmanaged" };
    await plan({ ...onHosts(1, 2, 4), target }, { deployed: lostThird });
    assert.match(said.join("\n"), /192\.0\.2\.3 still takes part in test/);
  });

  for (const [title, settings, CgroupVersion, expected] of [
    ["a local engine with cgroup v1", {}, "1", []],
    ["a local engine with cgroup v2", {}, "2", ["local"]],
    ["ssh hosts", onHosts(1, 2, 3), "1", ["h2"]],
  ] as const)
    it(`finds the hosts that have only cgroup v2, for ${title}`, async () => {
      machine.dockerInfo = { CgroupVersion };
      machine.onHost = (host, command) =>
        `${host} ${command}` === "h2 cat /proc/mounts" ? { stdout: "none /sys/fs/cgroup cgroup2 rw" } : {};
      machine.on(/^docker run .* cgroup-view\.so$/, { stdout: "dmlldw==" });
      const agents = [{ count: 3, containerizers: "docker,mesos" }];
      const { containers } = await planned({ ...settings, agents }, { resolving: true });
      const withView = containers.filter(({ uploads }) => JSON.stringify(uploads).includes("dmlldw=="));
      assert.deepEqual([...new Set(withView.map(({ host }) => host))], expected);
    });

  const withoutProxy = {
    agents: [{ containerizers: "docker,mesos", flags: { docker_socket: "/var/run/docker.sock" } }],
  };
  for (const [title, state, refresh, tries] of [
    ["takes running agents as proof of the engine's rights", "running", false, false],
    ["takes no stopped agent as such proof", "exited", false, true],
    ["tries the engine's rights again with --refresh-images", "running", true, true],
  ] as const)
    it(title, async () => {
      machine.add("test-agent-1", { state });
      machine.fail(/^docker run .*--entrypoint true/, "not a shared mount");
      await plan(withoutProxy, { deployed: deployedWith(planOf(withoutProxy)), refresh });
      assert.equal(said.join().includes("this engine cannot share mounts"), tries);
    });

  it("does not warn of unshared mounts if the Docker proxy binds the persistent volumes", async () => {
    machine.fail(/^docker run .*--entrypoint true/, "not a shared mount");
    const { containers } = await planned(dockerTasks);
    assert.ok(containers.every(({ sharesMounts }) => sharesMounts !== true));
    assert.doesNotMatch(said.join(), /cannot share mounts/);
  });

  for (const [title, refusesSharing, bindsVolumes, dangers] of [
    ["replaces a proxy that loses the writes to persistent volumes", true, undefined, ["tasks-lost"]],
    ["keeps a proxy that binds persistent volumes", true, true, []],
    ["keeps an old proxy if the engine shares mounts", false, undefined, []],
  ] as const)
    it(title, async () => {
      if (refusesSharing) machine.fail(/^docker run .*--entrypoint true/, "not a shared mount");
      const { images } = await planned(dockerTasks, { resolving: true });
      const { bindsVolumes: _, ...proxy } = { ...images.dockerProxy!, id: "sha256:earlier" };
      const dockerProxy = { ...proxy, ...(bindsVolumes && { bindsVolumes }) };
      const running = await planned(dockerTasks, { images: { ...images, dockerProxy } });
      await start(running);
      const change = await plan(dockerTasks, { resolving: true, deployed: deployedWith(running) });
      assert.deepEqual(dangerIds(change), dangers);
      assert.equal(said.join().includes("need a new Docker proxy"), dangers.length > 0);
    });

  it("gets new Mesos images for a cluster that turns TLS on, because those of an earlier release lack it", () => {
    const kept = (settings: object, running: ClusterPlan): string[] =>
      Object.keys(keptImages(specOf(settings), running)!).sort();
    const all = ["agents[0]", "masters", "zookeeper"];
    assert.deepEqual([kept({}, before), kept({ tls: true }, planOf({ tls: true }))], [all, all]);
    assert.deepEqual(kept({ tls: true }, before), ["zookeeper"]);
    assert.deepEqual(kept({ tls: true, mesos: { version: "1.11.0", image: "mine:1" } }, before), all);
  });

  it("gives a cluster that logs its TLS keys its own libraries, and any other the caller's", async () => {
    const logging = (library: string) => ({
      resolving: true,
      keyLogs: { masters: { processor: "x86_64", library, imagePreload: undefined } },
    });
    const first = await planned({ tls: true }, logging("b3du"));
    const next = await planned({ tls: true }, { ...logging("bmV3"), deployed: deployedWith(first) });
    assert.deepEqual(
      [first, next].map((one) => /bmV3|b3du/.exec(JSON.stringify(one.containers))?.[0]),
      ["b3du", "b3du"],
    );
  });

  it("lets a server that lost its disk join as an observer, and bars no host that is listed again", async () => {
    startWithoutThird();
    const { containers, setups } = await planned(onHosts(1, 2, 3), { deployed: lostThird });
    assert.match(
      JSON.stringify(containers.find(({ key }) => key === "zookeeper-3")!.uploads),
      /server\.3=[^\\]*observer/,
    );
    assert.deepEqual(setups, three.setups);
  });

  for (const [what, options, isRecorded, removes] of [
    ["a new cluster", {}, false, true],
    ["a deployed cluster", { deployed }, false, false],
    ["a warm cluster", {}, true, false],
  ] as const)
    it(`${removes ? "removes" : "keeps"} the copies of ${what} on another machine if it is refused`, async () => {
      if (isRecorded) machine.addRecord("test");
      const removed = replace(copies, "removeCopiedMounts", () => Promise.resolve());
      const onReview = (): never => {
        replace(selection, "selectedMachine", () => ({ name: "far" }));
        throw new PreconditionError("refused");
      };
      await assert.rejects(plan({}, { ...options, onReview }), /refused/);
      assert.deepEqual(
        removed.map(([name]) => name),
        removes ? ["test"] : [],
      );
    });

  it("mounts copies of this machine's files in a cluster on another machine", async () => {
    const mounting = (source: string) => ({ masters: { mounts: [{ source, target: "/mnt" }] } });
    replace(copies, "withCopiedMounts", () => specOf(mounting("/usr")));
    const far = { name: "far", login: host(1).login, folder: machine.at("far"), control: "" };
    const { containers } = await selection.onMachine(far, () => planned(mounting(machine.path)));
    assert.deepEqual(
      containers.find(({ role }) => role === "master")!.hostMounts.map(({ source }) => source),
      ["/usr"],
    );
  });

  it("plans a cluster on Google Cloud without asking any host", async () => {
    const spec = { ...specOf({}), target: gcpTarget({ count: 2 }) };
    const { after } = await planChange(spec, {
      deployed: undefined,
      ownership,
      onProgress: () => undefined,
      signal: undefined,
    });
    assert.deepEqual(
      [after.plan.hosts.map(({ kind }) => kind), after.plan.network, machine.logins],
      [["ssh", "ssh"], undefined, []],
    );
  });

  it("asks the engine only for the running containers of a cluster with extra rights", async () => {
    const queries = replace(dockerQueries, "listContainers", () => []);
    await plan(twoAgents, { deployed });
    await plan(dockerTasks, { deployed: deployedWith(planOf(dockerTasks)) });
    assert.equal(queries.filter(([{ status }]) => status?.join() === "running").length, 1);
  });
});
