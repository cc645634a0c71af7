import assert from "node:assert/strict";
import * as proofs from "../../../automation/clusters/update/prove-again";
import * as updates from "../../../automation/clusters/update/up";
import * as signatures from "../../../automation/clusters/warm/signature";
import * as apps from "../../../core/change/apps";
import * as copying from "../../../core/images/copies/cluster-copy";
import * as mounts from "../../../core/images/copies/mounts";
import * as taskImages from "../../../core/images/task-images";
import * as records from "../../../core/records/cluster-record";
import { replace } from "../../helpers/replace";
import { bare, prepared, withContainer } from "./cell-scene";
import { interrupted, type Scene, useWholeCell } from "./whole-cell";

const broken = { kind: "not-ready", message: "no leader" } as const;
const warm = { warm: { leader: "master-1" } };
const inTurn = { turn: AbortSignal.abort() };
const withApp = prepared('marathon: { version: "1.7.216", image: simulator }\napps: [{ id: /a, cmd: run }]');

describe("a cell's cluster", () => {
  const cell = useWholeCell();
  const steps = /^(?:create|apps|blueprint|record|test|copy|pin|remove copies)$/;

  const rows: Record<string, readonly [Scene, string]> = {
    "is tested once it is ready": [{}, "create, record, test"],
    "is not tested if it is not ready": [{ up: broken }, "create"],
    "is not tested after an interruption": [interrupted, "create"],
    "is tested if it started ahead": [{ worker: inTurn, job: { isAhead: true } }, "create, record, test"],
    "gets a blueprint if it is to stay warm": [{ job: { warm: {} } }, "create, blueprint, record, test"],
    "gets none if it is not ready": [{ job: { warm: {} }, up: broken }, "create"],
    "only starts its apps if it is warm": [{ job: warm }, "apps, record, test"],
    "is not tested if those fail": [{ job: warm, up: broken }, "apps"],
    "is recorded before an app can subscribe": [{ job: warm, cluster: withApp, up: broken }, "record, apps"],
  };
  for (const [title, [scene, expected]] of Object.entries(rows))
    it(title, async () => {
      await cell.run(scene);
      assert.equal(cell.did(steps), expected);
    });

  it("is recorded while it gets ready, and has the plan that its creation ended with", async () => {
    replace(updates, "bringUp", (_, { startsContainers, refreshesApps, onReplanned, onProgress }) => {
      assert.deepEqual([startsContainers, refreshesApps], [true, false]);
      onReplanned?.({ after: withContainer } as never);
      for (const phase of ["images", "ready"] as const) onProgress(phase, "");
      return Promise.resolve(broken);
    });
    await cell.run({ worker: { progress: (phase) => cell.done.push(phase) } });
    assert.match(cell.did(), /^create, images, record, ready, .*stop containers/);
  });

  for (const [what, isCopied, hasRecord, exitCode, expected] of [
    ["gets its files and images first", true, true, 0, "copy, pin, create, record, test"],
    ["is not created without its files, whose copies are removed", false, false, 1, "copy, remove copies"],
  ] as const)
    it(`on another machine ${what}`, async () => {
      replace(copying, "fillCopy", () => cell.note("copy", undefined).then(() => assert.ok(isCopied)));
      replace(taskImages, "pinTaskImages", () => cell.note("pin", undefined));
      replace(taskImages, "otherImages", () => []);
      replace(records, "readRecord", () => (hasRecord ? {} : undefined));
      replace(mounts, "removeCopiedMounts", () => cell.note("remove copies", undefined as never));
      const { judged } = await cell.run({ job: { copies: [{}], taskImages: [] }, test: { image: "node" } });
      assert.deepEqual([judged.exitCode, cell.did(steps)], [exitCode, expected]);
    });

  describe("that waits for its turn", () => {
    const unchanged = { signature: "new", leader: "master-1" };
    for (const [what, world, expected] of [
      ["is checked again when that has come", {}, /^passed: $/],
      ["is not used if it is no longer ready", { now: undefined }, /^not-ready: it was no longer ready/],
      [
        "is not used if anything has happened to it",
        { now: { signature: "used" } },
        /^not-ready: a container/,
      ],
      ["is not used if an app has a problem", { problem: "web is down" }, /^not-ready: web is down/],
      ["is not used if an app is not ready", { again: broken }, /^not-ready: no leader/],
      ["is not used if it is warm and about to expire", { ...warm, seconds: 30 }, /^not-ready: .* expired/],
      ["is used if it is warm and outlasts the test", warm, /^passed/],
      ["may be about to expire if it is the run's own", { seconds: 30 }, /^passed/],
      [
        "stays warm if the run is interrupted",
        { ...warm, ends: "signal" },
        /^interrupted: interrupted, warm$/,
      ],
    ] as const)
      it(what, async () => {
        const usual = {
          now: unchanged,
          problem: undefined,
          again: { kind: "ready" },
          seconds: 600,
          ends: "turn",
        };
        const { now, problem, again, seconds, ends, ...job } = { ...usual, ...world };
        replace(signatures, "signatureOf", () => now);
        replace(apps, "keepApps", () => problem);
        replace(proofs, "readyWithApps", () => again as never);
        const wait = new AbortController();
        const expires = new Date(Date.now() + seconds * 1000).toISOString();
        const { judged, warm: isWarm } = await cell.run({
          cluster: { ...bare, ownership: { ...bare.ownership, expires } as never },
          job: { ...job, isAhead: true },
          worker: { [ends]: wait.signal, progress: (phase) => phase === "turn" && wait.abort() },
        });
        assert.match(`${judged.verdict}: ${judged.reason}${isWarm ? ", warm" : ""}`, expected);
        assert.equal(cell.did(/test/), judged.verdict === "passed" ? "test" : "");
      });
  });
});
