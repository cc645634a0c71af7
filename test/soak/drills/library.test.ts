import assert from "node:assert/strict";
import { localBase } from "../../../core/images/debian-base";
import {
  clusterSpec,
  ConfigError,
  DrillError,
  PreconditionError,
  withCluster,
} from "../../../automation/library/automation";
import { taskContainers } from "../../../core/engine/task-containers";
import { labelled } from "../../helpers/harness";
import { SteadyFramework } from "../../helpers/steady-framework";
import { until } from "../../helpers/until";
import { shortTimeouts } from "../../helpers/drills/scenes";

describe("the drill function of withCluster", function () {
  this.timeout(600_000);

  it("resolves with the drill's results only if all its checks pass", async () => {
    const spec = clusterSpec(
      {
        mesos: { version: "1.11.0", image: "apache" },
        masters: { flags: shortTimeouts },
        agents: [{ resources: "cpus:1;mem:512", containerizers: "docker,mesos" }],
      },
      "drills",
    );
    let onStep: ((text: string) => void) | undefined;
    const name = await withCluster(
      spec,
      async ({ env, endpoints: { cluster }, drill }) => {
        await assert.rejects(drill({ name: "agent-lost", for: "soon" }), ConfigError);
        await assert.rejects(
          drill({ name: "agent-lost", waive: ["orphans" as "strays"] }),
          /is not the id of a claim/,
        );
        await assert.rejects(drill("leader-dies"), PreconditionError);

        // The framework's fifth task runs in a Docker container.
        const framework = new SteadyFramework([env.MESOS_MATRIX_MASTER ?? ""], 5, 5, true, localBase);
        try {
          await until("five tasks run", () => framework.now("TASK_RUNNING").length === 5 || undefined);
          const containers = await taskContainers(cluster);
          assert.equal(containers.length, 1);
          const { targets, claims } = await drill({ name: "agent-restarts", waive: ["strays"] });
          assert.deepEqual([targets, claims.find(({ waived }) => waived)?.id], [["agent-1"], "strays"]);
          assert.deepEqual(await taskContainers(cluster), containers);
          await drill("agent-lost");
          assert.equal(framework.now("TASK_LOST").length, 5);
          assert.deepEqual(await taskContainers(cluster), []);

          onStep = (text) => void (text.includes("is killed") && framework[Symbol.asyncDispose]());
          await assert.rejects(
            drill({ name: "agent-restarts", when: "framework", recovery: "20s" }),
            (error) => error instanceof DrillError && error.message.includes("steady disconnected"),
          );
        } finally {
          await framework[Symbol.asyncDispose]();
        }

        // Leave a drill running, to check that the cluster can still be torn down.
        void drill({ name: "agent-lost", when: "now", for: "5m" }).catch(() => undefined);
        return cluster;
      },
      { onProgress: (text) => onStep?.(text) },
    );
    assert.deepEqual(await labelled(`mesos-matrix.cluster=${name}`), []);
  });
});
