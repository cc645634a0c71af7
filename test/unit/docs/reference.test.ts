import assert from "node:assert/strict";
import { verdicts } from "../../../automation/report/run-report";
import { matrixFileSchema } from "../../../core/config/files/file-schema";
import { pathsIn } from "../../../core/validation/schema-walk";
import { commandReference } from "../../helpers/docs/command-reference";
import { withKeyTables } from "../../helpers/docs/key-tables";
import { firstColumn, read } from "../../helpers/docs/pages";

describe("the reference documentation", () => {
  it("describes the current commands and options (if not, run `npm run docs`)", () => {
    assert.equal(read("docs/commands.md"), commandReference());
  });

  it("has the schemas' descriptions and defaults in its tables of keys (if not, run `npm run docs`)", () => {
    const page = read("docs/configuration.md");
    assert.equal(page, withKeyTables(page));
  });

  it("lists exactly the keys that a config file accepts", () => {
    const keys = pathsIn(matrixFileSchema).map((path) =>
      path
        .join(".")
        .replaceAll(".0", "[]")
        .replace(/^cluster\./, "")
        .replace(/^runOn\./, "target.")
        // Strip the parent path, because the docs list the keys of images, mounts and secrets only once.
        .replace(/^.*\.(?=image\.|mounts\[\]\.)/, "")
        .replace(/\.secret\b.*/, ""),
    );
    assert.deepEqual(firstColumn(read("docs/configuration.md"), "Keys").sort(), [...new Set(keys)].sort());
  });

  it("lists every verdict", () => {
    assert.deepEqual(firstColumn(read("docs/matrix.md"), "Verdicts and exit codes"), verdicts);
  });
});
