// Recovery from real stack states. test/integration/library-failures.test.ts does it with Pulumi and a running cluster.
import assert from "node:assert/strict";
import { recovered, recoveryRefusal } from "../../../components/program/plan-recovery";
import { reconcile } from "../../../core/inventory/reconcile";
import { ownershipIn } from "../../../core/model/identity";
import { snapshotInState } from "../../../core/inventory/stack-remains";
import { clusterSpec } from "../../../components/program/cluster-spec";
import type { StackState } from "../../../core/pulumi/state";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { changesBetween } from "../../../core/update/changes/changes";
import { same } from "../../../core/base/same";
import { preparedCluster } from "../../helpers/prepared-cluster";
import type { ClusterPlan } from "../../../core/model/plan";
import { planAgain, stateOf, type StoredStack, storedStacks } from "../../fixtures/stored/stacks";
import { forgotten, forgottenSettings, withPlan } from "../../fixtures/stored/lost-plan";

function stateIn(stored: StoredStack): StackState {
  return stateOf(stored).deployment as StackState;
}

/** Plans an update as a program does that finds no plan. `real` supplies the images and the subnet. */
function recover(state: StackState, spec: ClusterSpec, real: ClusterPlan, failing: string[] = []) {
  const { images, network } = real;
  const docker = { roots: { local: "/var/lib/docker" }, clients: {} };
  const inputs = { images, docker, subnet: network?.subnet, remote: undefined, ownership: ownershipIn(real) };
  const snapshot = snapshotInState(state, spec.name)!;
  const deployed = recovered(preparedCluster(spec, inputs).plan, snapshot);
  const before = deployed?.plan ?? real;
  const after = planAgain(spec, before);
  const diff = changesBetween(before, after.plan);
  return {
    deployed,
    after: after.plan,
    diff,
    refusal: recoveryRefusal({ after, diff }, snapshot, new Set(failing)),
  };
}

describe("a stack whose plan a failed update at commit 8f4ca927 has dropped", () => {
  const state = stateIn(forgotten);
  const real = reconcile(stateIn(withPlan), undefined).applied!;
  const update = (change: object, failing?: string[]): ReturnType<typeof recover> =>
    recover(state, clusterSpec({ ...forgottenSettings, ...change }, real.cluster), real, failing);

  it("gets back the plan that it had before the failure", () => {
    assert.equal(reconcile(state, undefined).plan, undefined);
    const { deployed, diff, refusal } = update({});
    assert.ok(same(deployed?.applied, real));
    assert.deepEqual([diff.operations, refusal], [[], undefined]);
  });

  const harmless = {
    "a new flag": { flags: { logging_level: "WARNING" } },
    "another agent": { agents: [{ count: 2 }] },
    "more masters": { masters: { count: 3 } },
    "more ZooKeeper servers": { zookeeper: { count: 3 } },
  };
  for (const [title, change] of Object.entries(harmless)) {
    it(`plans ${title} exactly as it would have with the plan`, () => {
      const { after, refusal } = update(change);
      const expected = planAgain(clusterSpec({ ...forgottenSettings, ...change }, real.cluster), real).plan;
      assert.deepEqual(
        [JSON.parse(JSON.stringify(after)), refusal],
        [JSON.parse(JSON.stringify(expected)), undefined],
      );
    });
  }

  const replacing = [
    ["agent-1", { agents: [{ count: 1, resources: "cpus:1;mem:64" }] }],
    ["agent-1", { agents: [{ count: 1, mounts: [{ source: "/usr/share", target: "/shared" }] }] }],
    ["master-1", { masters: { env: { GLOG_v: "1" } } }],
    ["master-1", { masters: { flags: { acls: { file: "acls.json" } } } }],
    ["zookeeper-1", { timings: "default" }],
  ] as const;
  for (const [key, change] of replacing) {
    it(`refuses ${JSON.stringify(change)}, which replaces ${key}`, () => {
      assert.match(
        update(change).refusal ?? "",
        new RegExp(`${key} would be replaced\\n[^]*earlier settings`),
      );
    });
  }

  for (const [[key, change], ids] of [
    [replacing[2], "quorum-loss, registry-loss"],
    [replacing[4], "quorum-loss, zookeeper-data-loss"],
  ] as const)
    it(`names what replacing ${key} may lose, and why it would be replaced`, () => {
      const lines = (update(change).refusal ?? "").split("\n");
      assert.match(lines[0]!, /^nothing changed: a failed update lost the plan of /);
      assert.match(lines[lines.indexOf(`  ${key} would be replaced`) + 1]!, /^ {4}\S/);
      assert.ok(lines.at(-1)!.includes(`confirm: [${ids}`), lines.at(-1));
    });

  it("is never taken for up to date, because its plan was rebuilt", () => {
    const { doubts, unknown, interrupted } = update({}).deployed!;
    assert.deepEqual(
      [doubts, unknown, interrupted],
      [["the plan was rebuilt from the stack's resources"], [], false],
    );
  });

  it("refuses to remove a container", () => {
    const { refusal } = recover(state, { ...forgotten.spec(), agents: [] }, real);
    assert.match(refusal ?? "", /agent-1 would be removed/);
  });

  it("lets a container be replaced if that is confirmed, or if it does not respond", () => {
    const [, change] = replacing[0];
    assert.match(update(change).refusal ?? "", /confirm: \[tasks-lost\]$/);
    assert.equal(update({ ...change, confirm: ["tasks-lost"] }).refusal, undefined);
    assert.equal(update(change, ["agent-1"]).refusal, undefined);
  });

  it("refuses nothing if the cluster was never ready, and does not take a part of it for a cluster", () => {
    const neverReady = { resources: state.resources!.filter(({ urn }) => !urn.includes("Readiness")) };
    const spec = (change: object): ClusterSpec =>
      clusterSpec({ ...forgottenSettings, ...change }, real.cluster);
    const { deployed, refusal } = recover(neverReady, spec(replacing[0][1]), real);
    assert.deepEqual(
      [deployed?.attempted?.cluster, deployed?.applied, refusal],
      [real.cluster, undefined, undefined],
    );
    assert.equal(recover(neverReady, spec({ masters: { count: 3 } }), real).deployed, undefined);
  });

  it("does not take the containers of another cluster in the stack", () => {
    assert.equal(snapshotInState(state, "other"), undefined);
  });
});

for (const stored of storedStacks) {
  describe(`a stack created with ${stored.madeBy} at commit ${stored.release}, without its plan`, () => {
    const state = stateIn(stored);
    const real = reconcile(state, undefined).applied!;

    it("is either recovered so that its unchanged config replaces nothing, or refused", () => {
      const { after, refusal } = recover(state, stored.spec(), real);
      if (refusal === undefined) assert.deepEqual(changesBetween(real, after).operations, []);
      else assert.match(refusal, /would be replaced/);
    });
  });
}
