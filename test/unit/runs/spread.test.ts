import assert from "node:assert/strict";
import { setImmediate as tick } from "node:timers/promises";
import type { Attempt } from "../../../automation/runs/attempt/context";
import { lostHostOf } from "../../../automation/runs/attempt/lost-host";
import { planSpread, type SpreadCell } from "../../../automation/runs/attempt/spread";
import { TargetHosts } from "../../../automation/runs/attempt/target-hosts";
import { CellTimeline } from "../../../automation/runs/results/timeline";
import type { CellOutcome } from "../../../automation/worker/protocol";
import type { ClusterSpec, SshTarget } from "../../../core/model/spec/spec";
import { prepareRemote } from "../../../core/hosts/prepare";
import { recordHosts } from "../../../core/records/host-record";
import type { ClusterChange } from "../../../core/model/cluster-change";
import { planCluster } from "../../../core/plan/cluster";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import { ownProcess } from "../../../core/system/process-name";
import { replace } from "../../helpers/replace";
import { containersOf, onHosts, useSharedHosts, writtenRange } from "../hosts/shared-hosts";
import * as removal from "../../../automation/clusters/removal/remove-cluster";

describe("cells that are spread over hosts", () => {
  const machines = useSharedHosts();
  let run: Attempt["run"];
  let notes: string[];
  let stop: AbortController;
  let queued: number;
  let afterPlanning: () => void;
  let stays: AsyncDisposable[];

  beforeEach(() => {
    notes = [];
    stays = [];
    queued = 0;
    afterPlanning = () => undefined;
    stop = new AbortController();
    run = {
      id: "0a1b2c3d",
      matrix: { name: "m" },
      test: { timeout: 600 },
      options: { signal: stop.signal },
      pools: [],
      targetHosts: new TargetHosts(),
      note: (text: string) => notes.push(text),
    } as never;
  });
  afterEach(() => Promise.all(stays.map((stay) => stay[Symbol.asyncDispose]())));

  const attemptAt = (cluster: ClusterSpec): Attempt =>
    ({
      run,
      cell: { cluster, displayName: cluster.name },
      displayName: cluster.name,
      about: { name: cluster.name },
      turn: { queued: () => queued },
      timeline: new CellTimeline(() => 0),
      signal: stop.signal,
      onProgress: () => undefined,
    }) as never;
  const start = async (cluster: ClusterSpec): Promise<SpreadCell & { hosts: string }> => {
    const plan = async (spec: ClusterSpec): Promise<ClusterChange> => {
      const options = { onProgress: () => undefined, signal: undefined, refusesHeldPorts: true };
      const remote = await prepareRemote(spec, options);
      const planned = planCluster(spec, { ...unresolvedInputs(spec), remote });
      recordHosts(planned);
      afterPlanning();
      return { after: { spec, plan: planned } } as ClusterChange;
    };
    const cell = await planSpread(attemptAt(cluster), cluster.target as SshTarget, plan, undefined);
    stays.push(cell.stay);
    return {
      ...cell,
      hosts: (cell.change.after.spec.target as SshTarget).hosts.map(({ name }) => name).join(),
    };
  };
  const hostsOf = async (...cells: ClusterSpec[]): Promise<string[]> =>
    (await Promise.all(cells.map(start))).map(({ hosts }) => hosts);
  /** Replaces the pause between two checks. */
  const betweenChecks = (work: (n: number) => void): void => {
    let n = 0;
    run.targetHosts.waitForVacancy = () => Promise.resolve(++n).then(work);
  };

  it("begin on different hosts, and the one with another cluster comes last", async () => {
    machines.engines.h1 = containersOf(onHosts("staging", 1));
    assert.deepEqual(await hostsOf(onHosts("a", 3), onHosts("b", 3)), ["h2", "h3"]);
    machines.logins = [];
    assert.deepEqual(await hostsOf(onHosts("d", 3)), ["h1"]);
    assert.deepEqual(new Set(machines.logins), new Set(["h1"]));
  });

  it("try another host in a retry, while the next cell stays where the images are", async () => {
    await (await start(onHosts("a", 2))).stay[Symbol.asyncDispose]();
    await (await start(onHosts("b", 2))).stay[Symbol.asyncDispose]();
    assert.deepEqual(await hostsOf(onHosts("a", 2), onHosts("d", 2)), ["h2", "h1"]);
  });

  it("wait for a port until the cell that has it ends", async () => {
    const first = await start(onHosts("a", 1, writtenRange));
    machines.logins = [];
    const second = start(onHosts("b", 1, writtenRange));
    await tick();
    assert.deepEqual(notes, ["b waits, because a holds ports 31000-31099 on h1, which agent-1 needs"]);
    assert.deepEqual(machines.logins, []);
    await first.stay[Symbol.asyncDispose]();
    assert.equal((await second).hosts, "h1");
  });

  it("stop waiting when the run is interrupted", async () => {
    await start(onHosts("a", 1, writtenRange));
    const second = start(onHosts("b", 1, writtenRange));
    await tick();
    stop.abort();
    await assert.rejects(second, { name: "AbortError" });
  });

  it("avoid a lasting cluster's port, and fail at once if there is no other host", async () => {
    machines.engines.h1 = containersOf(onHosts("staging", 1));
    machines.engines.h2 = containersOf(
      onHosts("big", 1, 'agents: [{ resources: "ports:[1-2]" }]\nmasters: { count: 3 }'),
    );
    assert.deepEqual(await hostsOf(onHosts("a", 2, writtenRange)), ["h2"]);
    betweenChecks(() => assert.fail("it waited"));
    await assert.rejects(
      start(onHosts("b", 1, writtenRange)),
      /staging holds ports 31000-31099 on h1, which agent-1 needs\n {2}staging is a lasting cluster/,
    );
  });

  it("avoid a host that has no free range of task ports for each of their agents", async () => {
    const wide = (ports: string) =>
      containersOf(onHosts("wide", 1, `agents: [{ resources: "ports:[${ports}]" }]`));
    betweenChecks(() => assert.fail("it waited"));
    machines.engines.h1 = wide("20000-40000");
    await assert.rejects(start(onHosts("a", 1)), /wide holds ports 31000-32000 on h1, which agent-1 needs/);
    machines.engines.h1 = wide("21100-40000");
    await assert.rejects(start(onHosts("b", 1, "agents: [{ count: 2 }]")), /wide is a lasting cluster/);
  });

  it("wait for a cell of another run, but not forever", async () => {
    const theirs = containersOf(onHosts("theirs", 1), { owner: ownProcess(), run: "ffffffff" });
    machines.engines.h1 = theirs;
    betweenChecks((n) => n === 3 && (machines.engines.h1 = []));
    await (await start(onHosts("a", 1, writtenRange))).stay[Symbol.asyncDispose]();
    assert.deepEqual(notes, ["a waits, because theirs holds ports 31000-31099 on h1, which agent-1 needs"]);

    machines.engines.h1 = theirs;
    Object.assign(run.test, { timeout: 0 });
    const impatient = { ...onHosts("b", 1, writtenRange), readyTimeout: 0 };
    await assert.rejects(start(impatient), /theirs did not end within 0 s/);
  });

  it("choose again if a run on another machine has announced their ports at the same time", async () => {
    const usual = machines.onHost;
    afterPlanning = () => {
      const stdout = "mesos-matrix-ports:theirs:5150,31050-31149\nmesos-matrix-ports:\u001b[2J:5050\n";
      machines.onHost = (host, command) =>
        /^h1 .*cmdline \| tr/.test(`${host} ${command}`) ? { stdout } : usual(host, command);
    };
    assert.deepEqual(await hostsOf(onHosts("a", 2, writtenRange)), ["h2"]);
  });

  it("name a cell that a killed run has left behind, unless it was just being removed", async () => {
    const left = containersOf(onHosts("left", 1), { owner: ownProcess().replace(/\.\d+@/, ".1@") });
    machines.engines.h1 = left;
    betweenChecks(() => undefined);
    await assert.rejects(start(onHosts("a", 1, writtenRange)), /left behind; .* mesos-matrix down left\n/);
    betweenChecks(() => (machines.engines.h1 = []));
    await start(onHosts("a", 1, writtenRange));
  });

  it("leave out a host that does not answer, with one note", async () => {
    machines.silent = ["h1"];
    assert.deepEqual(await hostsOf(onHosts("a", 3), onHosts("b", 3)), ["h2", "h3"]);
    machines.silent.push("h2");
    assert.deepEqual(await hostsOf(onHosts("d", 3)), ["h3"]);
    assert.deepEqual(notes, [
      "the run goes on without h1 does not answer",
      "the run goes on without h2 does not answer",
    ]);
  });

  it("fail on a host that they cannot do without, and use it once it is back", async () => {
    const spec = onHosts("a", [{}, { roles: ["agent"] }]);
    machines.silent = ["h1"];
    await assert.rejects(start(spec), /h1 does not answer/);
    machines.silent = [];
    assert.deepEqual([await hostsOf(spec), notes], [["h1"], []]);
  });

  describe("on a host that is lost", () => {
    const failed = {
      facts: { up: { kind: "ready" }, engineStop: { kind: "host" } },
      left: ["all"],
      kept: false,
    };
    const passed = { ...failed, facts: { up: { kind: "ready" } }, engineStop: { kind: "host" } };
    const again = { lostMachine: "h1" };
    let removals: unknown[];
    const lose = async (spec: ClusterSpec, outcome: object, host = "h1"): ReturnType<typeof lostHostOf> => {
      const { change, stay } = await start(spec);
      machines.silent = [host];
      await using _stay = stay;
      return await lostHostOf(attemptAt(spec), change.after, outcome as CellOutcome);
    };
    beforeEach(() => {
      removals = [];
      replace(removal, "removeCluster", (...args) => {
        removals.push(args);
        return Promise.resolve([]);
      });
    });

    it("run again on the others, and say what may be left", async () => {
      assert.deepEqual(await lose(onHosts("a", 2), failed), again);
      assert.deepEqual(removals, [["a", { forget: ["h1"] }]]);
      assert.match(notes[1]!, /^h1 may still have containers of a\n.*down a --without-state --file/);
      assert.deepEqual(await hostsOf(onHosts("a", 2)), ["h2"]);
    });

    it("keep a verdict that they had before the loss", async () => {
      assert.deepEqual(await lose(onHosts("a", 2), passed), { ...passed, left: [], engineStop: undefined });
    });

    it("keep their error and their stack if no other host can hold them", async () => {
      assert.deepEqual([await lose(onHosts("a", 1), failed), removals], [failed, []]);
    });

    it("run again if their host has restarted, and is back already", async () => {
      const facts = { up: { kind: "ready" }, engineStop: { kind: "restarted" } };
      assert.deepEqual(await lose(onHosts("a", 1), { facts, left: [], kept: false }, "none"), again);
    });

    it("do not run again if the lost host had none of their nodes", async () => {
      assert.deepEqual(await lose(onHosts("a", 2), failed, "h2"), failed);
    });

    describe("in the run's own pool", () => {
      let replaced: string[];
      let failure: string | undefined;
      const onPool = (count: number): ClusterSpec => {
        const { target, ...rest } = onHosts("a", count);
        return { ...rest, target: { ...(target as SshTarget), hostsFrom: "pool" } };
      };
      beforeEach(() => {
        replaced = [];
        failure = undefined;
        const replace = async (_: unknown, host: string): Promise<string | undefined> => {
          replaced.push(host);
          await tick();
          if (failure === undefined) machines.silent = [];
          return failure;
        };
        Object.assign(run, { pools: [{ name: "pool" }], cloud: { replace } });
      });

      it("get a new machine only if they need it, or other cells are waiting", async () => {
        assert.deepEqual(await lose(onPool(2), failed), again);
        assert.deepEqual([await hostsOf(onPool(2)), replaced], [["h2"], []]);
        queued = 1;
        await hostsOf({ ...onPool(2), name: "b" }, { ...onPool(2), name: "d" });
        assert.deepEqual([replaced, notes], [["h1"], ["the cloud machine h1 no longer answers"]]);
      });

      it("wait for the replacement of their only machine, but not again and again", async () => {
        for (let n = 0; n < 4; n++) assert.deepEqual(await lose(onPool(1), failed), again);
        await assert.rejects(
          start(onPool(1)),
          /cannot run without h1\n {2}h1 was lost again after 3 replacements/,
        );
      });

      it("fail with the reason if there is no new machine", async () => {
        failure = "no zone has a machine";
        await lose(onPool(1), failed);
        await assert.rejects(start(onPool(1)), /cannot run without h1\n {2}no zone has a machine$/);
      });
    });
  });
});
