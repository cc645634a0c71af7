import assert from "node:assert/strict";
import * as path from "node:path";
import { labelled, patient, root, succeeds } from "../helpers/harness";
import { Project } from "../helpers/warm-project";
import { withImages } from "../helpers/with-images";

describe("mesos-matrix run --reuse", () => {
  withImages();

  it("gives the second run the same cluster, without the first run's framework", async () => {
    await using project = new Project();
    const unused = project.scratch.file(
      "unused.js",
      `fetch("http://" + process.env.MESOS_MATRIX_MASTER + "/frameworks")
         .then((answer) => answer.json())
         .then((state) => process.exit(state.frameworks.length + state.completed_frameworks.length));`,
    );
    const framework = path.join(root, "examples/node-framework/main.js");
    project.write({
      cluster: { masters: { flags: patient } },
      command: ["sh", "-c", 'node "$0" && node "$1"', unused, framework],
    });
    const [first] = await project.run();
    const [second] = await project.run();
    assert.deepEqual([first.reused, second.reused, second.cluster], [false, true, first.cluster]);
    await succeeds(project.cli("down", "--warm"));
    assert.deepEqual(await labelled(`mesos-matrix.cluster=${first.cluster}`), []);
  });
});
