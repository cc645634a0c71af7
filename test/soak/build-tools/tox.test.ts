import assert from "node:assert/strict";
import { casesOf, SampleProject } from "../../helpers/build-tools/sample-project";
import { pythonTest } from "../../helpers/build-tools/samples";
import { needsClusters } from "../../helpers/needs";

const files = {
  "tox.ini": `[tox]
envlist = unit,cluster-old

[testenv]
deps = pytest
passenv = SSL_CERT_FILE
commands = pytest tests/test_unit.py

[testenv:cluster-{old,new}]
passenv = HOME
commands = pytest tests/test_state.py
`,
  "setup.py": 'import setuptools\nsetuptools.setup(name="tasker", version="1", py_modules=["tasker"])\n',
  "tasker.py": "",
  "tests/test_unit.py": "def test_import():\n    import tasker\n",
  "tests/test_state.py": pythonTest,
};

needsClusters(2).describe("the file that init writes for tox", function () {
  this.timeout(1_200_000);

  for (const tool of ["tox3", "tox4"]) {
    it(`passes the variables to every environment of ${tool}, and reports their test cases`, async () => {
      using project = new SampleProject(files, tool);
      const { passed, failed, tookTurns } = await project.initAndRun();
      assert.deepEqual(casesOf(passed), ["test_import: passed", "test_state: passed"]);
      assert.deepEqual(casesOf(failed), ["test_import: passed", "test_state: failed"]);
      assert.equal(tookTurns, true);
    });
  }
});
