import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { runMatrixSpec } from "../../../../automation/runs/run";
import type { RunReport } from "../../../../automation/report/run-report";
import type { RunEvent } from "../../../../automation/runs/events";
import { matrix, matrixFile } from "../problems";
import { useScratch } from "../../../helpers/scratch";

const refusedFile = matrixFile(
  "mesos: { image: simulator }\nagents: [{ version: 0.28.3 }]",
  'axes: { mesos: ["1.3.0", "1.11.0"] }\ntest: { command: ["true"] }',
);

describe("a matrix run in which every cell fails the compatibility check", () => {
  const scratch = useScratch("suite");

  const run = async (): Promise<{ report: RunReport; events: RunEvent[] }> => {
    const events: RunEvent[] = [];
    const { signal } = new AbortController();
    const onEvent = (event: RunEvent): void => void events.push(event);
    const report = await runMatrixSpec(matrix(refusedFile), {
      concurrency: 2,
      out: scratch.path,
      onEvent,
      signal,
      giveUp: signal,
    });
    return { report, events };
  };

  it("reports a reason for each cell without contacting Docker", async () => {
    const { report, events } = await run();
    assert.deepEqual(
      report.cells.map(({ verdict, exitCode, started }) => [verdict, exitCode, started]),
      [
        ["refused", 2, null],
        ["refused", 2, null],
      ],
    );
    for (const { reason } of report.cells)
      assert.match(reason, /agents\[0\]\.version: .*\n.*allow: \[agent-ignored\]/);
    assert.ok(events.every(({ kind }) => kind === "started" || kind === "finished"));
    assert.equal(report.exitCode, 2, "a run in which no cell passed never exits with 0");
    const folder = readdirSync(report.out, { withFileTypes: true });
    assert.ok(folder.every((entry) => !entry.isDirectory()));
    assert.match(readFileSync(path.join(report.out, "report.md"), "utf8"), /refused/);
  });
});
