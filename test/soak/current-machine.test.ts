import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import type { RunReport } from "../../automation/library/automation";
import { inOrder } from "../helpers/in-order";
import { currentFacts, type CurrentMachine } from "../lab/current-machine";
import { inProject, loadSlowImages, startWithProject } from "../lab/project";
import { needsLab } from "../helpers/needs";
import { matrixFile } from "../helpers/matrix-file";

const version = "1.11.0";

needsLab.describe("a machine with a recent Docker and a non-root user", function () {
  // The timeout allows for building the local images if no other test has built them yet.
  this.timeout(1_200_000);
  inOrder(this);
  let machine: CurrentMachine | undefined;

  before(async () => {
    machine = await startWithProject("stable");
  });

  after(() => machine?.[Symbol.asyncDispose]());

  it("has Docker 26 or newer, buildx, the containerd image store and only cgroup v2", async () => {
    assert.ok(machine);
    const { docker, facts } = await machine.facts();
    assert.deepEqual(facts, currentFacts);
    assert.ok(Number.parseInt(docker) >= 26, docker);
  });

  it("can run a matrix cell that launches a Docker task", async () => {
    assert.ok(machine);
    await loadSlowImages(machine, version);
    const matrix = matrixFile({
      versions: [version],
      cluster: {
        agents: [{ containerizers: "docker,mesos", resources: "cpus:2;mem:256;ports:[31000-31009]" }],
        timings: "default",
      },
      command: ["node", "dist/test/lab/docker-task.js", "debian:bookworm-slim"],
      test: { timeout: "3m" },
    });
    writeFileSync(machine.file("project/matrix.json"), matrix);
    await machine.handOver();

    const run = `${inProject} node dist/automation/cli/main.js run matrix.json --json`;
    const { cells } = JSON.parse(await machine.must(run, 900)) as RunReport;
    assert.deepEqual(
      cells.map(({ displayName, verdict }) => [displayName, verdict]),
      [[`mesos=${version}`, "passed"]],
    );
    const proxy = await machine.must("docker image ls --quiet mesos-matrix/docker-proxy");
    assert.match(await machine.must(`docker history --format '{{.Comment}}' ${proxy}`), /^buildkit\./m);
    const left =
      "docker ps --all --quiet; docker volume ls --quiet; docker network ls --quiet -f type=custom";
    assert.equal(await machine.must(left), "");
    assert.equal(await machine.must("find . ! -user $USER"), "");
  });

  it("can reuse a cell's cluster when --reuse is given", async () => {
    assert.ok(machine);
    const cli = `${inProject} node dist/automation/cli/main.js`;
    for (const reused of [false, true]) {
      const { cells } = JSON.parse(
        await machine.must(`${cli} run matrix.json --reuse --json`, 900),
      ) as RunReport;
      assert.deepEqual([cells[0]?.verdict, cells[0]?.reused], ["passed", reused]);
    }
    await machine.must(`${cli} down --warm`, 300);
    assert.equal(await machine.must("docker ps --all --quiet; docker volume ls --quiet"), "");
  });
});
