import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { docker } from "../../core/engine/docker";
import {
  cli,
  clusterText,
  patient,
  Scratch,
  start,
  succeeds,
  tearDown,
  uniqueName,
} from "../helpers/harness";
import { addressOf, eventually, leadingState } from "../helpers/mesos";

describe("a cluster of 3 ZooKeeper servers, 3 masters and 3 agents", function () {
  const name = uniqueName("it");
  const scratch = new Scratch();
  const masters: string[] = [];
  const leaderNumber = async (): Promise<number> => {
    const state = await eventually("leading master", 30, () => leadingState(masters));
    return masters.indexOf(state.address) + 1;
  };

  before(async () => {
    const cluster = {
      mesos: { version: "1.11.0", image: "apache" },
      timings: "fast",
      zookeeper: { count: 3 },
      masters: { count: 3, flags: patient },
      agents: [
        { count: 3, resources: "cpus:1;mem:512", flags: { zk_session_timeout: patient.zk_session_timeout } },
      ],
    };
    const file = scratch.file("c.yaml", clusterText(cluster, name));
    await succeeds(cli(["up", file]));
    for (const n of [1, 2, 3]) masters.push(await addressOf(`${name}-master-${n}`, 5050));
  });
  after(() => tearDown(name, scratch));

  it("keeps a framework and its tasks running through a master failover", async () => {
    const env = await environment(name);
    const onAgents = (script: string, ...args: string[]): Promise<string[]> =>
      Promise.all(
        [1, 2, 3].map((n) => docker(["exec", `${name}-agent-${n}`, "sh", "-c", script, "sh", ...args])),
      );
    // Make the tasks' `sleep 600` last until the failover is over, however long that takes.
    await onAgents(
      'printf "%s\\n" "$@" >/tmp/sleep && chmod +x /tmp/sleep && mv /tmp/sleep /usr/local/bin/',
      "#!/bin/sh",
      '[ "$1" = 600 ] || exec /bin/sleep "$@"',
      "until [ -e /tmp/wake ]; do /bin/sleep 0.2; done",
    );
    const framework = start([process.execPath, "examples/node-framework/main.js", "3", "600"], {
      env,
    });
    const output: string[] = [];
    framework.child.stdout?.on("data", (chunk: Buffer) => output.push(chunk.toString()));
    await eventually("running tasks", 30, () =>
      Promise.resolve((output.join("").match(/TASK_RUNNING/g)?.length ?? 0) >= 3 ? true : undefined),
    );
    const lost = await leaderNumber();
    await docker(["kill", `${name}-master-${lost}`]);

    const survivors = masters.filter((_, i) => i !== lost - 1);
    const state = await eventually("new leading master with all agents", 40, async () => {
      const found = await leadingState(survivors);
      return found?.slaves.filter((s) => s.active).length === 3 ? found : undefined;
    });
    assert.notEqual(state.address, masters[lost - 1]);
    await onAgents("touch /tmp/wake");
    const { code, stdout } = await framework.ended;
    assert.equal(code, 0, stdout);
    assert.match(stdout, /the leading master is now/);
    assert.match(stdout, /3 tasks finished/);
    const [first, second] = [...stdout.matchAll(/subscribed as (\S+) at/g)].map((m) => m[1]);
    assert.equal(second, first, "the framework keeps its id");

    const written = await sandboxOutputs(name);
    assert.equal(
      written.filter((text) => text.includes("hello from Mesos")).length,
      3,
      written.join("\n---\n"),
    );
    await docker(["start", `${name}-master-${lost}`]);
  });

  it("is unaffected by the loss of one ZooKeeper server", async () => {
    const before = await eventually("leading master with all agents", 40, () => leadingState(masters));
    await docker(["kill", `${name}-zookeeper-2`]);
    const { code, stdout } = await start([process.execPath, "examples/node-framework/main.js"], {
      env: await environment(name),
    }).ended;
    assert.equal(code, 0, stdout);
    const after = await eventually("a leading master", 40, () => leadingState(masters));
    assert.equal(after.address, before.address);
    assert.deepEqual(after.slaves.map((s) => s.id).sort(), before.slaves.map((s) => s.id).sort());
    await docker(["start", `${name}-zookeeper-2`]);
  });

  it("lists the ZooKeeper servers in a dynamic configuration file", async () => {
    const text = await docker(["exec", `${name}-zookeeper-1`, "sh", "-c", "cat /conf/zoo.cfg.dynamic*"]);
    for (const n of [1, 2, 3]) assert.match(text, new RegExp(`^server\\.${n}=.*:participant;`, "m"));
  });
});

async function environment(name: string): Promise<Record<string, string>> {
  const stdout = await succeeds(cli(["env", name, "--json"]));
  const env = JSON.parse(stdout) as Record<string, string>;
  assert.doesNotThrow(() => {
    JSON.parse(readFileSync(env.MESOS_MATRIX_CLUSTER_FILE ?? "", "utf8"));
  });
  return env;
}

/** Reads the stdout files of all sandboxes on all agents. */
async function sandboxOutputs(name: string): Promise<string[]> {
  const find =
    "test ! -d /var/lib/mesos/slaves || find /var/lib/mesos/slaves -path '*/runs/*' -name stdout -not -path '*/latest/*' -exec cat {} ';'";
  return Promise.all([1, 2, 3].map((n) => docker(["exec", `${name}-agent-${n}`, "sh", "-c", find]))).then(
    (texts) => texts.flatMap((text) => text.split(/(?=hello)/)),
  );
}
