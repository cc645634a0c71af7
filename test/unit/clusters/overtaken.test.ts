import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { bringUp } from "../../../automation/clusters/update/up";
import { recordCluster } from "../../../core/records/cluster-record";
import { localPlan, unchangedStack } from "../../../core/inventory/deployed";
import { reconcile } from "../../../core/inventory/reconcile";
import type { ClusterChange, Deployed, PreparedCluster } from "../../../core/model/cluster-change";
import { preparedCluster } from "../../helpers/prepared-cluster";
import { stackFolder } from "../../../core/pulumi/stack-folder";
import { Scratch } from "../../helpers/harness";
import { withEnv } from "../../helpers/with-env";
import { agentGroup, clusterSpec, planInputs } from "../fixtures";

describe("concurrent change detection", () => {
  const withAgents = (count: number): PreparedCluster =>
    preparedCluster(clusterSpec({ name: "raced", agents: [agentGroup({ count })] }), planInputs());
  const first = withAgents(1);
  const theirs = withAgents(2);
  const ours = withAgents(3);
  const existing: Deployed = {
    ...reconcile(undefined, { plan: first.plan, applied: false }),
    ownership: first.ownership,
  };

  for (const [what, before] of [
    ["created", undefined],
    ["changed", existing],
  ] as const) {
    it(`refuses a change if another command ${what} the cluster while the change was being planned`, async () => {
      using scratch = new Scratch();
      using _env = withEnv({ XDG_STATE_HOME: scratch.path, PULUMI_BACKEND_URL: undefined });
      if (before !== undefined) recordCluster(first);
      assert.ok(await unchangedStack("raced", before));

      recordCluster(theirs);
      // Pass a signal that is already aborted, so that no container is created even if the check under test is broken.
      const options = { signal: AbortSignal.abort(), onProgress: () => undefined };
      const up = await bringUp({ before, after: ours } as ClusterChange, options);
      assert.deepEqual([up.kind, readdirSync(stackFolder("raced"))], ["locked", ["cluster.json"]]);
      assert.match(JSON.stringify(up), /another command changed raced .*run this command again/);
      assert.equal(localPlan("raced")?.containers.length, theirs.plan.containers.length);
    });
  }
});
