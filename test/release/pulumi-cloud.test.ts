// Pulumi's own cloud client, against our imitation of the service. Ann and Bob share the organization `acme`, which is
// the default of neither. Eve is not a member.
import assert from "node:assert/strict";
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { runProgram } from "../../core/system/program";
import { labelledClusters } from "../../core/inventory/labelled-clusters";
import { storedFile } from "../fixtures/stored/stacks";
import { type Ended, labelled, Scratch, succeeds, uniqueName } from "../helpers/harness";
import { inOrder } from "../helpers/in-order";
import { PulumiCloud, tokenOf } from "../helpers/pulumi-cloud";
import { pulumiVariant } from "../helpers/pulumi-variant";
import { clusterFile, mesos, now } from "../helpers/team";
import { until } from "../helpers/until";
import { withImages } from "../helpers/with-images";
import { Workstation } from "../lab/workstation";

/** The service and two machines, which are logged in to it, and have neither a token nor a backend in a variable. */
class Team {
  readonly #scratch = new Scratch();
  readonly ann: Workstation;
  readonly bob: Workstation;

  constructor(readonly cloud: PulumiCloud) {
    const pulumiRoot = pulumiVariant("cloudPulumi", this.#scratch.path);
    mkdirSync(this.#scratch.at("mesos-matrix"));
    const decision = { pulumiRoot, pulumiHome: process.env.PULUMI_HOME ?? null };
    this.#scratch.file("mesos-matrix/toolchain.json", JSON.stringify(decision));
    this.ann = this.#machine("ann");
    this.bob = this.#machine("bob");
  }

  #machine(account: string): Workstation {
    const machine = new Workstation({
      ...this.cloud.fence,
      XDG_CACHE_HOME: this.#scratch.path,
      GOOGLE_APPLICATION_CREDENTIALS: "/nowhere",
      PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: "true",
    });
    this.logIn(machine, account);
    return machine;
  }

  logIn(machine: Workstation, account: string): void {
    this.cloud.logIn(path.join(machine.home, ".pulumi"), account);
  }

  /** Runs bin/pulumi, which gets the backend, and must find the token itself. */
  pulumi(args: readonly string[], stack: string): Promise<string> {
    return succeeds(this.ann.pulumi(args, { PULUMI_BACKEND_URL: this.cloud.url }, stack));
  }

  /** Runs `work` while Ann cannot see the stacks of `acme`. */
  async during(trouble: Trouble, work: () => Promise<void>): Promise<void> {
    if (trouble === "another account's token") this.logIn(this.ann, "eve");
    if (trouble === "an expired token") this.cloud.expiredTokens.add("ann");
    this.cloud.isDown = trouble === "the service down";
    try {
      await work();
    } finally {
      this.logIn(this.ann, "ann");
      this.cloud.expiredTokens.clear();
      this.cloud.isDown = false;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const one of [this.ann, this.bob, this.cloud]) await one[Symbol.asyncDispose]();
    this.#scratch[Symbol.dispose]();
  }
}

const troubles = ["another account's token", "an expired token", "the service down"] as const;
type Trouble = (typeof troubles)[number];
const unread = /does not see its stack|cannot read the stack|its stack was not found|stack may protect it/;

async function assertSays(program: Promise<Ended>, code: number | undefined, text: RegExp): Promise<string> {
  const ended = await program;
  const all = ended.stdout + ended.stderr;
  assert.match(all, text);
  assert.ok(!all.includes(tokenOf("")), all);
  if (code !== undefined) assert.equal(ended.code, code, all);
  return all;
}

/** Asserts that a command says what it could not find out, and gives up the state only as its last advice. */
async function assertInDoubt(machine: Workstation, command: string, code?: number): Promise<void> {
  const text = await assertSays(machine.cli(command.split(" ")), code, unread);
  assert.doesNotMatch(text, /(?: is|:) removed|no cluster|no stack|will be created|^\s+at /m);
  assert.doesNotMatch(text.replace(/log in to Pulumi[^]*/, ""), /--without-state/);
}

const objectsOf = (name: string): Promise<string[]> => labelled(`mesos-matrix.cluster=${name}`);

/** Waits until `gc` would remove a cluster if it could see its stack. */
async function expiryOf(name: string): Promise<void> {
  const expires = (await labelledClusters()).find((one) => one.name === name)?.expires ?? "";
  await until(`${name} expires`, () => Date.parse(expires) < Date.now() || undefined, 90);
}

describe("a cluster of mesos-matrix up in an organization of Pulumi Cloud", function () {
  this.timeout(600_000);
  inOrder(this);
  withImages();
  const name = uniqueName("cloud");
  const stack = `acme/mesos-matrix/${name}`;
  let team: Team;
  let objects: string[];
  const file = (count: number): string => clusterFile(team.ann, { name, ttl: "1m", agents: [{ count }] });

  before(async () => {
    team = new Team(await PulumiCloud.start());
    const create = ["up", file(1), "--backend", team.cloud.url];
    await succeeds(team.ann.cli(create, { PULUMI_STACK: `acme/${name}` }));
    objects = await objectsOf(name);
  });
  after(() => team[Symbol.asyncDispose]());

  it("is previewed there, although the default organization has an empty stack of its name", async () => {
    assert.deepEqual([...team.cloud.stacks.keys()], [stack]);
    team.cloud.stacks.set(`ann/mesos-matrix/${name}`, {});
    const text = await succeeds(team.ann.cli(["preview", file(2)]));
    assert.match(text, /agent-2/);
    assert.doesNotMatch(text, /master-1/);
  });

  it("is found by a colleague, through the login alone", async () => {
    assert.match(await succeeds(team.bob.cli(["status", name])), /master-1 +running/);
    await assertSays(team.bob.cli(["ls"]), 0, new RegExp(`^${name} +1.11.0 real +3/3 .* local *$`, "m"));
  });

  for (const trouble of troubles)
    it(`is neither removed nor called new with ${trouble}`, async () => {
      await team.during(trouble, async () => {
        for (const command of [`down ${name}`, "up cluster.yaml", "preview cluster.yaml"])
          await assertInDoubt(team.ann, command, 3);
        await expiryOf(name);
        for (const command of [`gc ${name}`, `status ${name}`, "ls"]) await assertInDoubt(team.ann, command);
      });
      assert.deepEqual(await objectsOf(name), objects);
      assert.equal(team.cloud.stacks.size, 2);
    });

  it("stays while it is protected, and is removed after the command that we print", async () => {
    await team.pulumi(["state", "protect", "--all", "--yes"], stack);
    await assertSays(team.ann.cli(["gc", name]), 1, /Pulumi protects volume/);
    await assertSays(team.bob.cli(["down", name]), 3, /Pulumi protects volume/);
    const refusal = await assertSays(team.ann.cli(["down", name]), 3, /Pulumi protects volume/);
    assert.deepEqual(await objectsOf(name), objects);

    const unprotect = `${/^ +(PULUMI_BACKEND_URL=.*)$/m.exec(refusal)?.[1]} --yes`;
    const env = { ...team.cloud.fence, PULUMI_ACCESS_TOKEN: undefined, PULUMI_CREDENTIALS_PATH: undefined };
    const { code, stderr } = await runProgram("sh", ["-c", unprotect], { env, timeout: 60 });
    assert.equal(code, 0, stderr);
    await assertSays(team.bob.cli(["down", name]), 0, /is removed/);
    assert.deepEqual(await objectsOf(name), []);
    assert.deepEqual([...team.cloud.stacks.keys()], [`ann/mesos-matrix/${name}`]);
  });

  it("is then gone for its creator too", async () => {
    await assertSays(team.ann.cli(["ls"]), 0, new RegExp(`^(?![^]*${name})`));
    await assertSays(team.ann.cli(["down", name]), 0, /nothing to remove/);
    assert.equal(team.cloud.stacks.size, 1);
  });
});

describe("a program's cluster in an organization of Pulumi Cloud", function () {
  this.timeout(600_000);
  inOrder(this);
  withImages();
  const name = uniqueName("cloud");
  const stack = `acme/infra/${name}`;
  const config = `Pulumi.${name}.yaml`;
  let team: Team;
  let objects: string[];
  const write = (machine: Workstation, count: number): void => {
    const cluster = { mesos, ttl: "1m", agents: [{ count }] };
    machine.file(config, JSON.stringify({ config: { "mesos-matrix:cluster": cluster } }));
    machine.file("index.js", 'const m = require("mesos-matrix"); new m.Cluster("c", m.readStackSettings());');
  };

  before(async () => {
    team = new Team(await PulumiCloud.start());
    for (const machine of [team.ann, team.bob]) write(machine, 1);
    await team.pulumi(["stack", "init"], stack);
    await team.pulumi(["up", ...now], stack);
    objects = await objectsOf(name);
  });
  after(() => team[Symbol.asyncDispose]());

  it("is previewed and found by a colleague, who has selected no stack", async () => {
    write(team.bob, 2);
    const text = await succeeds(team.bob.cli(["preview", config]));
    assert.match(text, /agent-2/);
    assert.doesNotMatch(text, /master-1/);
    assert.match(await succeeds(team.bob.cli(["status", name])), /master-1 +running/);
  });

  for (const trouble of troubles)
    it(`is neither removed nor called new with ${trouble}`, async () => {
      await team.during(trouble, async () => {
        for (const command of [`down ${name}`, `preview ${config}`])
          await assertInDoubt(team.ann, command, 3);
        await expiryOf(name);
        for (const command of [`gc ${name}`, "ls"]) await assertInDoubt(team.ann, command);
      });
      assert.deepEqual(await objectsOf(name), objects);
    });

  it("stays while it is protected", async () => {
    await team.pulumi(["state", "protect", "--all", "--yes"], stack);
    await assertSays(team.bob.cli(["down", name]), 3, new RegExp(`pulumi destroy --stack ${stack}\\n`));
    await assertSays(team.ann.cli(["gc", name]), 1, /Pulumi protects volume/);
    assert.deepEqual(await objectsOf(name), objects);
  });

  it("is simply gone after pulumi destroy, and after its stack is deleted", async () => {
    await team.pulumi(["state", "unprotect", "--all", "--yes"], stack);
    await team.pulumi(["destroy", ...now], stack);
    assert.deepEqual(await objectsOf(name), []);
    const unmentioned = new RegExp(`^(?![^]*${name})`);
    for (const machine of [team.ann, team.bob]) await assertSays(machine.cli(["ls"]), 0, unmentioned);
    await assertSays(team.bob.cli(["status", name]), 3, /there is no cluster/);
    team.cloud.stacks.clear();
    await assertSays(team.ann.cli(["ls"]), 0, unmentioned);
    await assertSays(team.ann.cli(["down", name]), 0, /nothing to remove/);
  });
});

describe("what release 2c877740 left in Pulumi Cloud", function () {
  this.timeout(300_000);
  const name = "stored-in-cloud";
  const stack = `acme/mesos-matrix/${name}`;
  const stored = (file: string): object =>
    JSON.parse(readFileSync(storedFile("2c877740", "cloud", file), "utf8")) as object;
  let team: Team;
  const folder = (): string => path.join(team.ann.home, "state/mesos-matrix/stacks", name);
  const recordedStack = (): unknown =>
    (JSON.parse(readFileSync(path.join(folder(), "stack.json"), "utf8")) as { stack: string }).stack;

  /** No engine has anything of the cluster, and its record says that it runs on Google Cloud, and has expired. */
  beforeEach(async () => {
    team = new Team(await PulumiCloud.start());
    team.cloud.stacks.set(stack, stored("up-state.json"));
    const record = stored("cluster.json") as { ownership: object };
    const ownership = { ...record.ownership, expires: "2020-01-01T00:00:00Z" };
    const onGoogle = { ...record, target: "gcp", engine: undefined, backend: team.cloud.url, ownership };
    mkdirSync(folder(), { recursive: true });
    writeFileSync(path.join(folder(), "cluster.json"), JSON.stringify(onGoogle));
    const target = {
      kind: "gcp",
      project: "my-project",
      region: "europe-west1",
      sshFrom: ["203.0.113.7/32"],
    };
    for (const machine of [team.ann, team.bob]) clusterFile(machine, { name, target });
  });
  afterEach(() => team[Symbol.asyncDispose]());

  it("is recognized by its contents in any organization, and followed after a transfer", async () => {
    team.cloud.stacks.set(`ann/mesos-matrix/${name}`, {});
    await succeeds(team.ann.cli(["ls"]));
    assert.equal(recordedStack(), stack);
    await assertSays(team.ann.cli(["down", name], { PULUMI_STACK: `ann/${name}` }), 3, /unset PULUMI_STACK/);
    team.cloud.stacks.set(`ann/mesos-matrix/${name}`, team.cloud.stacks.get(stack)!);
    team.cloud.stacks.delete(stack);
    await succeeds(team.ann.cli(["ls"]));
    assert.equal(recordedStack(), `ann/mesos-matrix/${name}`);
  });

  for (const trouble of troubles)
    it(`keeps its record of machines on Google Cloud with ${trouble}`, async () => {
      team.cloud.stacks.set(`eve/mesos-matrix/${name}`, {});
      await team.during(trouble, async () => {
        for (const command of [`down ${name}`, "up cluster.yaml", "preview cluster.yaml"])
          await assertInDoubt(team.ann, command, 3);
        await assertInDoubt(team.ann, `gc ${name}`, 1);
      });
      assert.equal(team.cloud.stacks.size, 2);
      await succeeds(team.ann.cli(["ls"]));
      assert.equal(recordedStack(), stack);
    });

  it("is not forgotten with another account's token when its Docker engine is given up", async () => {
    const elsewhere = { ...stored("cluster.json"), engine: "unix:///nowhere", backend: team.cloud.url };
    writeFileSync(path.join(folder(), "cluster.json"), JSON.stringify(elsewhere));
    team.logIn(team.ann, "eve");
    await assertInDoubt(team.ann, `down ${name} --forget-host local`, 3);
  });

  it("is neither forgotten nor called new with another account's token, as a program's on Google Cloud", async () => {
    rmSync(folder(), { recursive: true });
    const ofProgram = folder().replace("/stacks/", "/programs/");
    mkdirSync(ofProgram, { recursive: true });
    const { plan } = stored("cluster.json") as { plan: object };
    // The machine has no address yet, so there is no host to ask.
    const hosts = [{ kind: "ssh", key: "h1", ip: "10.201.0.11", login: { address: "" }, machine: {} }];
    writeFileSync(path.join(ofProgram, "plan.json"), JSON.stringify({ ...plan, network: undefined, hosts }));
    const place = { folder: team.ann.project, stack: `acme/infra/${name}` };
    writeFileSync(path.join(ofProgram, "stack.json"), JSON.stringify(place));
    team.logIn(team.ann, "eve");
    for (const command of [`down ${name}`, `preview --stack ${name}`])
      await assertInDoubt(team.ann, command, 3);
  });

  it("is not created again in the local backend by a colleague whose token has expired", async () => {
    team.cloud.expiredTokens.add("bob");
    await assertInDoubt(team.bob, "up cluster.yaml", 3);
  });
});
