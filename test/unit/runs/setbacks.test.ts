import assert from "node:assert/strict";
import { mock } from "node:test";
import timers, { setImmediate as tick } from "node:timers/promises";
import { settleLease } from "../../../automation/runs/attempt/setback";
import type { PoolMachine } from "../../../automation/runs/machines/machine";
import * as delegation from "../../../automation/worker/delegate-removal";
import * as hostsOfStack from "../../../core/hosts/hosts-of-stack";
import type { ClusterSpec, SshTarget } from "../../../core/model/spec/spec";
import { readRecord } from "../../../core/records/cluster-record";
import { replace } from "../../helpers/replace";
import { onHosts } from "../hosts/shared-hosts";
import { type StartedCell, useSpanningRun } from "./spanning-run";

const outcome = (verdict: string, up = "ready", more: object = {}) => ({
  judged: { verdict, reason: "why", exitCode: 5 },
  facts: { up: { kind: up } },
  left: [] as string[],
  kept: false,
  ...more,
});
const failed = outcome("failed");
const uncreated = outcome("error", "error");
const cleared = { kept: false, left: [], engineStop: undefined };

describe("an attempt on other machines", () => {
  const { machines, run, start } = useSpanningRun();
  let removals: unknown[];
  let unremoved: string[];

  beforeEach(() => {
    removals = [];
    unremoved = [];
    replace(delegation, "delegateRemoval", (name, how) => {
      removals.push([name, how]);
      return { left: unremoved };
    });
    machines.on(/docker create/, { stdout: "id\n" });
    machines.on(/docker (?:start|rm) .*mesos-matrix-probe/, {});
  });

  const host = (name: string): PoolMachine => run.hosts!.all.findLast((one) => one.name === name)!;
  const available = (): string[] => run.hosts!.available.map(({ name }) => name);
  const outage = (name: string): void =>
    void Object.defineProperty(host(name), "outages", { value: host(name).outages + 1, configurable: true });
  const lose = (name: string) => (): void => host(name).lose("it is gone");
  /** Plans a cell, lets something happen to it, and ends it with an outcome. */
  const settle = async (
    spec: ClusterSpec,
    ended: object,
    meanwhile: (cell: StartedCell) => unknown = () => undefined,
  ) => {
    const cell = await start(spec);
    await using _stay = cell.stay;
    machines.addRecord(spec.name);
    await meanwhile(cell);
    return await settleLease(cell.attempt, ended as never, cell.change.after);
  };
  const test = ({ attempt }: StartedCell): void => attempt.lease.enter("test");
  const twoAgents = "agents: [{ count: 2 }]";

  it("keeps its failure if its machines work", async () => {
    for (const ended of [failed, { ...failed, kept: true }, { ...failed, left: ["all"] }])
      assert.equal(await settle(onHosts("a", 2), ended), ended);
    assert.deepEqual([available(), run.notes, removals], [["h1", "h2"], [], []]);
  });

  describe("that loses a machine", () => {
    it("runs again on the others, and the run says what may be left", async () => {
      assert.deepEqual(await settle(onHosts("a", 2), failed, lose("h1")), { lostMachine: "h1" });
      assert.deepEqual([readRecord("a"), removals], [undefined, []]);
      assert.equal((await start(onHosts("a", 2))).hosts, "h2");
      await run.hosts!.close();
      assert.equal(run.notes[0], "h1 is lost: it is gone");
      assert.match(
        run.notes[1]!,
        /^h1 may still have 1 cluster of this run\n.*down a --without-state --file/,
      );
    });

    it("is removed from its other hosts", async () => {
      assert.deepEqual(await settle(onHosts("a", 2, twoAgents), failed, lose("h2")), { lostMachine: "h2" });
      assert.deepEqual([removals, available()], [[["a", { forget: ["h2"] }]], ["h1"]]);
      assert.deepEqual([...host("h2").abandoned.keys()], ["a"]);
    });

    it("gives those up too if it cannot be removed from them", async () => {
      unremoved = ["all"];
      await settle(onHosts("a", 3, twoAgents), failed, lose("h2"));
      assert.deepEqual(available(), ["h3"]);
    });

    it("runs again if its worker was killed for that loss after the machine's last answer", async () => {
      const after = await settle(onHosts("a", 2), outcome("interrupted"), async ({ attempt }) => {
        await attempt.lease.disturbed();
        lose("h1")();
      });
      assert.deepEqual(after, { lostMachine: "h1" });
    });

    it("keeps a verdict that it had before", async () => {
      const ended = { ...failed, left: ["all"] };
      const after = await settle(onHosts("a", 2), ended, async ({ attempt }) => {
        await attempt.lease.disturbed();
        lose("h1")();
      });
      assert.deepEqual(after, { ...ended, ...cleared });
    });

    it("does not keep a failure from an engine that has turned out to hang", async () => {
      const after = await settle(onHosts("a", 2), failed, async ({ attempt: { lease } }) => {
        await lease.disturbed();
        lease.loseHung(host("h1"), "it hangs");
      });
      assert.deepEqual(after, { lostMachine: "h1" });
    });

    it("does not run again if that machine had none of its nodes", async () =>
      assert.equal(await settle(onHosts("a", 2), failed, lose("h2")), failed));

    it("does not run again after Ctrl-C", async () => {
      const ended = outcome("interrupted");
      const after = await settle(onHosts("a", 2), ended, () => {
        run.stop.abort();
        lose("h1")();
      });
      assert.deepEqual(after, { ...ended, ...cleared });
    });

    it("waits for its only host, and cleans it before it runs there again", async () => {
      await settle(onHosts("a", 1), failed, ({ change }) => {
        machines.deploy(change.after.plan);
        lose("h1")();
      });
      assert.notDeepEqual(machines.namesOn("h1"), []);
      assert.equal((await start(onHosts("a", 1))).hosts, "h1");
      await run.hosts!.close();
      assert.deepEqual(
        [machines.namesOn("h1"), run.notes],
        [[], ["h1 is lost: it is gone", "h1 joins the run"]],
      );
      assert.deepEqual(run.hosts!.lasting, [host("h1")]);
    });

    it("waits a minute for that host to come back", async () => {
      const began = performance.now();
      let seconds = 0;
      mock.method(performance, "now", () => began + seconds * 1000);
      const afterSilenceOf = async (silence: number): Promise<string> => {
        const end = seconds + silence;
        replace(timers, "setTimeout", async (milliseconds = 0) => {
          seconds += milliseconds / 1000;
          if (seconds >= end) machines.silent = [];
          await tick();
        });
        await settle(onHosts("a", 1), failed, lose("h1"));
        machines.silent = ["h1"];
        return start(onHosts("a", 1)).then(({ hosts }) => hosts, String);
      };
      assert.equal(await afterSilenceOf(55), "h1");
      assert.match(await afterSilenceOf(70), /cannot run without h1\nh1 does not answer$/);
    });
  });

  describe("with a short outage", () => {
    const again = { lostMachine: "h1", problem: "h1 did not answer for a while (why)" };

    for (const [what, ended] of [
      ["failed", failed],
      [
        "passed without evidence",
        { ...failed, judged: { verdict: "passed", reason: "why", unverified: true } },
      ],
    ] as const)
      it(`runs again if it ${what}`, async () => {
        assert.deepEqual(await settle(onHosts("a", 1), ended, () => outage("h1")), again);
        assert.deepEqual(available(), ["h1"]);
      });

    it("keeps its failure if the outage was over before the test", async () => {
      const after = await settle(onHosts("a", 1), failed, (cell) => {
        outage("h1");
        test(cell);
      });
      assert.equal(after, failed);
    });

    it("runs again if the test went on after the outage", async () => {
      const after = await settle(onHosts("a", 1), failed, (cell) => {
        test(cell);
        outage("h1");
        test(cell);
        cell.attempt.lease.enter("destroy");
      });
      assert.deepEqual(after, again);
    });

    it("keeps a pass, and repeats a removal that the outage has spoilt", async () => {
      const ended = outcome("passed", "ready", { left: ["all"] });
      assert.deepEqual(await settle(onHosts("a", 1), ended, () => outage("h1")), { ...ended, ...cleared });
      assert.equal(removals.length, 1);
    });

    it("does not keep the cluster of a failure that does not count", async () => {
      assert.deepEqual(await settle(onHosts("a", 1), { ...failed, kept: true }, () => outage("h1")), again);
      assert.equal(removals.length, 1);
    });

    it("gives up a machine on which its remains would be in its way", async () => {
      unremoved = ["all"];
      await settle(onHosts("a", 2), { ...failed, left: ["all"] }, () => outage("h1"));
      assert.deepEqual([available(), [...host("h1").abandoned.keys()]], [["h2"], ["a"]]);
    });

    it("runs again if an engine has restarted unnoticed", async () => {
      const facts = { up: { kind: "ready" }, engineStop: { kind: "restarted" } };
      assert.deepEqual(await settle(onHosts("a", 1), { ...failed, facts }), { lostMachine: "h1" });
    });
  });

  describe("that does not pass", () => {
    for (const [what, command, reply, why] of [
      [
        "create a container",
        "create",
        { code: 1, stderr: "no space left" },
        /create a container.*no space left/,
      ],
      ["write to its disk", "start", { stdout: "cannot write\n" }, /cannot write to its disk/],
    ] as const)
      it(`leaves out the one of its hosts that cannot ${what}`, async () => {
        machines.on(new RegExp(`^h2: docker ${command}`), reply);
        const after = await settle(onHosts("a", 2, twoAgents), outcome("not-ready", "not-ready"));
        assert.partialDeepStrictEqual(after, { lostMachine: "h2", isBlameless: true });
        assert.deepEqual(available(), ["h1"]);
        assert.match(run.notes.join(), /^warning: the run goes on without h2: /);
        assert.match(run.notes.join(), why);
      });

    for (const [what, command, stderr] of [
      ["is missing", "create", "Error: No such image: sha256:0"],
      ["has no shell", "start", 'exec: "sh": executable file not found in $PATH'],
    ] as const)
      it(`does not blame a machine if the image ${what}`, async () => {
        machines.fail(new RegExp(`docker ${command}`), stderr);
        assert.equal(await settle(onHosts("a", 2), failed), failed);
      });
  });

  describe("whose cluster cannot be created", () => {
    const moved = (name: string) => ({
      lostMachine: name,
      problem: `${name} could not create its cluster (why)`,
      isBlameless: true,
    });

    it("leaves a machine out once another has created that cluster", async () => {
      assert.deepEqual(await settle(onHosts("a", 2), uncreated), moved("h1"));
      assert.deepEqual(available(), ["h1", "h2"]);
      test(await start(onHosts("a", 2)));
      assert.deepEqual(run.notes, [
        "warning: the run goes on without h1: it could not create a cluster that another machine could: why",
      ]);
    });

    for (const [count, left] of [
      [3, 2],
      [4, 4],
    ] as const)
      it(`leaves ${left} of ${count} machines in the run once another pair has created it`, async () => {
        await settle(onHosts("a", count, twoAgents), uncreated);
        test(await start(onHosts("a", count, twoAgents)));
        assert.equal(available().length, left);
      });

    it("keeps its error if it started ahead, because it starts again in its turn", async () => {
      const ahead = ({ attempt }: StartedCell) => Object.assign(attempt.turn, { isAhead: true });
      assert.equal(await settle(onHosts("a", 2), uncreated, ahead), uncreated);
    });

    it("gives a second chance to a machine that has created another cluster", async () => {
      await settle(onHosts("first", 2), outcome("passed"), test);
      const left = [];
      for (const name of ["a", "b"]) {
        assert.deepEqual(await settle(onHosts(name, 2), uncreated), moved("h1"));
        await settle(onHosts(name, 2), outcome("passed"), test);
        left.push(available().join());
      }
      assert.deepEqual(left, ["h1,h2", "h2"]);
    });

    for (const [count, tries] of [
      [1, 1],
      [2, 2],
      [5, 3],
    ] as const)
      it(`keeps its error after ${tries} of ${count} machines, and blames none`, async () => {
        for (let n = 1; n < tries; n++)
          assert.deepEqual(await settle(onHosts("a", count), uncreated), moved(`h${n}`));
        assert.equal(await settle(onHosts("a", count), uncreated), uncreated);
        assert.equal(available().length, count);
      });
  });

  describe("in the run's own cloud pool", () => {
    let replaced: string[];
    let failure: string | undefined;
    const onPool = (count: number, name = "a"): ClusterSpec => {
      const { target, ...rest } = onHosts(name, count);
      return { ...rest, target: { ...(target as SshTarget), hostsFrom: "pool" } };
    };
    beforeEach(() => {
      replaced = [];
      failure = undefined;
      const { hosts } = onPool(2).target as SshTarget;
      const successors = hosts.map((one, i) => ({
        ...one,
        login: { ...one.login, address: `192.0.2.${101 + i}` },
      }));
      replace(hostsOfStack, "listedHosts", (target) =>
        Promise.resolve(target.hosts.length > 0 ? target.hosts : successors),
      );
      run.pools = [{ name: "pool" }];
      run.cloud = {
        async replace(_: unknown, name: string): Promise<string | undefined> {
          replaced.push(name);
          await tick();
          return failure;
        },
      };
    });

    it("gets a new machine only if it needs it, or other cells are waiting", async () => {
      await settle(onPool(2), failed, lose("h1"));
      assert.deepEqual([(await start(onPool(2))).hosts, replaced], ["h2", []]);
      run.queued = 1;
      await Promise.all([start(onPool(2, "b")), start(onPool(2, "d"))]);
      await run.hosts!.close();
      assert.deepEqual(replaced, ["h1"]);
      assert.doesNotMatch(run.notes.join(), /may still have/);
    });

    it("waits for the replacement of its only machine, but not again and again", async () => {
      for (let n = 0; n < 4; n++)
        assert.deepEqual(await settle(onPool(1), failed, lose("h1")), { lostMachine: "h1" });
      await assert.rejects(start(onPool(1)), /cannot run without h1\nh1: it is gone$/);
      assert.equal(replaced.length, 3);
    });

    it("gets a machine with a new address if its own was gone before the run", async () => {
      machines.silent = ["192.0.2.1"];
      await start(onPool(1));
      assert.deepEqual([replaced, host("h1").listed.host.login.address], [["h1"], "192.0.2.101"]);
      assert.deepEqual(run.hosts!.lasting, []);
    });

    it("reports no remains after Ctrl-C, because they go with the pool", async () => {
      const ended = { ...outcome("interrupted"), left: ["all"] };
      assert.deepEqual(await settle(onPool(1), ended, () => run.stop.abort()), { ...ended, left: [] });
    });

    it("fails with the reason if there is no new machine", async () => {
      failure = "no zone has a machine";
      await settle(onPool(1), failed, lose("h1"));
      await assert.rejects(
        start(onPool(1)),
        /cannot run without h1\nh1 could not be replaced: no zone has a machine$/,
      );
    });
  });
});
