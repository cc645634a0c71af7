import assert from "node:assert/strict";
import { mkdirSync, symlinkSync } from "node:fs";
import { plannedRun } from "../../../automation/runs/selection/dry-run";
import type { MatrixSpec } from "../../../core/model/spec/spec";
import { useScratch } from "../../helpers/scratch";
import { matrix, matrixFile } from "../config/problems";

/** A matrix with a cell for each list of volumes. */
function withVolumes(lists: readonly string[], test = "", more = ""): MatrixSpec {
  const specs = lists.map((volumes) =>
    matrix(
      matrixFile(
        `mesos: "1.11.0"\ncontainers: { db: { image: a, volumes: [${volumes}] } }`,
        `axes: { ${test.includes("drill") ? "drill: [message-lost]" : "masters.count: [1]"} }\ntest: { command: [x], ${test} }\n${more}`,
      ),
    ),
  );
  return { ...specs[0]!, cells: specs.flatMap(({ cells }) => cells) };
}

/** Returns the folders that a dry run names, because of which it runs one cell at a time. */
async function shared(spec: MatrixSpec): Promise<string[]> {
  const { slots, notes } = await plannedRun(spec, { concurrency: 2 });
  const folders = notes.flatMap((note) => /take turns, because they can write to (.*)/.exec(note)?.[1] ?? []);
  if (folders.length > 0) assert.equal(slots, 1);
  return folders;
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
    it(`include ${what}`, async () => assert.deepEqual(await shared(withVolumes(lists, test)), expected));

  it("include one that another cell reaches through a link", async () => {
    mkdirSync(scratch.at("real"));
    symlinkSync("real", scratch.at("link"));
    const lists = ["real", "link"].map((name) => `"${scratch.at(name)}:/x:rw"`);
    assert.deepEqual(await shared(withVolumes(lists)), [scratch.at("real")]);
  });

  it("include on other machines only those that are not copied", async () => {
    const volumes = "/a:/x:rw, /run/a:/y:rw";
    const spec = withVolumes([volumes, volumes], "", "runOn: { kind: gcp, region: europe-west1 }");
    assert.deepEqual(await shared(spec), ["/run/a"]);
  });
});
