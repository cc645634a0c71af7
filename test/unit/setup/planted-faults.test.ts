// The suite `faults` runs only weekly, so this notices sooner when a change has outdated a fault.
import assert from "node:assert/strict";
import { existsSync, readFileSync } from "node:fs";
import * as path from "node:path";
import { packageRoot } from "../../../core/system/paths";

const read = (file: string): string =>
  existsSync(path.join(packageRoot, file)) ? readFileSync(path.join(packageRoot, file), "utf8") : "";

describe("the planted faults", () => {
  const faults = JSON.parse(read("test/soak/faults/faults.json")) as Record<
    "what" | "file" | "text" | "noticedBy",
    string
  >[];

  it("each replace a text that their file contains exactly once", () => {
    assert.deepEqual(
      faults.filter(({ file, text }) => read(file).split(text).length !== 2),
      [],
    );
  });

  it("each name a test file that CI runs", () => {
    const inCi = (file: string) => /^test\/(unit|e2e|integration)\//.test(file) && read(file) !== "";
    assert.deepEqual(
      faults.filter(({ noticedBy }) => !inCi(noticedBy)),
      [],
    );
  });
});
