import assert from "node:assert/strict";
import { existsSync, globSync, readFileSync, statSync } from "node:fs";
import * as path from "node:path";
import { root, succeeds } from "../../helpers/harness";
import { outside } from "../../helpers/outside";
import { useScratch } from "../../helpers/scratch";
import { pack } from "./packages";

describe("the package's tarball", function () {
  this.timeout(600_000);
  const scratch = useScratch("suite");
  let tarball: string;
  const packed = (name: string): string => scratch.at("package", name);
  // The two linters are no dependencies, so that `npm ci` does not pay for them.
  const lint = (tool: string): Promise<string> =>
    succeeds(outside(scratch.path, ["npx", "--yes", tool, tarball]));

  before(async () => {
    tarball = await pack(scratch.path);
    await succeeds(outside(scratch.path, ["tar", "-xzf", tarball]));
  });

  it("unpacks to at most 20 MB", () => {
    const bytes = globSync(packed("**")).reduce((sum, file) => sum + statSync(file).size, 0);
    assert.ok(bytes <= 20e6, `${bytes} bytes`);
  });

  it("has every page of ours that its messages and types cite", () => {
    const cited = globSync(packed("dist/**/*.{js,d.ts}")).flatMap(
      (file) => readFileSync(file, "utf8").match(/\b(?:docs|images|packages)\/[\w/-]+\.md/g) ?? [],
    );
    const ours = [...new Set(cited)].filter((page) => existsSync(path.join(root, page)));
    assert.ok(ours.includes("docs/drills.md"));
    assert.deepEqual(
      ours.filter((page) => !existsSync(packed(page))),
      [],
    );
  });

  it("gets no remark from publint", async () => {
    assert.match(await lint("publint@0.3.25"), /All good/);
  });

  it("gets no remark from arethetypeswrong", async () => {
    assert.match(await lint("@arethetypeswrong/cli@0.18.5"), /No problems found/);
  });
});
