import assert from "node:assert/strict";
import { mock } from "node:test";
import * as proofs from "../../../automation/clusters/update/prove-again";
import * as updates from "../../../automation/clusters/update/up";
import * as blueprints from "../../../automation/clusters/warm/blueprint";
import * as signatures from "../../../automation/clusters/warm/signature";
import { getCluster } from "../../../automation/runs/cell/cluster";
import { waitForTurn } from "../../../automation/runs/cell/wait-for-turn";
import * as apps from "../../../core/change/apps";
import { bare, cellWith, interrupted, useCells, withContainer } from "./cell-scene";

const ready = { kind: "ready" } as const;
const notReady = (message: string) => ({ kind: "not-ready", message }) as const;
const inTurn = { turn: AbortSignal.abort() };

describe("a cell's cluster", () => {
  useCells();
  const broken = notReady("no leader");

  for (const [what, more, job, up, expected, calls] of [
    ["is tested once it is ready", {}, {}, ready, "testable", "create, record"],
    ["is not tested if it is not ready", {}, {}, broken, "", "create"],
    ["is not tested after an interruption", interrupted, {}, ready, "", "create"],
    ["is tested if it started ahead", inTurn, { isAhead: true }, ready, "testable", "create, record"],
    ["is unused if it started ahead, and failed", inTurn, { isAhead: true }, broken, "unused", "create"],
    [
      "gets a blueprint if it is to stay warm",
      {},
      { warm: {} },
      ready,
      "testable",
      "create, blueprint, record",
    ],
    ["gets none if it is not ready", {}, { warm: {} }, broken, "", "create"],
    [
      "only starts its apps if it is warm",
      {},
      { warm: { leader: "master-1" } },
      ready,
      "testable",
      "apps, record",
    ],
    ["is not tested if those fail", {}, { warm: { leader: "master-1" } }, broken, "", "apps"],
  ] as const)
    it(what, async () => {
      const done: string[] = [];
      const step = (name: string) => () => {
        done.push(name);
        return Promise.resolve(up);
      };
      mock.method(updates, "bringUp", step("create"));
      mock.method(proofs, "startApps", step("apps"));
      mock.method(blueprints, "saveBlueprint", step("blueprint"));
      mock.method(signatures, "awaitSignature", () => Promise.resolve({}));
      const context = cellWith(more, job);
      const hiding = { filter: context.secrets, context };
      const cell = await getCluster(context.job, hiding as never, { attach: step("record") } as never);
      const state = `${cell.isTestable ? "testable" : ""}${cell.isUnused ? "unused" : ""}`;
      assert.deepEqual([cell.up, state, done.join(", ")], [up, expected, calls]);
    });

  it("is recorded while it gets ready, and has the plan that its creation ended with", async () => {
    const done: string[] = [];
    mock.method(updates, "bringUp", (_: unknown, options: Record<string, (...args: unknown[]) => void>) => {
      assert.equal(options.startsContainers, true);
      options.onReplanned!({ after: withContainer });
      for (const phase of ["images", "ready"]) options.onProgress!(phase, "");
      return Promise.resolve(broken);
    });
    const context = cellWith({ progress: (phase: string) => done.push(phase) });
    const recorder = {
      attach: (plan: object) => done.push(plan === withContainer.plan ? "record" : "record the old plan"),
    };
    const cell = await getCluster(
      context.job,
      { filter: context.secrets, context } as never,
      recorder as never,
    );
    assert.equal(cell.plan, withContainer.plan);
    assert.deepEqual(done, ["create", "images", "record", "ready"]);
  });
});

describe("a cluster that waits for its turn", () => {
  useCells();
  const unchanged = { signature: "new", leader: "master-1" };
  const expiringIn = (seconds: number) => ({
    ...bare,
    ownership: { ...bare.ownership, expires: new Date(Date.now() + seconds * 1000).toISOString() },
  });
  const checked = { kind: "ready", isChecked: true };

  for (const [what, world, expected] of [
    ["is checked again when that has come", {}, checked],
    ["is not used if it is no longer ready", { now: undefined }, notReady("it was no longer ready")],
    [
      "is not used if anything has happened to it",
      { now: { signature: "used" } },
      notReady("a container restarted, a framework contacted it, or a mounted file changed"),
    ],
    ["is not used if an app has a problem", { problem: "web is down" }, notReady("web is down")],
    [
      "is not used if it is warm and about to expire",
      { warm: {}, seconds: 30 },
      notReady("it could have expired during the test"),
    ],
    ["is used if it is warm and outlasts the test", { warm: {}, seconds: 600 }, checked],
    ["may be about to expire if it is the run's own", { seconds: 30 }, checked],
    ["stays as it was if the run is interrupted", { ends: "signal" }, ready],
    ["needs no check if its turn came during its start", inTurn, ready],
    ["does not wait if it is not ready", { up: notReady("no leader") }, notReady("no leader")],
  ] as const)
    it(what, async () => {
      const defaults = {
        now: unchanged,
        problem: undefined,
        warm: undefined,
        seconds: 600,
        ends: "turn",
        up: ready,
      };
      const { now, problem, warm, seconds, ends, up } = { ...defaults, ...world };
      mock.method(signatures, "awaitSignature", () => Promise.resolve(unchanged));
      mock.method(signatures, "signatureOf", () => Promise.resolve(now));
      mock.method(apps, "keepApps", () => Promise.resolve(problem));
      mock.method(proofs, "readyWithApps", () => Promise.resolve(checked));
      const wait = new AbortController();
      const cell = cellWith(
        { [ends]: wait.signal, ...("turn" in world && inTurn) },
        { warm },
        expiringIn(seconds),
      );
      const outcome = waitForTurn(cell.job, up, cell);
      wait.abort();
      assert.deepEqual(await outcome, expected);
    });
});
