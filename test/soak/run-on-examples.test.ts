// The examples, unchanged except for the Java one's test.image, on this machine and on three lab hosts.
import assert from "node:assert/strict";
import { cpSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { parse } from "yaml";
import type { RunReport } from "../../automation/report/run-report";
import { loadMatrixFile } from "../../core/config/files/load";
import { resolveImages } from "../../core/images/resolve";
import { withCompose } from "../helpers/compose-project";
import { cli, type Ended, quietOptions, root, type Running, start, succeeds } from "../helpers/harness";
import { needsClusters, needsLab } from "../helpers/needs";
import { useScratch } from "../helpers/scratch";
import type { Lab } from "../lab/lab";
import { clusterObjectsOn, preload, runOn, startMachines } from "../lab/machines";
import { finish } from "../lab/run";
import { verifiedMatrixFile } from "../helpers/matrix-file";

needsLab.and(needsClusters(4)).describe("an example on three other machines", function () {
  this.timeout(3_600_000);
  let lab: Lab;
  const scratch = useScratch("suite");

  before(async () => {
    lab = await startMachines(3);
  });
  after(() => lab[Symbol.asyncDispose]());

  const begin = (args: readonly string[], cwd = root): Running => {
    const all = ["bin/mesos-matrix", "run", ...args, "--out", scratch.at("runs"), "--json"];
    return start(all, { cwd, env: withCompose(), seconds: 1700 });
  };
  const reportOf = ({ stdout, stderr, code }: Ended): RunReport => {
    assert.equal(code, 0, `${stderr}${stdout.slice(0, 8000)}`);
    return JSON.parse(stdout) as RunReport;
  };
  const run = async (args: readonly string[], cwd?: string): Promise<RunReport> =>
    reportOf(await begin(args, cwd).ended);
  const verdicts = ({ cells }: RunReport): unknown[] =>
    cells.map(({ displayName, verdict, untested, unverified, tests }) => [
      displayName,
      verdict,
      untested,
      unverified,
      tests?.cases.length,
    ]);
  const on = (): string[] => ["--on", JSON.stringify(runOn(lab))];
  const compare = async (args: readonly string[], cwd?: string): Promise<RunReport> => {
    const there = await run([...args, ...on()], cwd);
    assert.deepEqual(verdicts(there), verdicts(await run(args, cwd)));
    for (const { machine } of there.cells) assert.match(machine ?? "", /^lab\d$/);
    assert.deepEqual((await Promise.all(lab.hosts.map(clusterObjectsOn))).flat(), []);
    return there;
  };

  it("has its local verdicts, although a host loses power: the quickstart", async () => {
    const args = ["examples/quickstart.yaml"];
    const running = begin([...args, ...on()]);
    await running.sees(/: test on lab2$/m);
    // The run stands still meanwhile, or its short test could end first.
    running.child.kill("SIGSTOP");
    await lab.host(2).powerOff();
    running.child.kill("SIGCONT");
    const outcome = await running.ended;
    await lab.host(2).powerOn();
    assert.match(outcome.stderr, /: lost with lab2, and will start again$/m);
    assert.deepEqual(verdicts(reportOf(outcome)), verdicts(await run(args)));
    assert.equal((await cli(["gc", ...on()])).code, 0);
  });

  it("has them again on warm clusters", async () => {
    const args = ["examples/quickstart.yaml", "--reuse", ...on()];
    const first = await run(args);
    try {
      const second = await run(args);
      assert.deepEqual(verdicts(second), verdicts(first));
      assert.deepEqual(
        second.cells.map(({ reused, machine }) => [reused, machine]),
        first.cells.map(({ machine }) => [true, machine]),
      );
    } finally {
      await cli(["down", "--warm"]);
    }
    assert.deepEqual((await Promise.all(lab.hosts.map(clusterObjectsOn))).flat(), []);
  });

  it("has its local verdicts: a Compose file", () => compare(["examples/containers/from-compose.yaml"]));

  it("has its local verdicts: a sweep", async () => {
    const command = ["node", "examples/node-framework/main.js", "1"];
    const test = { drill: { name: "message-lost", when: "every" }, timeout: "2m" };
    const { cells } = await compare([
      scratch.file("sweep.yaml", verifiedMatrixFile({ command, cluster: { timings: "default" }, test })),
    ]);
    assert.equal(new Set(cells.map(({ machine }) => machine)).size, 3);
  });

  it("has its local verdicts: Java on libmesos, in test.image", async () => {
    const project = scratch.at("java");
    cpSync(path.join(root, "examples/frameworks/java"), project, { recursive: true });
    const file = path.join(project, "matrix.yaml");
    const versions = ["1.4.3", "1.11.0"];
    const cells = loadMatrixFile(file).cells.filter(({ coordinates }) =>
      versions.includes(coordinates.mesos!),
    );
    const agents = [];
    for (const { cluster } of cells) agents.push((await resolveImages(cluster, quietOptions))["agents[0]"]!);
    await preload(lab, agents);
    // No registry is at hand, so an agent's image and this machine's Maven stand in for the image maven:3.
    const matrix = parse(readFileSync(file, "utf8")) as { test: { build: string[]; command: string[] } };
    const maven = await succeeds(finish(["mvn", "--batch-mode", "--version"]));
    const repository = `-Dmaven.repo.local=${project}/repository`;
    const test = {
      ...matrix.test,
      image: agents[0]!.reference,
      mounts: [{ source: /^Maven home: (.*)/m.exec(maven)![1]!, target: "/opt/maven" }],
      // A run of no tests downloads what the real one needs.
      build: [...matrix.test.build, repository, "surefire:test", "-Dgroups=none"],
      command: ["env", "/opt/maven/bin/mvn", ...matrix.test.command.slice(1), repository, "--offline"],
    };
    await compare(
      [scratch.file("java.yaml", JSON.stringify({ ...matrix, axes: { mesos: versions }, test }))],
      project,
    );
  });
});
