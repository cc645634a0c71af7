import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { parse } from "yaml";
import { docker } from "../../core/engine/docker";
import { stackNames } from "../../core/pulumi/stack-folder";
import { read } from "../helpers/docs/pages";
import { cli, type Ended, root, succeeds, uniqueName } from "../helpers/harness";
import { inOrder, standsAlone } from "../helpers/in-order";
import { Project } from "../helpers/library-project";

describe("a user's own program @long", function () {
  this.timeout(600_000);
  inOrder(this);
  const name = uniqueName("own");
  const { config } = parse(read("Pulumi.dev.yaml")) as { config: Record<string, object> };
  // With TLS, a cluster has the command that removes its keys, which `prepareCluster` declares outside the component.
  const settings = (more: object = {}): string =>
    JSON.stringify({ ...config["mesos-matrix:cluster"], tls: true, ...more });
  const cluster = (more: object = {}): string => `new mesos.Cluster("ci", ${settings({ name, ...more })});`;
  let project: Project;

  const write = (body: string): void => {
    const library = JSON.stringify(path.join(root, "dist/components/index.js"));
    project.file("index.js", `const mesos = require(${library}); module.exports = async () => { ${body} };`);
  };
  const preview = async (body: string, expected: number, ...options: string[]): Promise<Ended> => {
    write(body);
    const place = { cwd: project.path, env: { PULUMI_BACKEND_URL: `file://${project.path}` }, seconds: 300 };
    const ended = await cli(
      ["preview", "--stack", "organization/shop/dev", "--detailed-exitcode", ...options],
      place,
    );
    assert.equal(ended.code, expected, ended.stdout + ended.stderr);
    return ended;
  };
  /** Runs a command on the program's cluster, in its project. */
  const command = async (expected: number, verb: string, ...args: string[]): Promise<string> => {
    const place = { cwd: project.path, env: { PULUMI_BACKEND_URL: `file://${project.path}` }, seconds: 300 };
    const { code, stdout, stderr } = await cli([verb, name, ...args], place);
    assert.equal(code, expected, stdout + stderr);
    return stdout + stderr;
  };

  before(async () => {
    project = new Project(name);
    await project.must("stack", "init", "dev");
    // This declares the resources that `MesosCluster` did up to 0.10.0.
    write(
      `require(${JSON.stringify(path.join(root, "dist/components/cluster.js"))})
        .plannedCluster("ci", await mesos.prepareCluster(mesos.clusterSpec(${settings()}, "${name}"), { run: "${name}" }));`,
    );
    await project.must("up", "--yes", "--skip-preview");
  });
  after(async () => {
    await project.must("destroy", "--yes", "--skip-preview");
    project[Symbol.dispose]();
  });

  it("changes only the component's inputs when it moves from prepareCluster to Cluster", async () => {
    write(cluster());
    assert.match(
      await project.must("up", "--yes", "--skip-preview"),
      /Resources:\s+~ 1 updated\s+\d+ unchanged/,
    );
    await project.must("up", "--yes", "--skip-preview", "--expect-no-changes");
  });

  it("keeps its labels when its settings begin to carry the stack's run and expiry", async () => {
    write(cluster({ ownership: { run: "other", expires: "2100-01-01T00:00:00Z" } }));
    await project.must("preview", "--expect-no-changes");
  });

  it("has a diff of at most 150 lines for another version, which names both", async () => {
    write(cluster({ mesos: { version: "1.8.1", image: "apache" } }));
    const diff = await project.must("preview", "--diff");
    assert.match(diff, /version *: "1\.11\.0" => "1\.8\.1"/);
    assert.ok(diff.split("\n").length <= 150, diff);
  });

  it("gets a preview of each cluster, with its dangers, and of its other resources", async () => {
    const { stdout } = await preview(
      `${cluster({ agents: [{ count: 2, resources: "cpus:2;mem:512", attributes: { rack: "a" } }] })}
      new mesos.Cluster("second", ${settings({ name: `${name}-b`, confirm: ["tasks-lost"] })});
      new (require("@pulumi/command").local.Command)("update", { create: "true" });`,
      11,
    );
    assert.match(stdout, new RegExp(`^! ${name}: Update the agents .*resources cpus:1 -> cpus:2`, "m"));
    assert.match(stdout, new RegExp(`^\\* ${name}-b: Create a cluster`, "m"));
    assert.match(stdout, /other resources \(update added\)/);
    assert.doesNotMatch(stdout, /incomplete information/);
  });

  it("gets a preview without a change @soak", async () => {
    assert.match((await preview(cluster(), 0)).stdout, /against what is deployed: no change$/m);
  });

  it("gets a danger for a cluster that it no longer declares @soak", async () => {
    const { stdout } = await preview("", 11);
    assert.match(stdout, /the cluster is removed or renamed[^]*tasks-lost/);
    assert.doesNotMatch(stdout, /incomplete information/);
  });

  it("gets its wrong arguments as problems, and from Pulumi without a stack trace @soak", async () => {
    const problem = /Cluster "ci": masters\.count: /;
    assert.match((await preview(cluster({ masters: { count: 0 } }), 2)).stdout, problem);
    const { stdout, stderr } = await project.start("preview").ended;
    assert.match(stdout + stderr, problem);
    assert.doesNotMatch(stdout + stderr, /^ +at |unhandled/m);
  });

  it("has a cluster whose leader `kill` restarts, but which only Pulumi upgrades", async () => {
    assert.match(await command(0, "kill", "leader"), /^master-1 was killed/);
    assert.match(await command(0, "wait"), /^to remove: +\S*bin\/pulumi destroy --stack dev$/m);
    assert.match(await command(0, "logs", "leader"), /Elected as the leading[^]*Elected as the leading/);
    assert.ok(!stackNames().includes(name), "the cluster must not get a folder among the CLI's stacks");
    assert.match(await command(3, "upgrade", "--to", "1.8.1"), /and run .*pulumi up --stack /);
  });

  it("gets a warning for a missing node, but none for a restarted node", async () => {
    write(cluster());
    const up = (...options: string[]): Promise<string> => project.must("up", "--yes", ...options);
    // The master was killed above.
    assert.doesNotMatch(await up("--expect-no-changes"), /restarted|up --refresh/);
    await docker(["rm", "--force", `${name}-agent-1`]);
    assert.match(await project.must("preview"), /agent-1 of \S+ is down\s+create it again with: .*--refresh/);
    assert.doesNotMatch(await up("--refresh"), /is down|up --refresh/);
  });

  it("has nothing to change after `drill` and `start`", async () => {
    const drill = await command(0, "drill", "agent-partitioned", "--when", "now", "--for", "2s");
    assert.match(drill, /agent-partitioned/);
    await docker(["kill", `${name}-agent-1`]);
    assert.match(await command(0, "start"), /started agent-1; \S+ is ready/);
    write(cluster());
    await project.must("up", "--yes", "--skip-preview", "--expect-no-changes");
  });

  describe("with an unknown setting", function () {
    standsAlone(this);

    it("gets its cluster reported as unknown, not as deleted", async () => {
      const timings =
        'new (require("@pulumi/command").local.Command)("source", { create: "printf fast" }).stdout';
      const { stdout } = await preview(
        `new mesos.Cluster("ci", { ...${settings({ name })}, timings: ${timings} });`,
        10,
      );
      assert.match(stdout, /^stack .*: 1 cluster unknown until the update; losses cannot be ruled out$/m);
      assert.doesNotMatch(stdout, /delete|remove|^! /im);
    });
  });
});

describe("a user's own program that was never deployed", function () {
  this.timeout(300_000);
  const library = JSON.stringify(path.join(root, "dist/components/index.js"));
  const mesos = { version: "1.11.0", image: "apache" };
  let project: Project;
  const preview = (cwd: string, ...args: string[]): Promise<Ended> =>
    cli(["preview", ...args], { cwd, env: { PULUMI_BACKEND_URL: `file://${project.path}` }, seconds: 250 });
  const write = (body: string, cluster: object = { mesos }): void => {
    project.file("index.js", `const { Cluster, readStackSettings } = require(${library}); ${body}`);
    project.file(
      "Pulumi.dev.yaml",
      `${salt}config: ${JSON.stringify({ "mesos-matrix:cluster": cluster })}\n`,
    );
  };
  let salt: string;

  before(async () => {
    project = new Project(uniqueName("new"));
    await project.must("stack", "init", "dev");
    salt = readFileSync(project.at("Pulumi.dev.yaml"), "utf8");
  });
  after(() => project[Symbol.dispose]());

  it("is run by preview --stack, although the stack's config describes a cluster", async () => {
    write(
      `new Cluster("ci", { ...readStackSettings(), name: "${project.cluster}", masters: { count: 3 } });`,
    );
    const stdout = await succeeds(preview(project.path, "--stack", "dev"));
    assert.match(stdout, /Create a cluster .* with 3 masters/);
  });

  it("passes its first preview if a Command has yet to build the cluster's mounted folder", async () => {
    const containers = { web: { image: "busybox", volumes: ["./built:/site"] } };
    write(`const build = new (require("@pulumi/command").local.Command)("build", { create: "mkdir built" });
      new Cluster("ci", ${JSON.stringify({ mesos, containers })}, { dependsOn: [build] });`);
    // From another folder, the config's path names the project.
    const stdout = await succeeds(preview(root, project.at("Pulumi.dev.yaml")));
    assert.match(stdout, /: 1 cluster unknown until the update/);
  });

  it("gets the problems of its config with their lines @long", async () => {
    write('new Cluster("ci", readStackSettings());', { mesos, masters: { count: 0 } });
    const { code, stdout, stderr } = await preview(project.path, "--stack", "dev", "--format", "annotations");
    assert.equal(code, 2, stdout + stderr);
    assert.match(stdout, /^::error file=.*Pulumi\.dev\.yaml,line=\d+::.*masters\.count/);
  });
});
