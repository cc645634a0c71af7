import assert from "node:assert/strict";
import { chmodSync } from "node:fs";
import { planCluster } from "../../../core/plan/cluster";
import { rollOut } from "../../../core/readiness/rollout/rollout";
import { Scratch } from "../../helpers/harness";
import { clusterSpec, planInputs } from "../fixtures";

/**
 * Rolls out a change to one agent using a fake docker client. The `docker exec` call fails, after which the
 * container has the given status.
 */
async function rollOutWith(status: string): Promise<unknown> {
  using scratch = new Scratch();
  const script = `#!/bin/sh
cd "\${0%/*}"
if [ "$1" = exec ]; then echo ${status} >status; exit 137; fi
printf '[{"State": {"Status": "%s"}}]' "$(cat status)"`;
  scratch.file("status", "running");
  chmodSync(scratch.file("docker", script), 0o755);
  const { readiness } = planCluster(clusterSpec(), planInputs());
  const program = { image: "mesos:1", words: ["mesos-agent"], folder: "/work" };
  const nodes = readiness.nodes.filter(({ key }) => key === "agent-1").map((node) => ({ ...node, program }));
  const { env } = process;
  process.env = { PATH: `${scratch.path}:${env.PATH ?? ""}`, DOCKER_HOST: `unix://${scratch.path}/none` };
  try {
    return await rollOut({ ...readiness, nodes }, { onProgress: () => undefined });
  } finally {
    process.env = env;
  }
}

describe('rollOut when "docker exec" fails', () => {
  it("leaves the diagnosis of a crashed container to the readiness check", async () => {
    assert.equal(await rollOutWith("restarting"), undefined);
  });

  it("fails if the container is still running", async () => {
    await assert.rejects(rollOutWith("running"), /docker exec/);
  });
});
