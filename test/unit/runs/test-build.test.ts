import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { buildTest } from "../../../automation/runs/test/test-build";
import { matrix, matrixFile } from "../config/problems";
import { WatchedFolder } from "./watched-folder";

describe("test.build", () => {
  it("may take longer than the timeout of a quick test", async () => {
    using out = new WatchedFolder();
    const { test } = matrix(
      matrixFile(
        'mesos: { version: "1.11.0", image: apache }',
        'axes: { mesos: ["1.11.0"] }\ntest: { build: [sh, -c, "sleep 0.3; echo built"], command: ["true"] }',
      ),
    );
    const options = { onProgress: () => undefined, signal: new AbortController().signal };
    await buildTest({ ...test, timeout: 0.01 }, out.path, options);
    assert.equal(readFileSync(out.at("build.log"), "utf8"), "built\n");
  });
});
