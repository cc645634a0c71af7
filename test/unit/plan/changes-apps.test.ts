import assert from "node:assert/strict";
import type { JsonObject } from "../../../core/model/spec/spec";
import { changesBetween, emptyPlan } from "../../../core/update/changes/changes";
import { lossLines } from "../../../core/update/losses/text";
import type { PlanChanges } from "../../../core/model/changes";
import { planCluster } from "../../../core/plan/cluster";
import type { ClusterPlan } from "../../../core/model/plan";
import { clusterSpec, marathon, planInputs } from "../fixtures";

const web = { id: "/web", cmd: "serve", instances: 3 };

const planOf = (...apps: readonly JsonObject[]): ClusterPlan =>
  planCluster(
    clusterSpec({ marathon: marathon(), apps: apps.map((definition) => ({ definition })) }),
    planInputs(),
  );

const summaryOf = ({ changes }: PlanChanges): unknown[] =>
  changes
    .filter(({ subject }) => subject.startsWith("app "))
    .map(({ subject, reasons, touched, consequences, losses }) => [
      subject,
      reasons.map(({ what, key }) => `${key}: ${what}`),
      touched.map(({ operation, key }) => `${operation} ${key}`),
      [
        ...consequences.map(({ text }) => text),
        ...lossLines(losses.filter(({ certainty }) => certainty === "certain")),
      ],
    ]);

describe("app change detection", () => {
  it("reports no change if the apps are unchanged", () => {
    assert.deepEqual(changesBetween(planOf(web), planOf(web)).operations, []);
  });

  it("scales an app without replacing its tasks if only the instance count changes", () => {
    const found = changesBetween(planOf(web), planOf({ ...web, instances: 1 }));
    assert.deepEqual(summaryOf(found), [
      [
        "app /web",
        ["apps[0].instances: instances 3 -> 1"],
        ["update app-web-applied"],
        [
          "Marathon starts or ends tasks of /web until their number is right; the others keep running",
          "loses the tasks of /web: the app is scaled from 3 to 1 instance",
        ],
      ],
    ]);
    assert.deepEqual(found.steps, ["send to Marathon, and wait until healthy: app-web"]);
  });

  it("replaces an app's tasks if anything other than the instance count changes", () => {
    const found = changesBetween(planOf(web), planOf({ ...web, cmd: "serve --fast", cpus: 0.5 }));
    assert.deepEqual(summaryOf(found), [
      [
        "app /web",
        ['apps[0].cmd: cmd "serve" -> "serve --fast"', "apps[0].cpus: cpus none -> 0.5"],
        ["update app-web-applied"],
        ["loses the tasks of /web: Marathon replaces them, within the app's upgradeStrategy"],
      ],
    ]);
  });

  it("reports added and removed apps, regardless of their order in the file", () => {
    const other = { id: "/shop", apps: [] };
    assert.deepEqual(summaryOf(changesBetween(planOf(web, other), planOf(other, { id: "/new", cmd: "x" }))), [
      ["app /new", ["apps[1]: the app /new is new"], ["create app-new-applied"], []],
      [
        "app /web",
        ["apps: the app /web is gone"],
        ["delete app-web-applied"],
        ["loses the tasks and scaling of /web: the app is removed"],
      ],
    ]);
    assert.deepEqual(changesBetween(planOf(web, other), planOf(other, web)).operations, []);
  });

  for (const [what, now] of [
    ["a group of the same id", { id: "/a/b", apps: [] }],
    ["an app whose resource has the same name", { id: "/a-b", cmd: "serve" }],
  ] as const)
    it(`removes an app before it sends ${what}`, () => {
      assert.deepEqual(changesBetween(planOf({ id: "/a/b", cmd: "serve" }), planOf(now)).operations, [
        { kind: "app", key: "app-a-b-applied", operation: "replace" },
      ]);
    });

  it("creates every app in a new cluster", () => {
    const plan = planOf(web);
    assert.deepEqual(summaryOf(changesBetween(emptyPlan(plan), plan)), [
      ["app /web", ["apps[0]: the app /web is new"], ["create app-web-applied"], []],
    ]);
  });
});
