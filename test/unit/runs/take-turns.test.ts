import assert from "node:assert/strict";
import { plannedRun } from "../../../automation/runs/selection/dry-run";
import { matrixFile } from "../../helpers/matrix-file";
import { matrix } from "../config/problems";

describe("test.parallel: false", () => {
  it("runs one cell at a time, whatever --concurrency allows", async () => {
    const slots = async (test: Record<string, unknown>): Promise<number> =>
      (await plannedRun(matrix(matrixFile({ command: ["true"], test })), { concurrency: 3 })).slots;
    assert.deepEqual(await Promise.all([{}, { parallel: true }, { parallel: false }].map(slots)), [3, 3, 1]);
  });
});
