import assert from "node:assert/strict";
import { readFileSync, rmSync } from "node:fs";
import { labelled, uniqueName } from "../helpers/harness";
import { inOrder } from "../helpers/in-order";
import { fails, library, Project, succeeds } from "../helpers/library-project";

/** One command for each of the cluster's outputs, which logs its creation and deletion. */
const dependents = `
const values = {
  ...Object.fromEntries(Object.entries(cluster).filter(([key, one]) => key !== "urn" && pulumi.Output.isInstance(one))),
  containers: cluster.containers["master-1"].id,
  network: cluster.network.name,
  firstAgent: cluster.containers["agent-1"].id,
};
const running = 'docker ps --quiet --filter label=mesos-matrix.role=master --filter label=mesos-matrix.cluster=$CLUSTER | grep -q .';
for (const [key, value] of Object.entries(values))
  new Command(key, {
    create: \`\${running} && echo +\${key} >>log\`,
    delete: \`\${running} && echo -\${key} >>log\`,
    environment: { CLUSTER: settings.name },
    triggers: [pulumi.jsonStringify([value])],
  });
cluster.clusterName.apply((name) => require("child_process").execSync(\`docker ps --quiet --filter label=mesos-matrix.cluster=\${name} >early\`));
exports.values = pulumi.secret(values);`;

describe("the resources that use a Cluster", function () {
  inOrder(this);
  this.timeout(600_000);
  let project: Project;
  const agent = (mem: number): object => ({ resources: `cpus:1;mem:${mem}` });

  function write(settings: object, options = "{}"): void {
    const all = { name: project.cluster, mesos: { version: "1.8.1", image: "apache" }, authentication: true };
    const lines = [
      'const pulumi = require("@pulumi/pulumi"), { Command } = require("@pulumi/command").local;',
      `const settings = ${JSON.stringify({ ...all, timings: "fast", agents: [agent(64)], ...settings })};`,
      'const team = (opts) => new pulumi.ComponentResource("team:index:Environment", "dev", {}, opts);',
      `const cluster = new (require(${JSON.stringify(library)}).Cluster)("ci", settings, ${options});`,
    ];
    project.file("index.js", [...lines, dependents].join("\n"));
  }

  function takeLog(): string[] {
    const file = project.at("log");
    const lines = readFileSync(file, { encoding: "utf8", flag: "a+" }).match(/.+/g) ?? [];
    rmSync(file);
    return lines.sort();
  }

  let values: Record<string, unknown> = {};
  const up = (): ReturnType<Project["start"]> => project.start("up", "--yes", "--skip-preview");

  /** Returns the outputs whose value has changed, after checking that exactly their commands were replaced. */
  async function update(settings: object, options?: string): Promise<string[]> {
    const before = values;
    write(settings, options);
    await succeeds(up());
    const text = await project.must("stack", "output", "values", "--json", "--show-secrets");
    values = JSON.parse(text) as typeof values;
    const changed = Object.keys(values).filter(
      (key) => JSON.stringify(values[key]) !== JSON.stringify(before[key]),
    );
    if (Object.keys(before).length > 0)
      assert.deepEqual(takeLog(), changed.flatMap((key) => [`+${key}`, `-${key}`]).sort());
    return changed.sort();
  }

  before(async () => {
    project = new Project(uniqueName("lib-users"));
    await project.must("stack", "init", "dev");
  });
  after(async () => {
    await project.start("destroy", "--yes", "--skip-preview").ended;
    project[Symbol.dispose]();
  });

  it("are created once it is ready", async () => {
    await update({});
    assert.equal(takeLog().length, 21);
    assert.equal(readFileSync(project.at("early"), "utf8"), "", "a callback waited for the nodes");
    const { resources = [] } = (await project.state()).deployment;
    const position = (ending: string): number => resources.findIndex(({ urn }) => urn.endsWith(ending));
    assert.ok(position("/ready") > 0 && position("/ready") < position("::clusterName"));
  });

  it("stay when an agent is replaced, unless they use that agent", async () => {
    const changed = await update({ agents: [agent(96)] });
    assert.deepEqual(
      changed.filter((key) => key !== "agentUrls"),
      ["firstAgent"],
    );
  });

  const last = { agents: [agent(96)] };

  it("stay when the cluster is moved without an alias, which is refused with the alias to write", async () => {
    const ids = await project.ids();
    write(last, "{ parent: team() }");
    const { stdout } = await fails(up(), /has moved to another parent/);
    assert.doesNotMatch(stdout, /^\s+at |Promise/m);
    assert.equal((await labelled(`mesos-matrix.cluster=${project.cluster}`)).length, 7);
    const alias = /aliases: .*\]/.exec(stdout)![0];
    assert.deepEqual(await update(last, `{ parent: team(), ${alias} }`), []);
    assert.deepEqual(await project.ids(), ids);
  });

  describe("and then", function () {
    inOrder(this);

    it("stay when its parent is moved with an alias, and when that move is undone", async () => {
      const outer = 'new pulumi.ComponentResource("team:index:Site", "site")';
      const moved = `{ parent: team({ parent: ${outer}, aliases: [{ parent: pulumi.rootStackResource }] }) }`;
      assert.deepEqual(await update(last, moved), []);
      write(last);
      const { stdout } = await fails(up(), /has moved to another parent/);
      assert.deepEqual(await update(last, `{ ${/aliases: .*\]/.exec(stdout)![0]} }`), []);
    });

    const two = { agents: [agent(96), agent(64)] };

    it("stay when an agent is added, unless they use all agents", async () => {
      assert.deepEqual(await update(two), ["agentUrls"]);
    });

    it("stay during an upgrade, unless they use the version", async () => {
      const upgraded = { ...two, mesos: { version: "1.11.0", image: "apache" } };
      assert.deepEqual(await update(upgraded), ["mesosVersion"]);
    });

    it("are deleted while it still runs", async () => {
      await project.must("destroy", "--yes", "--skip-preview");
      assert.equal(takeLog().length, 21);
    });
  });
});
