// A cluster on lab hosts that has tasks and data, and that lives through changes and accidents. Marathon is simulated.
import assert from "node:assert/strict";
import { inZookeeper } from "../../../core/connection/zookeeper-session";
import type { LabHost } from "../../lab/host";
import { clusterImages } from "../../lab/images";
import { Lab } from "../../lab/lab";
import { tracesOn } from "../../lab/user-ssh";
import { patient, succeeds } from "../harness";
import { app, fill } from "../losses/contents";
import { agent, db } from "../losses/edits/small-cluster";
import {
  type Fate,
  fatesOf,
  type Forecast,
  label,
  type Thing,
  wrongAlarm,
  wrongPromises,
} from "../losses/judge";
import { observe } from "../losses/observer";
import { type Node, Site } from "../losses/site";
import { Colleagues, type Tool } from "./colleagues";
import { type Moment, moments, watchFor } from "./moments";
import { firstHosts, type LifeStep, type Pick, picker } from "./steps";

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

/** A step's preview and warning, and the things that its accident destroyed before the update. */
interface Account {
  readonly forecast: Forecast;
  /** The update's refusal or warning about deleted data. */
  readonly alarm: string | undefined;
  readonly isCasualty?: (thing: Thing) => boolean;
}

const isTask = ({ what }: Thing): boolean => what === "tasks" || what === "tasks-without-checkpoints";

export class ClusterLife implements AsyncDisposable {
  readonly #pick: Pick;
  #settings: Settings;
  #earlier: Settings | undefined;
  #things: readonly Thing[] | undefined;
  #nextAddress = 40;
  /** The hosts that were to join in an update that was interrupted. */
  readonly #invited = new Set<LabHost>();

  private constructor(
    private readonly lab: Lab,
    private readonly team: Colleagues,
    seed: number,
  ) {
    // The steps were drawn with the seed itself.
    this.#pick = picker(~seed);
    this.#settings = {
      hosts: lab.hosts.slice(0, firstHosts),
      zookeeper: 3,
      masters: 3,
      agents: 3,
      version: "1.7.3",
    };
  }

  /** @param hosts the size of the lab */
  static async begin(tool: Tool, seed: number, hosts: number): Promise<ClusterLife> {
    const images = await clusterImages();
    const lab = await Lab.start(Array.from({ length: hosts }, () => ({ images })));
    const life = new ClusterLife(lab, new Colleagues(tool), seed);
    try {
      await life.team.createStack();
      life.#edit({});
      await succeeds(life.team.up());
      return life;
    } catch (error) {
      await life[Symbol.asyncDispose]();
      throw error;
    }
  }

  /** Lets the other colleague take a step. Holds it against its preview, and checks what must hold after any step. */
  async take(step: LifeStep): Promise<void> {
    this.team.takeTurns();
    const before = this.#settings;
    const [things, places] = await this.#onSite(
      async (site) => [await fill(site, this.#things), await this.#places()] as const,
    );
    this.#things = things;
    const victim = this.#victimAmong(places);
    const { address } = victim;
    const account = await this.#carryOut(step, victim);
    this.#earlier = before;

    await this.#checkNodes();
    this.#things = await this.#onSite(observe);
    const fates = fatesOf(things, this.#things);
    const now = await this.#places();
    const isGone = (host: LabHost): boolean => !this.#settings.hosts.includes(host);
    const moved = [...places].filter(([key, host]) => !isGone(host) && (now.get(key) ?? host) !== host);
    // A late interruption is undone by a second swap, in which a node may choose another host.
    assert.deepEqual(
      moved.filter(([, host]) => step !== "interrupt-and-undo" || host !== victim).map(([key]) => key),
      [],
    );

    const mayLoseDisk = (fate: Fate): boolean =>
      !now.has(fate.node ?? "") ||
      before.hosts.some((host) => isGone(host) && host.address === fate.host) ||
      (fate.host === address && (step === "reinstall" || step === "interrupt-and-undo"));
    const isNeedless = (fate: Fate): boolean =>
      ["registry", "zookeeper-data", "marathon-state"].includes(fate.what) ||
      (["volume", "persistent-volumes"].includes(fate.what) && !mayLoseDisk(fate)) ||
      (fate.what === "tasks" && fate.app === undefined && fate.host !== address && !mayLoseDisk(fate));
    const faults = [
      ...fates
        .filter((fate) => fate.isLost && isNeedless(fate))
        .map((fate) => `lost needlessly: ${label(fate)}`),
      ...faultsOf(account, fates),
    ];
    assert.deepEqual(faults, [], `${faults.join("\n")}\nthe preview was ${JSON.stringify(account.forecast)}`);
  }

  /** Cuts a host's power, and then removes the cluster. */
  async endWithDeadHost(): Promise<void> {
    const victim = this.#pick(this.#settings.hosts);
    await victim.powerOff();
    await succeeds(this.team.cli("forget-host", this.team.name, victim.address));
    await this.end(victim);
  }

  async end(dead?: LabHost): Promise<void> {
    this.team.takeTurns();
    await succeeds(this.team.destroy());
    for (const host of this.lab.hosts.filter((one) => one !== dead))
      assert.deepEqual(await this.#tracesOn(host), []);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const one of [this.team, this.lab]) await one[Symbol.asyncDispose]();
  }

  #carryOut(step: LifeStep, victim: LabHost): Promise<Account> {
    const { hosts, zookeeper, masters, agents } = this.#settings;
    const others = hosts.filter((host) => host !== victim);
    const spares = this.lab.hosts.filter((host) => !hosts.includes(host));
    const withSpare = (some: readonly LabHost[]): LabHost[] =>
      some.toSpliced(this.#pick([0, 1, some.length]), 0, this.#pick(spares));
    const ssh = (verb: "-I" | "-D") => () =>
      victim.must(
        "iptables",
        verb,
        "INPUT",
        "-p",
        "tcp",
        "--dport",
        "22",
        "-j",
        "REJECT",
        "--reject-with",
        "tcp-reset",
      );
    const sizes = [{ zookeeper: 8 - zookeeper }, { masters: 8 - masters }, { agents: agents > 3 ? 3 : 4 }];
    const actions: Record<LifeStep, () => Promise<Account>> = {
      add: () => this.#change({ hosts: withSpare(hosts), agents: agents + 1 }),
      remove: () => this.#change({ hosts: others }),
      swap: () => this.#change({ hosts: withSpare(others).toReversed() }),
      resize: () => this.#change(this.#pick(sizes)),
      upgrade: () => this.#change({ version: "1.11.0" }),
      undo: () => this.#change(this.#earlier ?? {}),
      kill: () =>
        this.#outlive(
          victim,
          withSpare(others),
          () => victim.powerOff(),
          () => victim.powerOn(),
        ),
      "lose-ssh": () => this.#outlive(victim, withSpare(others), ssh("-I"), ssh("-D")),
      reinstall: () => this.#reinstall(victim),
      reboot: () => this.#reboot(victim),
      readdress: () => this.#reboot(victim, this.#nextAddress++),
      interrupt: () => this.#interrupt(withSpare(others), victim, false),
      "interrupt-and-undo": () => this.#interrupt(withSpare(others), victim, true),
    };
    return actions[step]();
  }

  async #change(edit: Partial<Settings>): Promise<Account> {
    this.#edit(edit);
    const forecast = await this.team.preview();
    return { forecast, alarm: await this.team.upAsAdvised() };
  }

  #edit(edit: Partial<Settings>): void {
    this.#settings = { ...this.#settings, ...edit };
    const { hosts, zookeeper, masters, agents, version } = this.#settings;
    const login = { identity: this.lab.identity, knownHosts: this.lab.knownHosts() };
    this.team.write({
      mesos: { version, image: "apache" },
      target: { kind: "ssh", ...login, hosts: hosts.map(({ address }) => address) },
      zookeeper: { count: zookeeper },
      masters: { count: masters, flags: { ...patient, allocation_interval: "100ms" } },
      agents: [{ ...agent, count: agents }],
      marathon: { version: "1.7.216", image: "simulator", flags: { decline_offer_duration: 1000 } },
      apps: [app],
      containers: { db },
      confirm: ["tasks-lost", "container-data-loss"],
      readyTimeout: "3m",
      appsTimeout: "2m",
    });
  }

  /** Replaces a host that does not answer, and cleans it when it is back. */
  async #outlive(
    victim: LabHost,
    hosts: readonly LabHost[],
    fail: () => Promise<unknown>,
    recover: () => Promise<unknown>,
  ): Promise<Account> {
    const { team } = this;
    const isCasualty = ({ host }: Thing): boolean => host === victim.address;
    const data = this.#things?.filter((thing) => isCasualty(thing) && thing.volume !== undefined) ?? [];
    await fail();
    const status = await this.#status(4);
    assert.deepEqual(status.unreachableHosts, [victim.address]);
    assert.ok(status.nodes.some((node) => node.status === "running"));
    this.#edit({ hosts });
    const refused = await team.up();
    assert.notEqual(refused.code, 0);
    assert.match((await team.cli("logs", team.name, "--tail", "1")).stdout, /^master-\d/m);
    await succeeds(team.forgetAsAdvised(refused.stdout + refused.stderr));
    const account = await this.#change({});

    await recover();
    assert.match(await victim.must("docker", "ps"), new RegExp(team.name));
    await this.#checkNodes(victim);
    this.#edit({ hosts: [...hosts, victim] });
    const listed = await team.up();
    const advice = listed.stdout + listed.stderr;
    assert.match(advice, /is not in the stack, but has containers/);
    this.#edit({ hosts });
    const traces = await tracesOn(victim);
    const { code, stderr } = await team.forgetAsAdvised(advice);
    assert.equal(code, data.length === 0 ? 0 : 2, stderr);
    if (code === 0) return { ...account, isCasualty };
    const named = [...stderr.matchAll(/loses the (?:persistent )?volume (\S+) of (\S+) on/g)];
    assert.deepEqual(
      named.map(([, volume, node]) => `${volume} of ${node}`).sort(),
      data.map(({ volume, node }) => `${volume} of ${node}`).sort(),
    );
    assert.deepEqual(await tracesOn(victim), traces);
    await succeeds(team.forgetAsAdvised(advice, "--yes"));
    return { ...account, isCasualty };
  }

  async #reinstall(victim: LabHost): Promise<Account> {
    const wipe = [
      "docker ps -aq | xargs -r docker rm -fv",
      "docker volume ls -q | xargs -r docker volume rm",
      "docker images -q '*/*zookeeper*' | xargs docker rmi -f",
      "iptables -t mangle -F && iptables -t mangle -X",
    ];
    await victim.must("sh", "-ec", wipe.join("\n"));
    assert.deepEqual((await this.#status(4)).hostsWithoutFirewall, [victim.address]);
    return { ...(await this.#change({})), isCasualty: ({ host }) => host === victim.address };
  }

  async #reboot(victim: LabHost, newAddress?: number): Promise<Account> {
    const { address } = victim;
    await victim.reboot(newAddress);
    if (newAddress !== undefined) {
      const { stdout } = await this.team.cli("status", this.team.name);
      assert.match(stdout, /if that machine has a new address, write it in target\.hosts/);
    }
    return { ...(await this.#change({})), isCasualty: (thing) => thing.host === address && isTask(thing) };
  }

  /** Interrupts a swap. If it is then undone, whatever either preview has announced may be lost. */
  async #interrupt(hosts: readonly LabHost[], victim: LabHost, isUndone: boolean): Promise<Account> {
    const before = this.#settings;
    const moment = this.#pick(Object.keys(moments) as Moment[]);
    const signal = this.#pick(["INT", "KILL"] as const);
    this.#edit({ hosts });
    for (const host of hosts) if (!before.hosts.includes(host)) this.#invited.add(host);
    const forecast = await this.team.preview();
    {
      using watch = watchFor(moment, [...hosts, victim]);
      const update = this.team.up(...(this.team.tool === "cli" ? ["--yes"] : []));
      const ended = await Promise.race([update, watch.come]);
      assert.ok(ended === undefined || ended.code === 0, `${ended?.stdout}${ended?.stderr}`);
      process.stdout.write(
        `         ${ended === undefined ? `SIG${signal} when` : "it ended before"} ${moment}\n`,
      );
      if (ended === undefined) await this.team.signal(signal);
      await update;
    }
    const second = isUndone ? await this.#change(before) : { forecast, alarm: await this.team.upAsAdvised() };
    const losses = [...forecast.losses, ...second.forecast.losses].map((loss) => ({
      ...loss,
      certainty: "possible" as const,
    }));
    // The interrupted update has had the user's consent.
    const isCasualty = ({ host, volume }: Thing): boolean => host === victim.address && volume !== undefined;
    return {
      forecast: isUndone ? { losses, kept: [], isInspected: true } : forecast,
      alarm: undefined,
      isCasualty,
    };
  }

  /** Compares the hosts with the settings and with `status`, and asks every ZooKeeper server for the members. */
  async #checkNodes(returned?: LabHost): Promise<void> {
    const { hosts, zookeeper, masters, agents, version } = this.#settings;
    // After an accident, Marathon replaces its tasks although no resource has changed.
    await succeeds(this.team.cli("wait", this.team.name));
    const places = await this.#places();
    const status = await this.#status(0);
    const keys = Object.entries({ zookeeper, master: masters, agent: agents, marathon: 1 })
      .flatMap(([role, count]) => Array.from({ length: count }, (_, i) => `${role}-${i + 1}`))
      .concat("db", this.team.tool === "pulumi" ? ["leader.mesos"] : [])
      .sort();
    assert.deepEqual([...places.keys()].sort(), keys);
    assert.deepEqual(
      status.nodes.map(({ node, status }) => `${node} ${status}`).sort(),
      keys.map((key) => `${key} running`),
    );
    assert.equal(status.hostsWithoutFirewall, undefined);
    assert.equal(status.nodes.find(({ leads }) => leads)?.version, version);
    for (const host of this.lab.hosts.filter((one) => !hosts.includes(one) && one !== returned))
      assert.deepEqual(await this.#tracesOn(host), [], `${host.address} is not clean`);
    await this.#onSite(async (site) => {
      const servers = (await site.nodes()).filter(({ role }) => role === "zookeeper");
      for (const server of servers)
        assert.deepEqual(await votersOf(server), servers.map(({ host }) => host).sort());
    });
  }

  /** The stack may never learn of a host on which an update has reserved its name. That empty volume holds the name for an hour at most. */
  async #tracesOn(host: LabHost): Promise<string[]> {
    const reservation = this.#invited.has(host) && `${this.team.name}-reservation`;
    return (await tracesOn(host)).filter((trace) => trace !== reservation);
  }

  async #status(expected: number): Promise<Status> {
    const { code, stdout, stderr } = await this.team.cli("status", this.team.name, "--json");
    assert.equal(code, expected, stdout + stderr);
    return JSON.parse(stdout) as Status;
  }

  async #onSite<T>(work: (site: Site) => Promise<T>): Promise<T> {
    using site = new Site(
      this.team.name,
      Object.fromEntries(this.#settings.hosts.map((host) => [host.address, host])),
    );
    return await work(site);
  }

  async #places(): Promise<Map<string, LabHost>> {
    const nodes = await this.#onSite((site) => site.nodes());
    return new Map(
      nodes.map(({ key, host }) => [key, this.lab.hosts.find(({ address }) => address === host)!]),
    );
  }

  /** Picks a host that has only a minority of the servers and of the masters, most often the one with the database. */
  #victimAmong(places: ReadonlyMap<string, LabHost>): LabHost {
    const { hosts, zookeeper, masters } = this.#settings;
    const on = (host: LabHost, role: string): number =>
      [...places].filter(([key, at]) => at === host && key.startsWith(role)).length;
    const dispensable = hosts.filter(
      (host) => 2 * on(host, "zookeeper") < zookeeper && 2 * on(host, "master") < masters,
    );
    return this.#pick([...dispensable, ...dispensable.filter((host) => on(host, "db") > 0)]);
  }
}

/** A preview need not announce what an accident has destroyed already, but it must not promise it either. */
function faultsOf({ forecast, alarm, isCasualty = () => false }: Account, fates: readonly Fate[]): string[] {
  const casualties = fates.filter(isCasualty).map(({ what, node, volume }) => ({ what, node, volume }));
  const losses = [
    ...forecast.losses,
    ...casualties.map((held) => ({ ...held, certainty: "possible", why: "" })),
  ];
  return [
    ...wrongPromises({ ...forecast, losses } as Forecast, fates),
    ...wrongAlarm(
      alarm,
      forecast,
      fates.filter((fate) => !isCasualty(fate)),
    ),
  ];
}

async function votersOf(server: Node): Promise<string[]> {
  const config = await inZookeeper(
    await server.address(),
    90,
    (client) =>
      new Promise<Buffer>((resolve, reject) =>
        client.getData("/zookeeper/config", (error, data) => (error ? reject(error) : resolve(data!))),
      ),
  );
  return [...config.toString().matchAll(/^server\.\d+=([\d.]+):.*:participant/gm)]
    .map(([, address = ""]) => address)
    .sort();
}
