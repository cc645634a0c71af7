import assert from "node:assert/strict";
import { openFilesLimit } from "../../../core/checks/engine-rights";
import { useFakeMachine } from "../fake/machine";
import { clusterSpec } from "../fixtures";

describe("openFilesLimit", () => {
  const machine = useFakeMachine();
  function limitOn(SecurityOptions: readonly string[]): Promise<number | undefined> {
    machine.dockerInfo = { SecurityOptions };
    machine.on(/^docker run .* image -c ulimit -Hn$/, { stdout: "999\n" });
    return openFilesLimit(clusterSpec(), "image", undefined);
  }

  it("is the hard limit in a container of a rootless engine", async () => {
    assert.equal(await limitOn(["name=seccomp,profile=builtin", "name=rootless"]), 999);
  });

  it("is not looked for on an engine that runs as root", async () => {
    assert.equal(await limitOn(["name=seccomp,profile=builtin"]), undefined);
  });
});
