import assert from "node:assert/strict";
import { mkdirSync, symlinkSync } from "node:fs";
import { foldersTakenInTurn } from "../../../automation/runs/scheduling/shared-folders";
import { plannedRun } from "../../../automation/runs/selection/dry-run";
import type { MatrixSpec } from "../../../core/model/spec/spec";
import { useScratch } from "../../helpers/scratch";
import { matrix, matrixFile } from "../config/problems";

/** A matrix with a cell for each list of volumes. */
function withVolumes(lists: readonly string[], test = ""): MatrixSpec {
  const specs = lists.map((volumes) =>
    matrix(
      matrixFile(
        `mesos: "1.11.0"\ncontainers: { db: { image: a, volumes: [${volumes}] } }`,
        `axes: { ${test.includes("drill") ? "drill: [message-lost]" : "masters.count: [1]"} }\ntest: { command: [x], ${test} }`,
      ),
    ),
  );
  return { ...specs[0]!, cells: specs.flatMap(({ cells }) => cells) };
}

function shared({ cells, test }: MatrixSpec, hasCopies = false): string[] {
  return foldersTakenInTurn({ cells: cells.map((cell, index) => ({ cell, index })), test, hasCopies });
}

describe("the folders for which cells take turns", () => {
  const scratch = useScratch();
  const ofTest = (readOnly: boolean): string =>
    `image: a, mounts: [{ source: /a, target: /x, readOnly: ${readOnly} }]`;

  for (const [what, lists, test, expected] of [
    ["one that two cells write to", ["/a:/x:rw", "/a:/y:rw"], "", ["/a"]],
    ["one that another cell only reads", ["/a:/x:rw", "/a:/x"], "", ["/a"]],
    ["one inside another cell's", ["/a/b:/x:rw", "/a:/x"], "", ["/a/b"]],
    ["one around another cell's", ["/a:/x:rw", "/a/b:/x"], "", ["/a"]],
    ["a writable mount of the test", ["", ""], ofTest(false), ["/a"]],
    ["one that a sweep's steps write to", ["/a:/x:rw"], "drill: { when: every }", ["/a"]],
    ["one in shared memory", ["/dev/shm/a:/x:rw", "/dev/shm/a:/x:rw"], "", ["/dev/shm/a"]],
    ["none that is read-only", ["/a:/x", "/a:/x"], ofTest(true), []],
    ["none of a single cell", ["/a:/x:rw, /a:/y:rw"], ofTest(false), []],
    ["none whose names only start alike", ["/a:/x:rw", "/ab:/x:rw"], "", []],
    ["none of the kernel", ["/sys/fs:/x:rw", "/sys/fs:/x:rw"], "", []],
  ] as const)
    it(`include ${what}`, () => assert.deepEqual(shared(withVolumes(lists, test)), expected));

  it("include one that another cell reaches through a link", () => {
    mkdirSync(scratch.at("real"));
    symlinkSync("real", scratch.at("link"));
    const lists = ["real", "link"].map((name) => `"${scratch.at(name)}:/x:rw"`);
    assert.deepEqual(shared(withVolumes(lists)), [scratch.at("real")]);
  });

  it("include on other machines only those that are not copied", () => {
    const volumes = "/a:/x:rw, /run/a:/y:rw";
    assert.deepEqual(shared(withVolumes([volumes, volumes]), true), ["/run/a"]);
  });

  it("limit a planned run to one cell at a time", async () => {
    const { slots, notes } = await plannedRun(withVolumes(["/a:/x:rw", "/a:/x:rw"]), { concurrency: 2 });
    assert.equal(slots, 1);
    assert.match(notes.join(), /take turns, because they can write to \/a\n/);
  });
});
