import assert from "node:assert/strict";
import { lastOwnLine } from "../../../automation/observation/evidence/task-output";
import { withoutLogNoise } from "../../../core/mesos/log-noise";

const error = "EXIT with status 1: Failed to perform recovery: Failed to run 'docker ps -a'";
const advice = [
  "If recovery failed due to a change in configuration and you want to",
  "keep the current agent id, you might want to change the",
  "",
  "docker kill $(docker ps -q)",
  "docker rm $(docker ps -a -q)",
  "Finally, restart the agent.",
];

describe("withoutLogNoise", () => {
  it("drops the agent's advice to remove all containers", () => {
    const life = ["starting", error];
    assert.deepEqual(withoutLogNoise([...life, ...advice, ...life, ...advice]), [...life, ...life]);
  });

  it("drops the agent's recovery advice even if the log excerpt contains only part of it", () => {
    assert.deepEqual(withoutLogNoise([...advice.slice(2), error, ...advice.slice(0, 4)]), [error]);
  });

  it("drops the recovery advice that releases before 1.5 print", () => {
    const old = ["To remedy this do as follows:", "Step 1: rm -f /latest", "Step 2: Restart the slave."];
    assert.deepEqual(withoutLogNoise([error, ...old, "starting"]), [error, "starting"]);
  });

  it("keeps the message of a failed CHECK but drops its stack trace", () => {
    const check = "F1225 23:00:00.000000 7 slave.cpp:1] Check failed: state == RUNNING";
    const trace = [
      "*** Check failure stack trace: ***",
      "    @     0x7f3d1c0ad8ed  google::LogMessage::Fail()",
      "    @              (nil)  (unknown)",
    ];
    assert.deepEqual(withoutLogNoise([check, ...trace]), [check]);
  });

  it("drops the report of a signal only if a failed CHECK caused it", () => {
    const check = "F20261231 07:25:23.499835     1 cgroups.cpp:155] Check failed: !subsystemSet.empty() ";
    const signal = [
      "*** Aborted at 1798701923 (unix time) ***",
      "PC: @                0x0 (unknown)",
      "*** SIGSEGV (@0x0) received by PID 1 (TID 0x7f69e7266240) from PID 0; stack trace: ***",
    ];
    const log = [check, "*** Check failure stack trace: ***", ...signal, "starting", ...signal];
    assert.deepEqual(withoutLogNoise(log), [check, "starting", ...signal]);
  });
});

describe("an executor's log line", () => {
  it("is not taken for its task's last words, with or without a year in its date", () => {
    for (const date of ["1231", "20261231"]) {
      const stderr = `no such file\nI${date} 07:28:06.840560    10 process.cpp:935] Stopped the socket accept loop\n`;
      assert.equal(lastOwnLine({ stdout: "", stderr } as never), "no such file");
    }
  });
});
