import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { refuseDeadAgent, withoutDeadAgent } from "../../core/pulumi/environment";
import { eventually } from "../helpers/mesos";
import { useEnv, useScratch } from "../helpers/scratch";

describe("the ssh agent of Pulumi's command provider", () => {
  const scratch = useScratch();
  useEnv(() => ({ SSH_AUTH_SOCK: scratch.at("agent") }));
  let agent: ChildProcess;

  beforeEach(async () => {
    const socket = scratch.at("agent");
    agent = spawn("ssh-agent", ["-D", "-a", socket], { stdio: "ignore" });
    await eventually("a listening ssh-agent", 30, () =>
      Promise.resolve(existsSync(socket) ? true : undefined),
    );
  });
  afterEach(() => {
    agent.kill();
  });

  it("does not pass an unresponsive ssh-agent to Pulumi", async () => {
    assert.deepEqual(await withoutDeadAgent(), {});
    await refuseDeadAgent();
    process.env.SSH_AUTH_SOCK = scratch.at("nobody");
    assert.deepEqual(await withoutDeadAgent(), { SSH_AUTH_SOCK: "" });
    await assert.rejects(refuseDeadAgent(), /does not answer \(\S+nobody\), .*\nunset SSH_AUTH_SOCK/);
    delete process.env.SSH_AUTH_SOCK;
    assert.deepEqual(await withoutDeadAgent(), {});
  });
});
