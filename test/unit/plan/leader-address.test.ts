import { hasLeaderAddress, withLeaderDecided } from "../../../core/model/spec/leader-address";
import assert from "node:assert/strict";
import type { ClusterSpec } from "../../../core/model/spec/spec";
import { keepingWithoutLeader } from "../../../core/update/keep/withheld-features";
import { leaderAmong } from "../../../images/leader/proxy/election";
import { planCluster } from "../../../core/plan/cluster";
import type { ClusterPlan } from "../../../core/model/plan";
import { cluster, clusterFile, matrix, matrixFile } from "../config/problems";
import { image, planInputs } from "../fixtures";
import { leaderProxyOf } from "../../../core/model/node-settings";

const apache = 'mesos: { version: "1.11.0", image: apache }';
const specOf = (keys: string): ClusterSpec => cluster(clusterFile(`${apache}\n${keys}`));
const uses = (value: string, more = ""): string =>
  `containers: { app: { image: app, environment: { MASTER: "${value}" }${more} } }`;

function planOf(spec: ClusterSpec): ClusterPlan {
  const inputs = planInputs();
  const more = { leaderAddress: image("leader"), "containers.app": image("app") };
  return planCluster(spec, { ...inputs, images: { ...inputs.images, ...more } });
}

describe("the address of the leading master", () => {
  const rows: readonly (readonly [string, string, boolean])[] = [
    ["is left out of a cluster that does not use it", uses("$MESOS_MATRIX_MASTER"), false],
    ["comes with its key", "leaderAddress: true", true],
    ["comes with its variable", uses("${MESOS_MATRIX_LEADER}"), true],
    ["comes with its name", uses("leader.mesos:5050"), true],
    ["can be turned off", `leaderAddress: false\n${uses("leader.mesos:5050")}`, false],
    ["leaves the name to Mesos-DNS", `mesosDns: "0.6.0"\n${uses("leader.mesos:5050")}`, false],
    [
      "comes with its name if Mesos-DNS serves another domain",
      `mesosDns: { version: "0.6.0", domain: dc }\n${uses("leader.mesos:5050")}`,
      true,
    ],
    [
      "leaves the name to the user's own entry",
      uses("leader.mesos:5050", ', extra_hosts: ["leader.mesos:10.0.0.1"]'),
      false,
    ],
  ];
  for (const [title, keys, expected] of rows)
    it(title, () => assert.equal(hasLeaderAddress(specOf(keys)), expected));

  it("comes with a test that uses its variable", () => {
    const test = 'axes: { tls: [true] }\ntest: { command: [t], env: { URL: "${MESOS_MATRIX_LEADER}" } }';
    assert.equal(matrix(matrixFile(apache, test)).cells[0]?.cluster.leaderAddress, true);
  });

  it("is in every master's certificate, and changes no variable that a container had", () => {
    const keys = `tls: true\nmasters: { count: 3 }\n${uses("x")}`;
    const without = planOf(specOf(keys));
    const plan = planOf(specOf(`leaderAddress: true\n${keys}`));
    const { address = "" } = leaderProxyOf(plan) ?? {};
    const names = plan.containers
      .filter(({ role }) => role === "master")
      .flatMap(({ uploads }) => uploads)
      .flatMap((one) =>
        "generated" in one && one.generated.kind === "certificate" ? [one.generated.names] : [],
      );
    assert.deepEqual(
      names.map((some) => some.slice(-2)),
      Array.from({ length: 3 }, () => ["leader.mesos", address]),
    );
    const envOf = ({ containers }: ClusterPlan): object | undefined => containers.at(-1)?.env;
    assert.deepEqual(envOf(plan), { ...envOf(without), MESOS_MATRIX_LEADER: `${address}:5050` });
  });

  it("is not added to a cluster that had the name before it meant anything", () => {
    const spec = specOf(uses("leader.mesos:5050"));
    const earlier = planOf(specOf(`leaderAddress: false\n${uses("leader.mesos:5050")}`));
    const after = (deployed: ClusterPlan): unknown =>
      hasLeaderAddress(withLeaderDecided(keepingWithoutLeader(spec, deployed)));
    assert.deepEqual(
      [after(earlier), after(planOf(spec)), after(planOf(specOf(uses("x"))))],
      [false, true, true],
    );
  });

  it("leads to the oldest entry in ZooKeeper, unless its master has restarted since", () => {
    const entry = (n: number): string =>
      JSON.stringify({ hostname: `m${n}`, pid: `master@10.0.0.${n}:5050` });
    assert.deepEqual(leaderAmong([entry(2), entry(1)]), { host: "10.0.0.2", port: 5050, hostname: "m2" });
    assert.equal(leaderAmong([entry(2), entry(1), entry(2)]), undefined);
    assert.equal(leaderAmong([]), undefined);
  });
});
