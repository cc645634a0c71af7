import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { casesOf, SampleProject } from "../helpers/build-tools/sample-project";
import { GradleProject, hasExited, javaTest, junit4, pythonTest } from "../helpers/build-tools/samples";
import { needsClusters } from "../helpers/needs";

/** The cell of 1.4.3 starts a daemon. The other cell still needs it after the first one's cluster has been removed. */
const sharedDaemonTest = `
import os, pathlib, subprocess, time

def wait_for(condition):
    while not condition():
        time.sleep(0.2)

def test_daemon():
    version = os.environ.get("MESOS_MATRIX_MESOS_VERSION")
    daemon, user = pathlib.Path("daemon"), pathlib.Path("user")
    assert version
    if version == "1.4.3":
        quiet = dict(stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        pid = subprocess.Popen(["sleep", "900"], start_new_session=True, **quiet).pid
        pathlib.Path("draft").write_text(f"{pid} {os.environ['MESOS_MATRIX_CLUSTER']}")
        os.rename("draft", daemon)
        wait_for(user.exists)
    else:
        user.touch()
        wait_for(daemon.exists)
        pid, cluster = daemon.read_text().split()
        containers = ["docker", "ps", "-aq", "--filter", f"label=mesos-matrix.cluster={cluster}"]
        wait_for(lambda: not subprocess.check_output(containers))
        assert pathlib.Path("/proc", pid, "cmdline").read_bytes()
`;

needsClusters(2).describe("the file that init writes", function () {
  this.timeout(1_200_000);

  it("runs Gradle's tests in two cells at once despite its caches, and kills none of its daemons @soak", async () => {
    await using project = new GradleProject(
      {
        "settings.gradle": "rootProject.name = 'sample'\ninclude 'lib', 'app'\n",
        "build.gradle": `subprojects {
          apply plugin: 'java'
          repositories { mavenCentral() }
          dependencies { testImplementation '${junit4}' }
        }`,
        "app/build.gradle":
          "dependencies { implementation project(':lib') }\ntest { ignoreFailures = true }\n",
        "app/src/test/java/StateTest.java": javaTest("StateTest", true),
      },
      "gradle",
    );
    project.shell("gradle", "test");
    project.shell("rm", "-r", "app/build", "lib/build");
    const { passed, failed, tookTurns } = await project.initAndRun();
    assert.deepEqual(casesOf(passed), ["known: passed", "state: passed"]);
    assert.deepEqual(casesOf(failed), ["known: passed", "state: failed"]);
    assert.equal(tookTurns, false);
    for (const { testTail } of [passed, failed])
      assert.deepEqual(
        testTail.filter((line) => /^> Task \S+(?<!:test)(?: FROM-CACHE)?$/.test(line)),
        [],
        "a cell builds nothing in the shared folders",
      );
    assert.equal(existsSync(path.join(project.path, "app/build/test-results")), false);
    // Gradle itself soon stops an idle daemon that duplicates another, so look at why a daemon stopped.
    const status = project.shell("gradle", "--status");
    assert.ok(
      (status.match(/^ *\d+ +[A-Z]+ /gm) ?? []).length >= 2,
      `a cell started a second daemon:\n${status}`,
    );
    assert.doesNotMatch(status, /by user or operating system/);
  });

  it("runs pytest in two cells at once despite --last-failed, and a daemon lasts as long as a test may use it", async () => {
    using project = new SampleProject(
      {
        "pytest.ini": "[pytest]\naddopts = --last-failed\n",
        "tests/test_state.py": pythonTest,
        "tests/test_daemon.py": sharedDaemonTest,
      },
      "pytest",
    );
    // Without a cluster only test_daemon fails, so pytest's cache now says that test_state need not run.
    project.shell("sh", "-c", "! python3 -m pytest");
    const { passed, failed } = await project.initAndRun();
    assert.deepEqual(casesOf(passed), ["test_daemon: passed", "test_state: passed"]);
    assert.deepEqual(casesOf(failed), ["test_daemon: passed", "test_state: failed"]);
    await hasExited(Number.parseInt(readFileSync(path.join(project.path, "daemon"), "utf8"), 10));
  });
});
