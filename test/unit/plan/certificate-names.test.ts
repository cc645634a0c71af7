import assert from "node:assert/strict";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { changesBetween } from "../../../core/update/changes/changes";
import { recipesOf } from "../../../core/plan/generated";
import type { PlanInputs } from "../../../core/model/inputs";
import { preparedCluster } from "../../helpers/prepared-cluster";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import type { ClusterPlan, ContainerPlan } from "../../../core/model/plan";
import { certificateNotes } from "../../../core/update/keep/notes";
import { cluster, clusterFile } from "../config/problems";
import { plainReasons } from "./edits";

const dns = 'mesosDns: "0.6.0"';
const ownDomain = 'mesosDns: { version: "0.6.0", domain: dc.example }';
const three = "masters: { count: 3 }";

const specOf = (keys: readonly string[], mesos = "1.11.0"): ClusterSpec =>
  cluster(clusterFile([`mesos: { version: "${mesos}", image: apache }`, "tls: true", ...keys].join("\n")));
const planOf = (spec: ClusterSpec, deployed?: ClusterPlan, more: Partial<PlanInputs> = {}): ClusterPlan =>
  preparedCluster(spec, { ...unresolvedInputs(spec), ...more }, deployed).plan;
const mastersOf = ({ containers }: ClusterPlan): ContainerPlan[] =>
  containers.filter(({ role }) => role === "master");
const namesOf = (plan: ClusterPlan): (readonly string[])[] =>
  [...recipesOf({ containers: mastersOf(plan) }).values()].flatMap((recipe) =>
    recipe.kind === "certificate" ? [recipe.names] : [],
  );

/** Plans a cluster as releases up to 0.8 did, whose masters were the same with and without Mesos-DNS. */
function released(keys: readonly string[]): ClusterPlan {
  const plan = planOf(specOf([dns, ...keys]));
  const masters = mastersOf(planOf(specOf(keys)));
  return {
    ...plan,
    containers: plan.containers.map((one) => masters.find(({ key }) => key === one.key) ?? one),
  };
}

describe("the certificates of masters with Mesos-DNS", () => {
  for (const [domain, key] of [
    ["mesos", dns],
    ["dc.example", ownDomain],
  ] as const)
    it(`each cover every name that a master may get in the domain ${domain}`, () => {
      const plan = planOf(specOf([key, "masters: { count: 5 }"]));
      const served = ["leader", "master", "master0", "master1", "master2", "master3", "master4", "master5"];
      assert.deepEqual(
        namesOf(plan).map((names) => names.filter((name) => name.endsWith(`.${domain}`))),
        Array(5).fill(served.map((name) => `${name}.${domain}`)),
      );
      assert.deepEqual(certificateNotes(plan), []);
    });

  for (const keys of [[three], [three, "leaderAddress: true"]])
    it(`stay as an earlier release made them until the user asks (${keys.join(", ")})`, () => {
      const spec = specOf([dns, ...keys]);
      const earlier = released(keys);
      const updated = planOf(spec, earlier);
      assert.deepEqual(changesBetween(earlier, updated).operations, []);
      assert.match(
        certificateNotes(updated).join(),
        /master-1, master-2, master-3 .* such as \w+\.mesos\nup --refresh-images .*MESOS_MATRIX_REFRESH_IMAGES=true/,
      );

      const renewed = preparedCluster(spec, unresolvedInputs(spec), updated, true).plan;
      assert.deepEqual(namesOf(renewed), namesOf(planOf(spec)));
      assert.deepEqual(certificateNotes(renewed), []);
      assert.deepEqual(
        changesBetween(updated, renewed).changes.map(({ subject, reasons }) => [
          subject,
          plainReasons(reasons),
        ]),
        [["masters", [{ what: "it differs in cert.pem", key: "masters" }]]],
      );
    });

  for (const [change, before, after, missing] of [
    ["added", [], [dns], "leader.mesos"],
    ["given another domain", [dns], [ownDomain], "leader.dc.example"],
    ["removed", [ownDomain], [], undefined],
  ] as const)
    it(`replace no master if Mesos-DNS is ${change}`, () => {
      const deployed = planOf(specOf(before));
      const updated = planOf(specOf(after), deployed);
      assert.deepEqual(mastersOf(updated), mastersOf(deployed));
      assert.equal(/such as (\S+)/.exec(certificateNotes(updated).join())?.[1], missing);
    });

  it("get the names when a master is new, or is replaced for another reason", () => {
    const covers = (keys: readonly string[]): boolean[] =>
      namesOf(planOf(specOf([dns, ...keys]), released([]))).map((names) => names.includes("master.mesos"));
    assert.deepEqual(covers(["masters: { env: { GLOG_v: '1' } }"]), [true]);
    assert.deepEqual(covers(["leaderAddress: true"]), [true]);
    assert.deepEqual(covers([three]).slice(1), [true, true]);
  });

  it("do not keep a master from being upgraded inside its container", () => {
    const withKeeper = (spec: ClusterSpec, deployed?: ClusterPlan): ClusterPlan => {
      const images = Object.entries(unresolvedInputs(spec).images);
      return planOf(spec, deployed, {
        images: Object.fromEntries(images.map(([owner, image]) => [owner, { ...image, keeper: true }])),
      });
    };
    const deployed = withKeeper(specOf([], "1.10.0"));
    assert.deepEqual(namesOf(withKeeper(specOf([dns]), deployed)), namesOf(deployed));
  });
});
