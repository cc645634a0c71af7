import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import {
  type ClusterSettings,
  clusterSpec,
  connectCluster,
  destroyCluster,
  previewCluster,
  startCluster,
  upCluster,
  withCluster,
} from "../../automation/library/automation";
import { until } from "../helpers/until";
import { clusterImages } from "../lab/images";
import { Lab } from "../lab/lab";
import { needsLab } from "../helpers/needs";
import { Scratch, uniqueName } from "../helpers/harness";
import { SteadyFramework } from "../helpers/steady-framework";

needsLab.describe("withCluster on an SSH host", function () {
  this.timeout(600_000);

  it("runs a task through tunnels, and after a failure saves the evidence and removes the cluster", async () => {
    using scratch = new Scratch();
    await using lab = await Lab.start([{ images: await clusterImages() }]);
    const { address, hostKey } = lab.host(1);
    const spec = clusterSpec(
      {
        target: { kind: "ssh", identity: lab.identity, hosts: [{ address, hostKey }] },
        mesos: { version: "1.11.0", image: "apache" },
        agents: [{ resources: "cpus:1;mem:512" }],
      },
      uniqueName("lend-ssh"),
    );
    const progress: string[] = [];
    const options = {
      reuse: true,
      evidence: scratch.path,
      onProgress: (text: string) => progress.push(text),
    };
    const failure = new Error("the test's own failure");
    let master = "";
    const test = withCluster(
      spec,
      async ({ env }) => {
        master = env.MESOS_MATRIX_MASTER ?? "";
        assert.match(master, /^127\.0\.0\.1:/);
        await using framework = new SteadyFramework([master], 1, 1);
        await until("a task runs", () => framework.now("TASK_RUNNING").length === 1 || undefined);
        throw failure;
      },
      options,
    );
    await assert.rejects(test, failure);
    assert.ok(progress.some((line) => line.startsWith("only clusters on this machine can be reused")));
    const [folder = ""] = readdirSync(scratch.path);
    assert.match(readFileSync(scratch.at(folder, "story.txt"), "utf8"), /TASK_RUNNING/);
    await assert.rejects(fetch(`http://${master}/health`));
    assert.equal((await lab.host(1).must("sh", "-c", "docker ps -aq; docker volume ls -q")).trim(), "");
  });
});

needsLab.describe("a script's plain settings with an SSH host @soak", function () {
  this.timeout(600_000);
  let lab: Lab;
  let settings: ClusterSettings;
  const onHost = async (): Promise<string> =>
    (await lab.host(1).must("sh", "-c", "docker ps -aq; docker volume ls -q")).trim();

  before(async () => {
    lab = await Lab.start([{ images: await clusterImages() }]);
    const { address, hostKey } = lab.host(1);
    settings = {
      target: { kind: "ssh", identity: lab.identity, hosts: [{ address, hostKey }] },
      mesos: { version: "1.11.0", image: "apache" },
      agents: [{ resources: "cpus:1;mem:512" }],
    };
  });
  after(() => lab[Symbol.asyncDispose]());

  it("start a cluster whose nodes can be killed, started and read", async () => {
    await using cluster = await startCluster({ ...settings, name: uniqueName("start-ssh") });
    assert.ok((await fetch(`${cluster.leaderUrl}/health`)).ok);
    await cluster.killNode("agent-1");
    assert.deepEqual(
      cluster.endpoints.agents.map(({ published }) => published),
      [undefined],
    );
    await cluster.startNode("agent-1");
    assert.ok((await fetch(`http://${cluster.endpoints.agents[0]!.published!}/health`)).ok);
    assert.match(await cluster.logs("leader"), /re-?register/i);
    await cluster.stop();
    assert.equal(await onHost(), "");
  });

  it("create, reach, preview and destroy a lasting cluster", async () => {
    const lasting = { ...settings, name: uniqueName("up-ssh") };
    try {
      const { leaderUrl, endpoints } = await upCluster(lasting);
      assert.equal(new URL(leaderUrl).hostname, lab.host(1).address);
      assert.equal(endpoints.connectCommand, `mesos-matrix connect ${lasting.name} --open`);
      await using connection = await connectCluster(lasting.name);
      assert.ok((await fetch(`${connection.leaderUrl}/health`)).ok);
      await connection.close();
      await assert.rejects(fetch(`${connection.leaderUrl}/health`));
      assert.deepEqual((await previewCluster(lasting)).changes, []);
    } finally {
      await destroyCluster(lasting.name);
    }
    assert.equal(await onHost(), "");
  });
});
