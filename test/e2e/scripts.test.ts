import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import {
  type ClusterSettings,
  destroyCluster,
  previewCluster,
  startCluster,
  upCluster,
} from "../../automation/library/automation";
import { codeBlocks, read, section } from "../helpers/docs/pages";
import { until } from "../helpers/until";
import {
  cli,
  clustersIn,
  labelled,
  root,
  type Running,
  Scratch,
  start,
  succeeds,
  uniqueName,
} from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";
import { needsClusters } from "../helpers/needs";

const settings: ClusterSettings = { mesos: { version: "1.11.0", image: "apache" }, timings: "fast" };
const objectsOf = (name: string): Promise<string[]> => labelled(`mesos-matrix.cluster=${name}`);

function runScript(project: Scratch, code: string): Running {
  mkdirSync(project.at("node_modules"));
  symlinkSync(root, project.at("node_modules", "mesos-matrix"));
  return start([process.execPath, project.file("script.mjs", code)], { cwd: project.path });
}

async function stateOf(address = ""): Promise<{ pid: string; activated_slaves: number }> {
  const response = await fetch(`http://${address}/state`, { redirect: "error" });
  return (await response.json()) as { pid: string; activated_slaves: number };
}

describe("the manual's script for a matrix", () => {
  const [script = ""] = codeBlocks(section(read("docs/library.md"), "Script a matrix"), "js");

  it("shows a failed cell, and exits with 5", async () => {
    using project = new Scratch();
    project.file("matrix.yaml", matrixFile({ command: ["false"] }));
    const { code, stdout, stderr } = await runScript(project, script).ended;
    assert.equal(code, 5, stderr);
    assert.match(stderr, /mesos=1\.11\.0/);
    assert.match(stdout, /mesos=1\.11\.0 +failed/);
  });

  needsClusters(2).it("names a script's option for confirming a lead @long", async () => {
    using project = new Scratch();
    const command = ["node", path.join(root, "examples", "deploy-web.js")];
    project.file("matrix.yaml", matrixFile({ command, versions: ["1.4.3", "1.11.0"] }));
    const { stdout } = await runScript(project, script).ended;
    assert.match(stdout, /to confirm it: runMatrix\(matrix, \{ retry: 1 \}\)/);
    assert.doesNotMatch(stdout, /--retry/);
  });

  it("removes its cluster on Ctrl-C, and then exits with 130 @soak", async () => {
    using project = new Scratch();
    project.file("matrix.yaml", matrixFile({ command: ["sh", "-c", "touch began; sleep 300"] }));
    const out = project.at(".mesos-matrix", "runs");
    const running = runScript(project, script);
    await until("the test begins", () => existsSync(project.at("began")) || undefined, 200);
    assert.equal((await clustersIn(out)).length, 1);
    running.child.kill("SIGINT");
    const { code, stderr } = await running.ended;
    assert.equal(code, 130, stderr);
    assert.deepEqual(await clustersIn(out), []);
  });
});

describe("startCluster", () => {
  it("tests the cell's cluster with useCell, and leaves it ready for the next call @long", async () => {
    using project = new Scratch();
    const test = `import assert from "node:assert/strict";
      import { withCluster } from "mesos-matrix/automation";
      const inCell = (work) => withCluster({ mesos: "1.11.0" }, work, { useCell: true });
      await inCell(async (cluster) => {
        await cluster.killNode("agent-1");
        assert.match(await cluster.logs("leader"), /Version: 1\\.4\\.3/);
        assert.equal(cluster.env.MESOS_MATRIX_OUT, await cluster.saveEvidence());
      });
      const state = await inCell(async ({ leaderUrl }) => (await fetch(leaderUrl + "/state")).json());
      assert.deepEqual([state.version, state.activated_slaves], ["1.4.3", 1]);`;
    const command = ["node", project.file("test.mjs", test)];
    project.file("matrix.yaml", matrixFile({ command, versions: ["1.4.3"], test: { framework: false } }));
    const [script = ""] = codeBlocks(section(read("docs/library.md"), "Script a matrix"), "js");
    await succeeds(runScript(project, script).ended);
  });

  it("keeps a killed leader down, follows the new one, and stops with its scope @long", async () => {
    const cluster = await startCluster({ ...settings, name: uniqueName("hooks"), masters: { count: 3 } });
    {
      await using _stopped = cluster;
      const first = cluster.endpoints.leader;
      const { killed, leader } = await cluster.killNode("leader");
      assert.deepEqual([killed, leader], [first.key, cluster.endpoints.leader.key]);
      assert.notEqual((await stateOf(cluster.env.MESOS_MATRIX_MASTER)).pid, `master@${first.address}`);
      await assert.rejects(cluster.killNode(killed), { name: "PreconditionError" });
      assert.equal((await cluster.killNode("leader")).leader, undefined, "the quorum is lost");
      await cluster.startNode();
      assert.equal((await stateOf(cluster.env.MESOS_MATRIX_MASTER)).activated_slaves, 1);
      assert.match(await cluster.logs(), /^master-\d \| .*Elected as the leading master/m);
      assert.equal((await cluster.logs("agent-1", { tail: 1 })).split("\n").length, 2);
    }
    assert.deepEqual(await objectsOf(cluster.name), []);
    await cluster.stop();
    await assert.rejects(cluster.logs(), /has been stopped/);
  });

  it("restarts its only master, and saves evidence in the given folder @soak", async () => {
    using project = new Scratch();
    await using cluster = await startCluster({ ...settings, name: uniqueName("single") });
    await cluster.killNode("leader");
    assert.deepEqual([cluster.endpoints.leader.published], [undefined]);
    await assert.rejects(cluster.killNode("master-1"), /start it with startNode\("master-1"\)/);
    await cluster.startNode("master-1");
    assert.equal((await stateOf(cluster.endpoints.leader.published)).activated_slaves, 1);
    assert.ok((await fetch(`${cluster.leaderUrl}/health`)).ok);
    await assert.rejects(cluster.saveEvidence(), /no folder was given/);
    assert.ok(existsSync(path.join(await cluster.saveEvidence(project.path), "cluster.json")));
  });

  it("keeps a secured cluster's secrets out of its evidence, also those that the test wrote @soak", async () => {
    using project = new Scratch();
    const user = uniqueName("planted");
    const acls = JSON.stringify({ run_tasks: [{ principals: { values: [user] }, users: { type: "NONE" } }] });
    await using cluster = await startCluster({
      ...settings,
      name: uniqueName("secured"),
      tls: true,
      authentication: true,
      masters: { flags: { acls: { secret: { file: project.file("acls.json", acls) } } } },
    });
    const { MESOS_MATRIX_OUT: out = "", MESOS_MATRIX_SECRET: password = "" } = cluster.env;
    const key = execFileSync(
      "docker",
      ["exec", `${cluster.name}-master-1`, "sh", "-c", 'cat "$LIBPROCESS_SSL_KEY_FILE"'],
      { encoding: "utf8" },
    );
    const basic = btoa(`test:${password}`);
    writeFileSync(
      path.join(out, "test.txt"),
      `kept ${JSON.stringify(cluster.env)}\nAuthorization: Basic ${basic}\n${acls}\n${key}`,
    );
    writeFileSync(path.join(out, "test.bin"), Buffer.of(0, 255, 10));
    const framework = await start([process.execPath, path.join(root, "examples/node-framework/main.js")], {
      env: cluster.env,
    }).ended;
    assert.equal(framework.code, 0, framework.stderr);

    const parent = project.at("evidence");
    const [first, second] = await Promise.all([cluster.saveEvidence(parent), cluster.saveEvidence(parent)]);
    assert.match(readFileSync(path.join(first, "story.txt"), "utf8"), /TASK_FINISHED/);
    assert.match(readFileSync(path.join(first, "test.txt"), "utf8"), /^kept /);
    assert.deepEqual(readFileSync(path.join(first, "test.bin")), Buffer.of(0, 255, 10));
    const secrets = Object.entries({ password, basic, acls, key: key.split("\n")[2]! });
    const leaks = readdirSync(parent, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .flatMap(({ parentPath, name }) => {
        const text = readFileSync(path.join(parentPath, name), "utf8");
        return secrets.flatMap(([kind, secret]) => (text.includes(secret) ? `${kind} in ${name}` : []));
      });
    assert.deepEqual(leaks, []);
    assert.notEqual(first, second, "each call has its own folder");
  });

  it("lets a script exit that never stops its cluster, and then removes the cluster @soak", async () => {
    using project = new Scratch();
    const script = `import { startCluster } from "mesos-matrix/automation";
      const cluster = await startCluster(${JSON.stringify({ ...settings, name: uniqueName("left") })}, { evidence: "evidence" });
      process.stdout.write(cluster.name);`;
    const { code, stdout: name, stderr } = await runScript(project, script).ended;
    assert.equal(code, 0, stderr);
    assert.match(name, /left/);
    await until("the cluster is gone", async () => (await objectsOf(name)).length === 0 || undefined, 120);
  });
});

describe("a script's lasting cluster", () => {
  const name = uniqueName("lasting");
  const withAgents = (count: number): ClusterSettings => ({ ...settings, name, agents: [{ count }] });
  after(() => destroyCluster(name));

  it("is created, shrinks only when the previewed danger is confirmed, and is destroyed @long", async () => {
    const { endpoints, leaderUrl } = await upCluster(withAgents(2));
    assert.ok((await fetch(`${leaderUrl}/health`)).ok);
    assert.equal((await stateOf(endpoints.leader.published)).activated_slaves, 2);
    assert.deepEqual((await upCluster(withAgents(2))).changes, []);
    // Without a file, `upgrade` must not fall back on the default cluster.
    assert.match((await cli(["upgrade", name, "--to", "1.10.0", "--plan"])).stderr, /cannot find the file/);

    const { dangers, text } = await previewCluster(withAgents(1));
    assert.deepEqual(
      dangers.map(({ id }) => id),
      ["tasks-lost"],
    );
    assert.match(text, /agent-2/);
    await assert.rejects(upCluster(withAgents(1)), { name: "DangerError", dangers });
    assert.ok((await objectsOf(name)).includes(`${name}-agent-2`));
    await upCluster(withAgents(1), { confirm: ["tasks-lost"] });
    assert.ok(!(await objectsOf(name)).includes(`${name}-agent-2`));

    assert.deepEqual([await destroyCluster(withAgents(1)), await destroyCluster(name)], [true, false]);
    assert.deepEqual(await objectsOf(name), []);
  });
});
