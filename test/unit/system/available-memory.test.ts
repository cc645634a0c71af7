import assert from "node:assert/strict";
import { totalmem } from "node:os";
import { availableMemory } from "../../../core/system/available-memory";

describe("availableMemory", () => {
  const on = (platform: NodeJS.Platform, libuv: string): number =>
    availableMemory({ platform, availableMemory: () => 1000 }, libuv);

  it("assumes half of the memory on macOS if Node does not count the file cache", () => {
    assert.equal(on("darwin", "1.51.0"), totalmem() / 2);
  });

  it("trusts Node everywhere else", () => {
    assert.deepEqual(
      [on("darwin", "1.52.0"), on("darwin", "1.100.0"), on("linux", "1.48.0")],
      [1000, 1000, 1000],
    );
  });
});
