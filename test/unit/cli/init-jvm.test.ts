import assert from "node:assert/strict";
import { startingFile } from "../../../automation/cli/info/init";
import { jvmNeeds, withJvmKeys } from "../../../automation/cli/info/jvm-project";
import { testCommand } from "../../../automation/cli/info/test-command";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { Scratch } from "../../helpers/harness";
import { cluster, matrix } from "../config/problems";

/**
 * Generates the matrix and cluster files that `init` would write for a project that contains `files`. Returns the
 * clusters defined in the generated files.
 */
function written(files: Readonly<Record<string, string>>): ClusterSpec[] {
  using project = new Scratch();
  for (const [name, text] of Object.entries(files)) project.file(name, text);
  const text = (kind: "matrix" | "cluster"): string =>
    withJvmKeys(startingFile(kind, `${kind}.yaml`, { command: ["a"] }), jvmNeeds(project.path));
  return [...matrix(text("matrix")).cells.map((cell) => cell.cluster), cluster(text("cluster"))];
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
    using project = new Scratch();
    project.file("pom.xml", "");
    const build = (needsJar: boolean): string | undefined =>
      testCommand(project.path, { jar: needsJar })?.build?.join(" ");
    assert.deepEqual([build(false), build(true)], ["mvn -B test-compile", "mvn -B package -DskipTests"]);
  });

  it("does not add libmesos to a project that does not use the JVM", () => {
    for (const { libmesos } of written({ "go.mod": "" })) assert.equal(libmesos, undefined);
  });
});
