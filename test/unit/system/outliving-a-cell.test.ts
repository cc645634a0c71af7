import assert from "node:assert/strict";
import { ensureCaretaker, caretakerLock } from "../../../automation/clusters/warm/caretaker";
import { withFaults } from "../../../automation/drills/with-faults";
import { deleteWarm, writeWarm, type WarmRecord } from "../../../core/records/warm-record";
import { leftoverProcessesOf, workerVariable } from "../../../core/system/leftover-processes";
import { lockHolderOf } from "../../../core/system/lock-file";
import { Scratch, uniqueName } from "../../helpers/harness";
import { until } from "../../helpers/until";
import { withEnv } from "../../helpers/with-env";
import { needsLinux } from "../../helpers/needs";

needsLinux.describe("the leftover processes of a cell", () => {
  it("do not include the caretaker of a warm cluster that its test borrowed", async () => {
    const cell = uniqueName("cell");
    using scratch = new Scratch();
    using _env = withEnv({ XDG_STATE_HOME: scratch.path, [workerVariable]: cell });
    const warm: WarmRecord = {
      schema: 1,
      name: "lent",
      engine: "unix:///nowhere/docker.sock",
      folder: scratch.path,
      matrix: "",
      cell: "",
      memory: 0,
      state: "ready",
      lastUsed: new Date().toISOString(),
      idleUntil: "2999-01-01T00:00:00.000Z",
    };
    const caretaker = (): unknown => lockHolderOf(caretakerLock(warm.name));
    writeWarm(warm);
    ensureCaretaker(warm);
    try {
      await until("the caretaker", caretaker);
      assert.deepEqual(leftoverProcessesOf(cell), []);
    } finally {
      deleteWarm(warm.name);
      await until("the caretaker's exit", () => caretaker() === undefined || undefined);
    }
  });

  for (const isOwn of [true, false])
    it(`${isOwn ? "include" : "do not include"} the watchdog of a drill on ${isOwn ? "its own" : "another"} cluster`, async () => {
      const cell = uniqueName("cell");
      using scratch = new Scratch();
      using _env = withEnv({ XDG_STATE_HOME: scratch.path, [workerVariable]: cell });
      // Without faults, the rest of the site is not used.
      const site = { cluster: isOwn ? cell : "other", hosts: [] } as unknown as Parameters<
        typeof withFaults
      >[1];
      const found = await withFaults([], site, async () => {
        // A process has no environment in /proc until its exec has finished.
        if (isOwn) await until("the watchdog", () => leftoverProcessesOf(cell)[0]);
        return leftoverProcessesOf(cell);
      });
      assert.equal(found.length, isOwn ? 1 : 0);
    });
});
