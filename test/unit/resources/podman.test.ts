import assert from "node:assert/strict";
import type * as pulumi from "@pulumi/pulumi";
import { plannedCluster } from "../../../components/cluster";
import { planCluster } from "../../../core/plan/cluster";
import type { PlanInputs } from "../../../core/model/inputs";
import { agentGroup, clusterSpec, image, planInputs } from "../fixtures";
import { graphOf } from "../../helpers/resource-graph";

interface Declared {
  readonly ignored: readonly string[] | undefined;
  readonly labels: unknown;
  readonly cleanupTriggers: readonly string[];
}

/** Declares a cluster with Docker tasks, and describes its first agent. */
async function agentOn(onPodman: boolean, change: Partial<PlanInputs> = {}): Promise<Declared> {
  const group = agentGroup({ image: { kind: "apache" }, flags: { containerizers: "docker,mesos" } });
  const images = { ...planInputs().images, dockerProxy: image("proxy") };
  const plan = planCluster(clusterSpec({ agents: [group] }), planInputs(1, { images, ...change }));
  const hosts = { local: { engine: undefined, onPodman } };
  const graph = await graphOf(() => {
    plannedCluster("test", { plan, secrets: {}, files: {}, hosts });
  });
  const agent = graph.find(({ type, name }) => type.startsWith("docker:") && name === "agent-1");
  const cleanup = graph.find(({ name, inputs }) => name.includes("agent-1") && inputs.delete === "remove");
  assert.ok(agent !== undefined && cleanup !== undefined);
  return {
    ignored: (agent.options as pulumi.CustomResourceOptions).ignoreChanges,
    labels: agent.inputs.labels,
    cleanupTriggers: cleanup.inputs.triggers as string[],
  };
}

describe("an agent with Docker tasks", () => {
  it("is replaced on Podman by a change in its planned privileges, not in the reported ones", async () => {
    const { ignored, labels } = await agentOn(true);
    assert.deepEqual(ignored, ["logDriver", "logOpts", "ulimits", "capabilities", "securityOpts", "mounts"]);
    assert.notDeepEqual((await agentOn(true, { unavailableRights: ["shared-mounts"] })).labels, labels);
  });

  it("loses its tasks on Podman before its proxy is removed", async () => {
    assert.match((await agentOn(true)).cleanupTriggers.join(), /,.*-agent-1-docker$/);
  });

  it("gets no label or trigger on Docker that would replace it or end its tasks", async () => {
    const { ignored, labels, cleanupTriggers } = await agentOn(false);
    assert.deepEqual([ignored, cleanupTriggers.length], [["logDriver", "logOpts", "ulimits"], 1]);
    assert.doesNotMatch(JSON.stringify(labels), /privileges/);
  });
});
