import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import * as path from "node:path";
import { findEndpoints } from "../../automation/clusters/access/endpoints";
import { deployedPlan } from "../../core/inventory/deployed";
import { readResults } from "../../automation/runs/results/previous-runs";
import { localBase } from "../../core/images/debian-base";
import { resolveImages } from "../../core/images/resolve";
import { loadClusterFile } from "../../core/config/files/load";
import { docker } from "../../core/engine/docker";
import { serviceAddress } from "../../core/model/service-addresses";
import { eventually } from "../helpers/mesos";
import { cli, clustersIn, quietOptions, Scratch, start, succeeds, uniqueName } from "../helpers/harness";
import { SteadyFramework } from "../helpers/steady-framework";
import { ZookeeperWriter } from "../helpers/zookeeper-writer";
import { inOrder } from "../helpers/in-order";

describe("a real Mesos cluster with running tasks @long", function () {
  this.timeout(900_000);
  inOrder(this);
  const name = uniqueName("upgrade");
  const scratch = new Scratch();
  // Every fifth task runs in Docker, so each of the two agents gets tasks of both containerizers.
  const tasks = 10;
  let framework: SteadyFramework | undefined;

  const cluster = (version: string, { masters = 3, servers = 1 } = {}): string =>
    scratch.file(
      `${name}.yaml`,
      [
        "apiVersion: mesos-matrix/v1",
        "kind: Cluster",
        `name: ${name}`,
        "cluster:",
        `  mesos: { version: "${version}", image: apache }`,
        `  masters: { count: ${masters} }`,
        `  zookeeper: { count: ${servers} }`,
        '  agents: [{ count: 2, resources: "cpus:1;mem:512", containerizers: "docker,mesos" }]',
        "",
      ].join("\n"),
    );
  // Build the images in advance, because on a fresh machine the build would exceed a test's timeout.
  before(async () => {
    for (const version of ["1.4.3", "1.11.0"])
      await resolveImages(loadClusterFile(cluster(version)), quietOptions);
  });

  const containers = async (): Promise<string[]> => {
    const filters = [`label=mesos-matrix.cluster=${name}`, "label=mesos-matrix.node"];
    const args = filters.flatMap((filter) => ["--filter", filter]);
    return (await docker(["container", "ls", ...args, "--format", "{{.Names}} {{.ID}}"]))
      .split("\n")
      .filter(Boolean)
      .sort();
  };
  const versions = async (): Promise<string[]> => {
    const { containers: planned } = await deployedPlan(name);
    const mesosNodes = planned.filter(({ role }) => role === "master" || role === "agent");
    return Promise.all(
      mesosNodes.map(async (container) => {
        const answer = await fetch(`http://${serviceAddress(container)}/version`);
        return ((await answer.json()) as { version: string }).version;
      }),
    );
  };

  const leader = async (): Promise<string> =>
    (await findEndpoints(await deployedPlan(name)))?.leader.published ?? "";

  /**
   * Checks that a downgrade is refused while a quota is set, because an older master would drop the quota or
   * reject the whole registry.
   */
  const refusesQuota = async (): Promise<void> => {
    const guarantee = [{ name: "cpus", type: "SCALAR", scalar: { value: 0.1 } }];
    const quota = { role: "dev", force: true, guarantee };
    await fetch(`http://${await leader()}/quota`, { method: "POST", body: JSON.stringify(quota) });
    const refused = await cli(["up", cluster("1.4.3")], { seconds: 300 });
    assert.equal(refused.code, 4, refused.stderr);
    assert.match(
      refused.stderr,
      /masters of Mesos 1\.4\.3 would refuse or lose data in the registry: a quota/,
    );
    assert.deepEqual(await versions(), Array<string>(5).fill("1.11.0"));
    await fetch(`http://${await leader()}/quota/dev`, { method: "DELETE" });
  };

  /** Checks that an upgrade warns about a framework that does not use checkpointing. */
  const warnsOfMissingCheckpoints = async (masters: readonly string[]): Promise<void> => {
    await using hasty = new SteadyFramework(masters, 1, 1, false);
    await eventually("a running task", 60, () =>
      Promise.resolve(hasty.now("TASK_RUNNING").length === 1 ? true : undefined),
    );
    const stdout = await succeeds(cli(["upgrade", name, "--to", "1.11.0", "--plan"]));
    assert.match(stdout, /the framework hasty did not enable checkpointing .* it loses 1 task$/m);
    // The masters are upgraded before the agents, and the leader is the last master to be upgraded.
    const steps = [...stdout.matchAll(/^ {2}\d\. {2}(\S+) (.*)$/gm)];
    assert.match(steps.map(([, node]) => node).join(), /^(master-\d,){3}agent-1,agent-2$/, stdout);
    assert.match(steps[2]?.[2] ?? "", /^is the leader: /, stdout);
    assert.ok(
      steps.every(([line]) => line.length <= 80),
      stdout,
    );
  };

  /** Kills an upgrade between two steps, and checks that running it again completes the remaining steps. */
  const isKilledBetweenSteps = async (version: string): Promise<void> => {
    const upgrade = start(["bin/mesos-matrix", "upgrade", name, "--to", version], { seconds: 300 });
    await upgrade.sees(/agent-1 becomes/);
    const { pid = 0 } = upgrade.child;
    process.kill(pid, "SIGKILL");
    await upgrade.ended;
    // Retry, because agent-1 may be restarting.
    const half = await eventually("a response from every node", 60, () => versions().catch(() => undefined));
    assert.deepEqual(new Set(half.slice(0, 3)), new Set([version]));
    assert.equal(half[4], "1.4.3");
    // Create the helper container that would be left behind if an upgrade were killed while copying a
    // release.
    await docker([
      "create",
      "--name",
      `${name}-agent-2-release`,
      "--label",
      `mesos-matrix.cluster=${name}`,
      localBase,
      "true",
    ]);
  };

  /** Changes the release, and checks that all tasks still run in the containers listed in `before`. */
  const keepsEverything = async (version: string, before: readonly string[]): Promise<void> => {
    const steady = framework;
    assert.ok(steady);
    const up = await cli(["upgrade", name, "--to", version], { seconds: 600 });
    assert.equal(up.code, 0, up.stderr);
    assert.match(up.stderr, new RegExp(`agent-2 becomes Mesos ${version}, its container stays`));
    assert.deepEqual(await versions(), Array<string>(5).fill(version));
    assert.deepEqual(await containers(), before);
    assert.equal(steady.now("TASK_RUNNING").length, tasks, steady.updateLines.join("\n"));
    assert.deepEqual(
      steady.updateLines.filter((line) => !/ TASK_(?:STARTING|RUNNING)\b/.test(line)),
      [],
    );
  };

  const previewsNoChange = async (version: string): Promise<void> => {
    await succeeds(cli(["preview", cluster(version), "--detailed-exitcode"]));
  };

  after(async () => {
    await framework?.[Symbol.asyncDispose]();
    await cli(["down", name], { seconds: 300 });
    scratch[Symbol.dispose]();
  });

  it("keeps all tasks and containers when it is upgraded from 1.4.3 to 1.11.0", async () => {
    await succeeds(cli(["up", cluster("1.4.3")], { seconds: 600 }));
    const before = await containers();
    const masters = (await deployedPlan(name)).containers.filter(({ role }) => role === "master");
    await warnsOfMissingCheckpoints(masters.map(serviceAddress));
    const steady = (framework = new SteadyFramework(
      masters.map(serviceAddress),
      tasks,
      tasks / 2,
      true,
      localBase,
    ));
    await eventually(`${tasks} running tasks`, 180, () =>
      Promise.resolve(steady.now("TASK_RUNNING").length === tasks ? true : undefined),
    );
    await isKilledBetweenSteps("1.11.0");
    await keepsEverything("1.11.0", before);
    await previewsNoChange("1.11.0");
    await refusesQuota();
  });

  describe("after that upgrade", function () {
    inOrder(this);

    it("keeps all tasks and containers when it is downgraded again", async () => {
      await keepsEverything("1.4.3", await containers());
    });

    it("loses no tasks or data when the number of masters and ZooKeeper servers changes", async () => {
      const steady = framework;
      assert.ok(steady);
      const server = (await deployedPlan(name)).containers.find(({ role }) => role === "zookeeper");
      assert.ok(server);
      using writer = new ZookeeperWriter(serviceAddress(server));
      const weights = async (init?: RequestInit): Promise<string> =>
        (await fetch(`http://${await leader()}/weights`, init)).text();
      await weights({ method: "PUT", body: '[{"role":"dev","weight":3.5}]' });
      const before = await containers();
      for (const [masters, servers] of [
        [5, 5],
        [1, 3],
      ] as const) {
        await succeeds(cli(["up", cluster("1.4.3", { masters, servers })], { seconds: 600 }));
        assert.equal(steady.now("TASK_RUNNING").length, tasks, steady.updateLines.join("\n"));
        const now = await containers();
        const gone = before.filter((container) => !now.includes(container));
        assert.deepEqual(gone.length, Math.max(0, 3 - masters), gone.join());
        assert.match(await weights(), /3\.5/);
      }
      assert.ok(writer.acknowledged.length > 100, String(writer.acknowledged.length));
      assert.deepEqual(await writer.lost(), []);
    });

    it("cannot be resized while a ZooKeeper server needed for the quorum is down", async () => {
      await docker(["stop", "--time", "1", `${name}-zookeeper-2`]);
      const up = await cli(["up", cluster("1.4.3", { masters: 1, servers: 1 })], { seconds: 300 });
      assert.equal(up.code, 3, up.stderr);
      assert.match(up.stderr, new RegExp(`zookeeper-2 is down.*mesos-matrix start ${name}`, "s"));
      assert.equal(framework?.now("TASK_RUNNING").length, tasks);
    });
  });
});

describe("a node that never started @soak", () => {
  const name = uniqueName("mended");
  const scratch = new Scratch();
  after(async () => {
    await cli(["down", name], { seconds: 300 });
    scratch[Symbol.dispose]();
  });

  it('is recreated by the next "up" after the config is fixed', async () => {
    const cluster = (flags: string): string =>
      scratch.file(
        `${name}.yaml`,
        `apiVersion: mesos-matrix/v1\nkind: Cluster\nname: ${name}\ncluster:\n  mesos: { version: "1.11.0", image: apache }\n  allow: [isolator-not-in-image]\n  agents: [{ count: 1${flags} }]\n`,
      );
    const wrong = cluster(', flags: { isolation: "posix/cpu,nothing/like/it" }');
    const failed = await cli(["up", "--keep", wrong], { seconds: 300 });
    assert.equal(failed.code, 4, failed.stderr);
    assert.match(failed.stderr, /Unknown or unsupported isolator/);
    await succeeds(cli(["up", cluster("")], { seconds: 300 }));
  });
});

describe("a test that runs during an upgrade", function () {
  inOrder(this);
  const scratch = new Scratch();
  const out = scratch.at("runs");
  after(async () => {
    for (const name of await clustersIn(out)) await cli(["down", name]);
    scratch[Symbol.dispose]();
  });

  it("gets a report that lists the upgrade steps", async () => {
    const file = scratch.file(
      "matrix.yaml",
      [
        "apiVersion: mesos-matrix/v1",
        "kind: Matrix",
        "cluster: { masters: { image: apache }, agents: [{ count: 1, image: apache }] }",
        'axes: { mesos: ["1.8.1"] }',
        "test:",
        "  framework: false",
        "  command: [sh, -c, 'until [ -e \"$MESOS_MATRIX_OUT/upgraded\" ]; do sleep 0.2; done']",
        '  upgrade: { to: "1.11.0", after: 1s }',
        "",
      ].join("\n"),
    );
    await succeeds(cli(["run", file, "--out", out, "--keep", "always"], { seconds: 400 }));
    const [folder = ""] = readdirSync(out).filter((name) => !name.startsWith("."));
    const report = readResults(path.join(out, folder, "report.json"));
    const steps = report.cells.flatMap(({ events }) => events.filter(({ source }) => source === "upgrade"));
    assert.deepEqual(
      steps.map(({ text }) => text),
      [
        "master-1 becomes Mesos 1.11.0, its container stays",
        "agent-1 becomes Mesos 1.11.0, its container stays",
        "every node is Mesos 1.11.0",
      ],
    );
  });

  it("ends with a healthy cluster that runs the new release", async () => {
    const [name = ""] = await clustersIn(out);
    const stdout = await succeeds(cli(["wait", name, "--timeout", "60s"]));
    assert.match(stdout, /1\.11\.0/);
  });
});
