import assert from "node:assert/strict";
import type { ContainerState } from "../../../core/engine/container-state";
import type { UserNode } from "../../../core/model/plan";
import {
  hasFinished,
  isUserFailure,
  startableNodes,
  unmetUserConditions,
  withOutdatedJobs,
  withUnawaitedJobs,
} from "../../../core/observation/judge-user";
import type { NodeObservation } from "../../../core/observation/observation";

function seen(key: string, state: Partial<ContainerState>, user: Partial<UserNode> = {}): NodeObservation {
  return {
    node: {
      ...{ key, container: key, host: "local", role: "user", address: "", port: 0 },
      ...{ version: undefined, reports: undefined, user: { after: {}, ports: [], ...user } },
    },
    container: { status: "running", exitCode: 0, restarts: 0, published: {}, publishedUdp: {}, ...state },
    ...{ healthy: false, metrics: {}, version: undefined, error: undefined, unmet: [] },
  };
}

const health = (status: string): Partial<ContainerState> => ({ health: { status, last: undefined } });

describe("the readiness of the user's containers", () => {
  it("starts each only when its condition holds", () => {
    const starts = (condition: UserNode["after"][string], db: NodeObservation): boolean =>
      startableNodes(
        [db, seen("app", { status: "created" }, { after: { db: condition } })],
        new Set(["db"]),
        true,
      ).length > 0;
    assert.ok(starts("service_started", seen("db", health("starting"))));
    assert.ok(!starts("service_started", seen("db", { status: "created" })));
    assert.ok(!starts("service_healthy", seen("db", health("starting"))));
    assert.ok(starts("service_healthy", seen("db", health("healthy"))));
    const job = (state: Partial<ContainerState>): boolean =>
      starts("service_completed_successfully", seen("db", state, { finishes: true }));
    assert.deepEqual([{}, { status: "exited", exitCode: 1 }, { status: "exited" }].map(job), [
      false,
      false,
      true,
    ]);
  });

  it("restarts one that has crashed only if asked to", () => {
    const all = [seen("db", { status: "exited", exitCode: 1 }), seen("app", { status: "created" })];
    const keys = (restarts: boolean): string[] =>
      startableNodes(all, new Set(), restarts).map(({ key }) => key);
    assert.deepEqual([keys(true), keys(false)], [["db", "app"], ["app"]]);
  });

  it("runs finished containers again, in order, after their database was replaced", () => {
    const job = (key: string, started: number, after: UserNode["after"]): NodeObservation =>
      seen(
        key,
        { status: "exited", times: { created: 1, started, finished: started } },
        { finishes: true, after },
      );
    const due = (created: number, migrated: number): string[] => {
      const all = [
        seen("db", { times: { created, started: 20, finished: 0 } }),
        job("migrate", migrated, { db: "service_healthy" }),
        job("seed", 4, { migrate: "service_completed_successfully" }),
      ];
      return startableNodes(withOutdatedJobs(all), new Set(), true).map(({ key }) => key);
    };
    assert.deepEqual([due(1, 3), due(10, 3), due(10, 21)], [[], ["migrate"], ["seed"]]);
  });

  it("gives up on one that is unhealthy or has crashed, unless Docker restarts it", () => {
    const states = [health("starting"), health("unhealthy"), { status: "exited", exitCode: 1 }];
    const all = [...states, { status: "restarting", exitCode: 1, restarts: 9 }, { status: "exited" }];
    assert.deepEqual(
      all.map((state) => isUserFailure(seen("db", state))),
      [false, true, true, false, false],
    );
  });

  it("gives up on a server that exits with 0 while another waits for its health check", () => {
    const outcome = (app: string): unknown[] => {
      const all = withUnawaitedJobs(
        [
          seen("db", { status: "exited", ...health("unhealthy") }),
          seen("app", { status: app }, { after: { db: "service_healthy" } }),
        ],
        () => false,
      );
      return [all.some(isUserFailure), startableNodes(all, new Set(), false).length];
    };
    assert.deepEqual(
      [outcome("created"), outcome("running")],
      [
        [true, 0],
        [false, 0],
      ],
    );
  });

  it("takes one that it started and that exited with 0 for a job, and starts it again only for up", () => {
    const all = [
      seen("seed", { status: "exited" }, { ports: [[80, 80]] }),
      seen("app", { status: "created" }, { after: { seed: "service_healthy" } }),
    ];
    const due = (mayStart: boolean): string[] =>
      startableNodes(
        withUnawaitedJobs(all, () => mayStart),
        new Set(),
        mayStart,
      ).map(({ key }) => key);
    assert.deepEqual([due(false), due(true)], [["app"], ["seed"]]);
  });

  it("does not show a stopped server as finished", () => {
    const exited = (user: Partial<UserNode>): boolean => hasFinished(seen("db", { status: "exited" }, user));
    assert.deepEqual([exited({}), exited({ ports: [[80, 80]] })], [true, false]);
  });

  it("names the one that fails before those that wait for it", () => {
    const missing = unmetUserConditions([seen("app", { status: "created" }), seen("db", health("starting"))]);
    assert.deepEqual(
      missing.map(({ condition }) => condition),
      ["db is healthy (its health check has not passed yet)", "app is healthy (it has not been started)"],
    );
  });
});
