import { SampleProject } from "../../helpers/build-tools/sample-project";
import { pythonTest } from "../../helpers/build-tools/samples";
import { needsClusters } from "../../helpers/needs";

needsClusters(2).describe("the file that init writes for make", function () {
  this.timeout(1_200_000);

  it("runs a target that is not phony and has a folder of its name", async () => {
    using project = new SampleProject({
      Makefile: "test:\n\tpython3 test/state.py\n",
      "test/state.py": `${pythonTest}\ntest_state()\n`,
    });
    await project.initAndRun();
  });
});
