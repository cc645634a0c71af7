import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import * as path from "node:path";
import { RoundFolders } from "../../../automation/cli/watch/round-folders";
import { readRunReport } from "../../../automation/runs/results/run-folder";
import { runMatrixSpec } from "../../../automation/runs/run";
import { matrix, matrixFile } from "../config/problems";
import { WatchedFolder } from "./watched-folder";

describe("RoundFolders", () => {
  /** Plays rounds with these cells next to another run, and lists the folders that remain. */
  async function remaining(rounds: readonly string[][]): Promise<string[]> {
    using out = new WatchedFolder();
    out.write("runs/0a1b2c3d/report.json", "");
    const folders = new RoundFolders();
    for (const [i, cells] of rounds.entries()) {
      folders.add(out.at(`runs/r${i + 1}`));
      out.write(`runs/r${i + 1}/report.json`, "");
      await folders.prune(cells);
    }
    return readdirSync(out.at("runs")).sort();
  }

  it("deletes all of its own rounds but the last five", async () => {
    assert.deepEqual(await remaining(Array<string[]>(8).fill(["a"])), [
      "0a1b2c3d",
      "r4",
      "r5",
      "r6",
      "r7",
      "r8",
    ]);
  });

  it("keeps an older round that has a cell's newest result", async () => {
    const left = await remaining([["a", "b"], ...Array<string[]>(7).fill(["a"])]);
    assert.deepEqual(left.slice(1, 3), ["r1", "r4"]);
  });
});

describe("a run with a sweep", () => {
  it("reports its own folder as a round, and writes its reports there if the build fails", async () => {
    using out = new WatchedFolder();
    const sweep = matrixFile(
      'mesos: { version: "1.11.0", image: apache }',
      'axes: { drill: [message-lost] }\ntest: { build: ["false"], command: ["true"], drill: { when: every } }',
    );
    const folders: string[] = [];
    const onFolder = (folder: string): void => void folders.push(folder);
    await assert.rejects(runMatrixSpec(matrix(sweep), { out: out.path, onFolder }), /the build of the test/);
    assert.deepEqual(
      folders.map((folder) => [path.dirname(folder), readRunReport(folder).cells[0]?.exitCode]),
      [[out.path, 3]],
    );
  });
});
