import assert from "node:assert/strict";
import { chmodSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { contentHash } from "../../../core/images/content-hash";
import { useScratch } from "../../helpers/scratch";

describe("image content hash", () => {
  const scratch = useScratch("suite");

  it("is the one that 0.8.0 stored, for empty, small and large files and for links", async () => {
    const files = [0, 1000, 256 * 1024 - 1, 256 * 1024, 700_000].map((size) => {
      const file = scratch.at(`${size}.bin`);
      writeFileSync(file, Buffer.alloc(size, "abcdefg"), { mode: 0o644 });
      return { name: `${size}.bin`, file };
    });
    const link = { name: "link", file: scratch.at("link") };
    symlinkSync("elsewhere", link.file);
    assert.equal(await contentHash([...files, link], "Dockerfile"), "5eda4b469b7c");
  });

  it("changes only when a file's name, content, executable bit or type changes", async () => {
    const file = scratch.at("file");
    const hash = (name = "run.sh"): Promise<string> => contentHash([{ name, file }]);
    writeFileSync(file, "exit 0\n", { mode: 0o644 });
    const all = [await hash(), await hash("other.sh")];
    assert.equal(await hash(), all[0]);
    chmodSync(file, 0o755);
    all.push(await hash());
    writeFileSync(file, "exit 1\n");
    all.push(await hash());
    rmSync(file);
    symlinkSync("elsewhere", file);
    all.push(await hash());
    assert.equal(new Set(all).size, 5, all.join(" "));
  });
});
