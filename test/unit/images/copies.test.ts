import assert from "node:assert/strict";
import { chmodSync, mkdirSync } from "node:fs";
import * as path from "node:path";
import { rangesIn, sampleIn } from "../../../core/hosts/machines/connection";
import { manifestChanges, readLocalFiles } from "../../../core/images/copies/manifest";
import { needsCopy } from "../../../core/images/copies/mounts";
import { outdatedCopies } from "../../../core/images/copies/volumes";
import { Scratch } from "../../helpers/harness";

describe("a copy on another machine", () => {
  it("changes with a file's content or mode, but not with its time or a run's output", async () => {
    using project = new Scratch();
    const digest = async (): Promise<string> => (await readLocalFiles(project.path)).digest;
    const file = project.file("a", "one");
    const first = await digest();
    project.file("a", "one");
    mkdirSync(path.join(project.path, ".mesos-matrix"));
    assert.equal(await digest(), first);
    chmodSync(file, 0o600);
    const second = await digest();
    project.file("a", "owt!");
    assert.equal(new Set([first, second, await digest()]).size, 3);
  });

  for (const [what, after, toDelete, toSend] of [
    ["nothing if nothing changed", {}, [], []],
    ["a changed file", { "d/b": "2" }, ["d/b"], ["d/b"]],
    ["a new file", { c: "1" }, [], ["c"]],
    ["all of a folder whose rights changed", { d: "other" }, ["d"], ["d", "d/b"]],
    ["everything if the top changed", { "": "other" }, [""], ["", "a", "d", "d/b"]],
  ] as const)
    it(`gets ${what}`, () => {
      const before = { "": "folder", a: "1", d: "folder", "d/b": "1" };
      assert.deepEqual(manifestChanges(before, { ...before, ...after }), { toDelete, toSend });
    });

  it("is not made of the kernel's files, unless they are a secret", () => {
    const mounts = [
      { source: "/sys/fs" },
      { source: "/system" },
      { source: "/run/key", isSecret: true as const },
    ];
    assert.deepEqual(
      mounts.map((one) => needsCopy({ ...one, target: "/t", readOnly: true })),
      [false, true, true],
    );
  });

  it("is removed an hour after its last use if it is replaced, and otherwise after a week", () => {
    const now = Date.parse("2026-01-31T12:00:00Z");
    const volumes = Object.entries({
      "own 50": 50,
      "own 70": 70,
      "other 70": 70,
      "other 11000": 11_000,
      "other 11000-used-1": 11_000,
      "other old": 11_000,
      "other old-used-1": 9000,
    }).map(([Name, minutes]) => ({
      Name,
      Mountpoint: "",
      Labels: {
        "mesos-matrix.copy-of": Name.split(" ")[0]!,
        "mesos-matrix.copied": new Date(now - minutes * 60_000).toISOString(),
      },
    }));
    assert.deepEqual(
      outdatedCopies(volumes, "own", now).map(({ Name }) => Name),
      ["own 70", "other 11000", "other 11000-used-1"],
    );
  });
});

describe("what we read from another machine", () => {
  it("keeps its clusters away from its routes, its name server and the way back to us", () => {
    const output =
      "client 10.200.0.7\nnameserver 10.193.0.2\nnameserver ::1\nMain:\n  |-- 10.192.0.0\n     /20 link UNICAST\n";
    assert.deepEqual(
      rangesIn(output).map(({ cidr }) => cidr),
      ["10.192.0.0/20", "10.200.0.7/32", "10.193.0.2/32"],
    );
  });

  it("has its idle time and free memory", () =>
    assert.deepEqual(sampleIn("cpu  10 0 5 80 5 0 0 0 3 0\nMemAvailable:    2048 kB\n"), {
      ticks: { all: 100, idle: 80 },
      freeMemory: 2 ** 21,
    }));
});
