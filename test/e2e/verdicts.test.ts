import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import * as path from "node:path";
import type { RunReport, Verdict } from "../../automation/report/run-report";
import { useScratch } from "../helpers/scratch";
import { assertValidJunit } from "../unit/report/junit-schema";
import { cli, objectsOfRun, reportOf } from "../helpers/harness";
import { needsClusters } from "../helpers/needs";

/**
 * The master versions to test. All of them are compatible with the agents' version, so the matrix adds an
 * incompatible combination through `include`.
 */
const versions = ["1.4.3", "1.7.3", "1.8.1", "1.11.0"];
const old = "agents[0].version";

function matrix(script: string): string {
  return JSON.stringify({
    apiVersion: "mesos-matrix/v1",
    kind: "Matrix",
    name: "nightly",
    cluster: {
      mesos: { image: "apache" },
      timings: "fast",
      agents: [{ count: 1, resources: "cpus:1;mem:128" }],
    },
    axes: { mesos: versions, [old]: ["1.4.3"] },
    include: [{ mesos: "1.3.0", [old]: "0.28.3" }],
    test: { command: ["sh", script], timeout: "2m" },
  });
}

needsClusters(2).describe("a matrix run with passing, failing, flaky and incompatible cells", function () {
  // The timeout is generous because the machine may be busy.
  this.timeout(600_000);
  const scratch = useScratch("suite");
  let report: RunReport;
  let code: number | null;
  let progress: string;
  let file: string;

  before(async () => {
    const script = scratch.file(
      "test.sh",
      `curl -sS --noproxy '*' "http://$MESOS_MATRIX_MASTER/health"
      case $MESOS_MATRIX_MESOS_VERSION in
        1.4.3) echo "no offers within 30 s"; exit 3 ;;
        1.7.3) docker kill "$MESOS_MATRIX_CLUSTER-agent-1" >/dev/null; echo "the agent is gone"; exit 4 ;;
        1.8.1) echo "try of 1.8.1"; mkdir "${scratch.path}/once" && exit 1 ;;
      esac
      exit 0`,
    );
    file = scratch.file("m.yaml", matrix(script));
    const ended = await cli(["run", file, "--out", scratch.path, "--retry", "1", "--json"], {
      seconds: 550,
    });
    code = ended.code;
    progress = ended.stderr;
    assert.notEqual(ended.stdout, "", ended.stderr);
    report = reportOf(ended.stdout);
  });

  const cellOf = (version: string, agent = "1.4.3"): RunReport["cells"][number] => {
    const found = report.cells.find((cell) => cell.displayName === `mesos=${version} ${old}=${agent}`);
    assert.ok(found, version);
    return found;
  };

  it("reports the correct result for each cell", async () => {
    const expected = new Map<string, Verdict>([
      ["mesos=1.4.3", "failed"],
      ["mesos=1.7.3", "failed"],
      ["mesos=1.8.1", "flaky"],
    ]);
    assert.deepEqual(
      report.cells.map(({ displayName, verdict }) => `${displayName} ${verdict}`),
      [
        ...versions.map(
          (version) => `mesos=${version} ${old}=1.4.3 ${expected.get(`mesos=${version}`) ?? "passed"}`,
        ),
        `mesos=1.3.0 ${old}=0.28.3 refused`,
      ],
    );
    assert.equal(code, 5);
    assert.deepEqual(await objectsOfRun(report.run), []);
  });

  it("explains each failure and saves its logs", () => {
    assert.match(cellOf("1.4.3").reason, /exit code 3: no offers within 30 s/);
    assert.match(cellOf("1.7.3").reason, /exit code 4: the agent is gone/);
    assert.match(JSON.stringify([cellOf("1.7.3").cause, cellOf("1.7.3").events]), /137|killed/i);
    assert.match(cellOf("1.8.1").reason, /^passed on attempt 2\nattempt 1: failed: .*exit code 1/);
    assert.match(cellOf("1.3.0", "0.28.3").reason, /ignore/);
    for (const version of ["1.4.3", "1.7.3"]) {
      const cell = cellOf(version);
      assert.equal(cell.attempts.length, 1);
      assert.ok(cell.evidence.includes(`${cell.name}/attempt-1/test.log`), cell.evidence.join(" "));
      for (const file of cell.evidence) assert.ok(existsSync(path.join(report.out, file)), file);
    }
    assert.equal(cellOf("1.3.0", "0.28.3").started, null);
  });

  it("keeps the files from a failed attempt when it retries a cell", () => {
    const flaky = cellOf("1.8.1");
    assert.deepEqual(
      flaky.attempts.map(({ verdict, testTail }) => [verdict, testTail]),
      [["failed", ["try of 1.8.1"]]],
    );
    const log = `${flaky.name}/attempt-1/test.log`;
    assert.ok(existsSync(path.join(report.out, log)) && flaky.evidence.includes(log));
    assert.match(progress, /^mesos=1\.8\.1 \S+: did not pass, attempt 2$/m);
    assert.match(progress, /^≈ mesos=1\.8\.1 \S+ {2}flaky/m);
  });

  it("reruns only the failed cells", async () => {
    const flags = ["--rerun", "failed", "--only", "mesos=1.4.3*", "--fail-fast"];
    const again = await cli(["run", file, "--out", scratch.path, "--json", ...flags]);
    assert.equal(again.code, 5, again.stderr);
    const rerun = reportOf(again.stdout);
    assert.deepEqual(
      rerun.cells.map(({ displayName }) => displayName),
      [`mesos=1.4.3 ${old}=1.4.3`],
    );
    assert.notEqual(rerun.run, report.run);
  });

  it("writes reproducible reports in every format", async () => {
    const readOutput = (name: string): string => readFileSync(path.join(report.out, name), "utf8");
    const files = { json: "report.json", junit: "junit.xml", markdown: "report.md", html: "report.html" };
    for (const [format, file] of Object.entries(files)) {
      const again = await cli(["report", report.out, "--format", format]);
      assert.equal(again.stdout, readOutput(file), format);
    }
    await assertValidJunit(readOutput("junit.xml"));
    assert.match(
      readOutput("junit.xml"),
      /<testsuite name="nightly" tests="5" failures="2" errors="1" skipped="0"/,
    );
    assert.match(readOutput("junit.xml"), /<flakyFailure type="failed"/);
    assert.match(readOutput("report.md"), /1 of 5 cells passed/);
    assert.match(readOutput("report.md"), /^1 passed · 1 flaky · 2 failed · 1 refused/m);
    assert.match(readOutput("report.html"), /Attempts before the last one/);
    const table = await cli(["report", report.out]);
    assert.match(table.stdout, /^≈ {2}mesos=1\.8\.1 .* flaky/m);
    assert.match(table.stdout, /^⊘ {2}mesos=1\.3\.0 agents\[0\]\.version=0\.28\.3 +refused/m);
  });
});
