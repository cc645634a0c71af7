import assert from "node:assert/strict";
import { mkdirSync, readdirSync, readFileSync } from "node:fs";
import { docker, lastLines } from "../../core/engine/docker";
import { inspectContainers } from "../../core/engine/docker-queries";
import { inOrder } from "../helpers/in-order";
import { until } from "../helpers/until";
import { clusterImages } from "../lab/images";
import { Lab } from "../lab/lab";
import { tracesOn } from "../lab/user-ssh";
import { needsLab, needsRoot } from "../helpers/needs";
import { SmallDisk } from "../helpers/small-disk";
import { cli, clusterText, labelled, Scratch, succeeds, uniqueName } from "../helpers/harness";

const mesos = { version: "1.11.0", image: "apache" };

/** Runs a command with its state and temporary files on the disk, and returns its output. */
async function runOn(disk: SmallDisk, ...args: string[]): Promise<string> {
  const env = { XDG_STATE_HOME: disk.path, PULUMI_BACKEND_URL: "", TMPDIR: disk.at("tmp") };
  mkdirSync(env.TMPDIR, { recursive: true });
  const stdout = await succeeds(cli(args, { env, seconds: 600 }));
  return stdout;
}

function stacksOn(disk: SmallDisk): string[] {
  return ["stacks", "pulumi/.pulumi/stacks/mesos-matrix"].flatMap((folder) =>
    readdirSync(disk.at("mesos-matrix", folder)),
  );
}

needsRoot("mount a file system").describe("a warm cluster on a small disk", function () {
  inOrder(this);
  let disk: SmallDisk;
  let scratch: Scratch;
  let name: string;

  before(async () => {
    disk = new SmallDisk();
    scratch = new Scratch();
    const app = {
      ...{ image: "mesos-matrix/debian:bookworm", command: ["sleep", "infinity"], init: true },
      logging: { options: { "max-size": "1m" } },
    };
    const matrix = {
      ...{ apiVersion: "mesos-matrix/v1", kind: "Matrix", name: uniqueName("small") },
      cluster: { mesos: { image: mesos.image }, containers: { app } },
      axes: { mesos: [mesos.version] },
      test: { command: ["true"], framework: false },
    };
    await runOn(
      disk,
      "run",
      scratch.file("m.yaml", JSON.stringify(matrix)),
      "--reuse",
      "--out",
      scratch.path,
    );
    [name = ""] = stacksOn(disk);
    const record = disk.at("mesos-matrix", "stacks", name, "warm.json");
    await until(
      "the reset is over",
      () => readFileSync(record, "utf8").includes('"state":"ready"') || undefined,
      180,
    );
  });
  after(async () => {
    using _scratch = scratch;
    using _disk = disk;
    disk.free();
    await runOn(disk, "down", "--warm");
  });

  it("has our limits for its logs after a reset, and a service has its own", async () => {
    const containers = await inspectContainers([`${name}-master-1`, `${name}-app`]);
    assert.deepEqual(
      containers.map(({ HostConfig }) => HostConfig.LogConfig?.Config),
      [
        { "max-size": "20m", "max-file": "5" },
        { "max-size": "1m", "max-file": "1", compress: "false" },
      ],
    );
  });

  it("still has the lines for a cell's evidence when a log has dropped its oldest @soak", async () => {
    const master = `${name}-master-1`;
    await docker(["exec", master, "sh", "-c", "seq -f 'n%02000.0f' 60000 >/proc/1/fd/1"], { timeout: 120 });
    const lines = await lastLines(master, 60_000);
    assert.ok(lines.length > 20_000 && lines.length < 50_000, `${lines.length} lines`);
  });

  it("is removed by down when that disk is full", async () => {
    disk.fill();
    await runOn(disk, "down", name);
    assert.deepEqual([...(await labelled(`mesos-matrix.cluster=${name}`)), ...stacksOn(disk)], []);
  });
});

needsLab.describe("a cluster on ssh hosts with its state on a small disk @soak", function () {
  this.timeout(900_000);
  inOrder(this);
  const name = uniqueName("small");
  let disk: SmallDisk;
  let lab: Lab;

  before(async () => {
    disk = new SmallDisk();
    const images = await clusterImages();
    lab = await Lab.start([{ images }, { images }]);
    await lab.host(2).killEngine();
    lab.host(2).write("/etc/docker/daemon.json", JSON.stringify({ "log-driver": "local" }));
    await lab.host(2).startEngine();
    const hosts = lab.hosts.map(({ address, hostKey }) => ({ address, hostKey }));
    const cluster = { mesos, agents: [{ count: 2 }], target: { kind: "ssh", identity: lab.identity, hosts } };
    const file = clusterText(cluster, name);
    await runOn(disk, "up", disk.file("c.yaml", file));
  });
  after(async () => {
    using _disk = disk;
    await lab[Symbol.asyncDispose]();
  });

  it("limits the logs of json-file, and leaves a host's other driver alone", async () => {
    const format = '{{with .HostConfig.LogConfig}}{{.Type}} {{index .Config "max-size"}}{{end}}';
    const list = `docker ps -q -f label=mesos-matrix.node | xargs docker inspect -f '${format}' | sort -u`;
    const found = await Promise.all(
      lab.hosts.map(async (host) => (await host.must("sh", "-c", list)).trim()),
    );
    assert.deepEqual(found, ["json-file 20m", "local"]);
  });

  it("is removed by down, with its firewall rules, when that disk is full", async () => {
    disk.fill();
    await runOn(disk, "down", name);
    assert.deepEqual([...(await Promise.all(lab.hosts.map(tracesOn))).flat(), ...stacksOn(disk)], []);
  });
});
