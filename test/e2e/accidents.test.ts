import assert from "node:assert/strict";
import { existsSync, mkdirSync, readdirSync, truncateSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import fc from "fast-check";
import { drawNumbers } from "../helpers/draws";
import { leftoverProcessesOf } from "../../core/system/leftover-processes";
import { docker } from "../../core/engine/docker";
import { inOrder } from "../helpers/in-order";
import { until } from "../helpers/until";
import { readNode, writeNode } from "../helpers/zookeeper-client";
import { clusterImages } from "../lab/images";
import { Lab } from "../lab/lab";
import { run } from "../lab/run";
import { Workstation } from "../lab/workstation";
import { needsLab } from "../helpers/needs";
import {
  cli,
  type Ended,
  labelled,
  patient,
  type Running,
  Scratch,
  start,
  succeeds,
  uniqueName,
} from "../helpers/harness";
import { clusterFile, everythingIn, opaqueBackend, targetIn } from "../helpers/team";

/** A lasting cluster with data in ZooKeeper and in its volumes. Each of its updates changes masters and agents. */
class Scene {
  readonly name = uniqueName("accident");
  #scratch!: Scratch;
  #env!: Record<string, string>;
  #round = 0;

  constructor(isRemote: boolean) {
    before(() => {
      this.#scratch = new Scratch();
      const folder = this.#scratch.at("backend");
      this.#env = { PULUMI_BACKEND_URL: isRemote ? opaqueBackend(folder) : `file://${folder}?metadata=skip` };
    });
    after(async () => {
      await succeeds(cli(["down", this.name]));
      assert.deepEqual(await labelled(`mesos-matrix.cluster=${this.name}`), []);
      this.#scratch[Symbol.dispose]();
    });
  }

  get state(): string {
    return this.#scratch.at("backend/.pulumi/stacks/mesos-matrix", `${this.name}.json`);
  }

  get locks(): string {
    return this.#scratch.at("backend/.pulumi/locks/organization/mesos-matrix", this.name);
  }

  /** Starts the next update. It replaces the master, changes the agents' flags in place, and adds or removes one. */
  next(): Running {
    this.#round++;
    return this.again();
  }

  again(): Running {
    const file = clusterFile(this.#scratch, {
      name: this.name,
      timings: "fast",
      masters: { env: { ROUND: String(this.#round) }, flags: patient },
      agents: [{ count: this.#agents, flags: { gc_delay: `${this.#round + 1}days` } }],
    });
    return start(["bin/mesos-matrix", "up", file, "--yes"], { env: this.#env, seconds: 400 });
  }

  /** Kills an update with all its processes, as a power cut would. Returns false if it had already finished. */
  async kill({ child, ended }: Running): Promise<boolean> {
    child.kill("SIGSTOP");
    await until("its processes are gone", () => {
      const left = leftoverProcessesOf(this.name);
      if (left.length > 0)
        run("sh", "-c", 'kill -9 "$@" 2>/dev/null; true', "sh", ...left.map(({ pid }) => String(pid)));
      return left.length === 0 || undefined;
    });
    child.kill("SIGKILL");
    return (await ended).code === null;
  }

  async isLocked(): Promise<void> {
    await until(
      "Pulumi has locked the stack",
      () => (existsSync(this.locks) ? readdirSync(this.locks)[0] : undefined),
      120,
    );
  }

  /** Waits until the engine has this update's master, which Pulumi records only once it runs. */
  async createsMaster(): Promise<void> {
    const variables = (): Promise<string> =>
      docker(["inspect", "-f", "{{json .Config.Env}}", `${this.name}-master-1`]).catch(() => "");
    await until(
      "the master exists",
      async () => (await variables()).includes(`"ROUND=${this.#round}"`) || undefined,
      180,
    );
  }

  async writeData(): Promise<void> {
    await writeNode(await this.#zookeeper(), "/precious", "data");
    for (const node of ["master-1", "agent-1"])
      await docker(["exec", `${this.name}-${node}`, "touch", "/var/lib/mesos/precious"]);
  }

  /** Runs the same command again, and checks that it applies the whole change and loses no data. */
  async assertContinues(): Promise<string> {
    const { code, stderr } = await this.again().ended;
    assert.equal(code, 0, stderr);
    assert.equal(await readNode(await this.#zookeeper(), "/precious"), "data");
    for (const node of ["master-1", "agent-1"])
      await docker(["exec", `${this.name}-${node}`, "ls", "/var/lib/mesos/precious"]);
    assert.equal(
      (await docker(["exec", `${this.name}-master-1`, "printenv", "ROUND"])).trim(),
      String(this.#round),
    );
    assert.match(
      await docker(["top", `${this.name}-agent-1`]),
      new RegExp(`--gc_delay=${this.#round + 1}days`),
    );
    // Each node has a container and a volume, and they share a network.
    assert.equal((await labelled(`mesos-matrix.cluster=${this.name}`)).length, 2 * (2 + this.#agents) + 1);
    await succeeds(cli(["preview", this.#scratch.at("cluster.yaml"), "--detailed-exitcode"]));
    return stderr;
  }

  get #agents(): number {
    return 1 + (this.#round % 2);
  }

  async #zookeeper(): Promise<string> {
    const format = "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}";
    return `${(await docker(["inspect", "-f", format, `${this.name}-zookeeper-1`])).trim()}:2181`;
  }
}

describe("up after an accident", function () {
  this.timeout(900_000);
  inOrder(this);
  const scene = new Scene(false);

  it("finishes a cluster whose creation was killed", async () => {
    const up = scene.again();
    await scene.createsMaster();
    assert.ok(await scene.kill(up));
    await succeeds(scene.again().ended);
    await scene.writeData();
  });

  it("names another machine's lock with a command that works as typed, and restores a state that was cut off", async () => {
    mkdirSync(scene.locks, { recursive: true });
    const lock = { pid: 2 ** 22 + 1, username: "jane", hostname: "ci-7", timestamp: "2026-01-31T12:00:00Z" };
    writeFileSync(path.join(scene.locks, "other.json"), JSON.stringify(lock));
    writeFileSync(path.join(scene.locks, "partial.json"), "");
    const { code, stderr } = await scene.next().ended;
    assert.equal(code, 3, stderr);
    assert.match(stderr, /jane on ci-7/);
    run(
      "env",
      "-i",
      `HOME=${path.dirname(scene.locks)}`,
      "sh",
      "-c",
      `cd / && ${/^.* cancel .*$/m.exec(stderr)?.[0] ?? "false"}`,
    );
    for (const file of [scene.state, `${scene.state}.bak`]) truncateSync(file, 4096);
    assert.match(await scene.assertContinues(), /restoring its last intact copy/);
  });

  it("continues after a second Ctrl-C, which leaves no plugin running @soak", async () => {
    const up = scene.next();
    await scene.createsMaster();
    up.child.kill("SIGINT");
    await up.sees(/stays/);
    await until("up gives up", () => (up.child.kill("SIGINT") ? undefined : true));
    assert.notEqual((await up.ended).code, 0);
    await until("no plugin is left", () => leftoverProcessesOf(scene.name).length === 0 || undefined, 5);
    await scene.assertContinues();
  });

  it("continues after the update and every container were killed, as by a reboot @long", async () => {
    const up = scene.next();
    await scene.createsMaster();
    assert.ok(await scene.kill(up));
    const ids = await docker(["ps", "--quiet", "--filter", `label=mesos-matrix.cluster=${scene.name}`]);
    await docker(["kill", ...ids.trim().split("\n")]);
    await scene.assertContinues();
  });
});

needsLab.describe("up after an ssh host lost its power during an update @soak", function () {
  this.timeout(900_000);

  it("finishes the update, and keeps the data and the firewall", async () => {
    await using lab = await Lab.start([{ images: await clusterImages() }]);
    await using ann = new Workstation({});
    const name = uniqueName("power");
    const host = lab.host(1);
    const up = (ROUND: string): Promise<Ended> =>
      ann.cli([
        "up",
        clusterFile(ann, { name, masters: { env: { ROUND } }, target: targetIn(lab) }),
        "--yes",
      ]);
    const inMaster = ["docker", "exec", `${name}-master-1`];
    const rules = (): Promise<string> => host.must("iptables", "-t", "mangle", "-S");
    await succeeds(up("1"));
    await host.must(...inMaster, "touch", "/var/lib/mesos/precious");
    const before = await rules();

    const interrupted = up("2");
    await until(
      "the old master is gone",
      async () => (await host.exec([...inMaster, "printenv", "ROUND"])).stdout !== "1\n" || undefined,
      300,
    );
    await host.powerOff();
    await host.powerOn();
    await interrupted;

    await succeeds(up("2"));
    assert.equal((await host.must(...inMaster, "printenv", "ROUND")).trim(), "2");
    await host.must(...inMaster, "ls", "/var/lib/mesos/precious");
    assert.equal(await rules(), before);
    await succeeds(ann.cli(["down", name]));
    assert.deepEqual(await everythingIn(lab), []);
  });
});

for (const isRemote of [false, true]) {
  describe(`an update in a ${isRemote ? "remote" : "local"} backend that is killed at a random moment @soak`, function () {
    this.timeout(900_000);
    inOrder(this);
    const scene = new Scene(isRemote);
    let milliseconds: number;

    before(async () => {
      await succeeds(scene.again().ended);
      await scene.writeData();
      const up = scene.next();
      await scene.isLocked();
      const began = performance.now();
      await succeeds(up.ended);
      milliseconds = performance.now() - began;
    });

    // Ten moments, shared between the backends. More of them lie early, where Pulumi works.
    drawNumbers(fc.readConfigureGlobal().seed!, 10, 99).forEach((offset, tenth) => {
      if (tenth % 2 !== Number(isRemote)) return;
      const share = ((tenth + offset / 100) / 10) ** 1.5;
      it(`is finished by the same command, after ${(100 * share).toFixed(1)}% of it`, async () => {
        // If this update is faster than the measured one, try an earlier moment.
        for (let delay = share * milliseconds; ; delay *= 0.8) {
          const up = scene.next();
          await scene.isLocked();
          await pause(delay);
          if (await scene.kill(up)) break;
        }
        await scene.assertContinues();
      });
    });
  });
}
