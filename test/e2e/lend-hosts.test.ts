import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { clusterSpec, withCluster } from "../../automation/library/automation";
import { until } from "../integration/until";
import { clusterImages } from "../lab/images";
import { Lab } from "../lab/lab";
import { needsLab } from "../needs-root";
import { Scratch, uniqueName } from "./harness";
import { SteadyFramework } from "./steady-framework";

needsLab.describe("withCluster on an SSH host @long", function () {
  this.timeout(600_000);

  it("runs a task through tunnels, and after a failure saves the evidence and removes the cluster", async () => {
    using scratch = new Scratch();
    await using lab = await Lab.start([{ images: await clusterImages() }]);
    const { address, hostKey } = lab.host(1);
    const spec = clusterSpec(
      {
        target: { kind: "ssh", identity: lab.identity, hosts: [{ address, hostKey }] },
        mesos: { version: "1.11.0", image: "apache" },
        agents: [{ resources: "cpus:1;mem:512" }],
      },
      uniqueName("lend-ssh"),
    );
    const progress: string[] = [];
    const options = {
      reuse: true,
      evidence: scratch.path,
      onProgress: (text: string) => progress.push(text),
    };
    const failure = new Error("the test's own failure");
    let master = "";
    const test = withCluster(
      spec,
      async ({ env }) => {
        master = env.MESOS_MATRIX_MASTER ?? "";
        assert.match(master, /^127\.0\.0\.1:/);
        await using framework = new SteadyFramework([master], 1, 1);
        await until("a task runs", () => framework.now("TASK_RUNNING").length === 1 || undefined);
        throw failure;
      },
      options,
    );
    await assert.rejects(test, failure);
    assert.ok(progress.some((line) => line.startsWith("only clusters on this machine can be reused")));
    const [folder = ""] = readdirSync(scratch.path);
    assert.match(readFileSync(path.join(scratch.path, folder, "story.txt"), "utf8"), /TASK_RUNNING/);
    await assert.rejects(fetch(`http://${master}/health`));
    assert.equal((await lab.host(1).must("sh", "-c", "docker ps -aq; docker volume ls -q")).trim(), "");
  });
});
