import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import type { Endpoints } from "../../automation/clusters/access/endpoints";
import { localBase } from "../../core/images/debian-base";
import { readDeployed } from "../../core/inventory/deployed";
import { createTestContainer } from "../../automation/runs/test/test-container";
import { docker } from "../../core/engine/docker";
import { Addresses } from "../../core/model/subnet";
import type { ClusterPlan } from "../../core/model/plan";
import { cli, root, Scratch, succeeds, tearDown, uniqueName } from "../helpers/harness";
import { run } from "../lab/run";
import { split } from "../helpers/service-steps";
import { nameSteps, probe, probedCluster, type Caller } from "../helpers/task-names";

describe("a local cluster with Mesos-DNS on 1.11.0, seen from inside", () => {
  const name = uniqueName("names");
  const scratch = new Scratch();
  let endpoints: Endpoints;
  let plan: ClusterPlan;

  before(async () => {
    const file = {
      apiVersion: "mesos-matrix/v1",
      kind: "Cluster",
      name,
      cluster: probedCluster(1, localBase),
    };
    const up = await cli(["up", scratch.file("c.yaml", JSON.stringify(file)), "--json"], { seconds: 600 });
    assert.equal(up.code, 0, up.stderr);
    endpoints = JSON.parse(up.stdout) as Endpoints;
    plan = (await readDeployed(name))!.applied!;
  });
  after(() => tearDown(name, scratch));

  const inTestImage: Caller = async (questions) => {
    const folders = { source: root, out: scratch.path };
    const container = { plan, image: localBase, command: [...probe, ...questions], folders };
    const made = await createTestContainer(
      { ...container, env: {}, secret: [], mounts: [] },
      new AbortController().signal,
    );
    const printed = await docker(["start", "--attach", made.name]).finally(() => made.remove());
    return printed.trim().split("\n");
  };

  it("is planned again without trial containers", async () => {
    const script = `#!/bin/sh\necho "$1" >>"$0.calls"\nexec ${run("which", "docker").trim()} "$@"\n`;
    const client = scratch.program("docker", script);
    const env = { PATH: scratch.searchPath() };
    await succeeds(cli(["up", `${scratch.path}/c.yaml`], { env }));
    assert.deepEqual(readFileSync(`${client}.calls`, "utf8").match(/^(info|run)$/gm), ["info"]);
    assert.deepEqual((await readDeployed(name))!.applied, plan);
  });

  it("keeps a BRIDGE task away from a container on another network", async () => {
    const other = uniqueName("other");
    const labels = ["--label", `mesos-matrix.cluster=${other}`];
    await using made = new AsyncDisposableStack();
    await docker(["network", "create", ...labels, other]);
    made.defer(() => docker(["network", "rm", other]).then(() => undefined));
    await docker([
      "run",
      "-d",
      "--name",
      other,
      ...labels,
      "--net",
      other,
      localBase,
      ...probe,
      "serve",
      "80",
      "hi",
    ]);
    made.defer(() => docker(["rm", "--force", other]).then(() => undefined));
    const format = "{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}";
    const address = (await docker(["inspect", "--format", format, other])).trim();
    const question = `http/${address}/80`;
    assert.equal(await docker(["exec", other, ...probe, question]), "hi\n");
    assert.equal(
      await docker(["exec", `${name}-own`, ...probe, `app/bridged/${question}`]),
      `${address}:80 is unreachable\n`,
    );
  });

  nameSteps(
    () => ({
      endpoints,
      docker: (args) => docker(args),
      // Only Docker knows this name. Asking the resolver itself shows that it forwards, and no query leaves this machine.
      otherName: [
        `address/master-1/${new Addresses(plan.network!.subnet).resolver()}`,
        split(endpoints.leader.address)[0],
      ],
    }),
    { "a test in test.image": inTestImage },
  );
});
