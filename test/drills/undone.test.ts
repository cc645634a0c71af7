import assert from "node:assert/strict";
import { cli, type Running, start, uniqueName } from "../e2e/harness";
import { until } from "../integration/until";
import { killWithWatchdog, marksOn } from "./marks";
import { bringUp, shortTimeouts, drillCluster } from "./scenes";

/**
 * The drills to interrupt. Each has a pattern that matches the Docker or kernel state while its fault is
 * active.
 */
const faults = [
  ["leader-dies", /^master-\d exited$/],
  ["leader-freezes", /^master-\d paused$/],
  ["agent-restarts", /^agent-1 idle$/],
  ["agent-lost", /^agent-1 exited$/],
  ["agent-partitioned", /^agent-1 filtered$/],
  ["zookeeper-quorum-lost", /^zookeeper-2 exited,zookeeper-3 exited$/],
] as const;

describe("an interrupted drill", function () {
  this.timeout(600_000);
  const name = uniqueName("drills");
  // Allow many missed pings, so that the master does not remove an agent that takes five minutes to restart.
  const masters = { count: 3, flags: { ...shortTimeouts, max_agent_ping_timeouts: 200 } };
  before(() => bringUp(name, { ...drillCluster("1.11.0"), masters }));
  after(() => cli(["down", name]));

  const inEffect = async (drill: string, mark: RegExp): Promise<Running> => {
    const running = start(["bin/mesos-matrix", "drill", name, drill, "--when", "now", "--for", "5m"]);
    await running.sees(/until the fault is undone/);
    assert.match((await marksOn(name)).join(), mark);
    return running;
  };
  const recovers = async (): Promise<void> => {
    assert.deepEqual(await marksOn(name), []);
    const waitResult = await cli(["wait", name]);
    assert.equal(waitResult.code, 0, waitResult.stderr);
  };

  for (const [drill, mark] of faults) {
    it(`undoes the ${drill} fault after either Ctrl-C or kill -9`, async () => {
      const interrupted = await inEffect(drill, mark);
      interrupted.child.kill("SIGINT");
      assert.equal((await interrupted.ended).code, 130);
      await recovers();
      (await inEffect(drill, mark)).child.kill("SIGKILL");
      await until("the watchdog undoes the fault", async () =>
        (await marksOn(name)).length === 0 ? true : undefined,
      );
      await recovers();
    });
  }

  for (const command of [["start", name], ["gc"]])
    it(`is undone by the "${command[0]}" command if its watchdog was also killed`, async () => {
      const running = await inEffect("agent-partitioned", /filtered/);
      const second = await cli(["drill", name, "leader-dies", "--when", "now"]);
      assert.equal(second.code, 3);
      assert.match(second.stderr, /is in use by process \d+ for a fault \(drill /);
      const listed = async (): Promise<string[]> => {
        const { stdout } = await cli(["gc", "--dry-run"]);
        return stdout.split("\n").filter((line) => line.startsWith(`${name}:`) && line.includes("undone"));
      };
      assert.deepEqual(await listed(), []);
      await killWithWatchdog(running);
      assert.equal((await listed()).length, 1);
      assert.deepEqual(await marksOn(name), ["agent-1 filtered"]);
      const started = await cli(command);
      assert.equal(started.code, 0, started.stderr);
      assert.deepEqual(await listed(), []);
      await recovers();
    });
});
