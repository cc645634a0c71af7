import assert from "node:assert/strict";
import { lastingReason } from "../../../automation/clusters/warm/failures";
import { NoEngineError } from "../../../core/engine/docker";

describe("the saved reason why a reset failed", () => {
  it("does not advise starting Docker", () => {
    assert.equal(lastingReason(new NoEngineError("connection refused")), "Docker was not running");
  });

  it("leaves out other advice about this machine", () => {
    const full = Object.assign(new Error("full"), { code: "ENOSPC", syscall: "write", path: "/a" });
    assert.equal(lastingReason(full), "cannot use /a: the disk is full");
  });

  it("keeps advice about the test", () => {
    assert.match(lastingReason(new Error("a framework subscribed again\nstop it")), /stop it/);
  });
});
