import assert from "node:assert/strict";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import * as path from "node:path";
import { forwardMarkerFiles } from "../../../automation/runs/test/test-files-copy";
import { until } from "../../helpers/until";
import { FakeDocker } from "../fake-docker";

describe("forwardMarkerFiles", () => {
  it("copies the end-of-drill marker file to the same path in the test container", async () => {
    using docker = new FakeDocker(
      '[ "$1" != cp ] || { { echo "$*"; tar -t; } >"$0.new"; mv "$0.new" "$0.got"; }',
    );
    const [sign, got] = [path.join(docker.folder, "drilled"), path.join(docker.folder, "docker.got")];
    await docker.here(async () => {
      const stop = forwardMarkerFiles("c-test", docker.folder, new AbortController().signal);
      writeFileSync(sign, "agent-lost\n");
      await until("the file is copied", () => existsSync(got) || undefined);
      assert.deepEqual(stop(), []);
    });
    assert.equal(readFileSync(got, "utf8"), `cp - c-test:/\n${sign.slice(1)}\n`);
  });
});
