import assert from "node:assert/strict";
import { rmSync } from "node:fs";
import { basename } from "node:path";
import { changesBetween } from "../../../core/update/changes/changes";
import { dangersOf } from "../../../core/update/changes/dangers";
import { planCluster } from "../../../core/plan/cluster";
import { withSurvivingContainers } from "../../../core/plan/living-containers";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import type { ClusterPlan } from "../../../core/model/plan";
import { cluster, clusterFile } from "../config/problems";
import { libmesosMountPoint } from "../../../core/model/node-paths";
import { keepingLibmesos } from "../../../core/checks/libmesos";
import { useScratch } from "../../helpers/scratch";

const libraries = ({ containers }: ClusterPlan): string[] =>
  containers
    .filter(({ role }) => role === "user")
    .map(({ key, hostMounts }) => `${key} ${basename(hostMounts[0]!.source)}`);
const dangers = (before: ClusterPlan, after: ClusterPlan): string[] =>
  dangersOf(changesBetween(before, withSurvivingContainers(after, before)).changes).map(
    ({ id, title }) => `${id}: ${title}`,
  );

const db = { image: "pg" };
const scheduler = { image: "scheduler:{version}" };

describe("the user's containers in an upgrade", () => {
  const cache = useScratch();
  let before: ClusterPlan;
  beforeEach(() => void (before = planOf("1.4.3", { db, scheduler })));

  /** Plans a cluster, or an update of `from`. Its libmesos is in the cache afterwards. */
  function planOf(
    version: string,
    containers: object,
    libmesos: boolean | string = true,
    from?: ClusterPlan,
  ): ClusterPlan {
    const spec = cluster(
      clusterFile(JSON.stringify({ mesos: { version, image: "apache" }, libmesos, containers })),
    );
    cache.file(`${spec.libmesos}/libmesos.so`, "");
    const mount = { source: cache.at(`${spec.libmesos}`), target: libmesosMountPoint, readOnly: true };
    const plan = planCluster(spec, {
      ...unresolvedInputs(spec),
      libmesos: libmesos === false ? undefined : mount,
    });
    return from
      ? keepingLibmesos(spec, plan, from, { onProgress: () => undefined, signal: undefined })
      : plan;
  }
  const upgraded = (from: ClusterPlan, containers: object): ClusterPlan =>
    planOf("1.11.0", containers, true, from);

  it("keep their libmesos, unless they are new or replaced anyway", () => {
    const after = upgraded(before, { db, scheduler, cache: db });
    assert.deepEqual(libraries(after), ["db 1.4.3", "scheduler 1.11.0", "cache 1.11.0"]);
    assert.deepEqual(upgraded(after, { db, scheduler, cache: db }), after);
  });

  it("get the current libmesos if theirs has left the cache", () => {
    rmSync(cache.at("1.4.3"), { recursive: true });
    assert.deepEqual(libraries(upgraded(before, { db })), ["db 1.11.0"]);
  });

  it("get the masters' libmesos once the user stops naming another", () => {
    assert.deepEqual(libraries(upgraded(planOf("1.11.0", { db }, "1.4.3"), { db })), ["db 1.11.0"]);
  });

  it("get the libmesos that the user names", () => {
    assert.deepEqual(libraries(planOf("1.11.0", { db }, "1.11.0", before)), ["db 1.11.0"]);
  });

  it("need the user's consent to be replaced, and are named", () => {
    const after = upgraded(before, { db, scheduler });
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
