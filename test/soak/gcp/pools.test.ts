import assert from "node:assert/strict";
import { once } from "node:events";
import { rmSync } from "node:fs";
import * as path from "node:path";
import { waitUntil } from "../../../core/base/wait";
import { killTree } from "../../helpers/borrower";
import { root, type Running } from "../../helpers/harness";
import { inOrder } from "../../helpers/in-order";
import { deleteInstance } from "./api/instances";
import { identity, nameOf, pathOf, projectId, region } from "./api/project";
import { inserts, start, testBegins, until, writeMatrix } from "./matrix";
import { exits, Rig, target } from "./rig";

const zones = ["b", "c", "d"].map((letter) => `${region}-${letter}`);

describe("a run on Google Cloud that is killed during its test", function () {
  inOrder(this);
  const rig = new Rig();
  const user = rig.user();
  const elsewhere = rig.user();
  let run: Running;

  it("takes the next zone if the first has no machines", async () => {
    rig.api.project.restrictions = { exhaustedZones: zones.slice(0, 1) };
    user.file("hold", "");
    run = start(user, "run", { target }, ["1.11.0"]);
    await testBegins(user, run);
    assert.deepEqual(
      rig.instances.map(({ zone }) => nameOf(zone)),
      [zones[1]],
    );
  });

  it("has the same MTU on its network and on Docker's bridges", async () => {
    const [machine] = rig.api.project.machines.values();
    const mtuOf = async (device: string): Promise<string | undefined> =>
      /mtu (\d+)/.exec((await machine?.host.must("ip", "link", "show", device)) ?? "")?.[1];
    assert.deepEqual([await mtuOf("ens4"), await mtuOf("docker0")], ["1500", "1500"]);
  });

  it("is left alone by gc while it is alive", async () => {
    rig.api.writes.length = 0;
    const output = await exits(0, elsewhere.cli("gc", "--project", projectId));
    assert.match(output, /^hosts-\w+: stays: its runner, process \d+, is alive \(1 machine, /m);
    assert.deepEqual(rig.api.writes, []);
  });

  it("is only named by a dry run of gc", async () => {
    run.child.kill("SIGKILL");
    await run.ended;
    const output = await exits(0, elsewhere.cli("gc", "--project", projectId, "--dry-run"));
    assert.match(output, /^hosts-\w+: would be removed: its runner, process \d+, is dead/m);
    assert.deepEqual(rig.api.writes, []);
  });

  it("is removed by gc from a new state folder without Docker, unlike a copy of its network", async () => {
    const { resources } = rig.api.project;
    const copy = `projects/${projectId}/global/networks/mesos-copy-abcdef`;
    resources.set(copy, { ...rig.api.project.all("networks")[0], ...identity(copy) });
    const env = { DOCKER_HOST: `unix://${elsewhere.folder}/no-engine.sock` };
    const gc = elsewhere.start(["bin/mesos-matrix", "gc", "--project", projectId], { env });
    assert.match(await exits(0, gc.ended), /^hosts-\w+: removed: /m);
    assert.deepEqual(await rig.inventory(), ["networks/mesos-copy-abcdef"]);
    resources.delete(copy);
  });

  it("leaves no record after a gc in its own state folder", async () => {
    const id = /hosts-\w+/.exec((await run.ended).stderr)?.[0] ?? "";
    assert.match(await exits(0, user.cli("gc", id)), /: removed: /);
    assert.doesNotMatch(await exits(0, user.cli("ls")), /hosts-/);
  });
});

describe("a run on Google Cloud", function () {
  inOrder(this);
  const rig = new Rig();
  const user = rig.user();
  beforeEach(() => rig.api.writes.splice(0));

  it("names the zones and the remedy if none has machines", async () => {
    rig.api.project.restrictions = { exhaustedZones: zones };
    const { code, stdout, stderr } = await start(user, "run", { target }, ["1.11.0"]).ended;
    rig.api.project.restrictions = {};
    assert.notEqual(code, 0);
    assert.match(
      stdout + stderr,
      /no e2-standard-2 machines left in \S+-b, \S+-c and \S+-d\.\s+try again.*zones:/,
    );
    assert.deepEqual([inserts(rig), await rig.inventory()], [3, []]);
  });

  it("removes what a killed one has left, even a machine that its stack lacks", async () => {
    rig.api.project.slowInstances = once(rig.api, "go on");
    const killed = start(user, "run", { target }, ["1.11.0"]);
    await until(killed, () => inserts(rig) === 1);
    killTree(killed.child.pid!);
    await killed.ended;
    rig.api.project.slowInstances = undefined;
    rig.api.emit("go on");
    await waitUntil(() => rig.instances.length, Boolean, { timeoutSeconds: 60, pauseMilliseconds: 200 });
    const [left] = rig.instances;

    const output = await exits(0, start(user, "run", { target }, ["1.11.0"], "--keep=always").ended);
    assert.match(output, /hosts-\w+, of another run: removed: its runner, process \d+, is dead \(1 machine/);
    assert.equal(rig.instances.length, 1);
    assert.notEqual(rig.instances[0]?.name, left?.name);
    assert.equal(rig.api.project.all("networks").length, 1);
  });

  it("protects the machines that it keeps from a gc with another state folder", async () => {
    const output = await exits(0, rig.user().cli("gc", "--project", projectId));
    const [, pool = ""] = /^(hosts-\w+): stays: it is kept until /m.exec(output) ?? assert.fail(output);
    assert.deepEqual(rig.api.writes, []);
    await exits(0, user.cli("down", pool));
    assert.deepEqual(await rig.inventory(), []);
  });
});

describe("the GitHub Action on Google Cloud", () => {
  const rig = new Rig();
  const user = rig.user();

  it("empties the project after the runner has killed its run", async () => {
    user.file("hold", "");
    writeMatrix(user, { target }, ["1.11.0"]);
    const env = {
      ...{ ACTION_INPUTS: JSON.stringify({ command: "run", file: "matrix.yaml" }), GITHUB_JOB: "test" },
      ...{ GITHUB_OUTPUT: user.file("output", ""), GITHUB_STEP_SUMMARY: user.file("summary", "") },
      RUNNER_TEMP: user.folder,
    };
    const step = (name: string): Running =>
      user.start([process.execPath, path.join(root, "packages/toolchain/action/main.js"), name], {
        env,
        cwd: user.folder,
      });
    await exits(0, step("plan").ended);
    // The step `run` would first repeat the set-up, which needs the internet.
    const run = user.start(["bin/mesos-matrix", "run", "matrix.yaml"], { cwd: user.folder });
    await testBegins(user, run);
    killTree(run.child.pid!);
    await run.ended;
    assert.doesNotMatch(await exits(0, step("clean").ended), /::error/);
    assert.deepEqual(await rig.inventory(), []);
    assert.doesNotMatch(await exits(0, user.cli("ls")), / gcp | ssh /);
  });
});

describe("a run with target: gcp that loses its spot machine", () => {
  const rig = new Rig();
  const user = rig.user();

  it("runs the cell again on a new one, and claims no leftovers", async () => {
    user.file("hold", "");
    const run = start(user, "run", { target: { ...target, spot: true } }, ["1.11.0"]);
    await testBegins(user, run);
    await deleteInstance(rig.api.project, pathOf(rig.instances[0]?.selfLink));
    rmSync(path.join(user.folder, "hold"));
    assert.doesNotMatch(await exits(0, run.ended), /is back|could not be removed/);
    assert.deepEqual([inserts(rig), await rig.inventory()], [2, []]);
  });
});

describe("bisect with target: gcp", () => {
  const rig = new Rig();
  const user = rig.user();

  it("uses one network for all steps, and replaces a machine that is lost between them", async () => {
    const ends = ["--good", "1.8.1", "--bad", "1.11.0"];
    const search = start(user, "bisect", { target: { ...target, spot: true } }, ["1.8.1", "1.11.0"], ...ends);
    await search.sees(/bisect: 1\.11\.0, cell 2/);
    await deleteInstance(rig.api.project, pathOf(rig.instances[0]?.selfLink));
    const output = await exits(1, search.ended);
    assert.match(output, /1\.8\.1 +passed[^]*1\.11\.0 +passed/);
    assert.match(output, /replacing the machine h1/);
    assert.equal(rig.api.writes.filter((write) => write.startsWith("compute.networks.insert")).length, 1);
    assert.deepEqual([inserts(rig), await rig.inventory()], [2, []]);
  });
});
