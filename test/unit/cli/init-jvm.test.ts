import assert from "node:assert/strict";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { cluster, matrix } from "../config/problems";
import { initIn } from "./run-init";

/**
 * Generates the matrix and cluster files that `init` would write for a project that contains `files`. Returns the
 * clusters defined in the generated files.
 */
function written(files: Readonly<Record<string, string>>): ClusterSpec[] {
  const { cells } = matrix(initIn("matrix", files));
  return [...cells.map((cell) => cell.cluster), cluster(initIn("cluster", files))];
}

describe("mesos-matrix init in a JVM project", () => {
  for (const file of ["pom.xml", "build.gradle", "build.gradle.kts", "build.sbt"]) {
    it(`adds the matching libmesos version to each cluster if the project contains ${file}`, () => {
      assert.deepEqual(
        written({ [file]: "" }).map(({ libmesos, agents }) => [libmesos, agents[0]?.java]),
        ["1.4.3", "1.11.0", "1.11.0"].map((version) => [version, undefined]),
      );
    });
  }

  it("installs Java on the agents if the project has an executor", () => {
    const clusters = written({ "pom.xml": "", "Main.scala": "new MesosExecutorDriver(this).run()" });
    for (const { agents } of clusters)
      assert.deepEqual([agents[0]?.java, agents[0]?.image.kind], [true, "apache"]);
  });

  it("builds the jar before the test only if the agents need the jar", () => {
    const build = (code: string): string | undefined =>
      matrix(initIn("matrix", { "pom.xml": "", "Main.scala": code })).test.build?.join(" ");
    assert.equal(build(""), "mvn -B test-compile");
    assert.equal(build("new MesosExecutorDriver(this).run()"), "mvn -B package -DskipTests");
  });

  it("does not add libmesos to a project that does not use the JVM", () => {
    for (const { libmesos } of written({ "go.mod": "" })) assert.equal(libmesos, undefined);
  });
});
