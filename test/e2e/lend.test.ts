import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { readRecord } from "../../core/records/cluster-record";
import { docker } from "../../core/engine/docker";
import { eventually } from "../helpers/mesos";
import { Project } from "../helpers/warm-project";
import { Borrower } from "../helpers/borrower";
import { clusterText, labelled, succeeds, uniqueName } from "../helpers/harness";

const mesos = { version: "1.11.0", image: "apache" };

function clusterFile(project: Project, cluster: object, name = uniqueName("lend")): string {
  const content = clusterText(cluster, name);
  return project.scratch.file("my cluster.yaml", content);
}

/** Waits without running any command of ours. */
async function disappears(project: Project, name: string): Promise<void> {
  await eventually(`${name} is gone`, 90, async () => {
    const left = await labelled(`mesos-matrix.cluster=${name}`);
    return (left.length === 0 && project.inState(() => readRecord(name)) === undefined) || undefined;
  }).catch(async (error: unknown) => {
    await project.cli("down", name);
    throw error;
  });
}

describe("a lent cluster", function () {
  this.timeout(400_000);

  it("is removed if the borrower's process group is killed while it starts", async () => {
    await using project = new Project();
    using lend = new Borrower(project, ["mesos-matrix", "lend", clusterFile(project, { mesos })]);
    const name = await lend.prints(/^starting (\S+)$/m);
    await lend.prints(/^\d\/3 containers$/m);
    lend.signalGroup("SIGKILL");
    assert.equal((await lend.ended).stdout, "");
    await disappears(project, name);
  });

  it("has an owner and an expiry, is held against down, and is removed after Ctrl-C in withCluster", async () => {
    await using project = new Project();
    const script = project.scratch.file(
      "script.js",
      `const { clusterSpec, withCluster } = require(${JSON.stringify(require.resolve("../../automation/library/automation"))});
      withCluster(clusterSpec(${JSON.stringify({ mesos, ttl: "2h" })}, "${uniqueName("lend")}"), ({ env }) => {
        console.log("got", env.MESOS_MATRIX_CLUSTER, env.MESOS_MATRIX_OUT);
        return new Promise(() => process.stdin.resume());
      });`,
    );
    using test = new Borrower(project, [process.execPath, script]);
    const [name = "", out = ""] = (await test.prints(/^got (.+)\n/m)).split(" ");
    const listed = await project.listed(name);
    assert.match(listed?.owner ?? "", new RegExp(`^${test.child.pid}\\.`));
    assert.equal(Math.round((Date.parse(listed?.expires ?? "") - Date.now()) / 3_600_000), 2);
    const down = await project.cli("down", name);
    assert.equal(down.code, 3, down.stderr);
    assert.match(down.stderr, new RegExp(`in use by process ${test.child.pid} for a test`));

    test.signalGroup("SIGINT");
    await disappears(project, name);
    assert.throws(() => readdirSync(out), /ENOENT/);
  });

  it("reports that it did not become ready, saves the evidence, and is not kept warm @soak", async () => {
    await using project = new Project();
    const file = clusterFile(project, { mesos, masters: { env: { MESOS_LOGGING_LEVEL: "LOUD" } } });
    using lend = new Borrower(project, ["mesos-matrix", "lend", file, "--reuse", "--evidence", "why"]);
    const name = await lend.prints(/^starting (\S+)$/m);
    const { code, stdout, stderr } = await lend.ended;
    assert.equal(code, 4, stderr);
    const { error, exitCode } = JSON.parse(stdout) as { error: string; exitCode: number };
    assert.equal(exitCode, 4);
    assert.match(error, /LOUD/);
    const folder = /^evidence: (.+)$/m.exec(error)?.[1] ?? "";
    assert.equal(path.dirname(folder), project.scratch.at("why"));
    assert.match(readFileSync(path.join(folder, `${name}-master-1.log`), "utf8"), /LOUD/);
    assert.deepEqual([await labelled(`mesos-matrix.cluster=${name}`), project.clusters()], [[], []]);
  });

  it("is not started if standard input is closed", async () => {
    await using project = new Project();
    const { code, stdout, stderr } = await project.cli("lend", clusterFile(project, { mesos }));
    assert.equal(code, 2, stderr);
    assert.match(
      (JSON.parse(stdout) as { error: string }).error,
      /before the cluster was ready\ngive lend a pipe/,
    );
    assert.doesNotMatch(stderr, /starting/);
  });
});

describe("the lifetime of a cluster from up", function () {
  this.timeout(400_000);
  const hoursLeft = async (project: Project, name: string): Promise<number> =>
    Math.round((Date.parse((await project.listed(name))?.expires ?? "") - Date.now()) / 3_600_000);

  it("follows --ttl, whether up replaces a killed command's cluster or extends an existing one @long", async () => {
    await using project = new Project();
    const name = uniqueName("ttl");
    const file = clusterFile(project, { mesos, ttl: "1h" }, name);
    const waits = ["sh", "-c", "echo running $$; exec sleep 600"];
    using up = new Borrower(project, ["mesos-matrix", "up", file, "--ttl", "3h", "--", ...waits]);
    try {
      await up.prints(/^running/m);
      assert.equal(await hoursLeft(project, name), 3);
      up.killTree();
      await up.ended;
      const wouldRemove = async (): Promise<string> => (await project.cli("gc", name, "--dry-run")).stdout;
      assert.match(await wouldRemove(), /is dead/);

      const containers = () => docker(["ps", "--quiet", "--filter", `label=mesos-matrix.cluster=${name}`]);
      const upFor = async (hours: number): Promise<string> => {
        await succeeds(project.cli("up", file, "--ttl", `${hours}h`));
        assert.equal(await hoursLeft(project, name), hours);
        assert.match(await wouldRemove(), /: stays: /);
        return containers();
      };
      const abandoned = await containers();
      const replaced = await upFor(5);
      assert.notEqual(replaced, abandoned);
      assert.equal(await upFor(7), replaced);
    } finally {
      await project.cli("down", name);
    }
  });

  it("can be limited later if the cluster has no ttl @soak", async () => {
    await using project = new Project();
    const name = uniqueName("ttl");
    const file = clusterFile(project, { mesos }, name);
    try {
      assert.equal((await project.cli("up", file)).code, 0);
      const { code, stderr } = await project.cli("up", file, "--ttl", "1h");
      assert.equal(code, 0, stderr);
      assert.match(stderr, / lives until /);
    } finally {
      await project.cli("down", name);
    }
  });
});
