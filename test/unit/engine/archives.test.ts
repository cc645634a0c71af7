import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, linkSync, mkdirSync, readFileSync } from "node:fs";
import { buffer } from "node:stream/consumers";
import { archiveOfFiles, extractArchive } from "../../../core/engine/archives";
import { startProgram } from "../../../core/system/program";
import { Scratch } from "../../helpers/harness";

describe("an archive of this machine's files", () => {
  const rename = (file: string): string => `moved/${file}`;

  it("has both names of a hard link as files, and leaves out a named pipe", async () => {
    using scratch = new Scratch();
    for (const folder of ["top", "out"]) mkdirSync(scratch.at(folder));
    linkSync(scratch.file("top/a", "same"), scratch.at("top/b"));
    execFileSync("mkfifo", [scratch.at("top/pipe")]);
    const input = await buffer(await archiveOfFiles(["top"], { cwd: scratch.path, rename }));
    execFileSync("tar", ["-x"], { input, cwd: scratch.at("out") });
    assert.equal(readFileSync(scratch.at("out/moved/top/b"), "utf8"), "same");
    assert.ok(!existsSync(scratch.at("out/moved/top/pipe")));
  });

  it("is compressed only as much as asked", async () => {
    using scratch = new Scratch();
    scratch.file("a", "x".repeat(10_000));
    const archive = await archiveOfFiles(["a"], { cwd: scratch.path, rename, gzip: { level: 0 } });
    assert.ok((await buffer(archive)).length > 10_000);
  });

  it("fails if a file is gone", async () => {
    using scratch = new Scratch();
    const archive = await archiveOfFiles(["gone"], { cwd: scratch.path, rename });
    await assert.rejects(buffer(archive), { code: "ENOENT", syscall: "lstat" });
  });
});

describe("the archive that a program prints", () => {
  it("is read to its end, although its padding is larger than a pipe", async () => {
    using scratch = new Scratch();
    mkdirSync(scratch.at("out"));
    scratch.file("a", "text");
    const script = 'tar -c -C "$0" a && head -c 4000000 /dev/zero';
    const { child, ended } = startProgram("sh", ["-c", script, scratch.path], { timeout: 10 });
    await extractArchive(child.stdout!, { cwd: scratch.at("out"), strict: true });
    assert.equal((await ended).code, 0);
    assert.equal(readFileSync(scratch.at("out/a"), "utf8"), "text");
  });
});
