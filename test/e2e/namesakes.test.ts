import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import * as path from "node:path";
import { inOrder, standsAlone } from "../helpers/in-order";
import { until } from "../helpers/until";
import type { LabHost } from "../lab/host";
import { clusterImages } from "../lab/images";
import { Lab } from "../lab/lab";
import { Workstation } from "../lab/workstation";
import { needsLab } from "../helpers/needs";
import { type Ended, root, succeeds, uniqueName } from "../helpers/harness";
import { clusterFile, everythingIn, now, targetIn, writeProgram } from "../helpers/team";

/** Launches a task that outlives its scheduler. */
const launch = `(async () => {
  const { TestScheduler } = require(${JSON.stringify(path.join(root, "dist/test/helpers/scheduler.js"))});
  const { until } = require(${JSON.stringify(path.join(root, "dist/test/helpers/until.js"))});
  const scheduler = await TestScheduler.subscribe(process.env.MESOS_MATRIX_MASTER, { failover_timeout: 3600 });
  await scheduler.launch("work", "exec sleep 3612");
  await until("the task runs", () => scheduler.updates.find(({ state }) => state === "TASK_RUNNING"), 120);
  process.exit(0);
})()`;

needsLab.describe("two stacks with one cluster name on the same ssh hosts", function () {
  this.timeout(900_000);
  inOrder(this);
  const name = uniqueName("dev");
  let lab: Lab;
  let ann: Workstation;
  let bob: Workstation;
  let anns: string[];

  const settings = (agents: number): object => ({ name, agents: [{ count: agents }], target: targetIn(lab) });
  const up = (who: Workstation): Promise<Ended> => who.cli(["up", clusterFile(who, settings(1))]);
  const withTask = async (): Promise<string[]> => {
    const pid = await until("the task's process runs", async () => {
      const found = lab.hosts.map((host) => host.must("sh", "-c", "pgrep -fx 'sleep 3612'; true"));
      return (await Promise.all(found)).join("") || undefined;
    });
    return [...(await everythingIn(lab)), pid];
  };
  const assertRefused = ({ code, stdout, stderr }: Ended, creator: string): void => {
    const text = stdout + stderr;
    assert.notEqual(code, 0, text);
    assert.match(
      text,
      new RegExp(`nothing changed: ${name} on h.* belongs to another stack\\s+it was created by ${creator}@`),
    );
    assert.match(text, /choose another name/);
    assert.doesNotMatch(text, /^\s+at /m);
  };

  before(async () => {
    const images = await clusterImages();
    lab = await Lab.start([{ images }, { images }]);
    ann = new Workstation({ USER: "ann" });
    bob = new Workstation({ USER: "bob" });
    for (const who of [ann, bob]) await succeeds(who.pulumi(["stack", "init"]));
    writeProgram(ann, settings(2));
    writeProgram(bob, settings(1));
  });
  after(async () => {
    for (const one of [ann, bob, lab]) await one[Symbol.asyncDispose]();
  });

  it("refuses the second one's up, and names the cluster's creator", async () => {
    await succeeds(ann.pulumi(["up", ...now]));
    await succeeds(ann.cli(["connect", name, "--", "node", "-e", launch]));
    anns = await withTask();
    assert.ok(anns.some((line) => line.startsWith("-A PREROUTING")));
    assertRefused(await bob.pulumi(["up", ...now]), "ann");
    assertRefused(await up(bob), "ann");
    assert.deepEqual(await withTask(), anns);
  });

  it("keeps the first one's containers, volumes, rules and task through the second one's destroy, down and gc", async () => {
    await succeeds(bob.pulumi(["destroy", ...now]));
    assert.deepEqual(JSON.parse(await succeeds(bob.cli(["down", name, "--json"]))), {
      cluster: name,
      removed: false,
    });
    await succeeds(bob.cli(["gc", name]));
    assert.deepEqual(await withTask(), anns);
  });

  it("is found through its stack on a colleague's machine, which has never run pulumi up", async () => {
    await using cat = new Workstation({
      PULUMI_BACKEND_URL: `file://${ann.home}/state/mesos-matrix/pulumi?metadata=skip`,
      PULUMI_CONFIG_PASSPHRASE_FILE: `${ann.home}/config/mesos-matrix/passphrase`,
    });
    assert.match(await succeeds(cat.cli(["status", name])), /agent-2 +running/);
    assert.match(await succeeds(cat.cli(["logs", name, "master-1"])), /Elected as the leading master/);
    assert.match(await succeeds(cat.cli(["env", name])), /MESOS_MATRIX_MASTER=/);
    assert.match(await succeeds(cat.cli(["connect", name, "--", "printenv"])), /MESOS_VERSION=1\.11\.0/);
    const { code, stderr } = await cat.cli(["down", name]);
    assert.equal(code, 3);
    assert.match(stderr, /remove it with pulumi destroy --stack dev/);
    assert.deepEqual(await withTask(), anns);
  });

  it("lets pulumi up and start bring back a stopped node, and lost firewall rules", async () => {
    const iptables = (flag: string): Promise<string> => lab.host(1).must("iptables", "-t", "mangle", flag);
    const rules = await iptables("-S");
    await iptables("-F");
    const stop = async (): Promise<void> => {
      for (const host of lab.hosts) await host.must("sh", "-c", `docker stop -t 0 ${name}-agent-2; true`);
    };
    await stop();
    assert.match(await succeeds(ann.pulumi(["up", ...now])), /starting agent-2 again/);
    assert.match(await succeeds(ann.cli(["status", name])), /agent-2 +running/);
    assert.equal(await iptables("-S"), rules);
    await iptables("-F");
    await stop();
    assert.match(await succeeds(ann.cli(["start", name])), /started agent-2; .* is ready/);
    assert.equal(await iptables("-S"), rules);
  });

  it("removes a cluster without its state, firewall included, only if asked for exactly that", async () => {
    const refused = await ann.cli(["down", name]);
    assert.equal(refused.code, 3);
    assert.match(refused.stderr, /pulumi destroy --stack dev\nif its state is lost: .* --without-state/);
    rmSync(path.join(ann.home, "state"), { recursive: true });
    await succeeds(ann.cli(["down", name, "--without-state", "--file", clusterFile(ann, settings(1))]));
    assert.deepEqual(await everythingIn(lab), []);
  });

  it("lets one of two that start at once win, and keeps its cluster from the other", async () => {
    const [first, second] = await Promise.all([up(ann), up(bob)]);
    assert.deepEqual([first.code, second.code].sort(), [0, 3], first.stderr + second.stderr);
    const [winner, loser] = first.code === 0 ? [ann, bob] : [bob, ann];
    assertRefused(winner === ann ? second : first, winner === ann ? "ann" : "bob");
    await succeeds(winner.cli(["connect", name, "--", "node", "-e", launch]));
    const before = await withTask();
    for (const verb of ["down", "gc"]) await succeeds(loser.cli([verb, name]));
    assert.deepEqual(await withTask(), before);
    ann = winner;
    bob = loser;
  });

  describe("after a removal by name @long", function () {
    standsAlone(this);
    inOrder(this);

    it("keeps a new cluster from the stack whose cluster had that name before", async () => {
      await succeeds(up(ann));
      await succeeds(bob.cli(["down", name, "--without-state", "--file", clusterFile(bob, settings(1))]));
      await succeeds(up(bob));
      const before = await everythingIn(lab);
      for (const refused of [await up(ann), await ann.cli(["kill", name, "agent-1"])]) {
        assert.equal(refused.code, 3);
        assert.match(refused.stderr, /belongs to another stack/);
      }
      const { code, stderr } = await ann.cli(["down", name]);
      assert.equal(code, 0, stderr);
      assert.match(stderr, /belongs to another stack\n.*, and stays/);
      assert.deepEqual(await everythingIn(lab), before);
      await succeeds(bob.cli(["down", name]));
      assert.deepEqual(await everythingIn(lab), []);
    });

    it("removes only the namesake that is in the way of a growing cluster", async () => {
      const on = (who: Workstation, hosts: LabHost[]): string =>
        clusterFile(who, { ...settings(1), target: targetIn(lab, hosts) });
      await succeeds(ann.cli(["up", on(ann, [lab.host(1)])]));
      const before = await everythingIn(lab);
      await succeeds(bob.cli(["up", on(bob, [lab.host(2)])]));
      assertRefused(await up(ann), "\\w+");
      await succeeds(ann.cli(["down", name, "--without-state", "--file", "cluster.yaml"]));
      assert.deepEqual(await everythingIn(lab), before);
      for (const who of [ann, bob]) await succeeds(who.cli(["down", name]));
    });

    it("lets one of two programs that start at once win, and keeps its cluster from the other's destroy @soak", async () => {
      for (const who of [ann, bob]) await succeeds(who.pulumi(["stack", "select", "--create"]));
      const [first, second] = await Promise.all([ann.pulumi(["up", ...now]), bob.pulumi(["up", ...now])]);
      assert.equal([first, second].filter(({ code }) => code === 0).length, 1, first.stdout + second.stdout);
      const [winner, loser] = first.code === 0 ? [ann, bob] : [bob, ann];
      assertRefused(winner === ann ? second : first, "\\w+");
      const before = await everythingIn(lab);
      await succeeds(loser.pulumi(["destroy", ...now]));
      assert.deepEqual(await everythingIn(lab), before);
      await succeeds(winner.pulumi(["destroy", ...now]));
      assert.deepEqual(await everythingIn(lab), []);
    });
  });
});
