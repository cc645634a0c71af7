import assert from "node:assert/strict";
import { entriesSync } from "tar";
import { holdCluster } from "../../../core/records/holds/hold";
import { warmStatus, writeWarm } from "../../../core/records/warm-record";
import {
  dueMaintenance,
  evictionOrder,
  hasRoomForReset,
  resetWaits,
  secondsUntilCheck,
} from "../../../automation/clusters/warm/policy";
import { caretakerLock, wakeCaretaker, wakeSignal } from "../../../automation/clusters/warm/caretaker";
import { takeLock } from "../../../core/system/lock-file";
import { until } from "../../helpers/until";
import { soonestReady } from "../../../automation/runs/scheduling/order";
import { simulate } from "./simulated-run";
import { uploadArchives } from "../../../automation/clusters/warm/uploads";
import { htmlReport } from "../../../automation/report/formats/html";
import { junitReport } from "../../../automation/report/formats/junit";
import { markdownReport } from "../../../automation/report/formats/markdown";
import { verdictTable } from "../../../automation/report/formats/table";
import { runReportSchema } from "../../../automation/report/run-report";
import type { ClusterPlan } from "../../../core/model/plan";
import { placedCell, runReport } from "../report/fixtures";
import type { WarmState } from "../../../core/records/record-kinds";
import { useStateFolder } from "../../helpers/scratch";

const now = new Date("2026-01-31T12:00:00.000Z");
const past = "2026-01-31T11:59:59.000Z";
const future = "2026-01-31T12:00:01.000Z";

describe("maintenance of reusable clusters", () => {
  it("resets a used cluster only when its scheduled reset time has passed", () => {
    assert.equal(dueMaintenance({ state: "used", idleUntil: future, resetAt: future }, now), undefined);
    assert.equal(dueMaintenance({ state: "used", idleUntil: future, resetAt: past }, now), "reset");
    assert.equal(dueMaintenance({ state: "ready", idleUntil: future, resetAt: past }, now), undefined);
  });

  it("lets a caretaker sleep for three seconds, unless a reset is due before then", () => {
    const seconds = (state: WarmState, resetAt: string): number => secondsUntilCheck({ state, resetAt }, now);
    assert.deepEqual([seconds("ready", past), seconds("in-use", past), seconds("used", "2999")], [3, 3, 3]);
    assert.deepEqual([seconds("used", future), seconds("used", past), seconds("used", "")], [1, 0.25, 0.25]);
  });

  it("resets a cluster at once only if a processor is idle, besides one for each reset that is due or running", () => {
    const idleUntil = future;
    const state = "used" as const;
    const harmless = [
      { state, idleUntil, resetAt: future },
      { state: "ready" as const, idleUntil },
    ];
    assert.equal(hasRoomForReset(1.2, harmless, now), true);
    assert.equal(hasRoomForReset(0.9, [], now), false);
    for (const reset of [
      { state, idleUntil, resetAt: past },
      { state: "resetting" as const, idleUntil },
    ]) {
      assert.equal(hasRoomForReset(1.9, [reset], now), false);
      assert.equal(hasRoomForReset(2, [reset], now), true);
    }
  });

  it("starts whichever cell is ready when a slot is free, but those that failed last time first", async () => {
    const states: Record<string, WarmState> = {
      a: "used",
      b: "used",
      c: "resetting",
      d: "ready",
      failed: "used",
    };
    const cells = ["failed", "a", "b", "c", "d", "new"].map((displayName) => ({ displayName }));
    const waits = (): Map<string, number> =>
      resetWaits(Object.entries(states).map(([cell, state]) => ({ cell, state })));
    const choose = (waiting: readonly number[]): number => {
      if (!waiting.includes(3)) states.b = "ready";
      return soonestReady(
        waiting.flatMap((i) => cells[i] ?? []),
        waits(),
        new Set(["failed"]),
      );
    };
    const { spans } = await simulate(
      cells.map(() => ({})),
      { choose },
    );
    const order = spans.filter(({ what }) => what === "test").map(({ cell }) => cells[cell]?.displayName);
    assert.deepEqual(order, ["failed", "d", "new", "c", "b", "a"]);
  });

  it("removes an idle cluster, unless its expiry was extended", () => {
    assert.equal(dueMaintenance({ state: "ready", idleUntil: past }, now), "removal");
    assert.equal(dueMaintenance({ state: "used", idleUntil: past, resetAt: past }, now), "removal");
    assert.equal(dueMaintenance({ state: "ready", idleUntil: past }, now, future), undefined);
  });

  it("removes a cluster that was abandoned during a test or a reset", () => {
    assert.equal(dueMaintenance({ state: "in-use", idleUntil: future }, now, future), "removal");
    assert.equal(dueMaintenance({ state: "resetting", idleUntil: future }, now), "removal");
  });
});

describe("eviction order of reusable clusters", () => {
  it("evicts other matrices' clusters first, because the current run cannot reuse them", () => {
    const idle = ["own 1", "other 4", "own 3", "other 2"].map((name) => ({ name, lastUsed: name.slice(-1) }));
    assert.deepEqual(
      evictionOrder(idle, ({ name }) => name.startsWith("own")).map(({ name }) => name),
      ["other 2", "other 4", "own 3", "own 1"],
    );
  });
});

describe("locking of reusable clusters", () => {
  const scratch = useStateFolder();

  const record = (state: WarmState): void => {
    const place = { engine: "", folder: scratch.path, matrix: "m", cell: "c" };
    writeWarm({ schema: 1, name: "a", ...place, memory: 1, state, lastUsed: past, idleUntil: future });
  };

  it("wakes the process that holds the caretaker's lock", async () => {
    const lock = takeLock(caretakerLock("a"), "caretaker");
    let isWoken: true | undefined;
    process.once(wakeSignal, () => (isWoken = true));
    wakeCaretaker("a");
    await until("the signal", () => isWoken, 10);
    lock.release();
  });

  it("marks a cluster as dirty if its lock is released during a test or a reset", () => {
    for (const [state, work] of [
      ["in-use", "test"],
      ["resetting", "reset"],
    ] as const) {
      const hold = holdCluster("a", work);
      record(state);
      assert.equal(warmStatus("a")?.state, state);
      hold.release();
      assert.equal(warmStatus("a")?.state, "dirty");
    }
    record("ready");
    assert.equal(warmStatus("a")?.state, "ready");
  });
});

describe("uploadArchives", () => {
  it("preserves file contents, modes and long paths", async () => {
    const long = `/etc/${"x".repeat(150)}`;
    const uploads = [
      { path: long, content: "grüße\n" },
      { path: "/opt/program", content: "x".repeat(512), executable: true },
      { path: "/lib.so", content: "AP8=", base64: true },
    ];
    const archives = await uploadArchives({ containers: [{ name: "a", uploads }] } as unknown as ClusterPlan);
    const files = Array.from(entriesSync(archives.get("a")!, { strict: true }), (entry) => [
      entry.path,
      entry.mode,
      Buffer.from(entry.bytes()),
    ]);
    assert.deepEqual(files, [
      [long.slice(1), 0o644, Buffer.from("grüße\n")],
      ["opt/program", 0o755, Buffer.alloc(512, "x")],
      ["lib.so", 0o644, Buffer.from([0, 255])],
    ]);
  });
});

describe("the report of a run with --reuse", () => {
  const reportOf = (more: object) =>
    runReport(
      ["1.8.1", "1.11.0"].map((mesos, i) => ({
        ...placedCell({ mesos, ...more }, i, "passed"),
        ...{ cluster: `warm-${i}`, reused: i === 1, kept: i === 0 },
      })),
    );
  const count = (text: string, word: string): number => text.split(word).length - 1;

  it("marks a cell as reused only if it ran on an existing cluster", () => {
    for (const report of [reportOf({}), reportOf({ timings: "fast" })]) {
      assert.equal(count(verdictTable(report), "(reused)"), 1);
      assert.equal(count(markdownReport(report), "(reused)"), 1);
      assert.equal(count(htmlReport(report), "(reused)"), 2, "in the matrix and in its details");
      assert.deepEqual(junitReport(report).match(/reused the warm cluster [\w-]+/g), [
        "reused the warm cluster warm-1",
      ]);
      assert.deepEqual(runReportSchema.parse(report), report);
    }
  });

  it("uses the cluster's name, not the cell's folder name, in the suggested \"down\" command", () => {
    assert.match(verdictTable(reportOf({})), /mesos-matrix down warm-0$/m);
  });
});
