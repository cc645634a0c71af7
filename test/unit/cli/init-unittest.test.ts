import assert from "node:assert/strict";
import { testCommand } from "../../../automation/cli/info/test-command";
import { SampleProject } from "../../helpers/build-tools/sample-project";

/** Returns the command that `init` chooses for a project with these files. */
function command(...names: string[]): string | undefined {
  using project = new SampleProject(Object.fromEntries(names.map((name) => [name, ""])));
  return testCommand(project.path)?.command.slice(3).join(" ");
}

describe("mesos-matrix init for unittest", () => {
  const tests = ["tests/api/test_api.py", "tests/mesos/test_mesos.py"];
  const packages = ["tests/api/__init__.py", "tests/mesos/__init__.py"];

  it("starts at the folder that contains all tests", () => {
    assert.equal(command(...tests, ...packages), "discover -s tests");
    assert.equal(command("a/test_a.py", "a/__init__.py", "ab/test_b.py", "ab/__init__.py"), "");
    assert.equal(command("tests/api/test_api.py"), "discover -s tests/api");
  });

  it("imports nested packages by their full names, so that tests/mesos does not hide mesos", () => {
    assert.equal(command(...tests, ...packages, "tests/__init__.py"), "discover -s tests -t .");
  });

  it("finds the tests of both naming styles", () => {
    assert.equal(command("a_test.py", "test_b.py"), "discover -p *test*.py");
  });

  it("recognises nothing if unittest would skip a folder that is not a package", () => {
    assert.equal(command(...tests, "tests/api/__init__.py"), undefined);
    assert.equal(command("test_a.py", "it/mesos/test_b.py", "it/mesos/__init__.py"), undefined);
  });
});
