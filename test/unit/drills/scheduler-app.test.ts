import assert from "node:assert/strict";
import { frameworkConnections } from "../../../automation/drills/connections";
import type { LeaderView } from "../../../automation/drills/leader-view";
import { type DrillSubject, isMomentReached, subjectAfter } from "../../../automation/drills/moment";
import { buildDrill } from "../../../core/drills/drill-schema";
import type { DrillMoment } from "../../../core/model/spec/drill-spec";
import type { JsonObject } from "../../../core/model/spec/spec";
import { planCluster } from "../../../core/plan/cluster";
import { schedulerAppOf } from "../../../core/drills/faults";
import { assertRefused, matrix, matrixFile } from "../config/problems";
import { useFakeMachine } from "../fake/machine";
import { clusterSpec, planInputs } from "../fixtures";
import { viewWith } from "./leader";

const framework = (id: string, ...tasks: string[]) => ({
  id,
  active: true,
  tasks: tasks.map((task) => ({ id: task, slave_id: "S1", state: "TASK_RUNNING" })),
});

describe("the moment of a fault for a scheduler that Marathon has started", () => {
  const machine = useFakeMachine();
  const view = (...frameworks: object[]): Promise<LeaderView> => viewWith(machine, frameworks);
  const marathon = framework("m", "scheduler.1");
  const resident = framework("r", "old");
  let earlier: DrillSubject["earlier"];
  beforeEach(async () => (earlier = { ...(await view(marathon, resident)).present, residents: ["r"] }));
  const comes = (when: DrillMoment, seconds: number, now: LeaderView, more: Partial<DrillSubject> = {}) =>
    isMomentReached(when, now, subjectAfter(seconds, when, now, { earlier, needsFramework: true, ...more }));

  it("comes at once with a task that it launches for the test", async () => {
    assert.equal(comes("task", 0, await view(marathon, framework("r", "old", "new"))), true);
  });

  it("comes with what was there already, once the test has had time to bring its own", async () => {
    for (const when of ["task", "framework"] as const) {
      const now = await view(marathon, resident);
      assert.deepEqual([comes(when, 9, now), comes(when, 10, now)], [false, true]);
      assert.equal(comes(when, 5, now, { testSeconds: 15 }), true);
    }
  });

  it("waits for the task of a framework that the test has brought", async () => {
    assert.equal(comes("task", 100, await view(marathon, resident, framework("own"))), false);
  });

  it("comes with one of Marathon's own tasks only if the test has no framework, and launches nothing", async () => {
    const now = await view(marathon);
    assert.equal(comes("task", 100, now), false);
    assert.deepEqual(
      [59, 60].map((seconds) => comes("task", seconds, now, { needsFramework: false })),
      [false, true],
    );
  });
});

describe("the app that scheduler-dies kills", () => {
  const chosen = (
    definitions: readonly JsonObject[],
    app?: string,
    hasResident = true,
  ): string | undefined => {
    const apps = definitions.map((definition) => ({
      key: "",
      id: definition.id as string,
      kind: "app" as const,
      definition,
      timeoutSeconds: 1,
    }));
    return schedulerAppOf({ apps }, buildDrill("scheduler-dies", { app }), hasResident);
  };
  const db = { id: "/db" };
  const informed = { id: "/es", cmd: "run zk://10.0.0.1:2181/mesos" };

  it("is the named one, the only one, the one called scheduler, or the only one that knows the masters", () => {
    assert.equal(chosen([db, informed], "db"), "/db");
    assert.equal(chosen([db]), "/db");
    assert.equal(
      chosen([informed, { id: "/shop", apps: [{ id: "scheduler" }, { id: "web" }] }]),
      "/shop/scheduler",
    );
    assert.equal(chosen([db, informed]), "/es");
  });

  it("is not an only app that nothing shows to be a scheduler, nor any with app: none", () => {
    assert.deepEqual([chosen([db], undefined, false), chosen([informed], "none")], [undefined, undefined]);
  });

  it("is not guessed among equals", () => {
    assert.equal(chosen([informed, { ...informed, id: "/kafka" }]), undefined);
  });
});

describe("a drill of an app, in a matrix file", () => {
  const cluster = [
    'mesos: { version: "1.11.0", image: apache }',
    'marathon: { version: "1.4.13", image: simulator }',
    'apps: [{ id: /es, cmd: run, env: { MASTER: "${MESOS_MATRIX_MASTERS}" } }]',
  ].join("\n");
  const file = (drill: string): string =>
    matrixFile(cluster, `axes: { masters.env.AXIS: [a] }\ntest: { command: ["true"], ${drill} }`);

  it("warns that a fault at a message cannot reach it", () => {
    assert.match(
      matrix(file("drill: { name: scheduler-dies, when: every }")).notes?.join() ?? "",
      /if the app "\/es" is the scheduler/,
    );
    assert.deepEqual(matrix(file("drill: scheduler-dies")).notes, []);
  });

  for (const [drill, expected] of [
    [
      "app: /es, when: { call: ACCEPT }",
      { path: "test.drill", kind: "invalid", message: /starts.*scheduler/, remedy: /when: task/ },
    ],
    ["app: /kafka", { path: "test.drill", kind: "invalid", message: /no app "\/kafka"/, remedy: /\/es/ }],
    ["for: 5s", { path: "test.drill", kind: "invalid", message: /kept down/ }],
  ] as const)
    it(`refuses ${drill}`, () =>
      assertRefused(matrix, file(`«drill: { name: scheduler-dies, ${drill} }`), expected));
});

describe("connection-cut with a scheduler on an agent", () => {
  it("cuts the scheduler's connection, and spares the agent's own", () => {
    const plan = planCluster(clusterSpec(), planInputs());
    const { key, address } = plan.readiness.nodes.find(({ role }) => role === "agent")!;
    const [ofAgent, ofTask] = [41_000, 42_000].map((peerPort) => ({ port: 5050, peer: address, peerPort }));
    const cut = (ports: number[]) =>
      frameworkConnections(
        plan,
        [ofAgent!, ofTask!],
        new Map([[key, ports.map((port) => ({ port, peer: "", peerPort: 5050 }))]]),
      );
    assert.deepEqual(cut([41_000]), [ofTask]);
    assert.deepEqual(cut([]), [], "the agent's sockets could not be listed");
  });
});
