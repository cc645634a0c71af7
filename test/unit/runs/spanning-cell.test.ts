import assert from "node:assert/strict";
import { setImmediate as tick } from "node:timers/promises";
import { settleLease } from "../../../automation/runs/attempt/setback";
import { HostError } from "../../../core/base/errors";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import * as forwarding from "../../../core/ssh/forwarding";
import { replace } from "../../helpers/replace";
import { ownProcess } from "../../../core/system/process-name";
import { containersOf, onHosts, writtenRange } from "../hosts/shared-hosts";
import { useSpanningRun } from "./spanning-run";

describe("cells that span hosts", () => {
  const { machines, run, start, hostsFor } = useSpanningRun();
  const { notes } = run;
  const hostsOf = async (...cells: ClusterSpec[]): Promise<string[]> =>
    (await Promise.all(cells.map((cell) => start(cell)))).map(({ hosts }) => hosts);
  /** Replaces the pause between two checks. */
  const betweenChecks = (work: (n: number) => void): void => {
    let n = 0;
    run.onWait = () => work(++n);
  };

  it("begin on different hosts, and the one with another cluster comes last", async () => {
    machines.engines.h1 = containersOf(onHosts("staging", 1));
    assert.deepEqual(await hostsOf(onHosts("a", 3), onHosts("b", 3)), ["h2", "h3"]);
    machines.logins = [];
    assert.deepEqual(await hostsOf(onHosts("d", 3)), ["h1"]);
    assert.deepEqual(new Set(machines.logins), new Set(["h1"]));
  });

  it("try another host in a retry, while the next cell stays where the images are", async () => {
    for (const name of ["a", "b"]) {
      const { attempt, change, stay } = await start(onHosts(name, 2));
      await settleLease(attempt, { judged: { verdict: "passed" }, left: [] } as never, change.after);
      await stay[Symbol.asyncDispose]();
    }
    assert.deepEqual(await hostsOf(onHosts("a", 2), onHosts("d", 2)), ["h2", "h1"]);
  });

  it("stay on their host in a retry if their last cluster could not be removed from it", async () => {
    await start(onHosts("first", 3));
    const { attempt, change, stay, hosts } = await start(onHosts("a", 3));
    await settleLease(attempt, { judged: { verdict: "passed" }, left: [] } as never, change.after);
    await stay[Symbol.asyncDispose]();
    assert.deepEqual([hosts, (await start(onHosts("a", 3), change.after.plan)).hosts], ["h2", "h2"]);
  });

  for (const [what, hasDocker, silent, expected] of [
    ["watch a host once they have installed its Docker", true, [], { isWatched: true, isLost: false }],
    ["do not blame a host on which that has failed", false, [], { isWatched: false, isLost: false }],
    ["lose a host that has stopped answering meanwhile", true, ["h1"], { isWatched: false, isLost: true }],
  ] as const)
    it(what, async () => {
      const bare = onHosts("a", 1);
      const cluster = { ...bare, target: { ...bare.target, prepare: true } };
      const engineAnswers = (answers: boolean): unknown =>
        replace(forwarding, "engineProblem", () => (answers ? undefined : new HostError("no Docker")));
      engineAnswers(false);
      await hostsFor(cluster);
      engineAnswers(true);
      const { lease } = (await start(cluster)).attempt;
      engineAnswers(hasDocker);
      machines.silent = [...silent];
      const isLost = (await lease.disturbed()).length > 0;
      assert.deepEqual({ isWatched: lease.machines[0]!.engine !== undefined, isLost }, expected);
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
    run.stop.abort();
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
    run.test.timeout = 0;
    const impatient = { ...onHosts("b", 1, writtenRange), readyTimeout: 0 };
    await assert.rejects(start(impatient), /theirs did not end within 0 s/);
  });

  it("choose again if a run on another machine has announced their ports at the same time", async () => {
    const usual = machines.onHost;
    run.afterPlanning = () => {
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

  it("leave out a host that does not answer, with one warning", async () => {
    machines.silent = ["h1"];
    assert.deepEqual(await hostsOf(onHosts("a", 3), onHosts("b", 3)), ["h2", "h3"]);
    assert.deepEqual(notes, ["warning: the run goes on without h1: h1 does not answer"]);
  });

  it("fail on a host that they cannot do without, and use it once it is back", async () => {
    const spec = onHosts("a", [{}, { roles: ["agent"] }]);
    machines.silent = ["h1"];
    await assert.rejects(start(spec), /it cannot run without h1\nh1 does not answer$/);
    machines.silent = [];
    assert.deepEqual(await hostsOf(spec), ["h1"]);
  });

  it("count two addresses of one engine as one host, with the roles of both", async () => {
    machines.onHost = (host, command) => ({
      stdout: command.includes("boot_id") ? `engine ${host === "h3" ? "other" : "same"} 1:2\n` : "",
    });
    const hosts = [{ roles: ["zookeeper", "master"] }, { roles: ["agent"] }, {}];
    assert.deepEqual(await hostsOf(onHosts("a", hosts), onHosts("b", hosts)), ["h1", "h3"]);
    assert.deepEqual(notes, ["h2 has the same Docker engine as h1, so they count as one machine"]);
  });
});
