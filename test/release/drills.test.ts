import { clusterDrills } from "../../core/model/spec/drill-spec";
import { bringUp, drillCluster, passesDrill } from "../helpers/drills/scenes";
import { cli, uniqueName } from "../helpers/harness";

// The drills share one cluster, because each ends with the cluster whole and its framework torn down.
describe("the sample framework on a running cluster", function () {
  this.timeout(600_000);
  const name = uniqueName("drills");
  before(() => bringUp(name, drillCluster("1.11.0", 1)));
  after(() => cli(["down", name]));

  for (const drill of clusterDrills) it(`passes the ${drill} drill`, () => passesDrill(name, drill));
});
