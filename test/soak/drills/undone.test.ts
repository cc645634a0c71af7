import { clusterDrills } from "../../../core/model/spec/drill-spec";
import { cli, succeeds, uniqueName } from "../../helpers/harness";
import { assertRecovers, assertUndone, inEffect, patientCluster } from "../../helpers/drills/interrupt";
import { killWithWatchdog } from "../../helpers/drills/marks";
import { bringUp } from "../../helpers/drills/scenes";

// test/e2e/drills-undone.test.ts covers each kind of fault once. This suite tries every combination.
describe("an interrupted drill", function () {
  this.timeout(600_000);
  const name = uniqueName("drills");
  before(() => bringUp(name, patientCluster(3)));
  after(() => cli(["down", name]));

  // connection-cut needs a framework, so the other file covers it.
  for (const drill of clusterDrills.filter((one) => one !== "connection-cut")) {
    it(`undoes the ${drill} fault after either Ctrl-C or kill -9`, async () => {
      await assertUndone(name, drill, "SIGINT");
      await assertUndone(name, drill, "SIGKILL");
    });
  }

  it('is undone by the "start" command if its watchdog was also killed', async () => {
    await killWithWatchdog(await inEffect(name, "agent-partitioned"));
    await succeeds(cli(["start", name]));
    await assertRecovers(name, "agent-partitioned");
  });
});
