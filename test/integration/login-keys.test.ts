import assert from "node:assert/strict";
import { type ChildProcess, spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { refuseDeadAgent, withoutDeadAgent } from "../../core/pulumi/ssh-agent";
import { Scratch } from "../helpers/harness";
import { eventually } from "../helpers/mesos";

describe("the ssh agent of Pulumi's command provider", () => {
  const before = { SSH_AUTH_SOCK: process.env.SSH_AUTH_SOCK };
  let scratch: Scratch;
  let agent: ChildProcess;

  beforeEach(async () => {
    scratch = new Scratch();
    const socket = scratch.at("agent");
    agent = spawn("ssh-agent", ["-D", "-a", socket], { stdio: "ignore" });
    process.env.SSH_AUTH_SOCK = socket;
    await eventually("a listening ssh-agent", 30, () =>
      Promise.resolve(existsSync(socket) ? true : undefined),
    );
  });
  afterEach(() => {
    agent.kill();
    scratch[Symbol.dispose]();
    for (const [name, value] of Object.entries(before)) {
      if (value === undefined) Reflect.deleteProperty(process.env, name);
      else process.env[name] = value;
    }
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
