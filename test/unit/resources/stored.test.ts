// These tests use stacks saved by earlier releases. test/integration/stored.test.ts also previews those
// stacks with the real Pulumi engine, to check that nothing is replaced.
import assert from "node:assert/strict";
import { cpSync, readFileSync } from "node:fs";
import { migrate } from "../../../legacy/data/migrate";
import { retirementsIn } from "../../../legacy/data/retirement";
import type { StackState } from "../../../core/pulumi/state";
import { editsBetween, changedFields } from "../../../core/update/changes/edits";
import { SecretFilter } from "../../../core/redaction/filter";
import { lacksResolver } from "../../../core/update/keep/withheld-features";
import { resolveImages } from "../../../core/images/resolve";
import { readRecord, recordedPlan } from "../../../core/records/cluster-record";
import { deployedPlan } from "../../../core/inventory/deployed";
import { reconcile } from "../../../core/inventory/reconcile";
import { snapshotInState } from "../../../core/inventory/stack-remains";
import { existingCluster } from "../../../core/update/existing/existing";
import { deletionRefusal } from "../../../core/update/losses/deletions";
import { deployedWith } from "../plan/requests";
import { readResults } from "../../../automation/runs/results/previous-runs";
import { jsonReport } from "../../../automation/report/formats/json";
import { changesBetween } from "../../../core/update/changes/changes";
import { loadClusterFile } from "../../../core/config/files/load";
import { portablePlan } from "../../../core/model/logins";
import { withDeployedHosts } from "../../../core/placement/placed-nodes";
import { ownershipIn } from "../../../core/model/identity";
import { withSurvivingContainers } from "../../../core/plan/living-containers";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import { quietOptions } from "../../helpers/harness";
import { preparedCluster } from "../../helpers/prepared-cluster";
import { planAgain, stateOf, storedFile, storedStacks } from "../../fixtures/stored/stacks";
import type { ClusterPlan } from "../../../core/model/plan";
import { useFakeMachine } from "../fake/machine";

for (const stored of storedStacks) {
  describe(`a stack created with ${stored.madeBy} at commit ${stored.release}`, () => {
    const { applied, doubts, unknown } = reconcile(stateOf(stored).deployment as object, undefined);

    it("contains no unknown or ambiguous resources", () => {
      assert.deepEqual([doubts, unknown], [[], []]);
    });

    it("runs nothing when its command `retired` is dropped", () => {
      const { resources = [] } = stateOf(stored).deployment as StackState;
      const commands = retirementsIn(resources, applied!.cluster);
      assert.deepEqual(
        commands.map(({ inputs }) => inputs?.delete),
        applied!.hosts.map(() => undefined),
      );
    });

    describe("on an engine that has its images", () => {
      const machine = useFakeMachine();

      it("keeps them, and their requests, when its config is planned again", async () => {
        machine.hasImages = true;
        const options = { ...quietOptions, kept: applied!.images, resolver: !lacksResolver(applied) };
        assert.deepEqual(await resolveImages(stored.spec(), options), applied!.images);
      });
    });

    it("shows no changes when its unchanged config is planned again", () => {
      assert.deepEqual(changesBetween(applied!, planAgain(stored.spec(), applied!).plan).operations, []);
    });

    it("gets only settings that its config has", () => {
      const { settings } = planAgain(stored.spec(), applied!).plan;
      const { before, after } = editsBetween(applied!.settings, settings, new SecretFilter());
      assert.equal(before.isPartial, true);
      assert.deepEqual(changedFields(before.cluster, after.cluster), []);
      assert.deepEqual(changedFields(before.sections, after.sections), []);
    });

    it("has resources that agree with its plan, so that a failed update makes none seem changed", () => {
      const { plan } = planAgain(stored.spec(), applied!);
      const snapshot = snapshotInState(stateOf(stored).deployment as object, plan.cluster)!;
      const deployed = deployedWith(applied!, { doubts: ["an update was interrupted"] });
      const existing = existingCluster(deployed, plan, { snapshot, contents: {} });
      assert.deepEqual([existing.uncertain, changesBetween(existing.plan, plan).operations], [[], []]);
      assert.equal(deletionRefusal(plan, { volumes: [], apps: [] }, snapshot), undefined);
    });
  });
}

// The cluster was created on the hosts 10.77.87.1 and .2. Its file then listed .3 and .1, which moved agent-2.
describe("a stack whose hosts were changed at commit 2c877740", () => {
  const stack = "organization/mesos-matrix/stored-moves";
  const read = (file: string): unknown =>
    JSON.parse(readFileSync(storedFile("2c877740", "moved", file), "utf8"));
  const { deployment } = read("up-state.json") as { deployment: object };
  const { applied, doubts, unknown } = reconcile(deployment, undefined);
  const spec = loadClusterFile(storedFile("2c877740", "moved", "cluster.yaml"), {});
  const planOn = (deployed: ClusterPlan | undefined): ClusterPlan => {
    const wanted = withDeployedHosts(spec, deployed);
    const inputs = {
      ...unresolvedInputs(wanted, undefined, deployed),
      images: applied!.images,
      ownership: ownershipIn(applied!),
    };
    return portablePlan(preparedCluster(wanted, inputs, deployed).plan, stack);
  };
  const addresses = ({ containers }: ClusterPlan): object =>
    Object.fromEntries(containers.map(({ key, address }) => [key, address]));

  it("contains no unknown or ambiguous resources, and has the plan of its record", () => {
    assert.deepEqual([doubts, unknown], [[], []]);
    const { plan } = read("cluster.json") as { plan: ClusterPlan };
    assert.deepEqual(applied, JSON.parse(JSON.stringify(portablePlan(migrate(plan), stack))));
  });

  it("keeps its nodes on their hosts, although a new cluster would place them differently", () => {
    const again = withSurvivingContainers(planOn(applied), applied);
    assert.deepEqual(addresses(again), {
      "zookeeper-1": "10.77.87.1",
      "master-1": "10.77.87.1",
      "agent-1": "10.77.87.1",
      "agent-2": "10.77.87.3",
    });
    assert.notDeepEqual(addresses(planOn(undefined)), addresses(again));
    assert.deepEqual(changesBetween(applied!, again).operations, []);
  });
});

const releases = [
  { release: "51ae3a4", name: "kept", mesos: "1.8.1", containers: 5, failed: "0.28.3" },
  { release: "24683eb", name: "change-kept", mesos: "1.7.3", containers: 7, failed: "1.8.1" },
  { release: "12696d20", name: "stored-with-container", mesos: "1.11.0", containers: 4, failed: "1.11.0" },
  { release: "459712c7", name: "stored-portable", mesos: "1.11.0", containers: 4, failed: "1.11.0" },
  { release: "ce47dd5c", name: "stored-identity", mesos: "1.11.0", containers: 4, failed: "1.11.0" },
  { release: "2c877740", name: "stored-path-disk", mesos: "1.11.0", containers: 4, failed: "1.11.0" },
  { release: "817ba83a", name: "stored-image-volume", mesos: "1.11.0", containers: 4, failed: "1.11.0" },
  { release: "6c02ebd3", name: "stored-named-volume", mesos: "1.11.0", containers: 4, failed: "1.11.0" },
];

for (const { release, name, mesos, containers, failed } of releases) {
  describe(`a cluster's local metadata file written at commit ${release}`, () => {
    const machine = useFakeMachine();
    /** Finds the cluster by its record alone, on an engine that still has one of its containers. */
    const foundPlan = (): Promise<ClusterPlan> => {
      machine.add("node", { labels: { ...recordedPlan(name)?.plan.labels } });
      return deployedPlan(name);
    };
    beforeEach(() =>
      cpSync(storedFile(release, "cluster.json"), machine.at(`mesos-matrix/stacks/${name}/cluster.json`)),
    );

    it("provides the plan that the status, env, logs and down commands need", async () => {
      assert.deepEqual([readRecord(name)?.mesos, readRecord(name)?.target], [mesos, "local"]);
      assert.equal((await foundPlan()).containers.length, containers);
    });

    it("matches the Pulumi state, so no unfinished update is reported", async () => {
      const stack = storedStacks.find((one) => one.release === release && one.file === "up-state.json");
      const { applied, attempted, doubts } = reconcile(
        stateOf(stack!).deployment as object,
        recordedPlan(name),
      );
      assert.deepEqual([attempted, doubts], [undefined, []]);
      assert.deepEqual(applied, await foundPlan());
    });
  });

  describe(`a results folder written at commit ${release}`, () => {
    it("can still be loaded, and produces the same report", () => {
      const report = readResults(storedFile(release, "run"));
      assert.deepEqual(
        report.cells.map(({ displayName, verdict }) => [displayName, verdict]),
        failed === "1.11.0"
          ? [
              ["mesos=1.4.3", "passed"],
              ["mesos=1.11.0", "failed"],
            ]
          : [
              [`mesos=${failed}`, "failed"],
              ["mesos=1.11.0", "passed"],
            ],
      );
      const written = readFileSync(storedFile(release, "run", "report.json"), "utf8");
      assert.equal(jsonReport(report).trim(), written.trim());
    });
  });
}
