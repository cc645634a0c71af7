import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import type { PreviewReport } from "../../automation/preview/report";
import { docker } from "../../core/engine/docker";
import {
  cli,
  labelled,
  neverRegisters,
  Scratch,
  succeeds,
  uniqueName,
  vendorMesos,
} from "../helpers/harness";
import { inOrder } from "../helpers/in-order";
import { addressOf, leadingState } from "../helpers/mesos";
import { TestStack } from "../helpers/stack";

describe("mesos-matrix preview", function () {
  inOrder(this);
  const name = uniqueName("pre");
  const scratch = new Scratch();
  const write = (keys: string): string =>
    scratch.file(
      "cluster.yaml",
      [
        "apiVersion: mesos-matrix/v1",
        "kind: Cluster",
        `name: ${name}`,
        "cluster:",
        '  mesos: { version: "1.11.0", image: apache }',
        ...keys.split("\n").map((line) => `  ${line}`),
        "",
      ].join("\n"),
    );
  const agents = (rack: string, flags = {}): string =>
    `agents: [{ count: 1, resources: "cpus:1;mem:64", attributes: { rack: ${JSON.stringify(rack)} }, flags: ${JSON.stringify(flags)} }]`;
  const agentId = async (): Promise<string> =>
    (await docker(["container", "inspect", "--format", "{{.Id}}", `${name}-agent-1`])).trim();

  after(async () => {
    await cli(["down", name]);
    assert.deepEqual(await labelled(`mesos-matrix.cluster=${name}`), []);
    scratch[Symbol.dispose]();
  });

  it("shows every resource as new if the cluster has not been created yet", async () => {
    const file = write(agents("a"));
    const { code, stdout, stderr } = await cli(["preview", file, "--detailed-exitcode"]);
    assert.equal(code, 10, stderr);
    assert.match(
      stdout,
      /: nothing to compare with, because there is no stack\n\* Create a cluster of Mesos/,
    );
    assert.deepEqual(await labelled(`mesos-matrix.cluster=${name}`), []);
  });

  it('shows no changes immediately after "up"', async () => {
    const file = write(agents("a"));
    assert.equal((await cli(["up", file])).code, 0);
    const stdout = await succeeds(cli(["preview", file, "--detailed-exitcode"]));
    assert.match(stdout, /against what is deployed: no change$/m);
  });

  it("shows no changes when another user runs it with the same backend and Docker engine @soak", async () => {
    using colleague = new Scratch();
    const env = { XDG_STATE_HOME: colleague.path, PULUMI_BACKEND_URL: process.env.PULUMI_BACKEND_URL ?? "" };
    const { code, stdout, stderr } = await cli(["preview", write(agents("a")), "--detailed-exitcode"], {
      env,
    });
    assert.equal(code, 0, stdout + stderr);
  });

  it("exits with code 11 if a change is dangerous enough to need confirmation", async () => {
    const file = write(agents("b"));
    const { code, stdout } = await cli(["preview", file, "--detailed-exitcode", "--json"]);
    assert.equal(code, 11, stdout);
    const report = JSON.parse(stdout) as PreviewReport;
    assert.deepEqual(
      report.cluster?.dangers.map(({ id, confirmed }) => [id, confirmed]),
      [["tasks-lost", false]],
    );
    assert.deepEqual(
      report.annotations.map(({ line, level }) => [line, level]),
      [[6, "warning"]],
    );
    const before = await agentId();
    const refused = await cli(["--quiet", "up", file]);
    assert.equal(refused.code, 2, refused.stderr);
    assert.match(
      refused.stderr,
      /! Update the agents .*rack:a -> rack:b\)\n +Ends the tasks of agent-1\.\ndetails: .* explain tasks-lost\n.*confirm: \[tasks-lost\]/,
    );
    assert.equal(await agentId(), before);

    const confirmed = write(`${agents("b")}\nconfirm: [tasks-lost]`);
    assert.equal((await cli(["preview", confirmed, "--detailed-exitcode"])).code, 10);
    await succeeds(cli(["up", confirmed]));
    assert.notEqual(await agentId(), before);
    assert.equal((await cli(["preview", confirmed, "--detailed-exitcode"])).code, 0);
  });

  it("reports manual changes to the containers", async () => {
    const file = write(agents("b"));
    await docker(["container", "rm", "--force", `${name}-agent-1`]);
    const { code, stdout, stderr } = await cli(["preview", file, "--detailed-exitcode"]);
    assert.equal(code, 10, stdout + stderr);
    assert.match(stdout, /it is gone from the engine/);
  });

  it('reports pending changes after "up" has failed halfway', async () => {
    const file = write(
      `${agents("c", neverRegisters)}\nreadyTimeout: 1s\nmasters: { env: { MESOS_QUIET: "true" } }`,
    );
    const up = await cli(["up", file, "--yes"]);
    assert.equal(up.code, 4, up.stderr);
    const { code, stdout, stderr } = await cli(["preview", file, "--detailed-exitcode"]);
    assert.ok(code === 10 || code === 11, stdout + stderr);
    assert.match(
      stdout,
      /^incomplete information: the last update or removal did not finish: .*container agent-1/m,
    );
  });

  it("compares the file with a git revision without using Docker or Pulumi", async () => {
    const file = write(agents("a"));
    scratch.git("init", "--quiet");
    scratch.git("add", "cluster.yaml");
    scratch.git("commit", "--quiet", "-m", "first");
    write(agents("`|<b>@someone"));
    const nowhere = {
      env: { DOCKER_HOST: "tcp://127.0.0.1:9", PATH: "/usr/bin:/bin", MESOS_MATRIX_NODE: process.execPath },
    };
    const { code, stdout, stderr } = await cli(
      ["preview", file, "--against", "HEAD", "--format", "markdown", "--detailed-exitcode"],
      nowhere,
    );
    assert.equal(code, 11, stdout + stderr);
    assert.match(stdout, /rack:a -> rack:/);
    // User input must appear only inside Markdown code spans.
    assert.equal(
      stdout
        .replace(/^```text\n[^]*?^```$/m, "")
        .replace(/(`+)[^`].*?\1(?!`)/g, "")
        .includes("@someone"),
      false,
      stdout,
    );

    writeFileSync(file, "cluster: [");
    const broken = await cli(["preview", file, "--against", "HEAD", "--format", "markdown"], nowhere);
    assert.equal(broken.code, 2);
    assert.match(broken.stdout, /problem/);
    const lost = await cli(["preview", file, "--against", "no-such-revision"], nowhere);
    assert.ok(lost.code === 2 || lost.code === 3, lost.stderr);
  });

  it("flags a downgrade below the oldest Mesos version that Marathon supports", async () => {
    const file = (mesos: string, count: number): string =>
      scratch.file(
        `marathon-${mesos}-${count}.yaml`,
        [
          "apiVersion: mesos-matrix/v1",
          "kind: Cluster",
          `name: ${name}`,
          "cluster:",
          `  mesos: { version: "${mesos}", image: simulator }`,
          '  marathon: { version: "1.7.216", image: simulator }',
          `  agents: [{ count: ${count} }]`,
          "  allow: [marathon-master-too-old, marathon-below-recommended]",
          "",
        ].join("\n"),
      );
    const dangersOf = async (before: string, after: string): Promise<unknown[] | undefined> => {
      const { stdout, stderr } = await cli(["preview", after, "--against", before, "--json"]);
      const { cluster } = JSON.parse(stdout || stderr) as PreviewReport;
      return cluster?.dangers.map(({ id }) => id).filter((id) => id === "marathon-below-minimum");
    };
    assert.deepEqual(await dangersOf(file("1.7.3", 1), file("1.4.3", 1)), ["marathon-below-minimum"]);
    assert.deepEqual(await dangersOf(file("1.4.3", 1), file("1.4.3", 2)), []);
  });
});

describe("a stack that pulumi up created @soak", function () {
  inOrder(this);
  const stack = new TestStack();
  const cluster = async (rack: string): Promise<Record<string, unknown>> => ({
    mesos: await vendorMesos("1.8.1"),
    timings: "fast",
    ttl: "8h",
    agents: [{ count: 3, resources: "cpus:1;mem:512", attributes: { rack } }],
  });
  const master = (): Promise<string> => addressOf(`${stack.name}-master-1`, 5050);

  before(async () => {
    stack.configure(await cluster("a"));
    await stack.init();
    await stack.must("up", "--yes", "--skip-preview");
  });
  after(() => stack[Symbol.asyncDispose]());

  it("warns that the preview is incomplete if the stack's state has no stored plan", async () => {
    using scratch = new Scratch();
    const state = await stack.must("stack", "export");
    const old = JSON.parse(state) as {
      deployment: { resources: { urn: string; outputs?: { plan?: unknown } }[] };
    };
    old.deployment.resources = old.deployment.resources.filter(({ urn }) => !urn.includes(":StoredPlan"));
    for (const { outputs } of old.deployment.resources) delete outputs?.plan;
    try {
      await stack.must("stack", "import", "--file", scratch.file("old.json", JSON.stringify(old)));
      const { code, stdout, stderr } = await cli(["preview", "--stack", stack.name, "--detailed-exitcode"]);
      assert.match(stdout, /^incomplete information: the stack keeps no plan/m, stderr);
      assert.ok(code === 10 || code === 11, `${code}: ${stdout}`);
    } finally {
      await stack.must("stack", "import", "--file", scratch.file("state.json", state));
    }
  });

  it("warns that changing an agent's attributes causes its running tasks to be lost", async () => {
    const before = (await leadingState([await master()]))?.slaves.map((s) => s.id) ?? [];
    stack.configure(await cluster("b"));
    const warning =
      /warning: this change to \S+ is dangerous:\s+! Update the agents .*\s+Ends the tasks of [^]* explain tasks-lost/;
    assert.match(await stack.must("preview"), warning);
    assert.match(await stack.must("up", "--yes", "--skip-preview"), warning);
    const slaves = (await leadingState([await master()]))?.slaves.filter((s) => s.active) ?? [];
    assert.equal(slaves.length, 3);
    for (const { id } of slaves) assert.equal(before.includes(id), false, id);
  });
});
