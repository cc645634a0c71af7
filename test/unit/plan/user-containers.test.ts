import assert from "node:assert/strict";
import { changesBetween } from "../../../core/update/changes/changes";
import { hasFixedPorts } from "../../../core/placement/fixed-ports";
import { choosePorts } from "../../../core/placement/ports";
import { preparedCluster } from "../../helpers/prepared-cluster";
import { unresolvedInputs } from "../../../core/plan/sample-inputs";
import type { ClusterPlan, ContainerPlan } from "../../../core/model/plan";
import { cluster, clusterFile } from "../config/problems";
import { plainReasons } from "./edits";

function planOf(containers: object | undefined, rest: object = {}, deployed?: ClusterPlan): ClusterPlan {
  const spec = cluster(
    clusterFile(JSON.stringify({ mesos: { version: "1.11.0", image: "apache" }, containers, ...rest })),
  );
  return preparedCluster(spec, unresolvedInputs(spec), deployed).plan;
}

const named = ({ containers }: ClusterPlan, name: string): ContainerPlan =>
  containers.find(({ key }) => key === name)!;
const touched = (before: ClusterPlan, after: ClusterPlan): string[] =>
  changesBetween(before, after)
    .operations.filter(({ kind }) => ["container", "volume", "network"].includes(kind))
    .map(({ operation, key }) => `${operation} ${key}`);

const db = { image: "pg", ports: [5432], volumes: ["rows:/data"] };
const app = { image: "app", environment: { DB: "${MESOS_MATRIX_DB_HOST}:$MESOS_MATRIX_DB_PORT/$$x" } };
const onHosts = { target: { kind: "ssh", hosts: ["192.0.2.7"] } };

describe("the plan of the user's containers", () => {
  it("leaves the rest of the plan as it is", () => {
    const plain = planOf(undefined);
    const full = planOf({ db, app });
    assert.deepEqual(touched(plain, full), ["create volume-rows", "create db", "create app"]);
    assert.equal(JSON.stringify(planOf({})), JSON.stringify(plain));
  });

  it("fills in the address of another container", () => {
    const plan = planOf({ db, app });
    assert.equal(named(plan, "app").env.DB, `${named(plan, "db").address}:5432/$x`);
  });

  it("keeps them when another is added in front, or Mesos is upgraded", () => {
    const before = planOf({ db, app });
    assert.deepEqual(touched(before, planOf({ cache: { image: "c" }, db, app }, {}, before)), [
      "create cache",
    ]);
    const upgraded = planOf({ db, app }, { mesos: { version: "1.10.0", image: "apache" } }, before);
    assert.deepEqual(
      touched(before, upgraded).filter((one) => / (db|app)$/.test(one)),
      [],
    );
  });

  it("names a changed variable and command without their values", () => {
    const withWord = (word: string): ClusterPlan =>
      planOf({ db: { ...db, command: ["run", `--password=${word}`], environment: { KEY: word } } });
    const { changes } = changesBetween(withWord("old"), withWord("new"));
    assert.deepEqual(
      changes.flatMap(({ reasons }) => plainReasons(reasons)),
      [
        { what: "command changed", key: "containers.db.command" },
        { what: "KEY changed", key: "containers.db.environment.KEY" },
      ],
    );
  });

  it("says that a migration runs again if it or a container that it depends on is replaced", () => {
    const changing = (key: string): ClusterPlan => {
      const all = {
        db,
        proxy: { image: "p", depends_on: ["db"] },
        migrate: { image: "m", depends_on: ["proxy"] },
        app: { ...app, depends_on: { migrate: { condition: "service_completed_successfully" } } },
      };
      const entries = Object.entries(all).map(([name, own]) => [
        name,
        name === key ? { ...own, user: "u" } : own,
      ]);
      return planOf(Object.fromEntries(entries) as object);
    };
    const reruns = (before: ClusterPlan, after: ClusterPlan): boolean =>
      JSON.stringify(changesBetween(before, after).changes).includes("migrate runs again");
    assert.deepEqual(
      ["db", "migrate", "app"].map((key) => reruns(changing(""), changing(key))),
      [true, true, false],
    );
    assert.ok(!reruns(planOf(undefined), changing("")));
  });

  it("has secrets and the test's password by name only", () => {
    const environment = { A: { secret: { env: "X" } }, URL: "u:${MESOS_MATRIX_SECRET}@h" };
    const {
      env,
      secretEnv = {},
      uploads,
    } = named(planOf({ db: { ...db, environment } }, { tls: true, authentication: true }), "db");
    assert.deepEqual(Object.keys(secretEnv), ["MESOS_MATRIX_SECRET", "A", "URL"]);
    assert.deepEqual(
      [env.URL, env.MESOS_MATRIX_SCHEME, env.MESOS_MATRIX_PRINCIPAL],
      [undefined, "https", "test"],
    );
    for (const file of [env.MESOS_MATRIX_CA_FILE, ...Object.values(secretEnv)])
      assert.ok(
        uploads.some(({ path }) => path === file),
        file,
      );
  });

  it("starts before the apps only what an app needs", () => {
    const apps = [{ id: "web", cmd: "run ${MESOS_MATRIX_APP_HOST}", cpus: 0.1, mem: 32 }];
    const plan = planOf(
      { db, app: { ...app, depends_on: ["db"] }, other: { image: "o" } },
      { marathon: "1.8.244", apps },
    );
    assert.deepEqual(
      plan.readiness.nodes.filter(({ user }) => user?.beforeApps).map(({ key }) => key),
      ["db", "app"],
    );
    assert.equal(plan.apps[0]?.definition.cmd, `run ${named(plan, "app").address}`);
  });

  it("forwards their ports on a host from behind its firewall", () => {
    const plan = planOf({ db, app }, onHosts);
    const { publish, env } = named(plan, "app");
    assert.deepEqual(publish, [{ port: 9096, at: 9196, on: "192.0.2.7", protocol: "tcp" }]);
    assert.deepEqual([env.LIBPROCESS_ADVERTISE_IP, env.LIBPROCESS_ADVERTISE_PORT], ["192.0.2.7", "9196"]);
    for (const port of [5432, 9196])
      assert.ok(plan.setups[0]?.firewall?.ports.some(([first]) => first === port));
    assert.ok(!hasFixedPorts(plan));
    assert.ok(touched(planOf(undefined, onHosts), plan).includes("create bridge@192.0.2.7"));
  });

  it("avoids a port that the host itself uses", () => {
    const taken = { ours: () => false, foreign: (port: number) => port === 5432 };
    const chosen = choosePorts(
      [{ key: "db", host: "h", role: "user", listen: [5432] }],
      () => taken,
      () => undefined,
    );
    assert.deepEqual(chosen, { ports: { db: { listen: [5532], tasks: undefined } }, taken: [] });
  });
});
