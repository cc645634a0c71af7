import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { packageRoot } from "../../core/system/paths";

describe("docs/contributing/outside-services.md", () => {
  it("cites a source and an existing file in every row", () => {
    const text = readFileSync(path.join(packageRoot, "docs", "contributing", "outside-services.md"), "utf8");
    const rows = text.split("\n").filter((line) => /^\| (?!-|fact )/.test(line));
    assert.ok(rows.length > 20, `${rows.length} rows`);
    for (const row of rows) {
      const [, fact = "", source = "", code = ""] = row.split("|").map((cell) => cell.trim());
      assert.ok(fact !== "" && source !== "", row);
      assert.ok(existsSync(path.join(packageRoot, code.replaceAll("`", ""))), `${code} does not exist`);
    }
  });
});
