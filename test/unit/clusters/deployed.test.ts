import assert from "node:assert/strict";
import { planDigest, reconcile } from "../../../core/inventory/reconcile";
import { labelList } from "../../../core/model/labels";
import type { StackState } from "../../../core/pulumi/state";
import { asCreated, withSurvivingContainers } from "../../../core/plan/living-containers";
import type { ClusterPlan } from "../../../core/model/plan";
import { cluster, clusterFile } from "../config/problems";
import { samplePlan } from "../fixtures";

function planOf(version: string, before?: ClusterPlan): ClusterPlan {
  const spec = cluster(clusterFile(`mesos: { version: "${version}", image: apache }`));
  return withSurvivingContainers(samplePlan(spec), before);
}

/**
 * Builds the Pulumi state that results from successfully deploying `plan`.
 * @param kept the plan stored in the component's outputs
 */
function stateOf(plan: ClusterPlan, kept: object = plan): StackState {
  const resource = (type: string, name: string, rest: object): { type: string; urn: string } => ({
    type,
    urn: `urn:pulumi:dev::mesos-matrix::${type}::${name}`,
    ...rest,
  });
  return {
    resources: [
      resource("mesos:cluster:MesosCluster", plan.cluster, { outputs: { plan: kept } }),
      ...plan.volumes.map(({ key, name }) =>
        resource("docker:index/volume:Volume", key, { inputs: { name } }),
      ),
      ...plan.containers.map(asCreated).map(({ key, image, argv, env, labels }) => {
        const envs = Object.entries(env).map((pair) => pair.join("="));
        return resource("docker:index/container:Container", key, {
          inputs: { image, command: argv, envs, labels: labelList(labels) },
        });
      }),
    ],
  };
}

describe("reconciling the Pulumi state with the local cluster metadata", () => {
  const old = planOf("1.8.1");
  const upgraded = planOf("1.11.0", old);

  it("reports no discrepancies after an in-place upgrade", () => {
    assert.ok(upgraded.containers.some(({ madeWith }) => madeWith !== undefined));
    const { doubts, unknown, plan } = reconcile(stateOf(upgraded), { plan: upgraded, applied: true });
    assert.deepEqual({ doubts, unknown, plan }, { doubts: [], unknown: [], plan: upgraded });
  });

  it("forgets the original release of containers that were created anew after an upgrade", () => {
    const anew = planOf("1.11.0");
    const { doubts, plan, applied } = reconcile(stateOf(anew, upgraded), { plan: upgraded, applied: true });
    assert.deepEqual({ doubts, plan, applied }, { doubts: [], plan: anew, applied: anew });
  });

  it("lists the containers that were replaced by an unfinished update", () => {
    const { unknown, doubts } = reconcile(stateOf(planOf("1.11.0"), old), undefined);
    assert.deepEqual(unknown, ["container agent-1", "container master-1"]);
    assert.match(doubts.join(), /^the last update or removal did not finish/);
  });

  it("reports a discrepancy if the last attempted change is missing from the Pulumi state", () => {
    // Cluster metadata written by an earlier mesos-matrix release does not say whether the update finished.
    for (const record of [{ plan: upgraded, applied: false }, { plan: upgraded }]) {
      const { plan, applied, attempted, doubts } = reconcile(stateOf(old), record);
      assert.deepEqual({ plan, applied, attempted }, { plan: upgraded, applied: old, attempted: upgraded });
      assert.match(doubts.join(), /^the stack lacks the last change/);
    }
    assert.deepEqual(reconcile(stateOf(old), { plan: old }).doubts, []);
  });

  it("trusts the Pulumi state if another user updated the stack more recently", () => {
    const { plan, attempted, doubts } = reconcile(stateOf(upgraded), { plan: old, applied: true });
    assert.deepEqual({ plan, attempted, doubts }, { plan: upgraded, attempted: undefined, doubts: [] });
  });

  it("drops a failed attempt once a colleague has finished another update", () => {
    const failed = { plan: planOf("1.9.0", old), applied: false, base: planDigest(stateOf(old)) };
    assert.deepEqual(reconcile(stateOf(old), failed).plan, failed.plan);
    assert.deepEqual(reconcile(stateOf(upgraded), failed).plan, upgraded);
  });

  it("falls back to the local metadata if the Pulumi state is unavailable", () => {
    assert.deepEqual(reconcile(undefined, { plan: old, applied: true }).plan, old);
  });

  it("ignores a plan that another mesos-matrix release stored in a different format", () => {
    const { plan, applied, doubts } = reconcile(stateOf(old, { ...old, schema: 2 }), undefined);
    assert.deepEqual([plan, applied], [undefined, undefined]);
    assert.deepEqual(doubts, ["the stack's plan was written by another release"]);
  });

  it("returns no plan and no discrepancies for a stack that was never deployed", () => {
    const stack = {
      type: "pulumi:pulumi:Stack",
      urn: "urn:pulumi:dev::mesos-matrix::pulumi:pulumi:Stack::dev",
    };
    for (const state of [{}, { resources: [stack] }]) {
      const { plan, unknown, doubts } = reconcile(state, undefined);
      assert.deepEqual({ plan, unknown, doubts }, { plan: undefined, unknown: [], doubts: [] });
    }
  });
});
