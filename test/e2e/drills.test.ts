import { type DrillName, clusterDrills } from "../../config/drills/drill-spec";
import { bringUp, drillCluster, passesDrill } from "../helpers/drills/scenes";
import { cli, uniqueName } from "../helpers/harness";

// CI still freezes a leader in drills-undone.test.ts, and cuts off an agent in test/e2e/quick/drills.test.ts.
const long: ReadonlySet<DrillName> = new Set([
  "leader-freezes",
  "agent-partitioned",
  "zookeeper-quorum-lost",
]);

// The drills share one cluster, because each ends with the cluster whole and its framework torn down.
describe("the sample framework on a running cluster", function () {
  this.timeout(600_000);
  const name = uniqueName("drills");
  before(() => bringUp(name, drillCluster("1.11.0", 1)));
  after(() => cli(["down", name]));

  for (const drill of clusterDrills)
    it(`passes the ${drill} drill${long.has(drill) ? " @long" : ""}`, () => passesDrill(name, drill));
});
