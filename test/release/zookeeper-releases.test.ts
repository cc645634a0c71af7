import assert from "node:assert/strict";
import { connect } from "node:net";
import { text } from "node:stream/consumers";
import { docker } from "../../core/engine/docker";
import { builtZookeepers } from "../../core/mesos/services/zookeeper-jars";
import { succeeded } from "../helpers/harness";
import { addressOf, eventually } from "../helpers/mesos";
import { readNode, writeNode } from "../helpers/zookeeper-client";
import { AgentCluster, finishes } from "../helpers/agent-cluster";

function up(cluster: AgentCluster, version: string, count = 1, more = {}): Promise<unknown> {
  const zookeeper = { version, count, image: "apache" };
  return succeeded(cluster.up({ zookeeper, agents: [{ count: 1 }], ...more }));
}

function server({ name }: AgentCluster, number: number): Promise<string> {
  return addressOf(`${name}-zookeeper-${number}`, 2181);
}

/** Queries a server for its release and its part in the ensemble, once it serves clients. */
async function reported(cluster: AgentCluster, number: number): Promise<string> {
  const [host = ""] = (await server(cluster, number)).split(":");
  return eventually(`an answer from server ${number}`, 60, async () => {
    const socket = connect(2181, host);
    socket.write("srvr");
    return /version: ([\d.]+)[^]*Mode: (\w+)/
      .exec(await text(socket).catch(() => ""))
      ?.slice(1)
      .join(" ");
  });
}

async function runsTask(cluster: AgentCluster): Promise<void> {
  using scheduler = await cluster.framework();
  await finishes(scheduler, "task", "true");
}

describe("ZooKeeper from Apache's jars", function () {
  this.timeout(900_000);

  for (const release of builtZookeepers().filter((one) => !one.startsWith("3.4."))) {
    const line = release.replace(/\.\d+$/, "");
    it(`runs ${line} as ${release}, grows to three servers, and carries a task${line === "3.5" ? "" : " @soak"}`, async () => {
      await using cluster = new AgentCluster();
      const firstStart = (): Promise<string> =>
        docker(["inspect", "--format", "{{.State.StartedAt}}", `${cluster.name}-zookeeper-1`]);
      await up(cluster, line);
      assert.equal(await reported(cluster, 1), `${release} leader`);
      await writeNode(await server(cluster, 1), "/kept", "before");
      const started = await firstStart();

      await up(cluster, line, 3);
      const answers = await Promise.all([1, 2, 3].map((number) => reported(cluster, number)));
      assert.deepEqual(answers.sort(), [`${release} follower`, `${release} follower`, `${release} leader`]);
      assert.equal(await firstStart(), started);
      assert.equal(await readNode(await server(cluster, 3), "/kept"), "before");
      await runsTask(cluster);
    });
  }

  it("runs 3.4 as 3.4.14, carries a task, and keeps its data in an upgrade to 3.5 @soak", async () => {
    await using cluster = new AgentCluster();
    await up(cluster, "3.4", 3);
    assert.match(await reported(cluster, 1), /^3\.4\.14 (?:leader|follower)$/);
    await runsTask(cluster);
    await writeNode(await server(cluster, 1), "/kept", "before");

    await up(cluster, "3.5", 3, { confirm: ["quorum-loss"] });
    assert.match(await reported(cluster, 1), /^3\.5\.10 /);
    assert.equal(await readNode(await server(cluster, 1), "/kept"), "before");
  });
});
