// A cluster on lab hosts that two colleagues look after with one state. Marathon is simulated.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import fc from "fast-check";
import type { LabHost } from "../lab/host";
import { clusterImages } from "../lab/images";
import { Lab } from "../lab/lab";
import { finish } from "../lab/run";
import { tracesOn } from "../lab/user-ssh";
import { succeeds, Workstation } from "../lab/workstation";
import { type Ended, patient, type Running, Scratch, start, uniqueName } from "./harness";
import { now, writeProgram } from "./team";

export const lifeSteps = [
  "add",
  "remove",
  "swap",
  "kill",
  "reinstall",
  "resize",
  "upgrade",
  "interrupt",
  "undo",
] as const;
export type LifeStep = (typeof lifeSteps)[number];

interface Settings {
  readonly hosts: readonly LabHost[];
  readonly zookeeper: number;
  readonly masters: number;
  readonly agents: number;
  readonly version: string;
}

interface Status {
  readonly nodes: readonly { node: string; status: string; leads: boolean; version: string | null }[];
  readonly unreachableHosts?: readonly string[];
  readonly hostsWithoutFirewall?: readonly string[];
}

const probe = path.join(__dirname, "../fixtures/programs/life-probe.js");

export class ClusterLife implements AsyncDisposable {
  readonly #name = uniqueName("life");
  readonly #backend = new Scratch();
  readonly #team: readonly [Workstation, Workstation];
  readonly #draws: number[];
  #turn = 0;
  #latest: Running | undefined;
  #settings: Settings;
  #earlier: Settings | undefined;

  private constructor(
    private readonly lab: Lab,
    private readonly tool: "pulumi" | "cli",
    seed: number,
  ) {
    const shared = {
      PULUMI_BACKEND_URL: `file://${this.#backend.path}?metadata=skip`,
      PULUMI_CONFIG_PASSPHRASE: "team",
    };
    const launch: typeof start = (...args) => (this.#latest = start(...args));
    this.#team = [new Workstation(shared, launch), new Workstation(shared, launch)];
    this.#draws = fc.sample(fc.noBias(fc.nat(1e6)), { seed, numRuns: 1000 });
    this.#settings = { hosts: lab.hosts.slice(0, 3), zookeeper: 3, masters: 3, agents: 3, version: "1.7.3" };
  }

  /** @param hosts the size of the lab, of which the cluster begins with three */
  static async begin(tool: "pulumi" | "cli", seed: number, hosts: number): Promise<ClusterLife> {
    const images = await clusterImages();
    const life = new ClusterLife(
      await Lab.start(Array.from({ length: hosts }, () => ({ images }))),
      tool,
      seed,
    );
    try {
      await life.#create();
      return life;
    } catch (error) {
      await life[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Draws one of the steps that are possible now. */
  draw(): LifeStep {
    const { hosts, version } = this.#settings;
    const needsSpare: readonly LifeStep[] = ["add", "swap", "kill", "interrupt"];
    return this.#pick(
      lifeSteps
        .filter((step) => this.#spares().length > 0 || !needsSpare.includes(step))
        .filter((step) => step !== "remove" || hosts.length > 3)
        .filter((step) => step !== "upgrade" || version === "1.7.3")
        .filter((step) => step !== "undo" || this.#earlier !== undefined),
    );
  }

  /** Lets the other colleague take a step, and checks what must hold afterwards. */
  async take(step: LifeStep): Promise<void> {
    this.#turn++;
    const [before, tasks, places] = [this.#settings, await this.#tasks(), await this.#places()];
    const victim = this.#pick(this.#dispensable(places));
    await this.#carryOut(step, victim);
    const after = this.#settings;
    this.#earlier = step === "upgrade" || step === "reinstall" ? undefined : before;

    const isTouched = (host: LabHost): boolean =>
      !after.hosts.includes(host) || (step === "reinstall" && host === victim);
    const now = await this.#places();
    for (const [key, host] of places)
      if (!isTouched(host) && now.has(key))
        assert.equal(now.get(key)?.address, host.address, `${key} has moved`);
    const losesAgent = (host: LabHost): boolean =>
      [...places].some(([key, at]) => at === host && key.startsWith("agent") && !now.has(key));
    const running = (await this.#tasks()).map(({ id }) => id);
    for (const { id, host } of tasks)
      if (!isTouched(host) && !losesAgent(host)) assert.ok(running.includes(id), `the task ${id} has ended`);
    await this.#check("read");
  }

  /** Cuts a host's power, and then removes the cluster. */
  async endWithDeadHost(): Promise<void> {
    const victim = this.#pick(this.#settings.hosts);
    await victim.powerOff();
    await succeeds(this.#user.cli(["forget-host", this.#name, victim.address]));
    await this.end(victim);
  }

  async end(dead?: LabHost): Promise<void> {
    this.#turn++;
    await succeeds(
      this.tool === "cli" ? this.#user.cli(["down", this.#name]) : this.#user.pulumi(["destroy", ...now]),
    );
    for (const host of this.lab.hosts.filter((one) => one !== dead))
      assert.deepEqual(await tracesOn(host), []);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const one of [...this.#team, this.lab]) await one[Symbol.asyncDispose]();
    this.#backend[Symbol.dispose]();
  }

  get #user(): Workstation {
    return this.#team[this.#turn % 2]!;
  }

  async #create(): Promise<void> {
    if (this.tool === "pulumi") {
      await succeeds(this.#user.pulumi(["stack", "init"]));
      this.#team[1].file(
        "Pulumi.dev.yaml",
        readFileSync(path.join(this.#user.project, "Pulumi.dev.yaml"), "utf8"),
      );
    }
    await this.#change({});
    await this.#check("write");
  }

  async #carryOut(step: LifeStep, victim: LabHost): Promise<void> {
    const { hosts, zookeeper, masters, agents } = this.#settings;
    const others = hosts.filter((host) => host !== victim);
    const withSpare = (some: readonly LabHost[]): LabHost[] =>
      some.toSpliced(this.#pick([0, 1, some.length]), 0, this.#pick(this.#spares()));
    const actions: Record<LifeStep, () => Promise<void>> = {
      add: () => this.#change({ hosts: withSpare(hosts), agents: agents + 1 }),
      remove: () => this.#change({ hosts: others }),
      swap: () => this.#change({ hosts: withSpare(others).toReversed() }),
      kill: () => this.#outlive(victim, withSpare(others)),
      reinstall: () => this.#reinstall(victim),
      resize: () =>
        this.#change(
          this.#pick([
            { zookeeper: 8 - zookeeper },
            { masters: 8 - masters },
            { agents: agents > 3 ? 3 : 4 },
          ]),
        ),
      upgrade: () => this.#change({ version: "1.11.0" }),
      interrupt: () => this.#interrupt(withSpare(others)),
      undo: () => this.#change(this.#earlier ?? {}),
    };
    await actions[step]();
  }

  async #change(edit: Partial<Settings>, ...flags: string[]): Promise<void> {
    await succeeds(this.#update(edit, ...flags));
  }

  #update(edit: Partial<Settings>, ...flags: string[]): Promise<Ended> {
    this.#settings = { ...this.#settings, ...edit };
    const { hosts, zookeeper, masters, agents, version } = this.#settings;
    const cluster = {
      mesos: { version, image: "apache" },
      target: {
        ...{ kind: "ssh", identity: this.lab.identity, knownHosts: this.lab.knownHosts() },
        hosts: hosts.map(({ address }) => address),
      },
      zookeeper: { count: zookeeper },
      masters: { count: masters, flags: patient },
      agents: [{ count: agents, resources: "cpus:1;mem:256" }],
      marathon: { version: "1.7.216", image: "simulator" },
      apps: [{ id: "/steady", cmd: "exec sleep 31415", cpus: 0.6, mem: 32, instances: 3 }],
      // The CLI refuses any other danger.
      confirm: ["tasks-lost"],
      readyTimeout: "5m",
      appsTimeout: "2m",
    };
    const file = JSON.stringify({
      apiVersion: "mesos-matrix/v1",
      kind: "Cluster",
      name: this.#name,
      cluster,
    });
    if (this.tool === "cli") return this.#user.cli(["up", this.#user.file("cluster.yaml", file)]);
    writeProgram(this.#user, { name: this.#name, ...cluster });
    return this.#user.pulumi(["up", ...now, ...flags]);
  }

  async #outlive(victim: LabHost, hosts: readonly LabHost[]): Promise<void> {
    await victim.powerOff();
    const forget = ["forget-host", this.#name, victim.address];
    const status = await this.#status(4);
    assert.deepEqual(status.unreachableHosts, [victim.address]);
    assert.ok(status.nodes.some((node) => node.status === "running"));
    const refused = await this.#update({ hosts });
    assert.notEqual(refused.code, 0);
    assert.ok(
      `${refused.stdout}${refused.stderr}`.includes(forget.join(" ")),
      refused.stdout + refused.stderr,
    );
    assert.match((await this.#user.cli(["logs", this.#name, "--tail", "1"])).stdout, /^master-\d/m);
    await succeeds(
      this.#user.cli(["connect", this.#name, "--", "curl", "-sSf", "http://${MESOS_MATRIX_MASTER}/health"]),
    );
    await succeeds(this.#user.cli(forget));
    const subject = this.tool === "cli" ? ["cluster.yaml"] : ["--stack", "dev"];
    assert.match(await succeeds(this.#user.cli(["preview", ...subject])), /Pulumi would change/);
    await this.#change({});

    await victim.powerOn();
    assert.match(await victim.must("docker", "ps"), new RegExp(this.#name));
    await this.#check("read", victim);
    const listed = await this.#update({ hosts: [...hosts, victim] });
    assert.match(listed.stdout + listed.stderr, /is not in the stack, but has containers/);
    this.#settings = { ...this.#settings, hosts };
    await succeeds(this.#user.cli(forget));
  }

  async #reinstall(victim: LabHost): Promise<void> {
    const wipe = [
      "docker ps -aq | xargs -r docker rm -fv",
      "docker volume ls -q | xargs -r docker volume rm",
      "docker images -q '*/*zookeeper*' | xargs docker rmi -f",
      "iptables -t mangle -F && iptables -t mangle -X",
    ];
    await victim.must("sh", "-ec", wipe.join("\n"));
    const { stdout } = await this.#user.cli(["status", this.#name, "--json"]);
    assert.deepEqual((JSON.parse(stdout) as Status).hostsWithoutFirewall, [victim.address]);
    await this.#change({}, "--refresh");
    // The app's resource is unchanged, so Pulumi does not wait for its lost task.
    await succeeds(this.#user.cli(["wait", this.#name]));
  }

  async #interrupt(hosts: readonly LabHost[]): Promise<void> {
    const update = this.#update({ hosts });
    const pid = this.#latest?.child.pid ?? 0;
    if ((await Promise.race([update, pause(this.#pick([10, 15, 20, 25, 30, 40, 50]) * 1000)])) === undefined)
      for (const one of await familyOf(pid)) await finish(["kill", "-KILL", String(one)]);
    await update;
    if (this.tool === "pulumi") await succeeds(this.#user.pulumi(["cancel", "--yes"]));
    await this.#change({}, "--refresh");
  }

  /** Compares the hosts with the settings and with `status`, and looks for the data through every ZooKeeper server. */
  async #check(verb: "write" | "read", returned?: LabHost): Promise<void> {
    const { hosts, zookeeper, masters, agents, version } = this.#settings;
    const [places, status] = [await this.#places(), await this.#status(0)];
    const keys = Object.entries({ zookeeper, master: masters, agent: agents, marathon: 1 }).flatMap(
      ([role, count]) => Array.from({ length: count }, (_, i) => `${role}-${i + 1}`),
    );
    assert.deepEqual([...places.keys()].sort(), keys.sort());
    assert.deepEqual(
      status.nodes.map(({ node, status }) => `${node} ${status}`).sort(),
      keys.map((key) => `${key} running`),
    );
    assert.equal(status.hostsWithoutFirewall, undefined);
    for (const host of this.lab.hosts.filter((one) => !hosts.includes(one) && one !== returned))
      assert.deepEqual(await tracesOn(host), [], `${host.address} is not clean`);

    const leader = status.nodes.find(({ leads }) => leads);
    assert.equal(leader?.version, version);
    const servers = keys.filter((key) => key.startsWith("zookeeper"));
    const expected = {
      value: "kept",
      quotas: ["kept"],
      members: servers.map((key) => places.get(key)?.address).sort(),
    };
    const inside = ["nsenter", `--net=/run/netns/${this.lab.network.hostNamespace(hosts[0]!.n)}`];
    const master = await this.#addressOf(leader.node, places);
    for (const [i, server] of servers.entries()) {
      const words = [i === 0 ? verb : "read", await this.#addressOf(server, places), master];
      assert.deepEqual(
        JSON.parse(await succeeds(finish([...inside, process.execPath, probe, ...words]))),
        expected,
      );
    }
  }

  async #status(expected: number): Promise<Status> {
    const { code, stdout, stderr } = await this.#user.cli(["status", this.#name, "--json"]);
    assert.equal(code, expected, stdout + stderr);
    return JSON.parse(stdout) as Status;
  }

  async #places(): Promise<Map<string, LabHost>> {
    const found = this.#settings.hosts.map(async (host) => {
      const keys = await host.must("docker", "ps", "--format", '{{.Label "mesos-matrix.node"}}');
      return keys.split("\n").flatMap((key) => (key === "" ? [] : [[key, host] as const]));
    });
    return new Map((await Promise.all(found)).flat());
  }

  async #addressOf(key: string, places: ReadonlyMap<string, LabHost>): Promise<string> {
    const host = places.get(key)!;
    const format = '{{index .Config.Labels "mesos-matrix.ports"}}';
    const ports = await host.must("docker", "inspect", "--format", format, `${this.#name}-${key}`);
    return `${host.address}:${Number.parseInt(ports)}`;
  }

  async #tasks(): Promise<{ id: string; host: LabHost }[]> {
    const found = this.#settings.hosts.map(async (host) => {
      const { stdout } = await host.exec(["pgrep", "-xf", "sleep 31415"]);
      return stdout
        .split("\n")
        .flatMap((pid) => (pid === "" ? [] : [{ id: `${pid} on ${host.address}`, host }]));
    });
    const tasks = (await Promise.all(found)).flat();
    assert.ok(tasks.length >= 3, "the app runs");
    return tasks;
  }

  /** Lists the hosts that have only a minority of the servers and of the masters. */
  #dispensable(places: ReadonlyMap<string, LabHost>): LabHost[] {
    const { hosts, zookeeper, masters } = this.#settings;
    const on = (host: LabHost, role: string): number =>
      [...places].filter(([key, at]) => at === host && key.startsWith(role)).length;
    return hosts.filter((host) => 2 * on(host, "zookeeper") < zookeeper && 2 * on(host, "master") < masters);
  }

  #spares(): LabHost[] {
    return this.lab.hosts.filter((host) => !this.#settings.hosts.includes(host));
  }

  #pick<T>(choices: readonly T[]): T {
    return choices[this.#draws.pop()! % choices.length]!;
  }
}

async function familyOf(pid: number): Promise<number[]> {
  const children = (await finish(["pgrep", "-P", String(pid)])).stdout
    .split("\n")
    .filter(Boolean)
    .map(Number);
  return [pid, ...(await Promise.all(children.map(familyOf))).flat()];
}
