import assert from "node:assert/strict";
import { deployedPlan } from "../../core/inventory/deployed";
import { serviceAddress } from "../../core/model/service-addresses";
import { assertRecovers, assertUndone, inEffect, patientCluster } from "../helpers/drills/interrupt";
import { killWithWatchdog, marksOn } from "../helpers/drills/marks";
import { bringUp } from "../helpers/drills/scenes";
import { until } from "../helpers/until";
import { cli, succeeds, uniqueName } from "../helpers/harness";
import { SteadyFramework } from "../helpers/steady-framework";

// Both signals lead to the same code that undoes a fault, so each kind of fault gets only one of them.
describe("a fault in a running cluster", function () {
  this.timeout(600_000);
  const name = uniqueName("faults");
  before(() => bringUp(name, patientCluster(1)));
  after(() => cli(["down", name]));

  it("is undone after Ctrl-C (agent-lost) @soak", () => assertUndone(name, "agent-lost", "SIGINT"));
  it("is undone after Ctrl-C (leader-dies) @soak", () => assertUndone(name, "leader-dies", "SIGINT"));
  it("is undone after kill -9 (agent-restarts) @soak", () => assertUndone(name, "agent-restarts", "SIGKILL"));
  it("is undone after kill -9 (leader-freezes)", () => assertUndone(name, "leader-freezes", "SIGKILL"));

  it("is undone after kill -9 (connection-cut) @soak", async () => {
    const { containers } = await deployedPlan(name);
    await using framework = new SteadyFramework(
      containers.filter(({ role }) => role === "master").map(serviceAddress),
      0,
      0,
      false,
    );
    await until("the framework subscribes", () => framework.subscribedTo);
    await assertUndone(name, "connection-cut", "SIGKILL");
  });

  it("excludes a second drill, and is undone by gc if its watchdog was killed too (agent-partitioned)", async () => {
    const running = await inEffect(name, "agent-partitioned");
    try {
      const second = await cli(["drill", name, "leader-dies", "--when", "now"]);
      assert.equal(second.code, 3, second.stderr);
      assert.match(second.stderr, /is in use by process \d+ for a fault \(drill /);
      assert.doesNotMatch((await cli(["gc", name])).stdout, /undone/);
    } finally {
      await killWithWatchdog(running);
    }
    assert.match((await cli(["gc", name, "--dry-run"])).stdout, /undone/);
    assert.deepEqual(await marksOn(name), ["agent-1 filtered"]);
    await succeeds(cli(["gc", name]));
    await assertRecovers(name, "agent-partitioned");
  });
});
