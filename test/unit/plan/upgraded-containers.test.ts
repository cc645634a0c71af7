import assert from "node:assert/strict";
import { changesBetween } from "../../../core/update/changes/changes";
import { dangersOf } from "../../../core/update/changes/dangers";
import { planCluster } from "../../../core/plan/cluster";
import { withSurvivingContainers } from "../../../core/plan/living-containers";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import type { ClusterPlan } from "../../../core/model/plan";
import { cluster, clusterFile } from "../config/problems";
import { libmesosMountPoint } from "../../../core/model/node-paths";
import { withEarlierLibmesos } from "../../../core/checks/libmesos";

function planOf(version: string, containers: object, libmesos: boolean | string = true): ClusterPlan {
  const spec = cluster(
    clusterFile(JSON.stringify({ mesos: { version, image: "apache" }, libmesos, containers })),
  );
  const mount = { source: `/cache/${spec.libmesos}`, target: libmesosMountPoint, readOnly: true };
  return planCluster(spec, { ...unresolvedInputs(spec), libmesos: libmesos === false ? undefined : mount });
}

const libraries = ({ containers }: ClusterPlan): string[] =>
  containers
    .filter(({ role }) => role === "user")
    .map(({ key, hostMounts }) => `${key} ${hostMounts[0]?.source}`);
const dangers = (before: ClusterPlan, after: ClusterPlan): string[] =>
  dangersOf(changesBetween(before, withSurvivingContainers(after, before)).changes).map(
    ({ id, title }) => `${id}: ${title}`,
  );

const db = { image: "pg" };
const scheduler = { image: "scheduler:{version}" };

describe("the user's containers in an upgrade", () => {
  const before = planOf("1.4.3", { db, scheduler });

  it("keep their libmesos, unless they are new or replaced anyway", () => {
    const after = withEarlierLibmesos(planOf("1.11.0", { db, scheduler, cache: db }), before, () => true);
    assert.deepEqual(libraries(after), ["db /cache/1.4.3", "scheduler /cache/1.11.0", "cache /cache/1.11.0"]);
    assert.deepEqual(
      withEarlierLibmesos(planOf("1.11.0", { db, scheduler, cache: db }), after, () => true),
      after,
    );
  });

  it("get the current libmesos if theirs has left the cache", () => {
    const after = withEarlierLibmesos(planOf("1.11.0", { db }), before, () => false);
    assert.deepEqual(libraries(after), ["db /cache/1.11.0"]);
  });

  it("get the masters' libmesos once the user stops naming another", () => {
    const named = planOf("1.11.0", { db }, "1.4.3");
    assert.deepEqual(libraries(withEarlierLibmesos(planOf("1.11.0", { db }), named, () => true)), [
      "db /cache/1.11.0",
    ]);
  });

  it("need the user's consent to be replaced, and are named", () => {
    const after = withEarlierLibmesos(planOf("1.11.0", { db, scheduler }), before, () => true);
    assert.deepEqual(dangers(before, after), [
      "container-data-loss: your containers lose the files outside their volumes (containers.scheduler)",
    ]);
  });

  it("need it also if the upgrade's file has changed or removed them", () => {
    const plain = planOf("1.4.3", { db, cache: db }, false);
    const [danger = ""] = dangers(plain, planOf("1.11.0", { db: { ...db, user: "u" } }, false));
    assert.match(danger, /\(containers\.db, containers\.cache\)$/);
  });

  it("need no consent for a change that leaves Mesos' version alone", () => {
    assert.deepEqual(dangers(before, planOf("1.4.3", { db: { image: "pg:17" }, scheduler })), []);
  });
});
