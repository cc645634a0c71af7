import assert from "node:assert/strict";
import { mkdirSync, readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { recordExchange } from "../../automation/observation/recorder/recording";
import { likelyCause } from "../../automation/observation/evidence/causes/table";
import {
  listenToEngine,
  pastEngineEvents,
  type Listening,
} from "../../automation/observation/evidence/engine-events";
import type { Evidence, TestEvidence } from "../../automation/observation/evidence/evidence";
import { gather } from "../../automation/observation/evidence/gather";
import { keepEvidence } from "../../automation/observation/evidence/keep";
import { storyOf } from "../../automation/observation/evidence/story";
import { exchangeFile } from "../../automation/observation/exchange/message";
import type { Recording } from "../../automation/observation/exchange/recording";
import { prepareRecorder } from "../../automation/observation/recorder/image";
import { TestLines } from "../../automation/runs/test/test-lines";
import { runChild } from "../../core/system/child-process";
import type { UpOutcome } from "../../core/model/cluster-change";
import { docker } from "../../core/engine/docker";
import { patient, quietOptions, uniqueName } from "../helpers/harness";
import { inOrder } from "../helpers/in-order";
import { agentGroup, clusterSpec } from "../unit/fixtures";
import { ForeignClient, foreignKinds } from "../helpers/foreign-client";
import { declineOffers } from "../helpers/small-frameworks";
import { eventually, leadingState } from "../helpers/mesos";
import { PlantedCluster } from "../helpers/planted";

const notReady: UpOutcome = { kind: "not-ready", message: "not ready" };

/** Keeps only the logs and state of the given nodes, so that one cluster can be used to test many faults. */
function only(evidence: Evidence, ...keys: readonly string[]): Evidence {
  const mine = (key: string): boolean => keys.includes(key);
  return {
    ...evidence,
    nodes: evidence.nodes.filter(({ plan }) => mine(plan.key)),
    engine: evidence.engine.filter(({ node }) => mine(node)),
  };
}

describe("likelyCause with faults injected into real containers", function () {
  inOrder(this);
  const run = uniqueName("run");
  let cluster: PlantedCluster;
  let engine: Listening;
  let evidence: Evidence;
  const master = "master-1";

  before(async () => {
    const resources = "cpus:1;mem:128;disk:10;ports:[31000-31001]";
    const spec = clusterSpec({
      name: uniqueName("why"),
      timings: "fast",
      masters: { ...clusterSpec().masters, count: 1, flags: patient },
      agents: [agentGroup({ count: 10, resources }), agentGroup({ count: 1, version: "0.28.3", resources })],
    });
    cluster = await PlantedCluster.of(spec, run);
    engine = listenToEngine(`mesos-matrix.run=${run}`, cluster.folder);
    const { plan } = cluster;
    const address = (key: string): string => plan.containers.find((c) => c.key === key)?.address ?? "";
    const name = (key: string): string => `${spec.name}-${key}`;
    const without = (flag: string, argv: readonly string[]): string[] =>
      argv.filter((word) => !word.startsWith(`--${flag}=`));

    await Promise.all(["zookeeper-1", master, "agent-1", "agent-5"].map((key) => cluster.start(key)));
    await eventually("leading master with two agents", 90, async () => {
      const state = await leadingState([`${address(master)}:5050`]);
      return state?.slaves.filter(({ active }) => active).length === 2 ? state : undefined;
    });
    await Promise.all([
      cluster.start("agent-2", { argv: (argv) => [...argv, "--nonsense=1"] }),
      cluster.start("agent-3", { env: { MESOS_VERSION: "1.7.1" } }),
      cluster.start("agent-4", {
        network: `container:${name("agent-1")}`,
        argv: (argv) => [...without("ip", argv), `--ip=${address("agent-1")}`],
      }),
      cluster.start("agent-6", { entrypoint: "sh", argv: () => ["-c", "echo out of order; exit 3"] }),
      cluster.start("agent-7", { volumeOf: "agent-1" }),
      cluster.start("agent-8", {
        argv: (argv) => [...without("containerizers", argv), "--containerizers=docker,mesos"],
      }),
      cluster.start("agent-9", {
        argv: (argv) => [...without("hostname", without("ip", argv)), "--ip=127.0.0.9"],
      }),
      cluster.start("agent-10", {
        argv: (argv) => [...without("work_dir", argv), "--work_dir=/full"],
        options: ["--tmpfs", "/full:size=4k,nr_inodes=3"],
      }),
      cluster.start("agent-2-1"),
      docker(["kill", "--signal", "KILL", name("agent-5")]),
    ]);
    evidence = await eventually("failure of every planted agent", 120, async () => {
      const { evidence: seen } = await gather(jobOf(cluster), notReady, undefined);
      const failing = [2, 3, 4, 6, 7, 8, 9, 10].map((n) =>
        seen.nodes.find(({ plan: c }) => c.key === `agent-${n}`),
      );
      const ignored = seen.nodes
        .find(({ plan: c }) => c.key === master)
        ?.log.some(({ text }) => text.includes("Ignoring"));
      return failing.every((node) => (node?.finalState?.restarts ?? 0) >= 2) && ignored === true
        ? seen
        : undefined;
    });
  });
  after(async () => {
    engine.stop();
    await cluster[Symbol.asyncDispose]();
  });

  const planted: readonly (readonly [agent: string, id: string, expected: RegExp])[] = [
    ["agent-2", "unknown-flag", /agent-2 exits because the agent of Mesos 1\.11\.0 has no flag --nonsense/],
    ["agent-3", "env-version", /agent-3 exits because MESOS_VERSION is in its environment/],
    ["agent-4", "port-taken", /agent-4 cannot listen because another process is using its port 5051/],
    ["agent-5", "killed", /agent-5 was killed from outside \(exit code 137, SIGKILL\)/],
    [
      "agent-6",
      "exits-at-once",
      /agent-6 exits as soon as it starts, with code 3\. Its last line: out of order/,
    ],
    ["agent-7", "work-dir", /agent-7 refuses its work_dir, which belongs to an agent with other hostname/],
    [
      "agent-8",
      "no-docker-cli",
      /agent-8 exits because its Docker containerizer finds no usable docker client/,
    ],
    ["agent-9", "hostname", /agent-9 exits because it cannot resolve its own host name/],
    ["agent-10", "disk-full", /the disk of agent-10 is full/],
    ["agent-2-1", "old-agent", /agent-2-1 of Mesos 0\.28\.3 is ignored by masters of 1\.11\.0/],
  ];
  for (const [agent, id, expected] of planted) {
    it(`diagnoses the fault on ${agent} as "${id}"`, () => {
      const cause = likelyCause(only(evidence, "zookeeper-1", master, agent));
      assert.equal(cause.id, id, cause.text);
      assert.match(cause.text, expected);
    });
  }

  it("identifies declined offers as the cause if a framework declines every offer", async () => {
    const { plan } = cluster;
    const started = new Date().toISOString();
    const address = plan.containers.find((c) => c.key === master)?.address ?? "";
    await using recording = await recorded(cluster);
    assert.ok((await declineOffers(`${address}:5050`, "*", { offers: 2, seconds: 60 })) >= 2);
    await recording.stop();
    const outcome = { code: 1, signal: undefined, timedOut: false };
    const lines = [{ at: started, text: "no suitable offer within 60 s" }];
    const test = { started, ended: new Date().toISOString(), outcome, lines };
    const seen = await gather(jobOf(cluster), { kind: "ready" }, test);
    const cause = likelyCause(only(seen.evidence, "zookeeper-1", master, "agent-1"));
    assert.equal(cause.id, "offers", cause.text);
    assert.match(
      cause.text,
      /the framework picky declined (?:all|\d+ of) \d+ offers and launched nothing\n.*at most cpus:1/,
    );
  });

  it("identifies a failed hostname lookup from the test's output", async () => {
    const failing = async (script: string): Promise<TestEvidence> => {
      const started = new Date().toISOString();
      const testOutput = new TestLines();
      const outcome = await runChild({
        argv: [process.execPath, "-e", script],
        env: {},
        timeout: 60,
        signal: new AbortController().signal,
        log: path.join(cluster.folder, "test.log"),
        onLine: (line) => testOutput.add(line),
      });
      return {
        started,
        ended: new Date().toISOString(),
        outcome,
        lines: testOutput.lines(),
      };
    };
    const healthy = only(evidence, "zookeeper-1", master, "agent-1");
    const lookup = await failing("require('node:dns').lookup('no-such-host.invalid', (e) => { throw e; })");
    const unresolved = likelyCause({ ...healthy, up: { kind: "ready" }, test: lookup });
    assert.equal(unresolved.id, "hostname", unresolved.text);
    assert.match(unresolved.text, /the test cannot resolve the host name no-such-host\.invalid/);
    const plain = await failing("console.log('2 of 3 tasks finished'); process.exitCode = 1;");
    const unknown = likelyCause({ ...healthy, up: { kind: "ready" }, test: plain });
    assert.equal(unknown.id, "unknown");
    assert.match(unknown.text, /^not known\n/);
  });

  it("merges the cluster's events into a timeline", async () => {
    const { out } = jobOf(cluster);
    const kept = await keepEvidence(jobOf(cluster), notReady, undefined, ["out of order"]);
    assert.deepEqual(kept.warnings, []);
    const name = cluster.spec.name;
    const files = readdirSync(out);
    assert.deepEqual(
      [
        "containers.json",
        "engine-events.jsonl",
        "exit-codes.txt",
        "metrics",
        "state",
        "story.txt",
        "zookeeper.txt",
      ].filter((file) => !files.includes(file)),
      [],
    );
    const text = (file: string): string => readFileSync(path.join(out, file), "utf8");
    assert.match(text("zookeeper.txt"), /^\/mesos\/json\.info_\d{10} {2}\{.*"version":"1\.11\.0"/m);
    assert.match(
      text("exit-codes.txt"),
      new RegExp(`^${name}-agent-5: exited, exit code 137, 0 restarts$`, "m"),
    );
    assert.match(text(`${name}-agent-6.log`), /^\S+Z \[secret\]$/m, "secrets are replaced in every file");
    assert.equal((JSON.parse(text("metrics/master-1.json")) as Record<string, number>)["master/elected"], 1);
    assert.ok(text("state/agent-1.json").includes('"attributes"'));
    const story = text("story.txt");
    const at = (pattern: RegExp): number => {
      const found = story.search(pattern);
      assert.ok(found >= 0, `${String(pattern)} is missing from:\n${story}`);
      return found;
    };
    assert.ok(at(/zookeeper-1 +container: starts/) < at(/master-1 +election: Elected as the leading master/));
    assert.ok(at(/Elected as the leading/) < at(/master-1 +registration: Registered agent/));
    assert.ok(at(/Registered agent/) < at(/agent-5 +container: exits with code 137/));
    at(/master-1 +registration: Ignoring registration of agent .* 0\.28\.3/);
    at(/master-1 +offers: Processing DECLINE call/);
    at(/^likely cause: agent-2 exits because/m);
    assert.ok(kept.story.length > 10 && kept.story.length <= 150);
    const order = kept.story.map((event) => event.at);
    assert.deepEqual(order, order.toSorted());
  });

  it("identifies the loopback address as the cause if a scheduler driver listens on 127.0.0.1", async () => {
    const kind = foreignKinds.find(({ name }) => name === "mesos-go-driver");
    assert.ok(kind);
    const address = (key: string): string =>
      cluster.plan.containers.find((container) => container.key === key)?.address ?? "";
    const masters = `zk://${address("zookeeper-1")}:2181/mesos`;
    await using _recording = await recorded(cluster);
    await using driver = new ForeignClient(kind, { cwd: cluster.folder, fifo: "/dev/null", masters });
    const outcome = { code: 1, signal: undefined, timedOut: true };
    // Leave the driver's output out of the diagnosis, because the Java and Go drivers do not log the address
    // they listen on.
    const cause = await eventually("framework at 127.0.0.1", 60, async () => {
      // Ignore earlier events. On a busy machine a master may have lost its ZooKeeper session, which would
      // change the diagnosis.
      const started = new Date().toISOString();
      const test = { started, ended: started, outcome, lines: [] };
      const seen = await gather(jobOf(cluster), { kind: "ready" }, test);
      const found = likelyCause(only(seen.evidence, "zookeeper-1", master, "agent-1"));
      return found.id === "loopback" ? found : undefined;
    });
    assert.match(
      cause.text,
      /bound to 127\.0\.0\.1:\d+, where no master can reach it\n {2}set LIBPROCESS_IP to MESOS_MATRIX_HOST_IP/,
    );
    assert.deepEqual(driver.said("subscribed"), []);
  });

  it("updates its diagnosis as the injected faults change", async () => {
    const resources = "cpus(prod):1;mem(prod):128;disk(prod):10;ports:[31000-31001]";
    const spec = clusterSpec({
      name: uniqueName("why"),
      // With fast timings, a stall would end ZooKeeper sessions, and so add a fault of its own.
      timings: "default",
      masters: { ...clusterSpec().masters, count: 1, flags: { allocation_interval: "200ms" } },
      agents: [agentGroup({ count: 1, resources })],
    });
    await using other = await PlantedCluster.of(spec, run);
    const address = other.plan.containers.find((c) => c.key === master)?.address ?? "";
    const quorum = (argv: readonly string[]): string[] =>
      argv.map((word) => (word.startsWith("--quorum=") ? "--quorum=2" : word));
    await other.start("zookeeper-1");
    await other.start(master, { argv: quorum });
    await other.start("agent-1");
    const look = async (up: UpOutcome, test?: TestEvidence): Promise<Evidence> =>
      (await gather({ plan: other.plan, out: path.join(cluster.folder, spec.name) }, up, test)).evidence;
    await eventually("a master that is waiting for a quorum", 60, async () => {
      const { nodes } = await look(notReady);
      return nodes.find(({ plan }) => plan.role === "master")?.metrics["master/elected"];
    });
    const first = likelyCause(await look(notReady));
    assert.equal(first.id, "quorum", first.text);
    assert.match(first.text, /master-1 runs with quorum 2, but 1 master needs 1/);

    await docker(["rm", "--force", `${spec.name}-${master}`]);
    await other.start(master);
    await eventually("leading master with its agent", 90, async () => {
      const state = await leadingState([`${address}:5050`]);
      return state?.slaves.length === 1 ? state : undefined;
    });
    const started = new Date().toISOString();
    await declineOffers(`${address}:5050`, "*", { offers: 2, seconds: 5 });
    const outcome = { code: undefined, signal: undefined, timedOut: true };
    const test = { started, ended: new Date().toISOString(), outcome, lines: [] };
    const second = likelyCause({ ...(await look({ kind: "ready" }, test)), engine: [] });
    assert.equal(second.id, "no-offer", second.text);
    assert.match(
      second.text,
      /picky can get no offer for a task\n {2}its role is \*, but the CPUs are reserved for prod/,
    );

    await docker(["stop", "--time", "60", `${spec.name}-zookeeper-1`]);
    const remembered = await pastEngineEvents(spec.name, "unix:///var/run/docker.sock");
    assert.ok(
      remembered.some(
        ({ node, action, exitCode }) => node === "zookeeper-1" && action === "die" && exitCode === 143,
      ),
      "the engine reports past events even without a listener",
    );
    const third = await look({ kind: "ready" }, test);
    const cause = likelyCause(third);
    assert.equal(cause.id, "zookeeper-down", cause.text);
    assert.match(cause.text, /ZooKeeper is down: zookeeper-1 \(exit code 143\)/);
    assert.ok(
      storyOf(third).some(({ source, text }) => source === "zookeeper-1" && text.includes("exits with code")),
    );
  });

  it("warns of a running agent that does not answer @soak", async () => {
    const agent = `${cluster.spec.name}-agent-1`;
    await docker(["kill", "--signal", "STOP", agent]);
    try {
      const { warnings } = await gather(jobOf(cluster), { kind: "ready" }, undefined);
      assert.ok(
        warnings.includes("the state of agent-1 could not be saved: no answer in time"),
        warnings.join("\n"),
      );
    } finally {
      await docker(["kill", "--signal", "CONT", agent]);
    }
  });
});

function jobOf({ spec, plan, folder }: PlantedCluster): Parameters<typeof gather>[0] {
  return { plan, out: path.join(folder, spec.name) };
}

/** Starts recording into the folder that `gather` reads. */
async function recorded(cluster: PlantedCluster): Promise<Recording> {
  const { plan, out } = jobOf(cluster);
  mkdirSync(out, { recursive: true });
  const recorder = await prepareRecorder(undefined, quietOptions);
  const recording = recordExchange(plan, { recorder, secrets: [], file: path.join(out, exchangeFile) });
  await recording.begin();
  return recording;
}
