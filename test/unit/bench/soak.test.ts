import assert from "node:assert/strict";
import * as path from "node:path";
import { WorkerPool } from "../../../automation/worker/pool";
import { sample } from "../../../bench/soak-sample";
import { Scratch, uniqueName } from "../../helpers/harness";
import { needsLinux } from "../../helpers/needs";

describe("the soak benchmark", () => {
  needsLinux.it("counts a worker as a cell only while it has one", async () => {
    using scratch = new Scratch();
    const pool = new WorkerPool({ program: path.join(__dirname, "../worker/scripted-main.js") });
    const log = scratch.file("log", "");
    const start = (script: string, onProgress: () => void): ReturnType<typeof pool.start> =>
      pool.start({ kind: "down", name: uniqueName("soak"), forget: [script] }, log, onProgress);
    const script = 'context.progress("test", ""); await require("events").once(context.signal, "abort");';
    let onBegun = (): void => undefined;
    const begun = new Promise<void>((resolve) => (onBegun = resolve));
    const busy = start(script, onBegun);
    try {
      await Promise.all([begun, start("", () => undefined).ended]);
      const { cells, idle } = sample();
      assert.equal(cells.length, 1);
      assert.ok(idle > 0);
    } finally {
      busy.abort();
      await busy.ended;
      await pool.close();
    }
  });
});
