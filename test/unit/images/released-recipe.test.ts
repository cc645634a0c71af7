import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import * as path from "node:path";
import { packageRoot } from "../../../core/system/paths";

// A local tree's image is not pinned. It is found by a hash that covers these files, comments included.
describe("the recipe of an install tree's image", () => {
  it("is that of 0.5.0, so that `up` replaces no node of an unchanged cluster", () => {
    const hash = createHash("sha256");
    for (const name of ["Dockerfile", "check-linked.sh"])
      hash.update(readFileSync(path.join(packageRoot, "images", "install-tree", name)));
    assert.equal(hash.digest("hex").slice(0, 16), "fc7b5ae4e25c83f4");
  });
});
