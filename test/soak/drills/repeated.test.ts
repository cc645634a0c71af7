import { clusterDrills } from "../../../core/model/spec/drill-spec";
import { cli, uniqueName } from "../../helpers/harness";
import { bringUp, drillCluster, passesDrill } from "../../helpers/drills/scenes";

for (const [version, times] of [
  ["1.11.0", 10],
  ["1.4.3", 1],
] as const) {
  describe(`a cluster running Mesos ${version}`, function () {
    this.timeout(1_200_000);
    const name = uniqueName("drills");
    before(() => bringUp(name, drillCluster(version)));
    after(() => cli(["down", name]));

    for (const drill of clusterDrills) {
      it(`completes the ${drill} drill ${times === 1 ? "once" : `${times} times in a row`}`, async () => {
        for (let round = 0; round < times; round++) await passesDrill(name, drill);
      });
    }
  });
}
