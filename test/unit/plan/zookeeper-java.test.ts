import assert from "node:assert/strict";
import { cgroupCrashFlags } from "../../../core/mesos/services/zookeeper-java";
import type { PlanInputs } from "../../../core/model/inputs";
import type { ClusterPlan } from "../../../core/model/plan";
import { planCluster } from "../../../core/plan/cluster";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import { changesBetween } from "../../../core/update/changes/changes";
import { keepUnedited } from "../../../core/update/keep/keep-unedited";
import { planUpdate } from "../../../core/update/plan-update";
import { clusterSpec, containerIn } from "../fixtures";

const spec = clusterSpec();

function inputsWith(reference: string): PlanInputs {
  const { images, ...inputs } = unresolvedInputs(spec);
  return { ...inputs, images: { ...images, zookeeper: { ...images.zookeeper!, reference, id: reference } } };
}

/** The plan of a release that did not set the flags. */
const earlierPlan = (inputs: PlanInputs): ClusterPlan =>
  JSON.parse(JSON.stringify(planCluster(spec, inputs)).replaceAll(` ${cgroupCrashFlags}`, "")) as ClusterPlan;

const hasFlag = (plan: ClusterPlan, key = "zookeeper-1"): boolean =>
  (containerIn(plan, key).env.JVMFLAGS ?? "").split(" ").includes("-XX:-UseContainerSupport");

describe("the flags against the crash of ZooKeeper's Java", () => {
  const inputs = inputsWith("zookeeper:3.8.1");
  const earlier = earlierPlan(inputs);

  it("are given to a new server, which keeps them", () => {
    const plan = planUpdate(planCluster(spec, inputs), spec, inputs);
    assert.ok(hasFlag(plan));
  });

  it("replace no server of an earlier release", () => {
    assert.ok(!hasFlag(earlier));
    assert.deepEqual(changesBetween(earlier, planUpdate(earlier, spec, inputs)).operations, []);
  });

  it("reach the servers that join its ensemble, and those that get another image", () => {
    const three = { ...spec, zookeeper: { ...spec.zookeeper, count: 3 } };
    const grown = planUpdate(earlier, three, inputs);
    assert.deepEqual([hasFlag(grown), hasFlag(grown, "zookeeper-2")], [false, true]);
    assert.ok(hasFlag(planUpdate(earlier, spec, inputsWith("zookeeper:3.8.6"))));
  });

  it("are not reported as an edit of the user's", () => {
    const changes = changesBetween(earlier, planUpdate(earlier, spec, inputsWith("zookeeper:3.8.6")));
    assert.notDeepEqual(changes.operations, []);
    assert.doesNotMatch(JSON.stringify(changes), /zookeeper\.env/);
  });

  it("do not stop the reuse of an earlier release's warm cluster", () => {
    const plan = keepUnedited(earlier, planCluster(spec, inputs));
    assert.deepEqual(JSON.parse(JSON.stringify(plan)), earlier);
  });

  for (const [reference, crashes] of Object.entries({
    "zookeeper:3.5.9": true,
    "zookeeper:3.6.3-openjdk": true,
    "127.0.0.1:5000/library/zookeeper:3.7.1": true,
    "zookeeper:3.8.0@sha256:0123": true,
    "zookeeper:3.8.0-temurin": false,
    "zookeeper:3.8": false,
    "mesos-matrix/zookeeper:35e34c84c1da": false,
  }))
    it(`${crashes ? "replace a" : "replace no"} server on ${reference} that lacks them, and lose no data`, () => {
      const own = inputsWith(reference);
      const { changes } = changesBetween(earlierPlan(own), planUpdate(earlierPlan(own), spec, own));
      assert.deepEqual(
        changes.map(({ subject, reasons, losses }) => [subject, reasons[0]?.what, losses]),
        crashes ? [["zookeeper", "it differs in JVMFLAGS", []]] : [],
      );
    });
});
