import assert from "node:assert/strict";
import { changesBetween } from "../../../core/update/changes/changes";
import { planCluster } from "../../../core/plan/cluster";
import type { PlanInputs } from "../../../core/model/inputs";
import { planUpdate } from "../../../core/update/plan-update";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import type { ClusterPlan } from "../../../core/model/plan";
import { withStackContents } from "../../../core/update/request";
import { specOf } from "./edits";
import { snapshotOf } from "./in-stack";
import { deployedWith, requestOf } from "./requests";
import { successorVolume } from "../../../core/model/volume-names";

/** Plans a database whose image declares these volumes. */
function planned(db: object, volumes: string[] | undefined, before?: ClusterPlan): ClusterPlan {
  const spec = specOf({ containers: { db: { image: "postgres:16", ...db } } });
  const { images, ...rest } = unresolvedInputs(spec);
  const image = { ...images["containers.db"]!, ...(volumes && { volumes }) };
  const inputs: PlanInputs = { ...rest, images: { ...images, "containers.db": image } };
  return before === undefined ? planCluster(spec, inputs) : planUpdate(before, spec, inputs);
}

const dbOf = ({ containers }: ClusterPlan) => containers.find(({ key }) => key === "db")!;
const paths = (plan: ClusterPlan): string[] => dbOf(plan).mounts.map(({ path }) => path);
const debug = { environment: { LOG: "debug" } };

describe("a volume that an image declares", () => {
  it("becomes one of the cluster's, unless the user mounts something there", () => {
    const db = { volumes: ["rows:/data/", "all:/srv"], tmpfs: "/run:size=1m" };
    assert.deepEqual(paths(planned(db, ["/data", "/run", "/srv/log"])).slice(2), ["/srv/log"]);
  });

  it("survives its container, and is a danger once nothing mounts it", () => {
    const before = planned({}, ["/data"]);
    const [kept] = changesBetween(before, planned(debug, ["/data"], before)).changes;
    assert.deepEqual([kept!.dangers, kept!.kept.map(({ what }) => what)], [[], ["volume"]]);
    const [lost] = changesBetween(before, planned({ image: "postgres:18" }, ["/other"], before)).changes;
    assert.deepEqual(lost!.dangers, ["data-deleted"]);
  });

  it("stays anonymous in a container of an earlier release, until that is replaced anyway", () => {
    const released = planned({}, undefined);
    const unchanged = planned({}, ["/data"], released);
    assert.deepEqual(changesBetween(released, unchanged).operations, []);
    const edited = planned(debug, ["/data"], unchanged);
    assert.deepEqual(paths(edited), ["/data"]);
    assert.equal(successorVolume(dbOf(released), "/data", released, edited), edited.volumes.at(-1));
    assert.equal(successorVolume(dbOf(released), "/other", released, edited), undefined);
    const [change] = changesBetween(released, edited).changes;
    assert.deepEqual(
      change!.reasons.map(({ what }) => what),
      ["LOG added"],
    );
  });

  it("keeps its name once a failed update has created it, whether that is tried again or undone", () => {
    const released = planned({}, undefined);
    const attempted = planned(debug, ["/data"], released);
    const snapshot = snapshotOf(released, { ...attempted, containers: [] });
    for (const deployed of [deployedWith(released), deployedWith(released, { plan: attempted, attempted })]) {
      const seen = withStackContents(requestOf({}, { deployed }), { snapshot, contents: {} }).deployed!.plan;
      for (const db of [{}, debug]) assert.deepEqual(paths(planned(db, ["/data"], seen)), ["/data"]);
    }
  });
});
