import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import * as path from "node:path";
import { filesContaining, read } from "../../helpers/docs/pages";
import { root } from "../../helpers/harness";

describe("the repository", () => {
  it("has at most twelve visible folders at its top level", () => {
    const folders = new Set(filesContaining("").flatMap((file) => /^[^./][^/]*(?=\/)/.exec(file) ?? []));
    assert.ok(folders.has("core") && folders.size <= 12, [...folders].join());
  });

  it("has a CONTRIBUTING.md of at most 1,500 words", () => {
    const { length } = read("CONTRIBUTING.md").trim().split(/\s+/);
    assert.ok(length <= 1500, `it has ${length} words; move details to docs/contributing/`);
  });

  it("compiles each helper to the path that stacks have stored", () => {
    const names = filesContaining("helperCommand(")
      .filter((file) => /^(?:core|components|legacy)\//.test(file))
      .flatMap((file) => read(file).match(/(?<=helperCommand\(")[^"]+/g) ?? []);
    assert.ok(new Set(names).size >= 8, names.join());
    assert.deepEqual(
      names.filter((name) => !existsSync(path.join(root, "dist", `${name}.js`))),
      [],
    );
  });
});
