import assert from "node:assert/strict";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { assessChange, diffWithStack, settledPlan } from "../../../core/update/assessment";
import type { ClusterChange } from "../../../core/model/cluster-change";
import { existingCluster } from "../../../core/update/existing/existing";
import type { RequestOptions } from "../../../core/update/request";
import { planAfter, planOf, specOf } from "./edits";
import { deployedWith, onHosts, ownership, requestOf } from "./requests";

function assessed(
  settings: object,
  options: Partial<RequestOptions>,
  needsRefresh = false,
  more: Partial<ClusterSpec> = {},
): ClusterChange {
  const request = requestOf(settings, options, more);
  const before = options.deployed?.plan;
  const after = {
    spec: request.spec,
    ownership,
    plan: before ? planAfter(before, settings) : planOf(settings),
  };
  const diff = diffWithStack(options.deployed, after);
  return assessChange(request, {
    after,
    review: { refused: [], warnings: [] },
    diff,
    existing: existingCluster(options.deployed, after.plan),
    tasksAtRisk: [],
    needsRefresh,
  });
}

const ids = ({ dangers }: ClusterChange): string[] => dangers.map(({ id }) => id);

describe("the dangers of a change", () => {
  const before = planOf({ agents: [{ count: 2 }] });
  const deployed = deployedWith(before);
  const oneAgent = { agents: [{ count: 1 }] };
  const masters = (count: number, env = {}): object => ({ masters: { count, env }, agents: [{ count: 2 }] });
  const of = (count: number) => deployedWith(planOf(masters(count)));
  const rows = [
    ["are none for a new cluster", oneAgent, {}, "tasks-lost", false],
    [
      "are none for a new cluster that may be updated in stages",
      masters(3),
      { inStages: true },
      "quorum-loss",
      false,
    ],
    ["name the tasks of a removed agent", oneAgent, { deployed }, "tasks-lost", true],
    [
      "leave out what the user has confirmed",
      { ...oneAgent, confirm: ["tasks-lost"] },
      { deployed },
      "tasks-lost",
      false,
    ],
    [
      "are none if the cluster was never ready",
      oneAgent,
      { deployed: { ...deployed, applied: undefined } },
      "tasks-lost",
      false,
    ],
    [
      "are none if nothing is left of the cluster",
      oneAgent,
      { deployed: { ...deployed, ownership: undefined } },
      "tasks-lost",
      false,
    ],
    [
      "include the quorum if all masters are replaced at once",
      masters(3, { GLOG_v: "1" }),
      { deployed: of(3) },
      "quorum-loss",
      true,
    ],
    [
      "leave it out if they are replaced one at a time",
      masters(3, { GLOG_v: "1" }),
      { deployed: of(3), inStages: true },
      "quorum-loss",
      false,
    ],
    [
      "include it if stages are impossible",
      { ...masters(3, { GLOG_v: "1" }), ...oneAgent },
      { deployed: of(3), inStages: true },
      "quorum-loss",
      true,
    ],
    [
      "include it for a single master",
      masters(1, { GLOG_v: "1" }),
      { deployed: of(1), inStages: true },
      "quorum-loss",
      true,
    ],
    [
      "include lost tasks, also in stages",
      { ...masters(3), agents: [{ count: 2, env: { GLOG_v: "1" } }] },
      { deployed: of(3), inStages: true },
      "tasks-lost",
      true,
    ],
  ] as const;
  for (const [title, settings, options, id, expected] of rows)
    it(title, () => assert.equal(ids(assessed(settings, options)).includes(id), expected));
});

describe("whether an update has anything to do", () => {
  const deployed = deployedWith(planOf({}));
  const withFile = { flags: { acls: { file: "acls.json" } } };
  const rows = [
    ["nothing for the same plan", assessed({}, { deployed }), true],
    ["a new cluster", assessed({}, {}), false],
    ["another plan", assessed({ agents: [{ count: 3 }] }, { deployed }), false],
    ["--refresh-images", assessed({}, { deployed, refresh: true }), false],
    ["a state that may be out of date", assessed({}, { deployed }, true), false],
    ["a state with doubts", assessed({}, { deployed: { ...deployed, doubts: ["why"] } }), false],
    [
      "a file, whose content may differ",
      assessed({ masters: withFile }, { deployed: deployedWith(planOf({ masters: withFile })) }),
      false,
    ],
  ] as const;
  for (const [title, change, expected] of rows)
    it(expected ? `finds ${title}` : `runs Pulumi for ${title}`, () =>
      assert.equal(change.unchanged, expected),
    );

  const states = [
    ["a finished update of a local cluster", {}, deployed, true],
    ["a new cluster", {}, undefined, false],
    ["a cluster on hosts", onHosts(1, 2, 3), deployed, false],
    ["a cluster that was never ready", {}, { ...deployed, applied: undefined }, false],
    ["a killed Pulumi", {}, { ...deployed, interrupted: true }, false],
    ["an unfinished update", {}, { ...deployed, attempted: deployed.plan }, false],
  ] as const;
  for (const [title, settings, deployed, expected] of states)
    it(`${expected ? "may skip" : "needs"} a refresh for ${title}`, () => {
      assert.equal(settledPlan(requestOf(settings, { deployed })), expected ? deployed.plan : undefined);
    });
});

describe("the difference from a stack", () => {
  const apps = ["/a", "/b"].map((id) => ({ id, cmd: "sleep 1", cpus: 0.1, mem: 32 }));
  const settings = { ...onHosts(1, 2, 3), marathon: "1.8.244", apps };
  const plan = planOf(settings);
  const created = (change: object, kind: string): string[] =>
    diffWithStack(deployedWith(plan, change), { spec: specOf(settings), ownership, plan }).operations.flatMap(
      (one) => (one.kind === kind && one.operation === "create" ? one.key : []),
    );
  const hosts = ["192.0.2.1", "192.0.2.2"];

  it("creates everything if no plan was applied", () => {
    assert.equal(created({ applied: undefined }, "container").length, plan.containers.length);
    assert.deepEqual(created({}, "container"), []);
  });

  it("creates the containers of a forgotten host again", () => {
    const keys = created({ hosts }, "container");
    assert.deepEqual(keys.map((key) => key.split("@")[0]).sort(), ["agent-3", "master-3", "zookeeper-3"]);
  });

  it("creates the apps that went with that host, and only then", () => {
    const untrackedApps = plan.apps.slice(1);
    assert.deepEqual(created({ hosts, untrackedApps }, "app"), ["app-b-applied"]);
    assert.deepEqual(created({ hosts }, "app"), []);
    assert.deepEqual(created({ untrackedApps }, "app"), []);
  });
});
