import assert from "node:assert/strict";
import { parseCluster } from "../../../core/config/cluster/cluster-file";
import { changesBetween } from "../../../core/update/changes/changes";
import { holdingBack, stagesOf, type StageOrder } from "../../../core/update/changes/stages";
import { planCluster } from "../../../core/plan/cluster";
import { withSurvivingContainers } from "../../../core/plan/living-containers";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import type { ClusterPlan } from "../../../core/model/plan";
import { clusterFile } from "../config/problems";
import { samplePlan } from "../fixtures";

const specOf = (mesos: string, keys: string) =>
  parseCluster(clusterFile(`mesos: ${mesos}\n${keys}`), "c.yaml", { defaultName: "c" });
const release = '{ version: "1.11.0", image: apache }';
const three = "masters: { count: 3 }\nagents: [{ count: 2 }]";

function plans(image: string, keys = three, laterKeys = keys): [ClusterPlan, ClusterPlan] {
  const old = specOf(release, keys);
  const now = specOf(`{ version: "1.12.0-rc1", image: ${image} }`, laterKeys);
  const before = samplePlan(old);
  return [before, withSurvivingContainers(planCluster(now, unresolvedInputs(now, old)), before)];
}

const stages = ([before, after]: [ClusterPlan, ClusterPlan], order?: StageOrder): string[] =>
  stagesOf(before, after, order).map(
    ({ keys, replaces }) => `${keys.join("+")}${replaces ? "" : " in place"}`,
  );
const replaced = (before: ClusterPlan, after: ClusterPlan): string[] =>
  changesBetween(before, after).operations.flatMap(({ kind, key, operation }) =>
    kind !== "readiness" && operation !== "update" ? `${operation} ${key}` : [],
  );

describe("the stages of an upgrade", () => {
  it("are not needed for a package, which replaces nothing", () => {
    const [before, after] = plans("{ deb: rc.deb }");
    assert.deepEqual([stages([before, after]), replaced(before, after)], [[], []]);
  });

  it("replace the masters one by one with the leader last, and then the agents", () => {
    const order = stages(plans("{ archive: rc.tar }"), { leader: "master-1" });
    assert.deepEqual(order, ["master-2", "master-3", "master-1", "agent-1", "agent-2"]);
  });

  it("begin with all broken nodes, without which no stage could become ready", () => {
    const order = stages(plans("{ archive: rc.tar }"), { broken: ["agent-2", "master-3"] });
    assert.deepEqual(order, ["master-3+agent-2", "master-1", "master-2", "agent-1"]);
  });

  it("change the masters in place before they replace an agent", () => {
    const keys = 'masters: { count: 3 }\nagents: [{ install: "true" }, {}]';
    const order = stages(plans("{ deb: rc.deb }", keys));
    assert.deepEqual(order, ["master-1+master-2+master-3 in place", "agent-2-1 in place", "agent-1"]);
  });

  it("are not used if the number of masters changes too, because held-back masters would keep the old quorum", () => {
    assert.deepEqual(
      stages(plans("{ archive: rc.tar }", "masters: { count: 1 }", "masters: { count: 3 }")),
      [],
    );
  });

  it("each replace only their own node, even one that gets a new volume, and end at the whole plan", () => {
    const [from, after] = plans(
      "{ archive: rc.tar }",
      three,
      three.replace("2 }", '2, resources: "cpus:3" }'),
    );
    const keys = stagesOf(from, after).flatMap((stage) => stage.keys);
    const series = [from, ...keys.map((_, i) => holdingBack(after, { from, keys: keys.slice(i + 1) }))];
    assert.equal(keys.length, 5);
    keys.forEach((key, i) => {
      const touched = replaced(series[i]!, series[i + 1]!);
      assert.ok(touched.length > 0 && touched.every((line) => line.includes(key)), touched.join());
    });
    assert.deepEqual(series.at(-1), after);
  });
});
