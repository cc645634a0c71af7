import assert from "node:assert/strict";
import * as path from "node:path";
import { AgentCluster } from "../helpers/agent-cluster";
import { cli, type Ended, reportOf, Scratch, succeeds } from "../helpers/harness";
import { matrixFile } from "../helpers/matrix-file";
import { scalars } from "../helpers/scheduler";

const program = path.join(__dirname, "../fixtures/programs/hungry-main.js");
const withGpus = { count: 1, resources: "cpus:1;mem:512;gpus:2" };

async function run(scenario: string, version: string, test = {}, ...options: string[]): Promise<Ended> {
  using scratch = new Scratch();
  const matrix = {
    versions: [version],
    cluster: { agents: [withGpus] },
    command: ["node", program, scenario],
    test,
  };
  const file = scratch.file("m.yaml", matrixFile(matrix));
  return await cli(["run", file, "--out", scratch.path, "--quiet", ...options]);
}

describe("the summary for a framework that waits for an offer", () => {
  const causes: Record<string, string> = {
    gpus: "no offer\n +agents with GPUs need the capability GPU_RESOURCES",
    "own-quota": "no further offer\n +the role db has reached its quota of cpus:0.5;mem:32",
    "other-quota": "no offer.*\n +Mesos holds resources back for a quota: cpus:1 for db",
    filter: "no further offer\n +it answered an offer with a filter of 3600 s",
    suppression: "no further offer\n +it suppressed offers",
  };
  for (const version of ["1.11.0", "1.4.3"])
    for (const [scenario, cause] of Object.entries(causes)) {
      const isInGate = version === "1.11.0" && ["gpus", "own-quota"].includes(scenario);
      it(`begins with the cause (${scenario} on ${version})${isInGate ? "" : " @soak"}`, async () => {
        const { code, stdout, stderr } = await run(scenario, version);
        assert.equal(code, 5, stdout + stderr);
        assert.match(
          stdout,
          new RegExp(`^mesos=.*:\n +likely cause: the framework hungry got ${cause}`, "m"),
        );
      });
    }
});

describe("the readiness task", () => {
  it("runs on agents that Mesos withholds from an ordinary framework", async () => {
    await using cluster = new AgentCluster();
    const domain = (name: string): string =>
      JSON.stringify({ fault_domain: { region: { name }, zone: { name: "a" } } });
    const remote = { count: 1, resources: "cpus:1;mem:512", flags: { domain: domain("west") } };
    await succeeds(
      cluster.up({
        masters: { flags: { domain: domain("east") } },
        agents: [withGpus, remote],
        readyTimeout: "60s",
      }),
    );
    const body = JSON.stringify({ role: "db", guarantee: scalars({ cpus: 2, mem: 1024 }) });
    const quota = await fetch(`http://127.0.0.1:${await cluster.masterPort()}/quota`, {
      method: "POST",
      body,
    });
    assert.equal(quota.status, 200);
    await succeeds(cluster.run("status", "--task"));
  });
});

describe("a framework's own executor that exits with its agent", () => {
  it("fails the framework in a drill", async () => {
    const { code, stdout, stderr } = await run("executor", "1.11.0", { drill: "agent-restarts" }, "--json");
    assert.equal(code, 5, stdout + stderr);
    assert.match(
      reportOf(stdout).cells[0]!.reason,
      /^task job became .*its executor brittle did not survive/,
    );
  });

  it("fails the framework in an upgrade @soak", async () => {
    const { code, stdout, stderr } = await run("executor", "1.4.3", {
      upgrade: { to: "1.11.0", after: "5s" },
    });
    assert.equal(code, 5, stdout + stderr);
    assert.match(stdout, /own executor did not survive the upgrade to 1\.11\.0\n +job of hungry is TASK_/);
  });
});
