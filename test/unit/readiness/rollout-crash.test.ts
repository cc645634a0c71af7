import assert from "node:assert/strict";
import { planCluster } from "../../../core/plan/cluster";
import { rollOut } from "../../../core/readiness/rollout/rollout";
import { useFakeMachine } from "../fake/machine";
import { clusterSpec, planInputs } from "../fixtures";

describe('rollOut when "docker exec" fails', () => {
  const machine = useFakeMachine();

  /** Rolls out a change to one agent. The `docker exec` call fails, after which the container has the given status. */
  function rollOutWith(status: string): Promise<unknown> {
    const { readiness } = planCluster(clusterSpec(), planInputs());
    const program = { image: "mesos:1", words: ["mesos-agent"], folder: "/work" };
    const agent = readiness.nodes.find(({ key }) => key === "agent-1")!;
    const container = machine.add(agent.container);
    machine.on(/^docker exec/, () => {
      container.state = status;
      return { code: 137 };
    });
    return rollOut({ ...readiness, nodes: [{ ...agent, program }] }, { onProgress: () => undefined });
  }

  it("leaves the diagnosis of a crashed container to the readiness check", async () => {
    assert.equal(await rollOutWith("restarting"), undefined);
    assert.match(machine.changes.join("\n"), /^docker exec/m);
  });

  it("fails if the container is still running", async () => {
    await assert.rejects(rollOutWith("running"), /docker exec/);
  });
});
