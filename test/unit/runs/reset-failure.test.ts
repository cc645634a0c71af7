import assert from "node:assert/strict";
import { mkdirSync } from "node:fs";
import { saveFailure, takeFailure } from "../../../automation/clusters/warm/failures";
import { NoEngineError } from "../../../core/engine/docker";
import { warmFolder } from "../../../core/system/paths";
import { useStateFolder } from "../../helpers/scratch";

describe("the saved reason why a reset failed", () => {
  useStateFolder();
  const reasonOf = (error: Error): string => {
    const cell = { folder: "/project", cell: "mesos=1.11.0" };
    mkdirSync(warmFolder(), { recursive: true });
    saveFailure(cell, "c", error);
    return takeFailure(cell)!.replace("the reset of c failed: ", "");
  };

  it("does not advise starting Docker", () => {
    assert.equal(reasonOf(new NoEngineError("connection refused")), "Docker was not running");
  });

  it("leaves out other advice about this machine", () => {
    const full = Object.assign(new Error("full"), { code: "ENOSPC", syscall: "write", path: "/a" });
    assert.equal(reasonOf(full), "cannot use /a: the disk is full");
  });

  it("keeps advice about the test", () => {
    assert.match(reasonOf(new Error("a framework subscribed again\nstop it")), /stop it/);
  });
});
