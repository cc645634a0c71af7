import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import * as https from "node:https";
import { setTimeout } from "node:timers/promises";
import { docker } from "../../core/engine/docker";
import { addressOf, leadingState } from "../helpers/mesos";
import { labelled, type Running, uniqueName } from "../helpers/harness";
import { debian } from "../helpers/containers-example";
import { inOrder } from "../helpers/in-order";
import { fails, Project, succeeds } from "../helpers/library-project";

const source = "urn:pulumi:dev::shop::command:local:Command::source";
const agents = (count: number, cpus = 1): object => ({
  agents: [{ count, resources: `cpus:${cpus};mem:64` }],
});

/** Kills an update and its plugins while it creates a node's container, and unlocks the stack. */
async function killWhileCreating(project: Project, update: Running, node: string): Promise<void> {
  const pid = update.child.pid!;
  while ((await project.ids())[node] === undefined) {
    if (update.child.exitCode !== null) assert.fail((await update.ended).stdout);
    await setTimeout(10);
  }
  process.kill(pid, "SIGSTOP");
  for (const one of withDescendants(pid)) process.kill(one, "SIGKILL");
  await update.ended;
  await project.must("cancel", "--yes");
  const { resources = [] } = (await project.state()).deployment;
  const id = (await project.ids())[node];
  assert.ok(!resources.some(({ outputs }) => outputs?.id === id), `Pulumi had already recorded ${node}`);
}

function withDescendants(pid: number): number[] {
  try {
    const children = readdirSync(`/proc/${pid}/task`).flatMap(
      (task) => readFileSync(`/proc/${pid}/task/${task}/children`, "utf8").match(/\d+/g) ?? [],
    );
    return [pid, ...children.flatMap((child) => withDescendants(Number(child)))];
  } catch {
    return []; // It has ended.
  }
}

describe("the updates of a Cluster", function () {
  inOrder(this);
  this.timeout(600_000);
  const secured = { tls: true, authentication: true };
  let project: Project;
  before(async () => {
    project = new Project(uniqueName("lib-steps"));
    await project.must("stack", "init", "dev");
  });
  after(async () => {
    await project.start("destroy", "--yes", "--skip-preview").ended;
    project[Symbol.dispose]();
  });

  it("finishes a first update that was killed while it created containers", async () => {
    await killWhileCreating(project, project.update({ ...secured, ...agents(1) }), "master-1");
    assert.match(await succeeds(project.update({ ...secured, ...agents(1) })), /removed \S+-master-1, which/);
    const left = await labelled(`mesos-matrix.cluster=${project.cluster}`);
    assert.equal(left.length, 7, left.join());
    await project.must("preview", "--expect-no-changes");
  });

  it("outputs what a client needs, and keeps the login secret", async () => {
    const { masterUrls, scheme, caCertificate, login } = JSON.parse(
      await project.must("stack", "output", "client", "--json", "--show-secrets"),
    ) as {
      masterUrls: Record<string, string>;
      scheme: string;
      caCertificate: string;
      login: Record<string, string>;
    };
    const status = await new Promise((resolve, reject) => {
      const options = { ca: caCertificate, auth: `${login.principal}:${login.secret}`, agent: false };
      https
        .get(`${masterUrls["master-1"]}/state`, options, (response) => resolve(response.resume().statusCode))
        .on("error", reject);
    });
    assert.deepEqual([scheme, status], ["https", 200]);
    assert.ok(!JSON.stringify(await project.state()).includes(login.secret!));
  });

  it("keeps the plan and its warning if an update targets another resource", async () => {
    const plan = await project.plan();
    const ids = await project.ids();
    await succeeds(project.update({ ...secured, ...agents(1, 2) }, "--target", source));
    assert.deepEqual([await project.plan(), await project.ids()], [plan, ids]);
    assert.match(await project.must("preview"), /resources cpus:1 -> cpus:2[^]*tasks-lost/);
  });

  it("destroys the containers of a killed update too", async () => {
    await killWhileCreating(project, project.update({ ...secured, ...agents(2) }), "agent-2");
    await project.must("destroy", "--yes", "--skip-preview");
    assert.deepEqual(await labelled(`mesos-matrix.cluster=${project.cluster}`), []);
  });
});

describe("a Cluster whose containers differ from its plan @soak", function () {
  inOrder(this);
  this.timeout(600_000);
  const on = (version: string, more = agents(2)): object => ({
    mesos: { version, image: "apache" },
    ...more,
  });
  let project: Project;
  before(async () => {
    project = new Project(uniqueName("lib-drift"));
    await project.must("stack", "init", "dev");
    await succeeds(project.update(on("1.8.1")));
  });
  after(async () => {
    await project.must("destroy", "--yes", "--skip-preview");
    project[Symbol.dispose]();
  });

  it("takes the masters back after an upgrade has failed at an agent", async () => {
    const version = async (): Promise<string | undefined> =>
      (await leadingState([await addressOf(`${project.cluster}-master-1`, 5050)]))?.version;
    const stuck = {
      agents: [{ count: 2, resources: "cpus:1;mem:64", flags: { isolation: "posix/cpu,nothing/like/it" } }],
      allow: ["isolator-not-in-image"],
    };
    await fails(project.update(on("1.11.0", stuck)), /update incomplete: agent-/);
    assert.deepEqual([await version(), await project.plannedVersion()], ["1.11.0", "1.8.1"]);
    assert.match(await succeeds(project.update(on("1.8.1"))), /did not finish/);
    assert.equal(await version(), "1.8.1");
  });

  it("logs an upgrade, and gives a policy its version", async () => {
    assert.match(await succeeds(project.update(on("1.11.0"))), /masters: Mesos 1\.8\.1 -> 1\.11\.0/);
    const { resources } = (await project.state()).deployment;
    assert.equal(resources?.find(({ type }) => type.endsWith(":MesosCluster"))?.inputs?.version, "1.11.0");
  });

  it("creates a removed or replaced container with the current release", async () => {
    await docker(["rm", "--force", `${project.cluster}-master-1`]);
    await succeeds(project.update(on("1.11.0"), "--refresh", "--replace", "**Container::*/agent-1"));
    for (const node of ["master-1", "agent-1"]) {
      const image = ["inspect", "--format", '{{index .Config.Labels "mesos-matrix.image"}}'];
      assert.match(await docker([...image, `${project.cluster}-${node}`]), /1\.11\.0/);
    }
    await project.must("preview", "--expect-no-changes");
    project.write(on("1.8.1"));
    assert.doesNotMatch(await project.must("preview"), /Container .* replace/);
  });

  it("warns about undoing what a targeted update has replaced", async () => {
    const targets = ["--target", "**Container::*/agent-1", "--target", "**Volume::*/agent-1-work"];
    const flags = { agents: [{ count: 2, resources: "cpus:1;mem:64", env: { RACK: "b" } }] };
    await succeeds(project.update(on("1.11.0", flags), ...targets));
    assert.match(await project.must("preview"), /the tasks of agent-2 end/);
    project.write(on("1.11.0"));
    assert.match(await project.must("preview"), /the tasks of agent-1 end/);
  });

  it("leaves alone the cluster of another stack that has the same name, also if its update was killed", async () => {
    await killWhileCreating(project, project.update(on("1.11.0", agents(3))), "agent-3");
    const ids = await project.ids();
    using other = new Project(project.cluster);
    await other.must("stack", "init", "dev");
    const refusal = /nothing changed: \S+ on this Docker engine belongs to another stack/;
    for (let tries = 2; tries > 0; tries--) await fails(other.update(on("1.11.0")), refusal);
    assert.deepEqual(await project.ids(), ids);
  });
});

describe("a Cluster with an app and a container @soak", function () {
  inOrder(this);
  this.timeout(600_000);
  const settings = (count: number): object => ({
    ...agents(count),
    marathon: { version: "1.8.222", image: "simulator" },
    apps: [{ id: "/web", cmd: "sleep 3600", cpus: 0.1, mem: 32 }],
    containers: { db: { image: debian, command: ["sleep", "infinity"], init: true } },
  });
  let project: Project;
  const isRunning = async (node: string): Promise<boolean> =>
    (await docker(["inspect", "--format", "{{.State.Running}}", `${project.cluster}-${node}`])) === "true";
  before(async () => {
    project = new Project(uniqueName("lib-apply"));
    await project.must("stack", "init", "dev");
    project.options = { protect: true };
    await succeeds(project.update(settings(2)));
  });
  after(async () => {
    await project.must("state", "unprotect", "--all", "--yes");
    await project.must("destroy", "--yes", "--skip-preview");
    project[Symbol.dispose]();
  });

  it("starts its stopped containers, although its settings are the same", async () => {
    await docker(["stop", "--time", "1", `${project.cluster}-db`, `${project.cluster}-agent-2`]);
    await succeeds(project.update(settings(2)));
    assert.deepEqual([await isRunning("db"), await isRunning("agent-2")], [true, true]);
    await project.must("preview", "--expect-no-changes");
  });

  it("stops no node while its state is protected, even if the program no longer says so", async () => {
    project.options = {};
    await fails(project.update(settings(1)), /is protected, but this update would stop \S+-agent-2/);
    assert.ok(await isRunning("agent-2"));
  });
});
