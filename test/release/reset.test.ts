import assert from "node:assert/strict";
import { existsSync, readFileSync, rmSync } from "node:fs";
import { ACL, type Client } from "node-zookeeper-client";
import { zookeeperTree } from "../../automation/observation/evidence/zookeeper-tree";
import { docker } from "../../core/engine/docker";
import { containerProcesses, inspectContainers, listContainers } from "../../core/engine/docker-queries";
import { inZookeeper } from "../../core/connection/zookeeper-session";
import { TestScheduler } from "../helpers/scheduler";
import { until } from "../helpers/until";
import { writeNode } from "../helpers/zookeeper-client";
import { Project } from "../helpers/warm-project";
import { patient, reportOf } from "../helpers/harness";

describe("the containers that outlast a reset", function () {
  this.timeout(900_000);
  let project: Project;
  let cluster = "";
  let zookeeper = "";
  let server = "";
  const inspect = async (name: string) => (await inspectContainers([name]))[0] ?? assert.fail(`no ${name}`);
  const addressOf = async (name: string): Promise<string> =>
    Object.values((await inspect(name)).NetworkSettings.Networks ?? {})[0]?.IPAddress ?? "";
  const recorders = async (): Promise<string[]> => {
    const label = [`mesos-matrix.cluster=${cluster}`, "mesos-matrix.role=recorder"];
    return (await listContainers({ label })).map(({ name }) => name).sort();
  };
  const subscribe = async (name: string): Promise<void> => {
    const host = await addressOf(`${cluster}-master-1`);
    (await TestScheduler.subscribe({ host, port: 5050 }, { name }))[Symbol.dispose]();
  };
  const change = (call: (client: Client, done: (error?: Error | null) => void) => void): Promise<void> =>
    inZookeeper(
      server,
      60,
      (client) =>
        new Promise((resolve, reject) => call(client, (error) => (error ? reject(error) : resolve()))),
    );

  /** Does something while a test runs on the warm cluster, and waits for the reset. */
  async function during(action: () => Promise<unknown>, exitCode = 0) {
    const file = (name: string): string => project.scratch.at(name);
    for (const name of ["go", "started"]) rmSync(file(name), { force: true });
    const before = await inspect(zookeeper);
    const run = project.cli("run", "matrix.yaml", "--reuse", "--json", "--out", "runs");
    await until("the start of the test", () => existsSync(file("started")) || undefined, 180);
    await action().finally(() => project.scratch.file("go", `${exitCode}`));
    const { stdout, stderr } = await run;
    assert.notEqual(stdout, "", stderr);
    const report = reportOf(stdout);
    const [cell] = report.cells;
    assert.deepEqual([cell?.reused, cell?.verdict], [true, exitCode === 0 ? "passed" : "failed"]);
    await project.reaches(cluster, "ready");
    const read = (name: string): string =>
      readFileSync(file(`runs/${report.run}/${cell?.evidence.find((one) => one.endsWith(name))}`), "utf8");
    return { read, keptZookeeper: (await inspect(zookeeper)).Id === before.Id };
  }

  before(async () => {
    project = new Project();
    project.write({
      command: ["sh", "-c", 'touch started; until [ -s go ]; do sleep 0.1; done; exit "$(cat go)"'],
      test: { framework: false, timeout: "5m" },
      cluster: { timings: "default", masters: { flags: patient } },
    });
    project.scratch.file("go", "0");
    cluster = (await project.run())[0].cluster ?? "";
    await project.reaches(cluster, "ready");
    zookeeper = `${cluster}-zookeeper-1`;
    server = `${await addressOf(zookeeper)}:2181`;
  });
  after(() => project[Symbol.asyncDispose]());

  it("include an emptied ZooKeeper, whose earlier log is not shown", async () => {
    const isKept = async (): Promise<boolean> =>
      (await during(() => writeNode(server, "/mesos/messy/node", "left behind"))).keptZookeeper;
    // Another test's container may vanish before it is inspected, which is reason enough for a replacement.
    assert.ok((await isKept()) || (await isKept()) || (await isKept()));
    const tree = (await zookeeperTree(server, 60)).join("\n");
    assert.doesNotMatch(tree, /messy/);
    assert.equal(tree.match(/json\.info_/g)?.length, 1, tree);
    assert.match(await docker(["logs", zookeeper], { both: true }), /binding to port/);
    const logs = await project.cli("logs", cluster);
    assert.equal(logs.code, 0, logs.stderr);
    assert.doesNotMatch(logs.stdout, /binding to port/);
    const { read } = await during(() => Promise.resolve(), 1);
    assert.doesNotMatch(read("zookeeper-1.log"), /binding to port/);
  });

  it("include recorders that capture only during a test", async () => {
    const waiting = await recorders();
    assert.deepEqual(waiting, [`${cluster}.recorder.host`, `${cluster}.recorder.master-1`]);
    const { Id } = await inspect(`${cluster}.recorder.host`);
    await during(() => subscribe("earlier-framework"));
    for (const name of waiting) assert.equal((await containerProcesses(name)).length, 1, name);
    const { read } = await during(async () => {
      assert.deepEqual(await recorders(), waiting);
      await subscribe("later-framework");
    });
    assert.match(read("exchange.jsonl"), /later-framework/);
    assert.doesNotMatch(read("exchange.jsonl"), /earlier-framework|"gap"/);
    assert.equal((await inspect(`${cluster}.recorder.host`)).Id, Id);
  });

  it("are not needed for recording, if one has stopped or its master restarts", async () => {
    await docker(["kill", `${cluster}.recorder.host`]);
    const { read } = await during(async () => {
      await docker(["restart", "--time", "0", `${cluster}-master-1`]);
      await until(
        "a recorder for the restarted master",
        async () => (await recorders()).length === 4 || undefined,
      );
      await until(
        "a subscription",
        () =>
          subscribe("after-restart").then(
            () => true,
            () => undefined,
          ),
        120,
      );
    });
    assert.match(read("exchange.jsonl"), /after-restart/);
    assert.equal((await inspect(`${cluster}.recorder.host`)).State.Status, "running");
  });

  const beside = async (...options: string[]): Promise<string> =>
    docker(["run", "--rm", ...options, "--entrypoint", "sleep", (await inspect(zookeeper)).Image, "1"]);
  const traces: Record<string, () => Promise<unknown>> = {
    "created a znode and deleted it": async () => {
      await writeNode(server, "/messy", "");
      await change((client, done) => client.remove("/messy", -1, done));
    },
    "wrote to the root": () => change((client, done) => client.setData("/", Buffer.from("messy"), done)),
    "changed the root's ACL": () => change((client, done) => client.setACL("/", ACL.OPEN_ACL_UNSAFE, done)),
    "protected Mesos' znodes": () =>
      change((client, done) => client.setACL("/mesos", ACL.READ_ACL_UNSAFE, done)),
    "set a quota": () => writeNode(server, "/zookeeper/quota/mesos/zookeeper_limits", "count=9,bytes=-1"),
    "left a client connected": () =>
      new Promise<void>((resolve) => {
        void inZookeeper(server, 600, (client) => {
          resolve();
          return new Promise<void>((lost) => client.once("disconnected", lost));
        });
      }),
    "sent thousands of requests": () =>
      change((client, done) => {
        for (let i = 0; i < 2000; i++) client.getData("/", () => undefined);
        client.getData("/", done);
      }),
    "ran a command in it": () => docker(["exec", zookeeper, "touch", "/messy"]),
    "copied a file into it": () => docker(["cp", project.scratch.file("messy", ""), `${zookeeper}:/messy`]),
    "paused it": () => docker(["pause", zookeeper]).then(() => docker(["unpause", zookeeper])),
    "joined its network namespace": () => beside("--network", `container:${zookeeper}`),
    "mounted its volume": () => beside("--network", "none", "--volumes-from", zookeeper),
  };
  for (const [what, action] of Object.entries(traces))
    it(`do not include ZooKeeper if the test ${what} @soak`, async () => {
      assert.equal((await during(action)).keptZookeeper, false);
    });
});
