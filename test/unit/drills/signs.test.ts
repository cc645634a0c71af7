import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { forwardMarkerFiles } from "../../../automation/runs/test/test-files-copy";
import { until } from "../../helpers/until";
import { useFakeMachine } from "../fake/machine";

describe("forwardMarkerFiles", () => {
  const machine = useFakeMachine();
  it("copies the end-of-drill marker file to the same path in the test container", async () => {
    let archive: string | undefined;
    machine.on(/^docker cp - c-test:\/$/, ({ input }) => void (archive = input));
    const stop = forwardMarkerFiles("c-test", machine.path, new AbortController().signal);
    const sign = machine.file("drilled", "agent-lost\n");
    const input = Buffer.from(await until("the file is copied", () => archive), "latin1");
    assert.deepEqual(stop(), []);
    assert.equal(execFileSync("tar", ["-t"], { input, encoding: "utf8" }), `${sign.slice(1)}\n`);
  });
});
