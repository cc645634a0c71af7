import assert from "node:assert/strict";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { changesBetween } from "../../../core/update/changes/changes";
import { planCluster } from "../../../core/plan/cluster";
import { zookeeperUrl } from "../../../core/model/service-addresses";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import type { ClusterPlan } from "../../../core/model/plan";
import { requestFor, requestRefusal } from "../../../core/update/request";
import { cluster, clusterFile, matrix, matrixFile, refusals } from "../config/problems";
import { plainReasons } from "./edits";
import { deployedWith, ownership } from "./requests";

const everything = `mesos: { version: "1.7.3", image: apache }
masters: { count: 3 }
marathon: "1.7.216"
mesosDns: "0.6.0"
leaderAddress: true
apps: [{ id: a, cmd: "run \${MESOS_MATRIX_ZK}" }]
containers: { app: { image: app } }`;
const specAt = (path?: string): ClusterSpec =>
  cluster(clusterFile(`${everything}\nzookeeper: ${JSON.stringify({ count: 3, path })}`));
const planAt = (path?: string): ClusterPlan => planCluster(specAt(path), unresolvedInputs(specAt(path)));

describe("ZooKeeper's path", () => {
  it("is in every URL of Mesos, while Marathon keeps its own", () => {
    const plan = planAt("/team/mesos");
    const pathsIn = (value: unknown): string[] =>
      [...new Set(JSON.stringify(value).match(/(?<=zk:\/\/[^/]+)\/[\w/]*/g))].sort();
    const of = (role: string): unknown => plan.containers.filter((one) => one.role === role);
    for (const part of [...["master", "agent", "mesos-dns", "user"].map(of), plan.apps, zookeeperUrl(plan)])
      assert.deepEqual(pathsIn(part), ["/team/mesos"]);
    assert.deepEqual(pathsIn(of("marathon")), ["/marathon", "/team/mesos"]);
    assert.match(JSON.stringify(of("leader-proxy")), /zookeeperPath\W+\/team\/mesos/);
  });

  it("changes nothing if the default is written out", () => {
    assert.deepEqual(specAt("/mesos"), specAt());
    assert.doesNotMatch(JSON.stringify(planAt()), /zookeeperPath/);
  });

  it("can be an axis", () => {
    const { cells } = matrix(
      matrixFile('mesos: "1.11.0"', "axes: { zookeeper.path: [/a, /a/b] }\ntest: { command: [t] }"),
    );
    assert.deepEqual(
      cells.map((cell) => cell.cluster.zookeeper.path),
      ["/a", "/a/b"],
    );
  });

  it("cannot change in an existing cluster", () => {
    const refusal = (from: string | undefined, to: string | undefined): string =>
      requestRefusal(requestFor(specAt(to), { deployed: deployedWith(planAt(from)), ownership })) ?? "";
    assert.equal(refusal("/a/b", "/a/b"), "");
    assert.match(refusal(undefined, "/a/b"), /from \/mesos to \/a\/b: .*\nwrite .*path: \/mesos/);
    assert.match(refusal("/a/b", undefined), /from \/a\/b to \/mesos/);
  });

  it("is named as the reason, with its dangers, when two files are compared", () => {
    const masters = changesBetween(planAt(), planAt("/a")).changes.find(
      ({ subject }) => subject === "masters",
    );
    assert.deepEqual(plainReasons(masters?.reasons), [
      { what: "ZooKeeper path /mesos -> /a", key: "zookeeper.path" },
    ]);
    assert.deepEqual(masters?.dangers, [
      "registry-loss",
      "tasks-lost",
      "zookeeper-data-loss",
      "data-deleted",
    ]);
  });

  for (const [path, remedy] of [
    ["staging", / \/staging\b(?!\/)/],
    ["/a//b/", / \/a\/b\b(?!\/)/],
    ["zk://me:hunter2@zk:2181/a", / \/a\b(?!\/)/],
    ["/", /like/],
    ["/a/..", /like/],
    ["/a b", /like/],
    ["/zookeeper/a", /another/],
    ["/marathon", /another/],
  ] as const)
    it(`cannot be ${path}`, () => {
      const problems = refusals(() => specAt(path), "cluster.zookeeper.path: invalid");
      assert.equal(problems.length, 1);
      assert.match(problems[0]?.cure ?? "", remedy);
      assert.doesNotMatch(JSON.stringify(problems.map(({ message }) => message)), /hunter2/);
    });
});
