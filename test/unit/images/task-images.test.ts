import assert from "node:assert/strict";
import { isOwnName, spellingsOf } from "../../../core/images/tags";
import { mentionedNames } from "../../../core/images/task-images";
import { listedName } from "../../../core/model/spec/image-references";
import { matrix, matrixFile } from "../config/problems";

describe("the image of a Docker task on another machine", () => {
  for (const [tag, same, others] of [
    ["web:latest", ["web", "library/web", "docker.io/web", "docker.io/library/web:latest"], ["web:1"]],
    ["my/web:1", ["docker.io/my/web:1", "index.docker.io/my/web:1"], ["my/web", "library/my/web:1"]],
    ["localhost:5000/web:latest", ["localhost:5000/web"], ["web", "docker.io/localhost:5000/web"]],
  ] as const)
    it(`is ${tag} however the task spells that`, () => {
      const spellings = spellingsOf(tag);
      assert.equal(spellings[0], tag);
      for (const name of same)
        assert.deepEqual([listedName(name), spellings.includes(name)], [tag, true], name);
      for (const name of others) assert.ok(!spellings.includes(name), name);
    });

  it("is the user's unless it has our prefix and a hash", () => {
    const own = ["mesos-matrix/task:e152f82f206c", "mesos-matrix/apache:1.4.3-eef7c7271025"];
    assert.deepEqual([...own, "mesos-matrix/job:dev", "job:e152f82f206c"].filter(isOwnName), own);
  });

  it("is looked for in the commands and variables of the test and the containers", () => {
    const { cells, test } = matrix(
      matrixFile(
        'mesos: "1.11.0"\ncontainers: { s: { image: "own:1", command: [run, "--image=c/d"], environment: { I: e } } }',
        'axes: { masters.count: [1] }\ntest: { image: "maven:3", command: [node, "-Dimage=a:1"], env: { I: b } }',
      ),
    );
    const names = mentionedNames([cells[0]!.cluster], test);
    assert.deepEqual(names.toSorted(), ["a:1", "b", "c/d", "e", "maven:3", "own:1"]);
  });
});
