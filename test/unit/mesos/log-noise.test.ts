import assert from "node:assert/strict";
import { ownMessage } from "../../../automation/runs/test/own-message";
import { lastOwnLine } from "../../../automation/observation/evidence/task-output";
import { withoutLogNoise } from "../../../core/mesos/log-noise";
import { crashOutput } from "../../../core/observation/stack-traces";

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

describe("a JVM that fails", () => {
  const closing = [
    "Error: Could not create the Java Virtual Machine.",
    "Error: A fatal exception has occurred. Program will exit.",
  ];
  const unknown = "Unrecognized VM option 'UseG1G'";
  const noMemory =
    "# Native memory allocation (mmap) failed to map 322122547200 bytes for committing reserved memory.";
  const smallStack = "The Java thread stack size specified is too small. Specify at least 136k";
  // These are the outputs of OpenJDK 8, 17 and 25.
  const failures: readonly { reason: string; stderr: string[]; stdout?: string[] }[] = [
    { reason: unknown, stderr: [unknown, "Did you mean '(+/-)UseG1GC'?", ...closing] },
    { reason: unknown, stderr: [unknown, `Did you mean '(+/-)UseG1GC'? ${closing.join("\n")}`] },
    { reason: smallStack, stderr: closing, stdout: [smallStack] },
    {
      reason: "Too small initial heap",
      stderr: [
        "OpenJDK 64-Bit Server VM warning: ignoring option MaxPermSize=1m; support was removed in 8.0",
      ],
      stdout: ["Error occurred during initialization of VM", "Too small initial heap"],
    },
    {
      reason: noMemory,
      stderr: [
        "OpenJDK 64-Bit Server VM warning: INFO: os::commit_memory(0x00007e4801000000, 322122547200, 0) failed",
      ],
      stdout: [
        "#",
        "# There is insufficient memory for the Java Runtime Environment to continue.",
        noMemory,
        "# An error report file with more information is saved as:",
        "# /tmp/hs_err_pid19036.log",
      ],
    },
    {
      reason: "the range is empty",
      stderr: [
        "WARNING: A terminally deprecated method in sun.misc.Unsafe has been called",
        "WARNING: sun.misc.Unsafe::arrayBaseOffset has been called by com.google.protobuf.UnsafeUtil$MemoryAccessor (file:/app/protobuf-java-3.5.0.jar)",
        "WARNING: Please consider reporting this to the maintainers of class com.google.protobuf.UnsafeUtil$MemoryAccessor",
        "WARNING: sun.misc.Unsafe::arrayBaseOffset will be removed in a future release",
        "WARNING: A restricted method in java.lang.System has been called",
        "WARNING: java.lang.System::loadLibrary has been called by Main in an unnamed module (file:/app/)",
        "WARNING: Use --enable-native-access=ALL-UNNAMED to avoid a warning for callers in this module",
        "WARNING: Restricted methods will be blocked in a future release unless native access is enabled",
      ],
      stdout: ["the range is empty"],
    },
  ];

  it("is quoted with its reason as a task, on whichever stream that is", () => {
    for (const { reason, stderr, stdout = [] } of failures)
      assert.equal(lastOwnLine({ stdout: stdout.join("\n"), stderr: stderr.join("\n") } as never), reason);
  });

  it("is quoted with its reason as a container or as the test", () => {
    for (const { reason, stderr, stdout = [] } of failures) {
      const log = [...stderr, ...stdout].join("\n").split("\n");
      assert.equal(crashOutput(log).lines.at(-1), reason);
      assert.equal(ownMessage(log), reason);
    }
  });
});
